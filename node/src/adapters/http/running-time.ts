// Timeouts that do not count the process's own stalls against a client. Timers run before sockets are read, so after
// a stall a plain timeout closes a connection whose request has long arrived. Time is therefore counted in the ticks
// of a repeating timer: a stall of any length is one tick, and the sockets are read between two ticks.

import type { Socket } from "node:net";

export class RunningTime {
  readonly #tickMs: number;
  /** When the latest ticks ran, the oldest first. */
  readonly #ticksAtMs = [performance.now()];
  readonly #timer: NodeJS.Timeout;

  constructor({ tickMs, longestMs }: { readonly tickMs: number; readonly longestMs: number }) {
    this.#tickMs = tickMs;
    this.#timer = setInterval(() => {
      if (this.#ticksAtMs.push(performance.now()) > longestMs / tickMs + 1) this.#ticksAtMs.shift();
    }, tickMs).unref();
  }

  /** How far back the latest `runningMs` of running time began, in whole milliseconds of real time. */
  withStalls(runningMs: number): number {
    const index = this.#ticksAtMs.length - 1 - Math.ceil(runningMs / this.#tickMs);
    const beganAtMs = this.#ticksAtMs[Math.max(0, index)] ?? 0;
    return Math.max(runningMs, Math.ceil(performance.now() - beganAtMs));
  }

  /** Calls `expire` after `runningMs` of running time. Returns the function that cancels it. */
  after(runningMs: number, expire: () => void): () => void {
    let ticksLeft = runningMs / this.#tickMs;
    const timer = setInterval(() => {
      if (--ticksLeft > 0) return;
      clearInterval(timer);
      expire();
    }, this.#tickMs).unref();
    return () => clearInterval(timer);
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}

/** Like the socket's event "timeout", but not if input is waiting to be read. */
export function onIdle(socket: Socket, listener: () => void): void {
  socket.on("timeout", () => {
    const { bytesRead } = socket;
    setImmediate(() => {
      if (socket.bytesRead === bytesRead) listener();
    });
  });
}
