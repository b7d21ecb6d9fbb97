// Records when this node entered each round of the heights that needed more than one, so that an
// experiment can measure view changes. It intercepts the driver's log, at any log level.

import type { EnteredRounds } from "@timecoin/chaos/plan/fault-spec";
import type { Clock, Log } from "../ports.ts";
import { around } from "./around.ts";

const MAX_NOTES = 2_048;

type Note = EnteredRounds["rounds"][number];

export class RoundNotes {
  /** The newest ones. */
  readonly #rounds: Note[] = [];
  readonly #clock: Clock;
  /** Round 0 of the current height, until another round follows it. */
  #first: Note | undefined;

  /** @param clock the real clock. */
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Includes the latest round even if it is round 0, which may be stuck. */
  entered(): EnteredRounds {
    const open = this.#first === undefined ? [] : [this.#first];
    return { rounds: [...this.#rounds, ...open], nowMs: this.#clock.nowMs() };
  }

  /** Wraps the driver's log. */
  around(log: Log): Log {
    return around(log, {
      debug: (fields, message) => {
        if (message === "newRound") this.#note(Number(fields["height"]), Number(fields["round"]));
        log.debug(fields, message);
      },
    });
  }

  #note(height: number, round: number): void {
    const note = { height, round, atMs: this.#clock.nowMs() };
    const first = this.#first;
    this.#first = round === 0 ? note : undefined;
    if (round === 0) return;
    if (first?.height === height) this.#rounds.push(first);
    this.#rounds.push(note);
    this.#rounds.splice(0, this.#rounds.length - MAX_NOTES);
  }
}
