// A clock for code that waits: time jumps to the next one who wakes as soon as nothing else is to be done. So minutes
// pass in milliseconds, and always in the same order.

interface Sleeper {
  readonly atMs: number;
  readonly wake: () => void;
}

export class VirtualClock {
  #nowMs = 0;
  readonly #sleepers = new Set<Sleeper>();
  #isTurning = false;

  nowMs(): number {
    return this.#nowMs;
  }

  sleep(durationMs: number, stop: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (stop.aborted) return resolve();
      const wake = (): void => {
        this.#sleepers.delete(sleeper);
        stop.removeEventListener("abort", wake);
        resolve();
      };
      const sleeper = { atMs: this.#nowMs + durationMs, wake };
      this.#sleepers.add(sleeper);
      stop.addEventListener("abort", wake);
      this.#turn();
    });
  }

  /** Promises that are ready go first. */
  #turn(): void {
    if (this.#isTurning) return;
    this.#isTurning = true;
    setImmediate(() => {
      this.#isTurning = false;
      const [next] = [...this.#sleepers].toSorted((a, b) => a.atMs - b.atMs);
      if (next === undefined) return;
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.wake();
      this.#turn();
    });
  }
}
