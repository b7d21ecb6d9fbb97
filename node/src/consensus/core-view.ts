// A read-only view of the current height, and the only way to read the core's state from outside. Without it, each
// caller would need its own correct copy of the core's rules. Between a decision and the next height it describes the
// decided height.
//
// Callers must not modify a result, or keep it beyond the next input. Blocks, votes and certificates never change, so
// they may be kept.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import {
  type Block,
  type Certificate,
  PREVOTE,
  type Round,
  type VoteType,
} from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote, VoteGroup } from "@timecoin/protocol/types/consensus";
import type { Effect, HeightContext, Step } from "./api.ts";
import { isAwaited } from "./fetch-polka.ts";
import { returnedLocksAgainst } from "./returned-locks.ts";
import { isQuorum } from "./round-certificate.ts";
import { type ConsensusState, candidateOf, isKept } from "./state.ts";
import { certificateOf } from "./tally.ts";
import { timeoutMs } from "./timeouts.ts";

/** What was counted of one round and type. */
export interface CountedVotes {
  readonly round: Round;
  readonly type: VoteType;
  /** By validator index: the first vote of each. */
  readonly votes: readonly (Vote | undefined)[];
  /** Validators already reported for voting twice here. */
  readonly accused: ReadonlySet<number> | undefined;
}

export class CoreView {
  readonly #state: () => ConsensusState;

  constructor(state: () => ConsensusState) {
    this.#state = state;
  }

  get context(): HeightContext {
    return this.#state().context;
  }

  get round(): Round {
    return this.#state().round;
  }

  /** T_propose of the round in progress, in ms. */
  get proposeMs(): number {
    return timeoutMs(this.#state(), "propose", this.round);
  }

  /** T_vote of the round in progress, in ms. */
  get voteMs(): number {
    return timeoutMs(this.#state(), "prevote", this.round);
  }

  get step(): Exclude<Step, "rebroadcast"> {
    return this.#state().step;
  }

  /** The height is decided, though its block may not be written yet. */
  get isDecided(): boolean {
    return this.#state().decided;
  }

  /** The most power that may be faulty: f. */
  get faultyPower(): number {
    return faultyPower(this.#state().totalPower);
  }

  /** Power of the other validators that were seen voting at this height, in whatever round. */
  get othersPower(): number {
    const { context, highestRound } = this.#state();
    let power = 0;
    for (const [index, validator] of context.validators.entries()) {
      const hasVoted = index !== context.self && (highestRound[index] ?? -1) >= 0;
      if (hasVoted) power += validator.power;
    }
    return power;
  }

  /** The highest round in which this validator was seen voting at this height; -1: none. */
  highestRoundOf(validatorIndex: number): Round {
    return this.#state().highestRound[validatorIndex] ?? -1;
  }

  /** Whether a vote of this validator and type is counted in the round in progress. */
  hasVoted(validatorIndex: number, type: VoteType): boolean {
    return this.voteIn(this.round, type, validatorIndex) !== undefined;
  }

  /** The first vote of this validator that was counted for this round and type. */
  voteIn(round: Round, type: VoteType, validatorIndex: number): Vote | undefined {
    const { prevotes, precommits } = this.#state().rounds.get(round) ?? {};
    return (type === PREVOTE ? prevotes : precommits)?.votes[validatorIndex];
  }

  /** Whether a precommit of this node's key for a block has arrived that the core did not ask for. */
  get hasReturnedLock(): boolean {
    return this.#state().returnedLocks.length > 0;
  }

  /** The blocks of such precommits whose locks forbid this vote. */
  lockedBlocksAgainst(vote: Extract<Effect, { type: "signVote" }>): readonly Uint8Array[] {
    return returnedLocksAgainst(this.#state(), vote).map(({ hash }) => hash);
  }

  /** The hash of the valid value. */
  get validHash(): Uint8Array | undefined {
    return this.#state().valid?.hash;
  }

  /** The leader's first proposal of this round, if it is held. */
  proposalIn(round: Round): ProposalMessage | undefined {
    return this.#state().rounds.get(round)?.proposal;
  }

  /** Whether votes and proposals of this round are kept. */
  keeps(round: Round): boolean {
    return isKept(this.#state(), round);
  }

  /** Whether this block is missing here, as the one committed or that of the highest polka. */
  awaits(blockHash: Uint8Array): boolean {
    return isAwaited(this.#state(), blockHash);
  }

  /** Whether the signers of this group are a quorum. */
  isQuorum(group: VoteGroup): boolean {
    return isQuorum(this.#state(), group);
  }

  /** The block of this hash, valid or not, if it is held. */
  blockOf(blockHash: Uint8Array): Block | undefined {
    return candidateOf(this.#state(), blockHash)?.block;
  }

  /** A proposal of this block: the earliest round's that is held. */
  proposalOf(blockHash: Uint8Array): ProposalMessage | undefined {
    for (const { proposal } of this.#state().rounds.values()) {
      if (proposal !== undefined && equalBytes(proposal.proposal.blockHash, blockHash))
        return proposal;
    }
    return undefined;
  }

  /** Indices of the validators that voted for this block, in whatever round. */
  votersFor(blockHash: Uint8Array): ReadonlySet<number> {
    const voters = this.counted().flatMap(({ votes }) => signersOf(votes, blockHash));
    return new Set(voters);
  }

  /** Indices of those that prevoted this block in this round. */
  prevotersFor(round: Round, blockHash: Uint8Array): readonly number[] {
    return signersOf(this.#state().rounds.get(round)?.prevotes.votes ?? [], blockHash);
  }

  /** The proposal that is held of this round, and the indices of those that prevoted another block there. */
  dissentIn(
    round: Round,
  ): { readonly proposal: ProposalMessage; readonly voters: readonly number[] } | undefined {
    const { proposal, prevotes } = this.#state().rounds.get(round) ?? {};
    if (proposal === undefined || prevotes === undefined) return undefined;
    const voters = prevotes.values
      .filter(({ nil, hash }) => !nil && !equalBytes(hash, proposal.proposal.blockHash))
      .flatMap(({ hash }) => signersOf(prevotes.votes, hash));
    return { proposal, voters };
  }

  /** Power that prevoted nil in this round. */
  nilPower(round: Round): number {
    const prevotes = this.#state().rounds.get(round)?.prevotes;
    return prevotes?.values.find(({ nil }) => nil)?.power ?? 0;
  }

  /** Power that precommitted a block in the round in progress. */
  get precommitPower(): number {
    const { rounds, round } = this.#state();
    return rounds.get(round)?.precommits.values.find(({ nil }) => !nil)?.power ?? 0;
  }

  /** A block that is not held, and that more than f power has precommitted in the round in progress. */
  get missingPrecommitted(): Uint8Array | undefined {
    const { rounds, round } = this.#state();
    const values = rounds.get(round)?.precommits.values;
    const hash = values?.find(({ nil, power }) => !nil && power > this.faultyPower)?.hash;
    return hash === undefined || this.blockOf(hash) !== undefined ? undefined : hash;
  }

  /** Whether any validator prevoted a block in this round. */
  hasBlockPrevote(round: Round): boolean {
    return (
      this.#state()
        .rounds.get(round)
        ?.prevotes.values.some(({ nil }) => !nil) ?? false
    );
  }

  /** Whether more than one block was prevoted in one round of this height. Then a leader or a voter is faulty. */
  get hasSplitRound(): boolean {
    return [...this.#state().rounds.values()].some(
      ({ prevotes }) => prevotes.values.filter(({ nil, power }) => !nil && power > 0).length > 1,
    );
  }

  /** The quorum of prevotes for a block in this round, if there is one. */
  polkaOf(round: Round): Certificate | undefined {
    const prevotes = this.#state().rounds.get(round)?.prevotes;
    const polka = prevotes?.quorum;
    if (prevotes === undefined || polka === undefined || polka.nil) return undefined;
    // Built without caching: the core makes its own copy when it first needs one, in a replay as well.
    return polka.certificate ?? certificateOf(prevotes.votes, polka.hash);
  }

  /** All quorums of precommits that are known: more than one for a block means more than f faulty. */
  quorumsOfPrecommits(): readonly Certificate[] {
    const { rounds, quorumPower } = this.#state();
    return [...rounds.values()].flatMap(({ precommits: { values, votes } }) =>
      values
        .filter(({ power, certificate }) => certificate !== undefined || power >= quorumPower)
        .map(({ certificate, hash }) => certificate ?? certificateOf(votes, hash)),
    );
  }

  /** All votes that were counted. */
  counted(): readonly CountedVotes[] {
    return [...this.#state().rounds.values()].flatMap(({ round, prevotes, precommits }) =>
      [prevotes, precommits].map(({ type, votes, accused }) => ({ round, type, votes, accused })),
    );
  }
}

function signersOf(votes: readonly (Vote | undefined)[], blockHash: Uint8Array): number[] {
  const signers: number[] = [];
  for (const vote of votes) {
    if (vote !== undefined && equalBytes(vote.blockHash, blockHash))
      signers.push(vote.validatorIndex);
  }
  return signers;
}
