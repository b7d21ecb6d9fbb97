// One direction of one link that has faults. A frame first waits for its turn where the link carries only so many
// bytes a second, consensus frames before others, and then travels for the time of the delay. Frames keep their
// order unless reordering is asked for: beneath them is TCP, which loses nothing. So a lost packet is a later frame,
// and a cut holds what is sent until it ends.
//
// Bound: MAX_LANE_BYTES wait or travel, and MAX_CUT_BYTES on a cut; then put() refuses.

import { FRAME_OVERHEAD_BYTES, FrameQueue } from "../adapters/ws-transport/links/frame-queue.ts";
import { isUrgent } from "../adapters/ws-transport/links/outbox.ts";
import type { Clock, Timer } from "../ports.ts";
import { TokenBucket } from "../types/token-bucket.ts";
import { SENT_AGAIN_MS } from "./fault-spec.ts";
import { CLEAR, type LinkAct, type LinkRules } from "./link-rules.ts";

/** What a link itself lets wait for one peer. */
export const MAX_LANE_BYTES = 8 * 1024 * 1024;
/** What both kernels hold of a link that stands still, about; and a partition parts all links at once. */
export const MAX_CUT_BYTES = 1024 * 1024;
/** What TCP puts into one packet, about. */
const PACKET_BYTES = 1_400;
const MAX_SENT_AGAIN = 8;
const MAX_LATE_MS = 100;
/** Frames leave so long before their turn, so that small ones do not each take a timer. */
const AHEAD_MS = 5;
/** Timers fire up to 1 ms late: what is due within half of one arrives now. */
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
  /** Told of each thing that a fault has done to a frame. */
  readonly acted: (act: LinkAct) => void;
  /** Told of each frame that leaves, whatever was done to it. */
  readonly passed: () => void;
}

export class Lane {
  readonly #options: LaneOptions;
  readonly #urgent = new FrameQueue();
  readonly #bulk = new FrameQueue();
  /** In the order in which they are due. */
  #travelling: Travelling[] = [];
  #travellingBytes = 0;
  #rules = CLEAR;
  #budget: TokenBucket | undefined;
  /** No frame overtakes the one that is due then. */
  #lastDueMs = 0;
  #wakeAtMs = Infinity;
  #timer: Timer | undefined;

  constructor(options: LaneOptions) {
    this.#options = options;
  }

  /** Without faults and empty: frames may go around it. */
  get isOver(): boolean {
    return this.#rules === CLEAR && this.#travelling.length === 0 && this.waitingBytes === 0;
  }

  /** What has not left yet. */
  get waitingBytes(): number {
    return this.#urgent.sizeBytes + this.#bulk.sizeBytes;
  }

  /** For all that leaves from now on; a cut also holds what is on its way. */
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

  /** False where it is full. */
  put(frame: Uint8Array): boolean {
    const heldBytes = this.waitingBytes + this.#travellingBytes;
    const mostBytes = this.#rules.isCut ? MAX_CUT_BYTES : MAX_LANE_BYTES;
    if (heldBytes + frame.length + FRAME_OVERHEAD_BYTES > mostBytes) return false;
    if (this.#rules.isCut) this.#options.acted("isCut");
    (isUrgent(frame) ? this.#urgent : this.#bulk).push(frame);
    this.#move();
    return true;
  }

  /** The link is gone, and all on it. */
  clear(): void {
    this.#urgent.clear();
    this.#bulk.clear();
    this.#travelling = [];
    this.#travellingBytes = 0;
    this.#timer?.cancel();
    this.#wakeAtMs = Infinity;
  }

  /** Lets everything leave and arrive whose time has come. */
  #move(): void {
    const nowMs = this.#options.clock.monotonicMs();
    const nextLeavesMs = this.#leave(nowMs);
    if (!this.#rules.isCut) this.#arrive(nowMs);
    const nextDueMs = this.#rules.isCut ? Infinity : (this.#travelling[0]?.dueMs ?? Infinity);
    this.#wake(Math.min(nextLeavesMs, nextDueMs), nowMs);
  }

  /** When the next frame may leave; Infinity where none waits. */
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
    let place = this.#travelling.length;
    while (place > 0 && (this.#travelling[place - 1]?.dueMs ?? 0) > one.dueMs) place--;
    this.#travelling.splice(place, 0, one);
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

/** How much later a frame is whole where packets of it were lost, and perhaps lost again. */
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
