// When this node entered the rounds of the heights that needed more than one. An experiment measures view changes
// with it. It listens at the driver's log, whatever the log level is. Used by open-faults.ts.

import type { Clock, Log } from "../ports.ts";
import { around } from "./around.ts";
import type { EnteredRounds } from "./fault-spec.ts";

const MAX_NOTES = 2_048;

type Note = EnteredRounds["rounds"][number];

export class RoundNotes {
  /** The newest ones. */
  readonly #rounds: Note[] = [];
  readonly #clock: Clock;
  /** Round 0 of the height in progress, until another round follows it. */
  #first: Note | undefined;

  /** @param clock the true one. */
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** With the latest round, also where that is a round 0: it may be one that hangs. */
  told(): EnteredRounds {
    const open = this.#first === undefined ? [] : [this.#first];
    return { rounds: [...this.#rounds, ...open], nowMs: this.#clock.nowMs() };
  }

  /** What the driver is to use in the place of its log. */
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
