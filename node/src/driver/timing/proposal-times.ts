// Measures how long proposals take: from when this node enters a round until it has the whole proposal. Proposals
// that miss their round or height are measured too, which is how a node learns that its timeout is too short.
//
// X is the shortest time within which leaders with a quorum of the power have recently proposed. This node, and
// validators that have not led yet, count as 0. At least one honest leader is as slow as X, so f leaders that delay
// cannot raise it, and f that hurry cannot push it below the time of the other q - f. For each leader, the slowest
// proposal of its last two heights counts, because later rounds offer smaller blocks. So X follows shrinking blocks
// once every leader has led twice: after 2n heights.
//
// Bounds: MAX_OPEN awaited rounds, and SAMPLES per validator of the last set.

import { toHex } from "@timecoin/protocol/codec/hex";
import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import type { HashHex, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import { isAfter, isSame, type Position } from "./position.ts";
import { quorumDelayMs } from "./quorum-delay.ts";

/** Heights that count, of each leader. */
const SAMPLES = 2;
const MAX_OPEN = 64;

interface Sample {
  readonly height: Height;
  /** The time of the slowest proposal of that height. */
  readonly ms: number;
}

interface OpenRound extends Position {
  readonly leader: HashHex;
  readonly atMs: number;
}

export class ProposalTimes {
  /** Rounds that were entered and whose proposals have not come, and when; the oldest first. */
  #open: OpenRound[] = [];
  /** Rounds whose proposals came before they were entered. */
  #early: Position[] = [];
  #last: Position = { height: 0, round: 0 };
  /** The last set, and its public keys. */
  #set: ValidatorSet = [];
  #keys: readonly HashHex[] = [];
  readonly #samples = new Map<HashHex, readonly Sample[]>();

  /** This node waits for the proposal of the round's leader from now on; undefined: it leads itself. */
  entered({ height, round }: Position, leader: HashHex | undefined, nowMs: number): void {
    const position = { height, round };
    this.#last = position;
    if (leader === undefined) return;
    const isEarly = this.#early.some((early) => isSame(early, position));
    this.#early = this.#early.filter((early) => isAfter(early, position));
    if (isEarly || this.isOpen(position, leader)) return;
    this.#open = [...this.#open.slice(1 - MAX_OPEN), { ...position, leader, atMs: nowMs }];
  }

  /** Whether the round was entered and the proposal of this leader has not come. */
  isOpen(position: Position, leader: HashHex): boolean {
    return this.#find(position, leader) !== undefined;
  }

  /** The leader's proposal is here, whole; or it is given up, and took at least this long. */
  arrived({ height, round }: Position, leader: HashHex, nowMs: number): void {
    const position = { height, round };
    const open = this.#find(position, leader);
    if (open !== undefined) {
      this.#open = this.#open.filter((waiting) => waiting !== open);
      this.#add(leader, { height, ms: nowMs - open.atMs });
      return;
    }
    const isKnown = this.#early.some((early) => isSame(early, position));
    if (isKnown || !isAfter(position, this.#last)) return;
    this.#early = [...this.#early.slice(1 - MAX_OPEN), position];
    this.#add(leader, { height, ms: 0 });
  }

  /** X of a set, seen from its member `self` (or from outside). */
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

  #find(position: Position, leader: HashHex): OpenRound | undefined {
    return this.#open.find((open) => isSame(open, position) && open.leader === leader);
  }

  #add(leader: HashHex, { height, ms }: Sample): void {
    const samples = this.#samples.get(leader) ?? [];
    const before = samples.find((sample) => sample.height === height);
    const others = samples.filter((sample) => sample !== before);
    const slowest = { height, ms: Math.max(ms, before?.ms ?? 0) };
    this.#samples.set(leader, [...others.slice(1 - SAMPLES), slowest]);
  }
}
