// Slows down clients whose calls are refused. Their connections are not read for a while, so TCP
// holds back what they send. The pauses follow each other, which bounds the time spent on refusals
// however many connections cause them. A client that overflows the payment queue gets the longest
// pause at once: a share of each node's time is too much if many nodes share a machine.

import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { OneRequestATurn } from "./one-request-a-turn.ts";

/** The first two are some thirty times what refusing a request, and a call in it, costs. */
export const PAUSE_LIMITS = {
  requestMs: 5,
  callMs: 0.5,
  /** Below the timeouts of clients, since a proxy may send anybody's call on the connection. */
  maxMs: 2_000,
} as const;

export class PausedConnections {
  readonly #monotonicMs: () => number;
  /** The timer that resumes each. None runs longer than `maxMs`. */
  readonly #timers = new WeakMap<OneRequestATurn, NodeJS.Timeout>();
  #lastUntilMs = 0;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /**
   * @param connection the socket of a request that listenHttp has passed on.
   * @param isFlood the longest pause applies. It does not lengthen those of others.
   */
  pause(connection: Duplex, refusedCalls: number, isFlood = false): void {
    if (!(connection instanceof OneRequestATurn) || connection.destroyed) return;
    const pauseMs = this.#nextPauseMs(refusedCalls, isFlood);
    connection.setPaused(true);
    clearTimeout(this.#timers.get(connection));
    this.#timers.set(connection, setTimeout(() => connection.setPaused(false), pauseMs).unref());
  }

  /** A pause for a response to wait for. It spares the connection, on which a proxy sends the calls of others. */
  async delay(refusedCalls: number, isFlood = false): Promise<void> {
    await sleep(this.#nextPauseMs(refusedCalls, isFlood), undefined, { ref: false });
  }

  /** Adds a pause behind the others, and returns the time until it ends. */
  #nextPauseMs(refusedCalls: number, isFlood: boolean): number {
    const { requestMs, callMs, maxMs } = PAUSE_LIMITS;
    if (isFlood) return maxMs;
    const nowMs = this.#monotonicMs();
    const untilMs = Math.max(nowMs, this.#lastUntilMs) + requestMs + callMs * refusedCalls;
    this.#lastUntilMs = Math.min(untilMs, nowMs + maxMs);
    return this.#lastUntilMs - nowMs;
  }
}
