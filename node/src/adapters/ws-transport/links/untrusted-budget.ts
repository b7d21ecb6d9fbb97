// Limits untrusted peers' use of the event loop: a fifth for all together, and a tenth for each.
// The driver's time per frame is measured rather than estimated, so a 21-byte request that reads 64
// blocks is charged its real cost. After MAX_TURN_MS of continuous work, they yield to everything
// else. Protected peers are not charged.

import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { PeerLimits } from "../limits.ts";

type WorkLimits = Pick<PeerLimits, "untrustedWorkMsPerSec" | "untrustedWorkMsPerSecEach">;

/** The cost of each chunk of an incomplete frame, which can arrive in thousands of them. */
export const PIECE_MS = 0.01;
/** The burst after an idle period, in seconds of budget. */
const BURST_SEC = 2;
const MAX_TURN_MS = 10;
/** Work that comes closer together than this counts as one turn. */
const TURN_GAP_MS = 2;

export class UntrustedWork {
  readonly #limits: WorkLimits;
  readonly #all: TokenBucket;
  #turnMs = 0;
  #lastMs = -Infinity;

  constructor(limits: WorkLimits, nowMs: number) {
    this.#limits = limits;
    const { untrustedWorkMsPerSec } = limits;
    this.#all = new TokenBucket(untrustedWorkMsPerSec, BURST_SEC * untrustedWorkMsPerSec, nowMs);
  }

  /** The budget of one untrusted peer. */
  newShare(nowMs: number): WorkShare {
    const { untrustedWorkMsPerSecEach } = this.#limits;
    const own = new TokenBucket(
      untrustedWorkMsPerSecEach,
      BURST_SEC * untrustedWorkMsPerSecEach,
      nowMs,
    );
    return {
      waitMs: (atMs) => Math.max(own.take(0, atMs), this.#waitMs(atMs)),
      spend: (spentMs, atMs) => {
        own.take(spentMs, atMs);
        this.#spend(spentMs, atMs);
      },
    };
  }

  #waitMs(nowMs: number): number {
    const isSameTurn = nowMs - this.#lastMs < TURN_GAP_MS;
    const turnWaitMs = isSameTurn && this.#turnMs >= MAX_TURN_MS ? TURN_GAP_MS : 0;
    return Math.max(turnWaitMs, this.#all.take(0, nowMs));
  }

  #spend(spentMs: number, nowMs: number): void {
    const isSameTurn = nowMs - spentMs - this.#lastMs < TURN_GAP_MS;
    this.#turnMs = isSameTurn ? this.#turnMs + spentMs : spentMs;
    this.#lastMs = nowMs;
    this.#all.take(spentMs, nowMs);
  }
}

export interface WorkShare {
  /** How long the next frame must wait; 0 if it can be handled now. */
  waitMs(nowMs: number): number;
  /** Charges the time of a frame that has just been handled. */
  spend(spentMs: number, nowMs: number): void;
}

// Bounds the received bytes that untrusted peers can park in this node: incomplete frames, and
// frames held for their sender's work budget. A frame can be 2 MiB and arrive arbitrarily slowly,
// so 128 links could otherwise hold 256 MiB indefinitely. Above MAX_WAITING_BYTES in total, the
// link whose bytes have waited longest is dropped, since an honest peer completes a frame quickly.

const MAX_WAITING_BYTES = 32 * 1024 * 1024;

interface Part {
  bytes: number;
  readonly giveUp: () => void;
}

export class UntrustedBuffer {
  /** The links with bytes in the buffer, longest waiting first. */
  readonly #parts = new Set<Part>();
  #usedBytes = 0;

  /** One link's share; `giveUp` drops the link. */
  newPart(giveUp: () => void): BufferShare {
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

export interface BufferShare {
  /** Adds received bytes. */
  received(bytes: number): void;
  /** Releases all of this link's bytes. */
  emptied(): void;
}
