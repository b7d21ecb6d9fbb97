// Bounds the received bytes that untrusted peers can park in this node: incomplete frames, and
// frames held for their sender's work budget. A frame can be 2 MiB and arrive arbitrarily slowly,
// so 128 links could otherwise hold 256 MiB indefinitely. Above MAX_WAITING_BYTES in total, the
// link whose bytes have waited longest is dropped, since an honest peer completes a frame quickly.

const MAX_WAITING_BYTES = 32 * 1024 * 1024;

interface Part {
  bytes: number;
  readonly giveUp: () => void;
}

export class StrangerRoom {
  /** The links with bytes in the buffer, longest waiting first. */
  readonly #parts = new Set<Part>();
  #usedBytes = 0;

  /** One link's share; `giveUp` drops the link. */
  newPart(giveUp: () => void): RoomPart {
    const part: Part = { bytes: 0, giveUp };
    return {
      received: (bytes) => {
        this.#parts.add(part);
        part.bytes += bytes;
        this.#usedBytes += bytes;
        while (this.#usedBytes > MAX_WAITING_BYTES) this.#giveUpFirst();
      },
      emptied: () => this.#empty(part),
    };
  }

  #giveUpFirst(): void {
    const [first] = this.#parts;
    if (first === undefined) return;
    this.#empty(first);
    first.giveUp();
  }

  #empty(part: Part): void {
    this.#usedBytes -= part.bytes;
    part.bytes = 0;
    this.#parts.delete(part);
  }
}

export interface RoomPart {
  /** Adds received bytes. */
  received(bytes: number): void;
  /** Releases all of this link's bytes. */
  emptied(): void;
}
