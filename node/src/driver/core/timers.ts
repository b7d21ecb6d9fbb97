// The consensus timeouts that run now. A timer that fires after its height is over is harmless (the
// core checks), but all are cancelled when a height ends, so their number is bounded by its rounds.
//
// A wait can be cut short: the one before a height when there is work, and that of a step which no block can pass.

import type { Effect, Step } from "../../consensus/api.ts";
import type { Clock, Timer } from "../../ports.ts";

type StartTimeout = Extract<Effect, { type: "startTimeout" }>;
export type FiredTimeout = { readonly height: number; readonly round: number; readonly step: Step };

interface Wait {
  readonly timeout: FiredTimeout;
  readonly isHurried: boolean;
}

export class ConsensusTimers {
  readonly #clock: Clock;
  readonly #fire: (timeout: FiredTimeout) => void;
  readonly #running = new Map<Timer, Wait>();

  constructor(clock: Clock, fire: (timeout: FiredTimeout) => void) {
    this.#clock = clock;
    this.#fire = fire;
  }

  start(effect: StartTimeout, isHurried = false): void {
    const { height, round, step } = effect;
    const timeout = { height, round, step };
    const timer = this.#clock.startTimer(effect.delayMs, () => {
      this.#running.delete(timer);
      this.#fire(timeout);
    });
    this.#running.set(timer, { timeout, isHurried });
  }

  /**
   * Restarts the wait of this step and round with a shorter delay; nothing where no such wait runs. A wait is restarted
   * only once. Each new transaction or vote asks for it, and a timer that is restarted for each of a flood never fires.
   */
  hurry(delayMs: number, step: Step = "newHeight", round = 0): void {
    const [timer, wait] = this.#find(step, round) ?? [];
    if (timer === undefined || wait?.isHurried !== false) return;
    timer.cancel();
    this.#running.delete(timer);
    this.start({ type: "startTimeout", ...wait.timeout, delayMs }, true);
  }

  get waitsForHeight(): boolean {
    return this.#find("newHeight", 0) !== undefined;
  }

  cancelAll(): void {
    for (const timer of this.#running.keys()) timer.cancel();
    this.#running.clear();
  }

  #find(step: Step, round: number): [Timer, Wait] | undefined {
    return [...this.#running].find(
      ([, { timeout }]) => timeout.step === step && timeout.round === round,
    );
  }
}
