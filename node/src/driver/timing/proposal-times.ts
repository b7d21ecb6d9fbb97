// Measures how long proposals take: from when this node enters a round until it has the whole proposal. Proposals
// that miss their round or height are measured too, which is how a node learns that its timeout is too short.
//
// X is the shortest time within which leaders with a quorum of the power have recently proposed (leader-samples.ts).
//
// Bound: MAX_OPEN awaited rounds.

import type { HashHex, ValidatorSet } from "@timecoin/protocol/types/chain";
import { LeaderSamples } from "./leader-samples.ts";
import { isAfter, isSame, type Position } from "./position.ts";

const MAX_OPEN = 64;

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
  readonly #samples = new LeaderSamples();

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
  arrived({ height, round }: Position, leader: HashHex, atMs: number): void {
    const position = { height, round };
    const open = this.#find(position, leader);
    if (open !== undefined) {
      this.#open = this.#open.filter((waiting) => waiting !== open);
      this.#samples.add(leader, { height, ms: atMs - open.atMs });
      return;
    }
    const isKnown = this.#early.some((early) => isSame(early, position));
    if (isKnown || !isAfter(position, this.#last)) return;
    this.#early = [...this.#early.slice(1 - MAX_OPEN), position];
    this.#samples.add(leader, { height, ms: 0 });
  }

  /** X of a set, seen from its member `self` (or from outside). */
  quorumMs(validators: ValidatorSet, self: number | undefined): number {
    return this.#samples.quorumMs(validators, self);
  }

  #find(position: Position, leader: HashHex): OpenRound | undefined {
    return this.#open.find((open) => isSame(open, position) && open.leader === leader);
  }
}
