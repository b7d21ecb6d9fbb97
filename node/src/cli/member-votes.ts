// What a change of the members means for people: whom it is about, whose approval is missing, and each owner's share of
// the validators afterwards. Node ids are computed here from node keys, so a node cannot show one validator under the id
// of another.

import { fromHex } from "@timecoin/protocol/codec/hex";
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { printable } from "@timecoin/runtime/pure/print";
import type { MemberChangeView, MemberProposalView } from "@timecoin/sdk/validators/rules";
import * as z from "zod";

const Key = z.string().regex(/^[0-9a-f]{64}$/);
const idOf = (nodeKey: string): string => nodeIdOf(fromHex(nodeKey, 32));

const MemberSchema = z
  .object({
    publicKey: Key,
    formerKey: Key.optional(),
    nodeKey: Key,
    state: z.string(),
    until: z.int().optional(),
    rewardsTo: z.string(),
  })
  // A validator without a bond has an owner too, which only rewardsTo names.
  .transform(({ rewardsTo, ...rest }) => ({
    ...rest,
    nodeId: idOf(rest.nodeKey),
    owner: rewardsTo,
  }));
export type Member = z.output<typeof MemberSchema>;

/** The result of getvalidators under rules version 3. */
export const MembersSchema = z.object({
  members: z.array(MemberSchema),
  minValidators: z.int(),
  setChanges: z.int(),
  maxSetChanges: z.int(),
});

/** Whether its approval counts, and it stays in the set. */
export const isVoter = ({ state }: Member): boolean => state === "active" || state === "joining";

interface Share {
  /** Null for a candidate, which names its owner when it registers. */
  readonly owner: string | null;
  readonly validators: number;
  readonly percent: number;
}

/** The largest share comes first. */
export function sharesAfter(change: MemberChangeView, members: readonly Member[]): Share[] {
  const isSubject = ({ nodeKey }: Member) => nodeKey === change.nodeKey;
  const owners = [
    ...members.filter((one) => isVoter(one) && !isSubject(one)).map(({ owner }) => owner),
    ...(change.kind === "admit" ? [members.find(isSubject)?.owner ?? null] : []),
  ];
  return [...Map.groupBy(owners, (owner) => owner)]
    .map(([owner, { length }]) => ({
      owner,
      validators: length,
      percent: Math.round((100 * length) / owners.length),
    }))
    .sort((a, b) => b.validators - a.validators);
}

export function openVoteOf(
  proposal: MemberProposalView,
  members: readonly Member[],
  quorum: number,
) {
  const approving = new Set(proposal.approvals.map(({ publicKey }) => publicKey));
  return {
    ...proposal,
    nodeId: idOf(proposal.nodeKey),
    missing: Math.max(0, quorum - proposal.power),
    missingFrom: members
      .filter((one) => isVoter(one) && !approving.has(one.publicKey))
      .map(({ publicKey, nodeId, owner }) => ({ publicKey, nodeId, owner })),
    shares: sharesAfter(proposal, members),
  };
}

export const memberText = ({
  nodeId,
  publicKey,
  owner,
}: Pick<Member, "nodeId" | "publicKey" | "owner">): string =>
  `node ${nodeId} (validator key ${publicKey}, owner ${printable(owner)})`;

export function changeText(change: MemberChangeView, members: readonly Member[]): string {
  const { kind, nodeId, nodeKey, publicKey } = change;
  if (kind === "admit")
    return `admission of node ${nodeId} (validator key ${publicKey}, node key ${nodeKey})`;
  const member = members.find((one) => one.nodeKey === nodeKey);
  return `removal of ${member === undefined ? `node ${nodeId}` : memberText(member)}`;
}

/** How far a vote has come, and what happens next. */
export function progressText(
  { kind, power, delayedBy }: Pick<MemberProposalView, "kind" | "power" | "delayedBy">,
  quorum: number,
): string {
  if (power < quorum) return `it has ${power} of the ${quorum} approvals that it needs`;
  if (kind === "admit") return "a quorum approves it: the candidate can register and become ready";
  return delayedBy === undefined
    ? "a quorum approves it: the next block removes the validator"
    : `a quorum approves it, but it waits: ${printable(delayedBy)}`;
}

/** The rest are smaller. */
const SHOWN_OWNERS = 10;

export function shareLines(shares: readonly Share[]): string[] {
  const total = shares.reduce((sum, { validators }) => sum + validators, 0);
  const quorum = quorumPower(total);
  const powerOf = (validators: number): string => {
    if (validators >= quorum) return ", which is a quorum";
    return validators > total - quorum ? ", which can block every vote" : "";
  };
  const more = shares.length - SHOWN_OWNERS;
  return [
    `afterwards the quorum is ${quorum} of ${total}, and the owners have:`,
    ...shares
      .slice(0, SHOWN_OWNERS)
      .map(
        ({ owner, validators, percent }) =>
          `  ${owner === null ? "the candidate's owner, who may be any of these" : printable(owner)}: ${validators} (${percent} %)${powerOf(validators)}`,
      ),
    ...(more > 0 ? [`  and ${more} more, which --json lists`] : []),
  ];
}
