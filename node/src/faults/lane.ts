// One direction of a link with faults. A frame first queues for bandwidth, consensus frames first,
// and then travels for the delay. The lane models TCP: frames keep their order unless reordering is
// requested, a lost packet makes its frame late, and a partition holds frames until it ends.
//
// Bound: MAX_LANE_BYTES queued or in flight, or MAX_CUT_BYTES during a partition; beyond that put()
// refuses.

import { SENT_AGAIN_MS } from "@timecoin/chaos/plan/fault-spec";
import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import { FRAME_OVERHEAD_BYTES, FrameQueue } from "../adapters/ws-transport/links/frame-queue.ts";
import { isUrgent } from "../adapters/ws-transport/links/outbox.ts";
import type { Clock, Timer } from "../ports.ts";
import { CLEAR, type LinkAct, type LinkRules } from "./link-rules.ts";

/** The same as a real link's queue for one peer. */
export const MAX_LANE_BYTES = 8 * 1024 * 1024;
/**
 * Roughly what both kernels buffer for a stalled link. Small, because a partition stalls all links
 * at once.
 */
export const MAX_CUT_BYTES = 1024 * 1024;
/** The approximate payload of one TCP packet. */
const PACKET_BYTES = 1_400;
const MAX_SENT_AGAIN = 8;
const MAX_LATE_MS = 100;
/** Frames may leave this early, so that small ones do not each need a timer. */
const AHEAD_MS = 5;
/** Timers fire up to 1 ms late, so a frame due within half of that arrives now. */
const EARLY_MS = 0.5;

interface Travelling {
  readonly frame: Uint8Array;
  readonly dueMs: number;
}

export interface LaneOptions {
  readonly clock: Clock;
  /** From 0 to 1. */
  readonly chance: () => number;
  readonly arrive: (frame: Uint8Array) => void;
  /** Called for each effect that a fault had on a frame. */
  readonly acted: (act: LinkAct) => void;
  /** Called for each frame that leaves, affected or not. */
  readonly passed: () => void;
}

export class Lane {
  readonly #options: LaneOptions;
  readonly #urgent = new FrameQueue();
  readonly #bulk = new FrameQueue();
  /** Sorted by due time. */
  #travelling: Travelling[] = [];
  #travellingBytes = 0;
  #rules = CLEAR;
  #budget: TokenBucket | undefined;
  /** The due time of the last in-order frame, which no later frame may overtake. */
  #lastDueMs = 0;
  #wakeAtMs = Infinity;
  #timer: Timer | undefined;

  constructor(options: LaneOptions) {
    this.#options = options;
  }

  /** No faults and empty, so frames may bypass it. */
  get isOver(): boolean {
    return this.#rules === CLEAR && this.#travelling.length === 0 && this.waitingBytes === 0;
  }

  /** Bytes that have not left yet. */
  get waitingBytes(): number {
    return this.#urgent.sizeBytes + this.#bulk.sizeBytes;
  }

  /** Applies to frames that leave from now on; a partition also holds those in flight. */
  follow(rules: LinkRules): void {
    const { bytesPerSecond } = rules;
    if (bytesPerSecond !== this.#rules.bytesPerSecond) {
      const nowMs = this.#options.clock.monotonicMs();
      this.#budget = Number.isFinite(bytesPerSecond)
        ? new TokenBucket(bytesPerSecond, 0, nowMs)
        : undefined;
    }
    this.#rules = rules;
    this.#move();
  }

  /** False if the lane is full. */
  put(frame: Uint8Array): boolean {
    const heldBytes = this.waitingBytes + this.#travellingBytes;
    const mostBytes = this.#rules.isCut ? MAX_CUT_BYTES : MAX_LANE_BYTES;
    if (heldBytes + frame.length + FRAME_OVERHEAD_BYTES > mostBytes) return false;
    if (this.#rules.isCut) this.#options.acted("isCut");
    (isUrgent(frame) ? this.#urgent : this.#bulk).push(frame);
    this.#move();
    return true;
  }

  /** Drops everything, because the link is closed. */
  clear(): void {
    this.#urgent.clear();
    this.#bulk.clear();
    this.#travelling = [];
    this.#travellingBytes = 0;
    this.#timer?.cancel();
    this.#wakeAtMs = Infinity;
  }

  /** Sends and delivers every frame that is due. */
  #move(): void {
    const nowMs = this.#options.clock.monotonicMs();
    const nextLeavesMs = this.#leave(nowMs);
    if (!this.#rules.isCut) this.#arrive(nowMs);
    const nextDueMs = this.#rules.isCut ? Infinity : (this.#travelling[0]?.dueMs ?? Infinity);
    this.#wake(Math.min(nextLeavesMs, nextDueMs), nowMs);
  }

  /** Returns when the next frame may leave; Infinity if none is queued. */
  #leave(nowMs: number): number {
    while (this.waitingBytes > 0) {
      const waitMs = this.#budget?.take(0, nowMs) ?? 0;
      if (waitMs > AHEAD_MS) return nowMs + waitMs - AHEAD_MS;
      const frame = this.#urgent.shift() ?? this.#bulk.shift();
      if (frame === undefined) break;
      const wireMs = this.#budget?.take(frame.length, nowMs) ?? 0;
      if (wireMs > 0) this.#options.acted("bytesPerSecond");
      this.#travel(frame, nowMs + wireMs);
    }
    return Infinity;
  }

  #travel(frame: Uint8Array, leftMs: number): void {
    const { chance, acted } = this.#options;
    const { delayMs, jitterMs, loss, duplicate, reorder } = this.#rules;
    const againMs = sentAgainMs(frame, loss, chance);
    const offMs = (2 * chance() - 1) * jitterMs;
    const travelMs = delayMs + offMs + againMs;
    const inOrderMs = Math.max(leftMs + travelMs, this.#lastDueMs);
    this.#options.passed();
    if (delayMs > 0) acted("delayMs");
    if (offMs !== 0) acted("jitterMs");
    if (againMs > 0) acted("lossPermille");
    const isLate = chance() < reorder;
    const dueMs = isLate ? inOrderMs + chance() * MAX_LATE_MS : inOrderMs;
    if (isLate) acted("reorderPermille");
    else this.#lastDueMs = dueMs;
    this.#add({ frame, dueMs });
    if (chance() >= duplicate) return;
    acted("duplicatePermille");
    this.#add({ frame, dueMs });
  }

  #add(one: Travelling): void {
    let index = this.#travelling.length;
    while (index > 0 && (this.#travelling[index - 1]?.dueMs ?? 0) > one.dueMs) index--;
    this.#travelling.splice(index, 0, one);
    this.#travellingBytes += one.frame.length + FRAME_OVERHEAD_BYTES;
  }

  #arrive(nowMs: number): void {
    for (let next = this.#travelling[0]; next !== undefined; next = this.#travelling[0]) {
      if (next.dueMs > nowMs + EARLY_MS) return;
      this.#travelling.shift();
      this.#travellingBytes -= next.frame.length + FRAME_OVERHEAD_BYTES;
      this.#options.arrive(next.frame);
    }
  }

  #wake(atMs: number, nowMs: number): void {
    if (atMs >= this.#wakeAtMs) return;
    this.#timer?.cancel();
    this.#wakeAtMs = atMs;
    this.#timer = this.#options.clock.startTimer(atMs - nowMs, () => {
      this.#wakeAtMs = Infinity;
      this.#move();
    });
  }
}

/** The extra delay of a frame from retransmitting its lost packets, possibly several times. */
function sentAgainMs({ length }: Uint8Array, loss: number, chance: () => number): number {
  let packets = Math.ceil(length / PACKET_BYTES);
  let laterMs = 0;
  for (let times = 0; times < MAX_SENT_AGAIN; times++) {
    if (loss === 0 || chance() < (1 - loss) ** packets) break;
    laterMs += SENT_AGAIN_MS * 2 ** times;
    packets = Math.max(1, Math.round(packets * loss));
  }
  return laterMs;
}
