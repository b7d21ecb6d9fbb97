// Counts how often the rules that save time or frames apply, from what an honest node signs and sends. None of them
// affects safety, so without these counters a rule that never applies would go unnoticed.

import { isNil } from "../../src/consensus/tally.ts";
import type { SignRequest } from "../../src/ports.ts";
import type { Machine } from "../world/machine.ts";
import type { Coverage } from "./coverage.ts";
import { hashIn } from "./signatures.ts";

const [VOTE_BYTE, PART_BYTE, STATUS_BYTE] = [0x11, 0x1d, 0x20];
const PREVOTE_STEP = 2;

interface Activity {
  enteredAtMs: number;
  committedAtMs: number;
  /** The round of the last signature. */
  round: number;
  /** Vote frames since its last signature, and status frames since its last commit. */
  votes: number;
  statuses: number;
}

const lacksLink = ({ id, peers, options }: Machine): boolean =>
  options.chain.nodeIds.some((other) => other !== id && !peers.some((peer) => peer.id === other));

export class Savings {
  readonly #coverage: Coverage;
  readonly #activities = new Map<Machine, Activity>();

  constructor(coverage: Coverage) {
    this.#coverage = coverage;
  }

  enters(machine: Machine, nowMs: number): void {
    this.#of(machine).enteredAtMs = nowMs;
  }

  signs(machine: Machine, { round, step, signBytes }: SignRequest, nowMs: number): void {
    const activity = this.#of(machine);
    const isAtOnce = step === PREVOTE_STEP && nowMs === activity.enteredAtMs;
    if (isAtOnce && isNil(hashIn(signBytes)) && lacksLink(machine))
      this.#coverage.count("skippedLeaders");
    if (activity.round > 0 && activity.votes === 1 && machine.peers.length > 1)
      this.#coverage.count("relayedLaterVotes");
    activity.round = round;
    activity.votes = 0;
  }

  sends(machine: Machine, frame: Uint8Array): void {
    if (frame[0] === VOTE_BYTE) this.#of(machine).votes++;
    else if (frame[0] === STATUS_BYTE) this.#of(machine).statuses++;
    else if (frame[0] === PART_BYTE) this.#coverage.once("largeBlocks");
  }

  commits(machine: Machine, nowMs: number): void {
    const activity = this.#of(machine);
    // Blocks that are written together have no status between them either.
    const isAfterRound = activity.enteredAtMs > activity.committedAtMs;
    if (isAfterRound && activity.statuses === 0 && machine.peers.length > 0)
      this.#coverage.count("sparedStatuses");
    activity.committedAtMs = nowMs;
    activity.statuses = 0;
  }

  #of(machine: Machine): Activity {
    const known = this.#activities.get(machine);
    if (known !== undefined) return known;
    const activity = { enteredAtMs: -1, committedAtMs: 0, round: 0, votes: 0, statuses: 0 };
    this.#activities.set(machine, activity);
    return activity;
  }
}
