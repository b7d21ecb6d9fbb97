// A FIFO queue of frames that tracks its size. Each frame counts FRAME_OVERHEAD_BYTES extra, so a
// byte limit also limits the number of frames.

/** The approximate memory overhead of an array slot and a typed array. */
export const FRAME_OVERHEAD_BYTES = 128;

export class FrameQueue {
  #frames: Uint8Array[] = [];
  #head = 0;
  #sizeBytes = 0;

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  push(frame: Uint8Array): void {
    this.#frames.push(frame);
    this.#sizeBytes += frame.length + FRAME_OVERHEAD_BYTES;
  }

  shift(): Uint8Array | undefined {
    const frame = this.#frames[this.#head];
    if (frame === undefined) return undefined;
    this.#head++;
    this.#sizeBytes -= frame.length + FRAME_OVERHEAD_BYTES;
    // Compact once the consumed part is the larger one: amortized constant time per frame.
    if (this.#head * 2 > this.#frames.length) {
      this.#frames = this.#frames.slice(this.#head);
      this.#head = 0;
    }
    return frame;
  }

  clear(): void {
    this.#frames = [];
    this.#head = 0;
    this.#sizeBytes = 0;
  }
}
