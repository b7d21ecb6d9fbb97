/** Creates a member's key Secret. It is created once and never updated: if it exists, it is the member's identity. */

import type { BuildContext } from "../../desired/context.ts";
import { keysSecret } from "../../desired/keys-secret.ts";
import type { Member } from "../../desired/names.ts";
import { isAlreadyExists } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { filesOf, identityOfSeeds, wipe } from "../../observe/key-custody.ts";
import type { ReconcileOptions } from "./options.ts";

/** Returns whether it created the Secret. A rotation passes the `nodeSeed` to keep, which is wiped afterwards. */
export async function createMemberKeys(
  { http, randomBytes }: Pick<ReconcileOptions, "http" | "randomBytes">,
  context: BuildContext,
  member: Member,
  nodeSeed?: Uint8Array,
): Promise<boolean> {
  const seeds = {
    validatorSeed: member.role === "Validator" ? randomBytes(32) : undefined,
    nodeSeed: nodeSeed ?? randomBytes(32),
  };
  const secret = keysSecret(context, member, {
    files: filesOf(seeds),
    identity: identityOfSeeds(seeds),
  });
  try {
    await http.create(KINDS.Secret, secret);
    return true;
  } catch (error) {
    if (isAlreadyExists(error)) return false;
    throw error;
  } finally {
    wipe(seeds);
  }
}
