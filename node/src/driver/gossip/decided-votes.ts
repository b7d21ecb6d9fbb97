// Detects double votes at the last decided height. A validator that sends the second vote only after the decision has
// still signed both. So late verified votes are compared with those that the core counted, with the deciding
// certificate and with the one in the next block. Only the head's certificate survives a restart.
//
// Bound: one vote per validator and type in each round that the core had seen when it decided (at most
// RETAINED_ROUNDS + FUTURE_ROUNDS + 2) and in the certificate's round. One report per validator, round and type.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import {
  type Certificate,
  type CertifiedBlock,
  type Height,
  type Round,
  type VoteType,
} from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import type { CountedVotes } from "../../consensus/core-view.ts";
import { slots, voteIn } from "../../consensus/tally.ts";

/** Two votes of one validator, round and type for different blocks. */
export interface DoubleVote {
  readonly first: Vote;
  readonly second: Vote;
}

/** All votes of one round and type. */
interface Slot {
  /** By validator index: the first vote of each. */
  readonly votes: (Vote | undefined)[];
  /** Validators that were reported here. */
  readonly accused: Set<number>;
}

export class DecidedVotes {
  #height: Height = 0;
  readonly #slots = new Map<string, Slot>();

  /** `lastCommit` is the certificate of the head that the node starts with, if there is one. */
  constructor(lastCommit: Certificate | undefined) {
    if (lastCommit === undefined) return;
    this.#height = lastCommit.height;
    this.#compareSigners(lastCommit);
  }

  /**
   * Takes over the votes of a decided height from the core, and forgets the previous height. Returns the double votes
   * that the block's two certificates reveal.
   */
  decided(
    { block, certificate }: CertifiedBlock,
    counted: readonly CountedVotes[],
  ): readonly DoubleVote[] {
    const { lastCommit } = block;
    const before = lastCommit?.height === this.#height ? this.#compareSigners(lastCommit) : [];
    this.#height = certificate.height;
    this.#slots.clear();
    for (const votes of counted) this.#slots.set(keyOf(votes.type, votes.round), slotOf(votes));
    return [...before, ...this.#compareSigners(certificate)];
  }

  /** Whether a vote, verified or not, could be one that take() keeps or that contradicts another. */
  isNew({ type, height, round, validatorIndex: index, blockHash }: Vote): boolean {
    if (height !== this.#height) return false;
    const slot = this.#slots.get(keyOf(type, round));
    if (slot === undefined || index >= slot.votes.length || slot.accused.has(index)) return false;
    const known = slot.votes[index];
    return known === undefined || !equalBytes(known.blockHash, blockHash);
  }

  /** Adds a verified vote. Returns the pair if it contradicts an earlier one, once per validator, round and type. */
  take(vote: Vote): DoubleVote | undefined {
    const slot = this.#slots.get(keyOf(vote.type, vote.round));
    if (slot === undefined || !this.isNew(vote)) return undefined;
    const first = slot.votes[vote.validatorIndex];
    if (first !== undefined) {
      slot.accused.add(vote.validatorIndex);
      return { first, second: vote };
    }
    slot.votes[vote.validatorIndex] = vote;
    return undefined;
  }

  #compareSigners(certificate: Certificate): readonly DoubleVote[] {
    const { type, round, signers } = certificate;
    const key = keyOf(type, round);
    if (!this.#slots.has(key)) this.#slots.set(key, newSlot(signers.length));
    return signers.flatMap((_, index) => {
      const vote = voteIn(certificate, index);
      const double = vote === undefined ? undefined : this.take(vote);
      return double === undefined ? [] : [double];
    });
  }
}

const keyOf = (type: VoteType, round: Round): string => `${type}/${round}`;

const newSlot = (validatorCount: number): Slot => ({
  votes: slots<Vote | undefined>(validatorCount, undefined),
  accused: new Set(),
});

/** Copies, because the counted votes belong to the core. */
const slotOf = ({ votes, accused }: CountedVotes): Slot => ({
  votes: votes.slice(),
  accused: new Set(accused),
});
