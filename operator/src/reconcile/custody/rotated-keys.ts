/**
 * Validators whose key was rotated (docs/adr/0051). The roster follows the chain, whatever has become of the task that
 * sent the request. So a task that is deleted halfway leaves no validator without its vote.
 */
import { toHex } from "@timecoin/node/codec/hex";
import type { Genesis } from "@timecoin/node/genesis";
import { nodeIdOf } from "@timecoin/node/keys";
import { keysName, type Member, namedGroupOf, withNextKey } from "../../desired/names.ts";
import { firstRoster, formatRoster, withKey } from "../../desired/roster.ts";
import { isValidator } from "../../plan/facts.ts";
import type { Gathered } from "../gather/gather.ts";
import { isHashOf } from "../gather/validator-list.ts";
import type { NetworkObject, ReconcileOptions } from "../options.ts";
import { writeRoster } from "../scaling/roster-steps.ts";

/** Notes the new key of one validator. Its pod is outdated from then on. */
export async function followRotations(
  options: ReconcileOptions,
  gathered: Gathered,
  object: NetworkObject,
): Promise<void> {
  const { collector, custody, events } = options;
  const { network, genesis, members } = gathered.facts;
  const list = collector.listOf(gathered.key);
  if (genesis.state !== "Present" || list?.genesisHash !== genesis.genesis.hash) return;
  const { roster } = genesis.genesis;
  for (const { member, pod } of members.filter(isValidator)) {
    const entry = roster.validators.find(({ name }) => name === member.name);
    const listed = entry && list.members.find(({ formerKey }) => formerKey === entry.publicKey);
    if (entry === undefined || listed === undefined) continue;
    // A node starts with the new key only where it has the block with the change.
    const answer = collector.answerOf(gathered.key, member.name, pod?.uid ?? "");
    if (answer?.status === undefined || !isHashOf(list.members, answer.status.membersHash))
      continue;
    // The old key signs one more block.
    if (answer.status.height + 1 < (listed.signsFrom ?? 0)) continue;
    const next = withNextKey(member);
    const known = await custody.identityOf(network, next, 0);
    const { publicKey } = listed;
    if (known.state !== "Present" || known.identity.publicKey !== publicKey) continue;
    const { keyNumber } = next;
    await writeRoster(options, gathered, withKey(roster, { ...entry, publicKey, keyNumber }));
    const note = `${member.name} has the key in Secret ${keysName(network.name, next)} from now on. Back it up`;
    const event = { type: "Normal", reason: "KeyRotated", action: "RotateKey", note } as const;
    events.record({ regarding: object, ...event });
    return;
  }
}

/** The validators of a new genesis. One that an earlier network has left does not return to a key that was retired. */
export async function newestKeys(
  { custody }: ReconcileOptions,
  { facts: { network, members } }: Gathered,
): Promise<readonly Member[]> {
  const newest = async (member: Member): Promise<Member> => {
    const next = withNextKey(member);
    const known = await custody.identityOf(network, next, 0);
    return known.state === "Present" && known.deleting !== true ? await newest(next) : member;
  };
  return await Promise.all(members.filter(isValidator).map(({ member }) => newest(member)));
}

/** The roster of a new genesis; undefined where all members have their first keys and no group, so that none is needed. */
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
