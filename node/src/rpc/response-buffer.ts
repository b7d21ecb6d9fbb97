// Bounds the response bytes waiting to be sent, per request and in total. Slow readers can use only
// this buffer; while it is full, other calls get RPC_BUSY. A request's share is released when its
// response is sent or its client disconnects.

export const ANSWER_LIMITS = {
  /** Per HTTP response: a batch counts as one. */
  maxAnswerBytes: 8 * 1024 * 1024,
  maxPendingBytes: 24 * 1024 * 1024,
};

export type AnswerLimits = Readonly<typeof ANSWER_LIMITS>;

/** One request's share of the buffer. */
export interface AnswerPart {
  /** Whether the shared buffer still has space. */
  hasSpace(): boolean;
  /** Returns false, and adds nothing, if the response would become too large. */
  add(sizeBytes: number): boolean;
  end(): void;
}

export class AnswerRoom {
  readonly #limits: AnswerLimits;
  #usedBytes = 0;

  constructor(limits: AnswerLimits) {
    this.#limits = limits;
  }

  open(): AnswerPart {
    const { maxAnswerBytes, maxPendingBytes } = this.#limits;
    let ownBytes = 0;
    return {
      hasSpace: () => this.#usedBytes < maxPendingBytes,
      add: (sizeBytes) => {
        if (ownBytes + sizeBytes > maxAnswerBytes) return false;
        ownBytes += sizeBytes;
        this.#usedBytes += sizeBytes;
        return true;
      },
      end: () => {
        this.#usedBytes -= ownBytes;
        ownBytes = 0;
      },
    };
  }
}
