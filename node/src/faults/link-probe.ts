// Measures each link as the node experiences it. Its pings pass through the same faults as all
// other frames, and the peer replies as to any ping. This shows that a fault works, and that it has
// ended.

import { PING_WAIT_MS } from "@timecoin/chaos/plan/fault-spec";
import { decodeFrame, encodeFrame, frameTypeOf } from "@timecoin/protocol/codec/frames";
import type { Clock, Timer } from "../ports.ts";

export interface MeasuredLink {
  /** Node id of the peer. */
  readonly id: string;
  /** The fastest ping, since load only adds to a round trip; null if no pong arrived in time. */
  readonly rttMs: number | null;
  /**
   * The slowest ping, which reveals packet loss. A ping without a pong counts as the time waited.
   */
  readonly slowestMs: number;
  readonly pings: number;
  /** Whether anything came from the peer meanwhile. */
  readonly heard: boolean;
}

const MAX_PINGS_PER_LINK = 5;
/** A node with many links pings each less often, and at least once. */
const MAX_PINGS = 100;
const MIN_GAP_MS = 7;
/**
 * All members measure at once and may share a machine, so each pings more slowly in a larger
 * network.
 */
const GAP_MS_PER_LINK = 0.4;
const MAX_SENDING_MS = 2_000;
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
  /** Outstanding pings, by nonce. */
  readonly #open = new Map<number, { readonly peerId: string; readonly atMs: number }>();
  readonly #links = new Map<string, Measuring>();
  #running: Promise<readonly MeasuredLink[]> | undefined;
  #onLastPong: (() => void) | undefined;

  constructor(options: LinkProbeOptions) {
    this.#options = options;
  }

  /** A call during a measurement shares its result. */
  measure(peerIds: readonly string[]): Promise<readonly MeasuredLink[]> {
    this.#running ??= this.#measure(peerIds).finally(() => {
      this.#running = undefined;
      this.#links.clear();
      this.#open.clear();
    });
    return this.#running;
  }

  /**
   * Inspects each incoming frame; true if it is a pong for this probe and must not be delivered.
   */
  takes(peerId: string, frame: Uint8Array): boolean {
    if (this.#links.size === 0) return false;
    const link = this.#links.get(peerId);
    if (link === undefined) return false;
    link.heard = true;
    if (frameTypeOf(frame) !== "pong") return false;
    const nonce = nonceOf(frame);
    if (nonce === undefined || nonce < FIRST_NONCE) return false;
    const sent = this.#open.get(nonce);
    if (sent?.peerId !== peerId) return true;
    this.#open.delete(nonce);
    link.samplesMs.push(this.#options.clock.monotonicMs() - sent.atMs);
    if (this.#open.size === 0) this.#onLastPong?.();
    return true;
  }

  async #measure(peerIds: readonly string[]): Promise<readonly MeasuredLink[]> {
    for (const id of peerIds) this.#links.set(id, { samplesMs: [], heard: false });
    await this.#pingAll(peerIds);
    if (this.#open.size > 0) await this.#pause(PING_WAIT_MS, (end) => (this.#onLastPong = end));
    const nowMs = this.#options.clock.monotonicMs();
    const open = Map.groupBy(this.#open.values(), ({ peerId }) => peerId);
    return Array.from(this.#links, ([id, { samplesMs, heard }]) => {
      const allMs = [...samplesMs, ...(open.get(id) ?? []).map(({ atMs }) => nowMs - atMs)];
      const rttMs = samplesMs.length === 0 ? null : rounded(Math.min(...samplesMs));
      return { id, rttMs, slowestMs: rounded(Math.max(0, ...allMs)), pings: allMs.length, heard };
    });
  }

  /**
   * One at a time, because simultaneous pings delay each other. Timer lateness does not accumulate.
   */
  async #pingAll(peerIds: readonly string[]): Promise<void> {
    const { clock } = this.#options;
    const links = peerIds.length;
    const times = Math.max(1, Math.min(MAX_PINGS_PER_LINK, Math.floor(MAX_PINGS / links)));
    const turns = Array.from({ length: times }, () => peerIds).flat();
    const wantedMs = Math.max(MIN_GAP_MS, links * GAP_MS_PER_LINK);
    const gapMs = Math.min(wantedMs, MAX_SENDING_MS / turns.length);
    const startMs = clock.monotonicMs();
    for (const [turn, id] of turns.entries()) {
      const waitMs = startMs + turn * gapMs - clock.monotonicMs();
      if (waitMs > 0) await this.#pause(waitMs);
      this.#ping(id);
    }
  }

  #ping(peerId: string): void {
    const nonce = FIRST_NONCE + (this.#sent++ % NONCES);
    const atMs = this.#options.clock.monotonicMs();
    if (this.#options.send(peerId, encodeFrame({ type: "ping", nonce })))
      this.#open.set(nonce, { peerId, atMs });
  }

  /** Resolves after `ms`, or when the callback passed to `early` is called. */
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

/** Undefined for a malformed frame, which is left to the driver. */
function nonceOf(frame: Uint8Array): number | undefined {
  try {
    const message = decodeFrame(frame);
    return message.type === "pong" ? message.nonce : undefined;
  } catch {
    return undefined;
  }
}

const rounded = (ms: number): number => Math.round(ms * 10) / 10;
