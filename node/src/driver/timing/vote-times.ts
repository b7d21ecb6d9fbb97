// Estimates the delay to validators without a direct link, from how much later their forwarded votes arrive than this
// node's own. Only votes for the block that this node voted for count, because both then waited for the same
// messages. Nil votes follow timeouts, so two nodes would learn ever longer delays from each other.
//
// Bounds: this node's last MAX_OWN votes, and one median window per validator.

import { equalBytes, isZero } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { HashHex, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import { deviationMs, median, withSample } from "../peers/median.ts";

const MAX_OWN = 8;

interface OwnVote extends Pick<Vote, "type" | "height" | "round" | "blockHash"> {
  readonly atMs: number;
}

export class VoteTimes {
  /** The newest last. */
  #own: readonly OwnVote[] = [];
  readonly #latenessMs = new Map<HashHex, readonly number[]>();

  /** This node has voted. */
  voted({ type, height, round, blockHash }: Vote, nowMs: number): void {
    const vote = { type, height, round, blockHash, atMs: nowMs };
    this.#own = [...this.#own.slice(1 - MAX_OWN), vote];
  }

  /** Another validator's first vote of its round and type. */
  heard(vote: Vote, validator: HashHex, nowMs: number): void {
    const newest = this.#own.at(-1);
    if (newest === undefined || isZero(vote.blockHash)) return;
    const own = this.#own.find((known) => isSameSlot(known, vote));
    if (own !== undefined && equalBytes(own.blockHash, vote.blockHash)) {
      this.#add(validator, nowMs - own.atMs);
    } else if (own === undefined && isAfter(vote, newest)) {
      // It was not waited for yet.
      this.#add(validator, 0);
    }
  }

  /** The delay as round trips would give it (median + 4 deviations); undefined if nothing was heard. */
  delayMs(validator: HashHex): number | undefined {
    const samples = this.#latenessMs.get(validator);
    if (samples === undefined) return undefined;
    const middleMs = median(samples);
    return middleMs + 4 * deviationMs(samples, middleMs);
  }

  /** Forgets who is not a validator any more. */
  follow(validators: ValidatorSet): void {
    if (this.#latenessMs.size === 0) return;
    const keys = new Set(validators.map(({ publicKey }) => toHex(publicKey)));
    for (const key of this.#latenessMs.keys()) if (!keys.has(key)) this.#latenessMs.delete(key);
  }

  #add(validator: HashHex, ms: number): void {
    this.#latenessMs.set(validator, withSample(this.#latenessMs.get(validator) ?? [], ms));
  }
}

type VoteSlot = Pick<Vote, "type" | "height" | "round">;

const isSameSlot = (a: VoteSlot, b: VoteSlot): boolean =>
  a.height === b.height && a.round === b.round && a.type === b.type;

function isAfter(a: VoteSlot, b: VoteSlot): boolean {
  return (a.height - b.height || a.round - b.round || a.type - b.type) > 0;
}
