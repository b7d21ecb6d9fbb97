// A fixed number of slots for dials. A dial holds one until it ends or its time is up, whichever is
// first. It may go on without the slot, so a peer that hangs delays others only for that time.

export class DialSlots {
  readonly #size: number;
  /** When each dial gives up its slot, by node id. */
  readonly #heldUntilMs = new Map<string, number>();

  constructor(size: number) {
    this.#size = size;
  }

  get isFull(): boolean {
    return this.#heldUntilMs.size >= this.#size;
  }

  /** When the time of a dial frees a slot that is needed; otherwise Infinity. */
  get freeAtMs(): number {
    return this.isFull ? Math.min(...this.#heldUntilMs.values()) : Infinity;
  }

  take(peerId: string, untilMs: number): void {
    this.#heldUntilMs.set(peerId, untilMs);
  }

  release(peerId: string): void {
    this.#heldUntilMs.delete(peerId);
  }

  releaseOverdue(nowMs: number): void {
    for (const [peerId, untilMs] of this.#heldUntilMs) if (untilMs <= nowMs) this.release(peerId);
  }
}
