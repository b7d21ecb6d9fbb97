// The running consensus timeouts. A timer that fires after its height is harmless, because the core checks. All are
// cancelled when a height ends, so its rounds bound their number.
//
// The wait before a height (step newHeight) is special: it is cut short when there is work.

import type { Effect, Step } from "../../consensus/api.ts";
import type { Clock, Timer } from "../../ports.ts";

type StartTimeout = Extract<Effect, { type: "startTimeout" }>;
export type FiredTimeout = { readonly height: number; readonly round: number; readonly step: Step };

interface Wait {
  readonly timer: Timer;
  readonly timeout: FiredTimeout;
  readonly isHurried: boolean;
}

export class ConsensusTimers {
  readonly #clock: Clock;
  readonly #fire: (timeout: FiredTimeout) => void;
  readonly #running = new Set<Timer>();
  #beforeHeight: Wait | undefined;

  constructor(clock: Clock, fire: (timeout: FiredTimeout) => void) {
    this.#clock = clock;
    this.#fire = fire;
  }

  start(effect: StartTimeout, isHurried = false): void {
    const { height, round, step } = effect;
    const timeout = { height, round, step };
    const timer = this.#clock.startTimer(effect.delayMs, () => {
      this.#running.delete(timer);
      if (this.#beforeHeight?.timer === timer) this.#beforeHeight = undefined;
      this.#fire(timeout);
    });
    this.#running.add(timer);
    if (step === "newHeight") this.#beforeHeight = { timer, timeout, isHurried };
  }

  /**
   * Restarts the wait before the height with a shorter delay, if it is running. Without `isAgain` this happens only
   * once: each new transaction asks for it, and under a flood the timer would never fire.
   */
  hurry(delayMs: number, isAgain = false): void {
    const waiting = this.#beforeHeight;
    if (waiting === undefined || (waiting.isHurried && !isAgain)) return;
    waiting.timer.cancel();
    this.#running.delete(waiting.timer);
    this.#beforeHeight = undefined;
    this.start({ type: "startTimeout", ...waiting.timeout, delayMs }, true);
  }

  get waitsForHeight(): boolean {
    return this.#beforeHeight !== undefined;
  }

  cancelAll(): void {
    for (const timer of this.#running) timer.cancel();
    this.#running.clear();
    this.#beforeHeight = undefined;
  }
}
