// Joining from a snapshot, step 3: download its chunks from all peers that offer the same manifest. Each chunk is
// checked against its sum in the manifest before it is written. The parts of a large manifest are requested like chunks.

import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { chunkCountOf } from "@timecoin/protocol/types/snapshot";
import { violation } from "../../peers/penalties.ts";
import type { JoinedPeer, Offer } from "./joined-peers.ts";
import { type ChunkPeerRequest, type JoinTools, MAX_WRITES, type Phase } from "./phase.ts";
import { SnapshotProgress } from "./snapshot-progress.ts";

/** It doubles with each of a peer's failures in a row, so that a slow link still brings chunks. */
const CHUNK_MS = 15_000;
const MAX_CHUNK_MS = 120_000;
/** If no peer has offered the snapshot for this long, another is chosen. */
const GONE_MS = 10_000;
/** If no chunk has come for this long, and others offer another snapshot, that one is taken: see #isStuck. */
const STUCK_MS = 10_000;
/** The same if all other snapshots have failed too: the peers may only be slow. */
const ALL_SLOW_MS = 60_000;
/** How many times as many chunks as the peers' other snapshots one may have: see #isOversized. */
const MAX_SIZE_RATIO = 2;

/** A valid snapshot, and the head that results from it. */
export interface Chosen {
  readonly offer: Offer;
  readonly head: ChainHead;
}

export class DownloadingChunks implements Phase {
  readonly #tools: JoinTools;
  readonly #chosen: Chosen;
  readonly #plan: SnapshotProgress;
  /** When somebody offered it last. */
  #offeredAtMs: number;
  /** The peers that have offered it. */
  readonly #offeredBy = new Set<string>();
  /** When a valid chunk or part came last. */
  #lastChunkAtMs: number;
  /** Measured after each of its own writes, because an abandoned download may still occupy the disk before that. */
  #hasSpace = true;

  constructor(tools: JoinTools, chosen: Chosen) {
    this.#tools = tools;
    this.#chosen = chosen;
    this.#plan = new SnapshotProgress(chosen.offer.manifest);
    this.#offeredAtMs = tools.clock.monotonicMs();
    this.#lastChunkAtMs = this.#offeredAtMs;
  }

  get maxHeight(): Height {
    return this.#chosen.head.height;
  }

  get state(): string {
    return `${this.#plan.done} of ${this.#plan.count} chunks of snapshot ${this.maxHeight}`;
  }

  advance(): void {
    const { clock, peers, writes, restart, finish } = this.#tools;
    if (this.#plan.isComplete) {
      if (writes() === 0) finish(this.#chosen.head);
      return;
    }
    const nowMs = clock.monotonicMs();
    const offering = peers.all().filter((peer) => this.#isOffered(peer));
    if (offering.length > 0) this.#offeredAtMs = nowMs;
    for (const { peer } of offering) this.#offeredBy.add(peer.id);
    if (nowMs - this.#offeredAtMs >= GONE_MS) {
      restart("no peer has the snapshot any more");
      return;
    }
    if (!this.#hasSpace) {
      this.#abandonForSpace();
      return;
    }
    if (this.#isStuck(nowMs)) {
      peers.setAside(this.#offeredBy);
      restart("the chunks of the snapshot do not come, and others are offered");
      return;
    }
    if (this.#isOversized()) {
      peers.setAside(this.#offeredBy);
      restart("most peers offer a snapshot of less than half the size");
      return;
    }
    for (const from of peers.free().filter((peer) => this.#isOffered(peer))) {
      const index = writes() < MAX_WRITES ? this.#plan.next(nowMs) : undefined;
      if (index === undefined) return;
      this.#ask(from, index);
    }
  }

  onChunk(from: JoinedPeer, { key, index }: ChunkPeerRequest, records: Uint8Array): void {
    const { clock, peers, penalize, metrics, write, sink } = this.#tools;
    const plan = this.#plan;
    // A chunk of the snapshot that was taken before.
    if (key !== this.#chosen.offer.key) return;
    if (records.length === 0) {
      plan.failed(index);
      peers.failed(from);
      // The peer is busy, or no longer has the snapshot. Ask for its offer again.
      from.offer = undefined;
      return;
    }
    const arrival = plan.take(index, records);
    if (arrival.kind === "false") {
      const what = `chunk ${index} of snapshot ${this.maxHeight}`;
      penalize(from.peer, violation(`${what}: ${arrival.reason}`));
      return;
    }
    from.failures = 0;
    if (arrival.kind === "known") return;
    this.#lastChunkAtMs = clock.monotonicMs();
    if (arrival.kind === "part") return;
    metrics.gauge("state_sync_progress_ratio", plan.done / plan.count);
    write((done) =>
      sink.outputs(arrival.utxos, (error) => {
        this.#hasSpace = error === undefined && sink.hasSpace();
        done(error);
      }),
    );
  }

  onChunkLost({ key, index }: ChunkPeerRequest): void {
    if (key === this.#chosen.offer.key) this.#plan.failed(index);
  }

  /**
   * Only its last chunk exposes a snapshot of invented chunks, so one that does not fit may be forged or true.
   * @throws CodedError STORE_DISK_FULL if no peer offers a snapshot that has not failed yet.
   */
  #abandonForSpace(): void {
    const { peers, restart } = this.#tools;
    const reason = `the disk is nearly full after ${this.state}`;
    peers.setAside(this.#offeredBy);
    if (!peers.all().some((peer) => typeof peer.offer === "object" && !peers.isSetAside(peer)))
      throw new CodedError("STORE_DISK_FULL", reason, {
        action:
          "Enlarge the volume, and start the node again. If other nodes hold this chain on a smaller disk, the snapshot was forged: add a validator that you trust to p2p.peers.",
      });
    restart(reason);
  }

  /**
   * Moving a sum from one chunk to another keeps the total, so a manifest can be valid although nobody has its
   * chunks. A peer that offers it may also just be slow, so it is not penalized.
   */
  #isStuck(nowMs: number): boolean {
    const { peers } = this.#tools;
    const others = peers
      .all()
      .filter((peer) => typeof peer.offer === "object" && !this.#isOffered(peer));
    const gracePeriodMs = others.some((peer) => !peers.isSetAside(peer)) ? STUCK_MS : ALL_SLOW_MS;
    return others.length > 0 && nowMs - this.#lastChunkAtMs >= gracePeriodMs;
  }

  /**
   * No header covers the number of chunks. A forger can serve invented chunks that match their sums until only the last
   * is missing, and parts let it announce any number of them. So the majority of the preferred peers bounds the size.
   * The snapshot may also just have grown, so nobody is penalized.
   */
  #isOversized(): boolean {
    const { peers } = this.#tools;
    if (this.#chosen.offer.manifest.rest === undefined) return false;
    const counts = peers
      .preferred(peers.all().filter(({ offer }) => typeof offer === "object"))
      .flatMap(({ offer }) => (typeof offer === "object" ? [chunkCountOf(offer.manifest)] : []));
    const smaller = counts.filter((count) => count * MAX_SIZE_RATIO < this.#plan.count);
    return 2 * smaller.length > counts.length;
  }

  #isOffered({ offer }: JoinedPeer): boolean {
    return typeof offer === "object" && offer.key === this.#chosen.offer.key;
  }

  #ask(from: JoinedPeer, index: number): void {
    const { key } = this.#chosen.offer;
    const request = { kind: "chunk", height: this.maxHeight, key, index } as const;
    const timeoutMs = Math.min(MAX_CHUNK_MS, CHUNK_MS * 2 ** from.failures);
    if (!this.#tools.peers.ask(from, request, timeoutMs)) this.#plan.failed(index);
  }
}
