// Builds the round certificate that this node broadcasts when it enters a round without a quorum for one value.
// Bound: one vote per validator.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { compareGroups } from "@timecoin/protocol/codec/round-certificate";
import type { Height } from "@timecoin/protocol/types/chain";
import type { RoundReason, Vote, VoteGroup } from "@timecoin/protocol/types/consensus";
import type { ConsensusState, RoundEntry } from "./state.ts";
import { signersPower } from "./tally.ts";

/**
 * The justification for entering `round`, from the votes seen here.
 * @param votes at most one per validator; undefined for a validator without one.
 */
export function entryByVotes(
  state: ConsensusState,
  { kind, round }: { readonly kind: RoundReason; readonly round: number },
  votes: readonly (Vote | undefined)[],
): RoundEntry {
  const { height, validators } = state.context;
  const groups = groupVotes(votes, validators.length);
  return { type: "votes", certificate: { kind, height, round, groups }, isOwn: true };
}

interface OpenGroup extends VoteGroup {
  readonly signers: boolean[];
  readonly signatures: Uint8Array[];
}

/**
 * The votes by type, round and value, in canonical order.
 * @param votes those of one type, round and value in the order of validator index.
 */
export function groupVotes(
  votes: readonly (Vote | undefined)[],
  validatorCount: number,
): readonly VoteGroup[] {
  const groups: OpenGroup[] = [];
  for (const vote of votes) {
    if (vote === undefined) continue;
    const { type, round, blockHash } = vote;
    let group = groups.find((known) => isOf(known, vote));
    if (group === undefined) {
      const signers = Array<boolean>(validatorCount).fill(false);
      group = { type, round, blockHash, signers, signatures: [] };
      groups.push(group);
    }
    group.signers[vote.validatorIndex] = true;
    group.signatures.push(vote.signature);
  }
  return groups.sort(compareGroups);
}

const isOf = (group: VoteGroup, { type, round, blockHash }: Vote): boolean =>
  group.type === type && group.round === round && equalBytes(group.blockHash, blockHash);

/** A quorum for one value among the votes of a round certificate is a certificate of its own. */
export function isQuorum(state: ConsensusState, group: VoteGroup): boolean {
  return signersPower(group, state.context.validators) >= state.quorumPower;
}

/** The votes of one group of a certificate of `height`. */
export function votesOf(group: VoteGroup, height: Height): readonly Vote[] {
  const { type, round, blockHash, signers, signatures } = group;
  const votes: Vote[] = [];
  let next = 0;
  for (let validatorIndex = 0; validatorIndex < signers.length; validatorIndex++) {
    const signature = signers[validatorIndex] === true ? signatures[next++] : undefined;
    if (signature === undefined) continue;
    votes.push({ type, height, round, blockHash, validatorIndex, signature });
  }
  return votes;
}
