// Bounds the response bytes waiting to be sent, per request and in total. Slow readers can use only
// this buffer; while it is full, other calls get RPC_BUSY. A request's share is released when its
// response is sent or its client disconnects.

export const RESPONSE_LIMITS = {
  /** Per HTTP response: a batch counts as one. */
  maxResponseBytes: 8 * 1024 * 1024,
  maxPendingBytes: 24 * 1024 * 1024,
};

export type ResponseLimits = Readonly<typeof RESPONSE_LIMITS>;

/** One request's share of the buffer. */
export interface ResponseShare {
  /** Whether the shared buffer still has space. */
  hasSpace(): boolean;
  /** Returns false, and adds nothing, if the response would become too large. */
  add(sizeBytes: number): boolean;
  end(): void;
}

export class ResponseBuffer {
  readonly #limits: ResponseLimits;
  #usedBytes = 0;

  constructor(limits: ResponseLimits) {
    this.#limits = limits;
  }

  open(): ResponseShare {
    const { maxResponseBytes, maxPendingBytes } = this.#limits;
    let ownBytes = 0;
    return {
      hasSpace: () => this.#usedBytes < maxPendingBytes,
      add: (sizeBytes) => {
        if (ownBytes + sizeBytes > maxResponseBytes) return false;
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
