/**
 * The admissions and removals that this network is in favor of, and that have not happened. Its validators approve
 * nothing else, so a change that flaps in and out of this list costs a fee each time.
 */

import { fromHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import type { VoteStatus } from "../../api/votes-spec.ts";
import type { ChainMember, Facts, MemberFacts } from "../facts.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import { ownRemovals } from "../membership/keyless-removal.ts";

/** `nodeKey` is absent while it is not known. */
export type Change = Pick<VoteStatus, "kind" | "name" | "nodeId" | "publicKey" | "nodeKey">;

export const isSameChange = (a: Change, b: Change): boolean =>
  a.kind === b.kind && a.nodeId === b.nodeId && a.publicKey === b.publicKey;

export const chainMemberOf = ({ chain }: Facts, nodeId: string): ChainMember | undefined =>
  chain?.members?.find((each) => each.nodeId === nodeId);

const rosterOf = ({ genesis }: Facts) =>
  genesis.state === "Present" ? genesis.genesis.roster.validators : [];

/** Why spec.votes.remove may name this node by mistake: its label is the name of another member. */
export function labelConflict(facts: Facts, nodeId: string): string | undefined {
  const labels = (facts.network.spec.votes?.remove ?? []).filter((each) => each.nodeId === nodeId);
  const other = rosterOf(facts).find(
    ({ name, nodeID }) => nodeID !== nodeId && labels.some((each) => each.name === name),
  );
  return (
    other &&
    `spec.votes.remove calls node ${nodeId} ${other.name}, but ${other.name} has the node id ${other.nodeID}. Correct the entry`
  );
}

/** The validators that are to join. One whose key is lost never will. */
export const newcomersOf = (facts: Facts): readonly MemberFacts[] =>
  facts.members.filter(
    (each) => ["New", "Registered"].includes(each.chainState) && !isKeyLost(facts, each),
  );

/** It follows from the roster, so a Secret that cannot be read for a moment revokes nothing. */
export function admissionOf(facts: Facts, subject: MemberFacts): Change | undefined {
  const { member, identity } = subject;
  const entry = rosterOf(facts).find(({ name }) => name === member.name);
  if (entry === undefined) return undefined;
  const known = identity.state === "Present" ? identity.identity : undefined;
  const nodeKey = known?.nodeID === entry.nodeID ? known.nodeKey : undefined;
  const { name, nodeID: nodeId, publicKey } = entry;
  return { kind: "Admit", name, nodeId, publicKey, ...(nodeKey && { nodeKey }) };
}

export function wantedChanges(facts: Facts): readonly Change[] {
  const { admit = [], remove = [] } = facts.network.spec.votes ?? {};
  const newcomers = facts.chain?.rules?.active.admitsByVote ? newcomersOf(facts) : [];
  const all = [
    ...[...ownRemovals(facts).map((nodeId) => ({ nodeId })), ...remove].map((entry): Change => {
      const nodeKey = chainMemberOf(facts, entry.nodeId)?.nodeKey;
      const name = rosterOf(facts).find(({ nodeID }) => nodeID === entry.nodeId)?.name;
      return { kind: "Remove", ...entry, ...(name && { name }), ...(nodeKey && { nodeKey }) };
    }),
    ...newcomers.flatMap((each) => admissionOf(facts, each) ?? []),
    ...admit.map(
      (entry): Change => ({ kind: "Admit", ...entry, nodeId: nodeIdOf(fromHex(entry.nodeKey)) }),
    ),
  ];
  return all.filter(
    (each, i) => !isDone(facts, each) && all.findIndex((one) => isSameChange(one, each)) === i,
  );
}

/** The chain drops a member from its list long after it has left, and then remembers only that its keys are used. */
function isDone(facts: Facts, { kind, nodeId, nodeKey = "" }: Change): boolean {
  const state = chainMemberOf(facts, nodeId)?.state;
  if (kind === "Remove") return state !== "Voting" && state !== "Registered";
  if (state === undefined) return facts.chain?.retiredKeys?.includes(nodeKey) === true;
  return state !== "Registered";
}
