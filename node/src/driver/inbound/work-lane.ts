// Queues work that peers cause and that can wait. Each peer has its own queue, peers take turns piece by piece, and
// the lane uses a bounded share of this node's time (docs/design/peers.md#work-budget). Invariants:
// - Under any load, the event loop gets control back after SLICE_MS and one more piece.
// - Work starts only if the share allows it.
// - A peer that requests little does not wait for those that request much.
// - The queued frames are bounded, per peer and in total.
// A piece costs its estimate from the codec's frame costs, or the time that it took if that is more.

import { frameCostMs } from "@timecoin/protocol/codec/frame-costs";
import type { Clock, Peer } from "../../ports.ts";
import type { Work } from "../feature.ts";
import type { Inbound } from "./inbound.ts";

/** A lane works this long, then yields to the event loop. */
export const SLICE_MS = 5;
/** More than honest peers send while this node is busy for a second. */
const MAX_FRAMES = 256;
/** Frames larger than this share MAX_LARGE_BYTES across all peers. */
const LARGE_BYTES = 64 * 1024;
const MAX_LARGE_BYTES = 16 * 1024 * 1024;

/** A share of this node's time. */
export interface WorkShare {
  /** How long work for this peer must wait. */
  waitMs(peerId: string): number;
  spend(peerId: string, ms: number): void;
}

export interface WorkLaneOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly share: WorkShare;
  /** A peer's queue accepts no more frames beyond this size. */
  readonly maxBytes: number;
  readonly inbound: Pick<Inbound, "dispatch">;
  /** Receives each charge. */
  readonly worked: (ms: number) => void;
}

interface Queue {
  readonly peer: Peer;
  readonly frames: Uint8Array[];
  bytes: number;
  /** The remaining work of the frame that was taken last. */
  work: Work | undefined;
}

export class WorkLane {
  readonly #options: WorkLaneOptions;
  /** The queues of the peers that wait. A peer that had its turn goes to the end. */
  readonly #queues = new Map<string, Queue>();
  /** By peer: until when its work is delayed. */
  readonly #heldUntilMs = new Map<string, number>();
  #largeBytes = 0;

  constructor(options: WorkLaneOptions) {
    this.#options = options;
  }

  /** False if the queue is full. */
  add(peer: Peer, frame: Uint8Array): boolean {
    const queue = this.#queues.get(peer.id) ?? { peer, frames: [], bytes: 0, work: undefined };
    if (queue.frames.length >= MAX_FRAMES || queue.bytes > this.#options.maxBytes) return false;
    const isLarge = frame.length > LARGE_BYTES;
    if (isLarge && this.#largeBytes + frame.length > MAX_LARGE_BYTES) return false;
    if (isLarge) this.#largeBytes += frame.length;
    queue.frames.push(frame);
    queue.bytes += frame.length;
    this.#queues.set(peer.id, queue);
    return true;
  }

  /** Charges what was done for a peer, also outside of the queues. */
  charge(peerId: string, ms: number): void {
    this.#options.share.spend(peerId, ms);
    this.#options.worked(ms);
  }

  /** Delays this peer's work. Other peers do not wait for it. */
  hold(peerId: string, ms: number): void {
    const nowMs = this.#options.clock.monotonicMs();
    this.#heldUntilMs.set(peerId, Math.max(nowMs, this.#heldUntilMs.get(peerId) ?? 0) + ms);
  }

  disconnected(peerId: string): void {
    for (const frame of this.#queues.get(peerId)?.frames ?? []) this.#gone(frame);
    this.#queues.delete(peerId);
    this.#heldUntilMs.delete(peerId);
  }

  clear(): void {
    for (const peerId of this.#queues.keys()) this.disconnected(peerId);
  }

  /** Works for one slice. Returns the delay in ms until the next turn, or undefined if nothing is queued. */
  turn(): number | undefined {
    const { clock } = this.#options;
    for (let spentMs = 0; spentMs < SLICE_MS;) {
      if (this.#queues.size === 0) return undefined;
      const nowMs = clock.monotonicMs();
      const { queue, waitMs } = this.#next(nowMs);
      if (queue === undefined) return waitMs;
      const leastMs = this.#piece(queue);
      const ms = Math.max(leastMs, clock.monotonicMs() - nowMs);
      this.charge(queue.peer.id, ms);
      spentMs += ms;
    }
    return this.#queues.size === 0 ? undefined : 0;
  }

  /** The first peer that need not wait, or how long all of them must. */
  #next(nowMs: number): { readonly queue?: Queue; readonly waitMs: number } {
    let soonestMs = Infinity;
    for (const [peerId, queue] of this.#queues) {
      const heldMs = (this.#heldUntilMs.get(peerId) ?? 0) - nowMs;
      const waitMs = Math.max(heldMs, this.#options.share.waitMs(peerId));
      if (waitMs <= 0) return { queue, waitMs };
      soonestMs = Math.min(soonestMs, waitMs);
    }
    return { waitMs: soonestMs };
  }

  /** Does one piece of work and returns its minimum cost. */
  #piece(queue: Queue): number {
    const { id } = queue.peer;
    this.#queues.delete(id);
    let costMs = queue.work?.();
    if (costMs === undefined) {
      queue.work = undefined;
      costMs = this.#frame(queue);
    }
    // The peer moves to the end of the line.
    if (queue.work !== undefined || queue.frames.length > 0) this.#queues.set(id, queue);
    return costMs;
  }

  #frame(queue: Queue): number {
    const frame = queue.frames.shift();
    if (frame === undefined) return 0;
    queue.bytes -= frame.length;
    this.#gone(frame);
    queue.work = this.#options.inbound.dispatch(queue.peer, frame);
    return frameCostMs(frame);
  }

  #gone(frame: Uint8Array): void {
    if (frame.length > LARGE_BYTES) this.#largeBytes -= frame.length;
  }
}
