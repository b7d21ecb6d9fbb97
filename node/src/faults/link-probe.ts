// Measures each link as the node itself feels it: its pings pass the same faults as all other frames, and the peer
// answers them as it answers any ping. So it proves that a fault bites, and that it is over. Used by
// faulty-transport.ts.

import { decodeFrame, encodeFrame, frameTypeOf } from "../codec/frames.ts";
import type { Clock, Timer } from "../ports.ts";

export interface MeasuredLink {
  /** Node id of the peer. */
  readonly id: string;
  /** Median of some pings; null where none was answered in time. */
  readonly rttMs: number | null;
  /** Whether anything came from the peer meanwhile. */
  readonly heard: boolean;
}

/** A busy machine is late with one answer, seldom with most of them. */
const PINGS = 5;
const PING_EVERY_MS = 20;
/** Longer than the round trip of any network that a chain lives in. */
const MAX_WAIT_MS = 3_000;
/** The driver counts its own pings from 1. */
const FIRST_NONCE = 2 ** 31;
const NONCES = 2 ** 31;

interface Measuring {
  readonly samplesMs: number[];
  heard: boolean;
}

export interface LinkProbeOptions {
  readonly clock: Clock;
  readonly send: (peerId: string, frame: Uint8Array) => boolean;
}

export class LinkProbe {
  readonly #options: LinkProbeOptions;
  #sent = 0;
  /** When each ping left that is not answered yet, by nonce. */
  readonly #open = new Map<number, number>();
  readonly #links = new Map<string, Measuring>();
  #running: Promise<readonly MeasuredLink[]> | undefined;
  #answered: (() => void) | undefined;

  constructor(options: LinkProbeOptions) {
    this.#options = options;
  }

  /** A caller that asks while a measurement runs gets its result. */
  measure(peerIds: readonly string[]): Promise<readonly MeasuredLink[]> {
    this.#running ??= this.#measure(peerIds).finally(() => {
      this.#running = undefined;
      this.#links.clear();
      this.#open.clear();
    });
    return this.#running;
  }

  /** Looks at each frame that comes; true where it answers a ping of this probe and is for nobody else. */
  takes(peerId: string, frame: Uint8Array): boolean {
    if (this.#links.size === 0) return false;
    const link = this.#links.get(peerId);
    if (link === undefined) return false;
    link.heard = true;
    if (frameTypeOf(frame) !== "pong") return false;
    const nonce = nonceOf(frame);
    if (nonce === undefined || nonce < FIRST_NONCE) return false;
    const sentAtMs = this.#open.get(nonce);
    if (sentAtMs === undefined) return true;
    this.#open.delete(nonce);
    link.samplesMs.push(this.#options.clock.monotonicMs() - sentAtMs);
    if (this.#open.size === 0) this.#answered?.();
    return true;
  }

  async #measure(peerIds: readonly string[]): Promise<readonly MeasuredLink[]> {
    for (const id of peerIds) this.#links.set(id, { samplesMs: [], heard: false });
    for (let times = 0; times < PINGS; times++) {
      for (const id of peerIds) this.#ping(id);
      await this.#pause(PING_EVERY_MS);
    }
    if (this.#open.size > 0)
      await this.#pause(MAX_WAIT_MS, (answered) => (this.#answered = answered));
    return Array.from(this.#links, ([id, { samplesMs, heard }]) => ({
      id,
      rttMs: medianOf(samplesMs),
      heard,
    }));
  }

  #ping(peerId: string): void {
    const nonce = FIRST_NONCE + (this.#sent++ % NONCES);
    const sentAtMs = this.#options.clock.monotonicMs();
    if (this.#options.send(peerId, encodeFrame({ type: "ping", nonce })))
      this.#open.set(nonce, sentAtMs);
  }

  /** Ends after so long, or when what `early` is given is called. */
  #pause(ms: number, early?: (end: () => void) => void): Promise<void> {
    return new Promise((resolve) => {
      const timer: Timer = this.#options.clock.startTimer(ms, resolve);
      early?.(() => {
        timer.cancel();
        resolve();
      });
    });
  }
}

/** Undefined where the peer has garbled it: then it is the driver's affair. */
function nonceOf(frame: Uint8Array): number | undefined {
  try {
    const message = decodeFrame(frame);
    return message.type === "pong" ? message.nonce : undefined;
  } catch {
    return undefined;
  }
}

function medianOf(samplesMs: readonly number[]): number | null {
  const middle = samplesMs.toSorted((a, b) => a - b)[samplesMs.length >> 1];
  return middle === undefined ? null : Math.round(middle * 10) / 10;
}
