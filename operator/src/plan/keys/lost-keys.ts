/** Validators whose key is missing, or is declared lost (docs/design/custody.md). */

import { isDeclaredLost } from "../../api/lifecycle-spec.ts";
import { type Facts, isValidator, type MemberFacts, usableIdentity } from "../facts.ts";
import { isInVault } from "../signers/signer-state.ts";

/**
 * Whether the validator's next pod could not sign with the roster's key. A Secret only names a key in Vault, so for
 * such a key the spec's declaration decides.
 */
export function lacksKey({ genesis, network }: Facts, subject: MemberFacts): boolean {
  const { member, identity } = subject;
  if (!isValidator(subject) || genesis.state !== "Present") return false;
  if (identity.state === "Unknown" || isInVault(identity))
    return isDeclaredLost(network.spec, member);
  return usableIdentity(genesis.genesis, subject) === undefined;
}

/** Whether restores and repair tasks may run. A lost key or PVC of one member does not block the others. */
export const allowsRepairs = (accepted: {
  readonly status: string;
  readonly reason: string;
}): boolean => accepted.status === "True" || ["StateLost", "KeyMissing"].includes(accepted.reason);
