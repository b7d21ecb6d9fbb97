/** Creates the next key of a validator, and sends it to the chain. */

import { reservationName } from "../../../api/reservation.ts";
import { keysName, withNextKey } from "../../../desired/names.ts";
import { createsKeysInVault } from "../../../desired/signers/vault-key.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { signingKeysOf } from "../../../observe/keys/signing-keys.ts";
import type { MemberFacts } from "../../../plan/facts.ts";
import { nextKeyFault } from "../../../plan/keys/next-key.ts";
import { createKeysInVault, createMemberKeys } from "../../shared/member-keys.ts";
import { sendRequest } from "../../shared/member-requests.ts";
import { openTreasury } from "../../shared/treasury.ts";
import type { TaskContext } from "../action.ts";

export async function makeNextKey(
  context: TaskContext,
  subject: MemberFacts,
): Promise<string | undefined> {
  const { network, options } = context;
  const next = withNextKey(subject.member);
  using keys = await options.custody.open(network, subject.member);
  if (keys === undefined) return undefined;
  const secret = `created Secret ${keysName(network.name, next)}`;
  if (!createsKeysInVault(network.spec))
    return (await createMemberKeys(options, context, next, keys.node.seed))
      ? `${secret} with the new key`
      : undefined;
  const isCreated = await createKeysInVault(
    options,
    context,
    { ...subject, member: next },
    keys.node,
  );
  return isCreated ? `${secret}, which names the new key in Vault` : undefined;
}

/** The new key is read back from its Secret before it is sent, so the chain never gets a key that is not stored. */
export async function rotate(
  context: TaskContext,
  subject: MemberFacts,
): Promise<string | undefined> {
  const { options, view } = context;
  const { member, identity } = subject;
  const { custody, collector } = options;
  const { network, genesis } = view.facts;
  const client = collector.clientOf(view.key);
  if (client === undefined || genesis.state !== "Present" || identity.state !== "Present") return;
  const { publicKey = "" } = identity.identity;
  const next = withNextKey(member);
  const known = await custody.identityOf(network, next);
  if (known.state !== "Present") return;
  const key = { genesisHash: genesis.genesis.hash, fingerprint: known.identity.keyHash };
  if (options.reflectors.TimeCoinKeyReservation.store.get(reservationName(key)) !== undefined)
    throw new TerminalError(
      `another member has reserved the key in Secret ${keysName(network.name, next)}: kubectl get tckey ${reservationName(key)}`,
    );
  using keys = await signingKeysOf(options, view.facts, member);
  using fresh = await signingKeysOf(options, view.facts, next);
  if (keys === undefined || fresh === undefined) return undefined;
  const treasury = await openTreasury(options, context);
  try {
    // The reads above take time. If the Secret changed meanwhile, the next reconcile reports it.
    const now = await custody.identityOf(network, next, 0);
    const isSame = now.state === "Present" && now.identity.keyHash === key.fingerprint;
    if (!isSame || nextKeyFault(view.facts, subject, now) !== undefined) return undefined;
    const txid = await sendRequest(client, {
      kind: "Rotate",
      publicKey,
      keys,
      newKey: fresh.validator,
      treasury,
      genesis: genesis.genesis,
    });
    return txid && `sent the new key of ${member.name} to the chain: transaction ${txid}`;
  } finally {
    treasury.key.seed.fill(0);
  }
}
