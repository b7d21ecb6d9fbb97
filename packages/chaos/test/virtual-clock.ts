// A clock for code that sleeps. When nothing else is ready to run, time jumps to the end of the next sleep. So minutes
// pass in milliseconds, and always in the same order.

import { VirtualTime } from "@timecoin/runtime/test/virtual-time";

export class VirtualClock {
  readonly #time = new VirtualTime();
  #isJumpScheduled = false;

  nowMs(): number {
    return this.#time.monotonicMs();
  }

  sleep(durationMs: number, stop: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (stop.aborted) return resolve();
      const wake = (): void => {
        timer.cancel();
        stop.removeEventListener("abort", wake);
        resolve();
      };
      const timer = this.#time.startTimer(durationMs, wake);
      stop.addEventListener("abort", wake);
      this.#scheduleJump();
    });
  }

  /** Promises that are ready go first. */
  #scheduleJump(): void {
    if (this.#isJumpScheduled) return;
    this.#isJumpScheduled = true;
    setImmediate(() => {
      this.#isJumpScheduled = false;
      if (this.#time.next()) this.#scheduleJump();
    });
  }
}
