/**
 * Follows key rotations (docs/design/custody.md#rotation). The roster follows the chain, whatever became of the task
 * that sent the request. So a task that is deleted halfway never costs a validator its vote.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Genesis } from "@timecoin/protocol/genesis";
import { howToSaveKeys } from "../../../api/next-steps.ts";
import { firstRoster, formatRoster, withKey } from "../../../desired/membership/roster.ts";
import { keysName, type Member, namedGroupOf, withNextKey } from "../../../desired/names.ts";
import type { NodeResponse } from "../../../observe/health/node-probe.ts";
import { isHashOf, type KnownList } from "../../../observe/membership/validator-list.ts";
import { isValidator } from "../../../plan/facts.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { writeRoster } from "../membership/roster-steps.ts";

/** Updates one roster entry whose key differs from the chain's. That makes the validator's pod outdated. */
export async function followRotations(
  options: ReconcileOptions,
  view: NetworkView,
  object: NetworkObject,
): Promise<void> {
  const { collector, custody, events } = options;
  const { network, genesis, members } = view.facts;
  const list = collector.listOf(view.key);
  if (genesis.state !== "Present" || list?.genesisHash !== genesis.genesis.hash) return;
  const { roster } = genesis.genesis;
  for (const { member, pod } of members.filter(isValidator)) {
    const entry = roster.validators.find(({ name }) => name === member.name);
    const own = collector.responseOf(view.key, member.name, pod?.uid ?? "")?.status;
    if (entry === undefined || own === undefined) continue;
    const other = otherKeyOf(member, entry.publicKey, list, own);
    if (other === undefined || !isHashOf(list.members, own.membersHash)) continue;
    const known = await custody.identityOf(network, other.member, 0);
    if (known.state !== "Present") continue;
    const listed = other.listed.find(({ publicKey }) => publicKey === known.identity.publicKey);
    if (listed === undefined) continue;
    const { keyNumber } = other.member;
    const noted = { ...entry, publicKey: listed.publicKey, keyNumber };
    if (!(await writeRoster(options, view, withKey(roster, noted)))) return;
    const secret = `Secret ${keysName(network.name, other.member)}`;
    const note =
      known.identity.vaultKey === undefined
        ? `${member.name} has the key in ${secret} from now on. ${howToSaveKeys(network)}`
        : `${member.name} has the key in Vault that is named in ${secret} from now on. Back up Vault and that Secret. ${howToSaveKeys(network)}`;
    const event = { type: "Normal", reason: "KeyRotated", action: "RotateKey", note } as const;
    events.record({ regarding: object, ...event });
    return;
  }
}

/**
 * The member whose Secret should hold the chain's key, and the list entries that may be its own. Undefined if the chain
 * has `publicKey`, or that is not known yet.
 */
function otherKeyOf(
  member: Member,
  publicKey: string,
  { members }: KnownList,
  own: NodeResponse,
): { readonly member: Member; readonly listed: KnownList["members"] } | undefined {
  const changed = members.find(({ formerKey }) => formerKey === publicKey);
  // The old key signs one block after the one with the change.
  if (own.height + 1 < (changed?.signsFrom ?? 0)) return undefined;
  if (changed !== undefined) return { member: withNextKey(member), listed: [changed] };
  // A copied genesis takes the newest Secret. The chain may never have heard of its key.
  const { keyNumber } = member;
  if (keyNumber === undefined || own.isCaughtUp !== true) return undefined;
  if (members.some((each) => each.publicKey === publicKey)) return undefined;
  const before = { ...member, keyNumber: keyNumber === 2 ? undefined : keyNumber - 1 };
  return { member: before, listed: members };
}

/** The roster of a new genesis; undefined if all members have their first keys and no group, so that none is needed. */
export function rosterTextOf({ validators }: Genesis, members: readonly Member[]) {
  const notes = members.map((member) => ({ ...member, group: namedGroupOf(member) }));
  if (notes.every(({ keyNumber, group }) => (keyNumber ?? group) === undefined)) return undefined;
  const entries = notes.flatMap(({ name, keyNumber, group }) =>
    validators
      .filter((each) => each.name === name)
      .map(({ publicKey, nodeKey }) => ({
        name,
        publicKey: toHex(publicKey),
        nodeID: nodeIdOf(nodeKey),
        keyNumber,
        group,
      })),
  );
  return formatRoster(firstRoster(entries));
}
