/** The faucet's key. It is created once and never replaced or deleted, and only its address leaves this module. */

import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { parseJson } from "@timecoin/sdk/client/http";
import type { BuildContext } from "../../../desired/context.ts";
import { FAUCET_KEY_FILE, faucetSecret } from "../../../desired/faucet/faucet.ts";
import { NETWORK_LABEL, REFILL_ANNOTATION } from "../../../desired/labels.ts";
import { faucetKeyName } from "../../../desired/names.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { fileIn } from "../../../observe/keys/key-custody.ts";
import { isLeftover } from "../../../observe/object-facts.ts";
import type { FaucetAccount } from "../../../plan/faucet/facts.ts";
import { RefillRecordSchema } from "../../../plan/faucet/facts.ts";
import { isShared } from "../../../plan/keys/external-validators.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";

/** @throws TerminalError if the Secret is not this network's, or holds no key. */
function parseAccount(secret: KubeObject, { network }: BuildContext): FaucetAccount {
  const { metadata } = secret;
  const refused = (reason: string) => new TerminalError(`Secret ${metadata.name} ${reason}`);
  if (metadata.deletionTimestamp !== undefined || isLeftover(secret, network))
    throw refused("is about to be deleted");
  if (metadata.labels?.[NETWORK_LABEL] !== network.name)
    throw refused(
      `exists and is not this network's: remove it, or hand it over with the label ${NETWORK_LABEL}=${network.name}`,
    );
  const file = fileIn(secret, FAUCET_KEY_FILE);
  if (!file.ok) throw refused(`${file.reason}. Restore it, or delete it to get a new key`);
  const address = addressOf(publicKeyOf(file.seed), "testnet");
  file.seed.fill(0);
  return { address, resourceVersion: metadata.resourceVersion, refill: undefined };
}

/** Undefined if it has no key yet. */
export async function readAccount(
  { http }: ReconcileOptions,
  context: BuildContext,
  genesisHash: string,
): Promise<FaucetAccount | undefined> {
  const { name, namespace } = context.network;
  const secret = await readIfThere(http, {
    kind: KINDS.Secret,
    namespace,
    name: faucetKeyName(name),
  });
  if (secret === undefined) return undefined;
  const text = secret.metadata.annotations?.[REFILL_ANNOTATION] ?? "";
  const record = RefillRecordSchema.safeParse(parseJson(text)).data;
  return {
    ...parseAccount(secret, context),
    refill: record?.genesisHash === genesisHash ? record : undefined,
  };
}

export async function createAccount(
  { http, randomBytes, events }: ReconcileOptions,
  context: BuildContext,
  object: NetworkObject,
): Promise<FaucetAccount> {
  const seed = randomBytes(32);
  const manifest = faucetSecret(context, formatSeed(seed), isShared(context.network));
  seed.fill(0);
  const account = parseAccount(await http.create(KINDS.Secret, manifest), context);
  const lost = context.network.status.faucet?.address;
  const made = `Secret ${manifest.metadata.name} has the faucet's key, of address ${account.address}`;
  events.record({
    regarding: object,
    type: lost === undefined ? "Normal" : "Warning",
    reason: "FaucetKeyCreated",
    action: "KeepFaucet",
    note: lost === undefined ? made : `${made}. The key of ${lost} was deleted`,
  });
  return account;
}
