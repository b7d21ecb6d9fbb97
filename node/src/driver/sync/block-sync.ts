// Requests the block ranges that the planner chooses, checks that each response matches its request, and buffers the
// blocks for catch-up.ts, which verifies them.
//
// Bounds: those of the planner. While MAX_WAITING_BYTES are buffered, only the next range is requested.

import { certifiedBlockSizeBytes } from "@timecoin/protocol/codec/chain";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { Clock } from "../../ports.ts";
import type { BlockRequest, BlockRequester } from "../peers/block-requester.ts";
import type { PeerBook, PeerState } from "../peers/peer-book.ts";
import {
  isOwnConsensusEnough,
  planRequests,
  type SyncOptions,
  type SyncPeer,
} from "./plan/planner.ts";
import { SyncScores } from "./plan/scores.ts";

/** More than a second of execution. Decoded blocks take about ten times their size. */
const MAX_WAITING_BYTES = 4 * 1024 * 1024;
/** The minimum wait before a second peer is asked for the lowest range. */
const MIN_GRACE_MS = 500;

interface WaitingBlock {
  readonly certified: CertifiedBlock;
  readonly peerId: string;
  readonly sizeBytes: number;
}

export interface SyncPosition {
  readonly headHeight: Height;
  readonly votes: boolean;
}

export class BlockSync {
  readonly #clock: Clock;
  readonly #requester: BlockRequester;
  readonly #peers: PeerBook;
  readonly #options: SyncOptions;
  readonly #scores: SyncScores;
  readonly #waiting = new Map<Height, WaitingBlock>();
  #waitingBytes = 0;
  #reachedHeight: Height = 0;

  /** The height whose certificate is held without its block. */
  #urgentHeight: Height | undefined;
  /** The head that peers are ahead of, and since when. */
  #ahead = { headHeight: -1, sinceMs: 0 };
  /** The smoothed response time. */
  #responseMs = 0;

  constructor(
    ports: { clock: Clock; requester: BlockRequester; peers: PeerBook },
    options: SyncOptions,
  ) {
    this.#clock = ports.clock;
    this.#requester = ports.requester;
    this.#peers = ports.peers;
    this.#options = options;
    this.#scores = new SyncScores(options);
  }

  needBlock(height: Height): void {
    this.#urgentHeight = height;
  }

  /** Sends the requests that the planner wants now. */
  advance(position: SyncPosition): void {
    // The usual case: no request is open, and no peer is ahead.
    if (
      this.#requester.open("catchUp").length === 0 &&
      this.#peers.highest() <= position.headHeight
    )
      return;
    const nowMs = this.#clock.monotonicMs();
    const { headHeight } = position;
    if (this.#ahead.headHeight !== headHeight) this.#ahead = { headHeight, sinceMs: nowMs };
    for (const { peerId } of this.#requester.expire("catchUp")) this.#scores.late(peerId);
    const facts = {
      ...position,
      nowMs,
      aheadSinceMs: this.#ahead.sinceMs,
      urgent: this.#urgentHeight === headHeight + 1,
      peers: this.#peers.all().map((state) => this.#peerOf(state)),
      open: this.#requester.open("catchUp"),
      waiting: new Set(this.#waiting.keys()),
      isFull: this.#waitingBytes >= MAX_WAITING_BYTES,
      gracePeriodMs: Math.max(MIN_GRACE_MS, 2 * this.#responseMs),
    };
    if (isOwnConsensusEnough(facts, this.#options)) return;
    for (const range of planRequests(facts)) {
      const { timeoutMs } = this.#scores.of(range.peerId);
      this.#requester.send({ ...range, purpose: "catchUp", timeoutMs });
    }
  }

  /** Keeps the blocks of a response, or returns why they do not match the request. */
  onBlocks(request: BlockRequest, blocks: readonly CertifiedBlock[]): string | undefined {
    const { peerId } = request;
    if (blocks.length === 0) {
      // The peer lacks what it claimed. Lower its height until its next status.
      const state = this.#peers.get(peerId);
      if (state !== undefined) state.height = Math.min(state.height, request.fromHeight - 1);
      this.#scores.failed(peerId);
      return undefined;
    }
    const fault = faultOf(request, blocks);
    if (fault !== undefined) {
      this.#scores.failed(peerId);
      return fault;
    }
    for (const certified of blocks) this.#keep(certified, peerId);
    const tookMs = this.#clock.monotonicMs() - request.sentAtMs;
    this.#responseMs = this.#responseMs === 0 ? tookMs : (3 * this.#responseMs + tookMs) / 4;
    this.#scores.answered(peerId, tookMs);
    return undefined;
  }

  /** The block of `height`, if it is here. */
  waitingAt(height: Height): CertifiedBlock | undefined {
    return this.#waiting.get(height)?.certified;
  }

  hasBlocksFrom(peerId: string): boolean {
    return [...this.#waiting.values()].some((waiting) => waiting.peerId === peerId);
  }

  /** Takes out the block of `height`, if it is here, and drops what lies below. */
  take(height: Height): WaitingBlock | undefined {
    const waiting = this.#waiting.get(height);
    for (const held of this.#waiting.keys()) if (held <= height) this.#drop(held);
    return waiting;
  }

  /** Blocks up to `height` are decided: they are not wanted any more. */
  reached(height: Height): void {
    this.#reachedHeight = height;
    this.take(height);
  }

  /** A block of this peer was invalid, or its link closed with a request open. */
  failed(peerId: string): void {
    this.#scores.failed(peerId);
  }

  disconnected(peerId: string): void {
    for (const [height, waiting] of this.#waiting)
      if (waiting.peerId === peerId) this.#drop(height);
  }

  #peerOf({ peer: { id }, height, baseHeight, validatorIndex }: PeerState): SyncPeer {
    const { failures, proven, window } = this.#scores.of(id);
    const tier =
      validatorIndex === undefined ? (proven ? "proven" : "untrusted") : ("validator" as const);
    return { id, height, baseHeight, tier, failures, window };
  }

  /** Of two peers that send the same height, the first counts until it is refused. */
  #keep(certified: CertifiedBlock, peerId: string): void {
    const { height } = certified.block.header;
    if (height <= this.#reachedHeight || this.#waiting.has(height)) return;
    const sizeBytes = certifiedBlockSizeBytes(certified);
    this.#waiting.set(height, { certified, peerId, sizeBytes });
    this.#waitingBytes += sizeBytes;
  }

  #drop(height: Height): void {
    this.#waitingBytes -= this.#waiting.get(height)?.sizeBytes ?? 0;
    this.#waiting.delete(height);
  }
}

function faultOf(request: BlockRequest, blocks: readonly CertifiedBlock[]): string | undefined {
  if (blocks.length > request.count) return "more blocks than were asked for";
  const fits = blocks.every(({ block }, i) => block.header.height === request.fromHeight + i);
  return fits ? undefined : "blocks of other heights than asked for";
}
