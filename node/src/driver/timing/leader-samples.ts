// Recent times of each leader, and the time within which leaders with a quorum of the power lie. This node, and
// validators that have not led yet, count as 0. At least one honest leader is as slow as that time, so f leaders that
// delay cannot raise it, and f that hurry cannot push it below the time of the other q - f.
//
// For each leader, the slowest sample of its last two heights counts, because later rounds offer smaller blocks. So the
// time follows shrinking blocks once every leader has led twice: after 2n heights.
//
// Bound: SAMPLES per validator of the last set.

import { toHex } from "@timecoin/protocol/codec/hex";
import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import type { HashHex, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import { quorumDelayMs } from "./quorum-delay.ts";

/** Heights that count, of each leader. */
const SAMPLES = 2;

interface Sample {
  readonly height: Height;
  /** The slowest time of that height. */
  readonly ms: number;
}

export class LeaderSamples {
  /** The last set, and its public keys. */
  #set: ValidatorSet = [];
  #keys: readonly HashHex[] = [];
  readonly #samples = new Map<HashHex, readonly Sample[]>();

  add(leader: HashHex, { height, ms }: Sample): void {
    const samples = this.#samples.get(leader) ?? [];
    const before = samples.find((sample) => sample.height === height);
    const others = samples.filter((sample) => sample !== before);
    const slowest = { height, ms: Math.max(ms, before?.ms ?? 0) };
    this.#samples.set(leader, [...others.slice(1 - SAMPLES), slowest]);
  }

  /** The time of a quorum of this set, seen from its member `self` (or from outside). */
  quorumMs(validators: ValidatorSet, self: number | undefined): number {
    this.#follow(validators);
    const samples = validators.map(({ power }, index) => {
      const ofLeader = index === self ? [] : (this.#samples.get(this.#keys[index] ?? "") ?? []);
      return { power, delayMs: Math.max(0, ...ofLeader.map(({ ms }) => ms)) };
    });
    return quorumDelayMs(samples, quorumPower(totalPowerOf(validators))) ?? 0;
  }

  /** Forgets the validators that have left. */
  #follow(validators: ValidatorSet): void {
    if (validators === this.#set) return;
    this.#set = validators;
    this.#keys = validators.map(({ publicKey }) => toHex(publicKey));
    const members = new Set(this.#keys);
    for (const key of this.#samples.keys()) if (!members.has(key)) this.#samples.delete(key);
  }
}
