// Background maintenance at the start and after commits: periodic snapshots for joining nodes, and pruning.
//
// A snapshot holds pruning back, so that a peer can finish its download. A node that catches up adds blocks too fast for
// that. Its snapshots expire with the retention, it prunes without pauses, and it makes the next snapshot afterwards.

import type { LedgerParams } from "@timecoin/protocol/ledger/params";
import { ManifestSums } from "@timecoin/protocol/ledger/snapshot";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { chunkCountOf } from "@timecoin/protocol/types/snapshot";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import type { LevelStore } from "../../adapters/level-store/level-store.ts";
import { type Bases, isBelow } from "../../adapters/level-store/pruning.ts";
import type { Clock, Log, Metrics, Timer } from "../../ports.ts";
import type { ArchivedHeight } from "../disk/archived-height.ts";
import { basesToKeep, type Retention } from "../disk/retention.ts";

export interface ChainUpkeepOptions {
  readonly config: { readonly store: Retention & Pick<NodeConfig["store"], "snapshotEveryBlocks"> };
  readonly genesis: { readonly parameters: Pick<LedgerParams, "maxEvidenceAgeBlocks"> };
  readonly store: Pick<
    LevelStore,
    "head" | "base" | "headerBase" | "isWriting" | "makeSnapshot" | "prune" | "snapshots"
  >;
  readonly archived: Pick<ArchivedHeight, "read">;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: Metrics;
  /** The disk or state is damaged: the process cannot continue. */
  readonly onFatal: (error: unknown) => void;
}

/**
 * Minimum time between snapshots. Each is offered for two intervals, so a download has at least
 * that long.
 */
const LEAST_AGE_MS = 30_000;
/** Blocks below a snapshot that a joining node may request. */
const BELOW_SNAPSHOT = 100;
/** Commits within this time are pruned together, because each batch is a write to the chain and to the history. */
const GATHER_MS = 1_000;
/** The pause between two batches of pruning, as a multiple of the time that the first took. */
const PAUSE_FACTOR = 3;
const MAX_PAUSE_MS = 250;
/** The interval of the work that no commit starts. */
const POLL_MS = 5_000;
/** A node that commits a block this old is catching up, until a recent block follows or none does for POLL_MS. */
const OLD_BLOCK_MS = 10_000;
/** With this multiple of the usual size, a batch of pruning removes more than a write of a catch-up adds. */
const CATCH_UP_BATCH_SCALE = 8;
/** The time between snapshots during a catch-up. With a wrong clock, a node always seems to be catching up. */
const CATCH_UP_AGE_MS = 600_000;
/** The node can go on without a snapshot. */
const SKIPS_SNAPSHOT: readonly string[] = ["SNAPSHOT_TOO_LARGE", "STORE_DISK_FULL"];

export class ChainUpkeep {
  readonly #options: ChainUpkeepOptions;
  #madeAtMs: number;
  /** The head after the last write. */
  #height: Height;
  /** The last height that a catch-up has reached. */
  #caughtUpHeight: Height = 0;
  #catchesUpUntilMs = -Infinity;
  /** The height of the snapshot in progress. */
  #making: Height | undefined;
  /** Whether a snapshot is to be made at any height, because none is on offer or one was postponed. */
  #needsSnapshot = false;
  /** A batch is being written. */
  #isPruning = false;
  #nextBatch: Timer | undefined;
  #gathering: Timer | undefined;
  #archivedHeight = 0;
  #nextPoll: Timer | undefined;
  #isStopped = false;

  constructor(options: ChainUpkeepOptions) {
    this.#options = options;
    this.#madeAtMs = options.clock.monotonicMs() - LEAST_AGE_MS;
    this.#height = options.store.head()?.height ?? 0;
    options.metrics.gauge("store_base_height", options.store.base());
    options.metrics.gauge("snapshot_height", 0);
  }

  /** Prunes, and then offers the head as a snapshot: neither waits for a block, because the chain may be halted. */
  start(): void {
    const { config, store } = this.#options;
    const { snapshotEveryBlocks } = config.store;
    const isLong = store.base() > 1 || (store.head()?.height ?? 0) >= snapshotEveryBlocks;
    this.#needsSnapshot = snapshotEveryBlocks > 0 && isLong;
    this.#poll();
  }

  stop(): void {
    this.#isStopped = true;
    this.#nextBatch?.cancel();
    this.#gathering?.cancel();
    this.#nextPoll?.cancel();
  }

  /** What /status shows. */
  get status(): NodeStatus["store"] {
    const { config, store } = this.#options;
    return {
      baseHeight: store.base(),
      headerBaseHeight: store.headerBase(),
      retainBlocks: config.store.retainBlocks,
      snapshotHeight: store.snapshots.newest(Infinity)?.height ?? null,
    };
  }

  /** The block of `height` is durable. */
  committed(height: Height): void {
    const { config, store, clock } = this.#options;
    const { snapshotEveryBlocks } = config.store;
    const head = store.head();
    // If several blocks were written together, only the last one's state is readable.
    if (head?.height !== height) return;
    const isOld = clock.nowMs() - head.timestampMs > OLD_BLOCK_MS;
    if (isOld) this.#caughtUpHeight = height;
    this.#catchesUpUntilMs = isOld ? clock.monotonicMs() + POLL_MS : -Infinity;
    const isDue = snapshotEveryBlocks > 0 && height - (height % snapshotEveryBlocks) > this.#height;
    this.#height = height;
    this.#needsSnapshot ||= isDue && isOld;
    if (isDue && this.#isSpaced() && this.#making === undefined) {
      this.#madeAtMs = clock.monotonicMs();
      this.#snapshot();
    }
    if (config.store.retainBlocks === 0 || this.#isStopped || isOld) return this.#prune();
    this.#gathering ??= clock.startTimer(GATHER_MS, () => {
      this.#gathering = undefined;
      this.#prune();
    });
  }

  #poll(): void {
    const { archived, clock, config } = this.#options;
    if (config.store.retainBlocks > 0) this.#archivedHeight = archived.read();
    this.#nextPoll = clock.startTimer(POLL_MS, () => this.#poll());
    this.#prune();
  }

  get #isCatchingUp(): boolean {
    return this.#options.clock.monotonicMs() < this.#catchesUpUntilMs;
  }

  /** Snapshots up to this height are older than the retention, and a catch-up has passed them. */
  get #expiredHeight(): Height {
    const { retainBlocks } = this.#options.config.store;
    return retainBlocks === 0 ? 0 : Math.min(this.#caughtUpHeight, this.#height - retainBlocks);
  }

  #expireSnapshots(): void {
    const { snapshots } = this.#options.store;
    if ((snapshots.oldestHeight ?? Infinity) > this.#expiredHeight) return;
    snapshots.expire(this.#expiredHeight);
    if (snapshots.oldestHeight !== undefined) return;
    this.#options.metrics.gauge("snapshot_height", 0);
    this.#needsSnapshot ||= this.#making === undefined;
  }

  /** The lowest heights that must stay. */
  #wanted(head: ChainHead): Bases {
    const { config, genesis, store } = this.#options;
    const { base, headerBase } = basesToKeep(
      head,
      config.store,
      genesis.parameters,
      this.#archivedHeight,
    );
    // The snapshot in progress will be offered later, and needs its blocks then.
    const heights = [store.snapshots.oldestHeight ?? Infinity, this.#making ?? Infinity];
    const oldest = Math.min(...heights.filter((height) => height > this.#expiredHeight));
    const needed = oldest - BELOW_SNAPSHOT;
    return { base: Math.min(base, needed), headerBase: Math.min(headerBase, needed) };
  }

  /** One batch at a time: soon after a commit, and after a pause while more is left. */
  #prune(): void {
    const { config, store, clock, metrics, onFatal } = this.#options;
    const head = store.head();
    if (head === undefined || this.#isPruning || this.#isStopped) return;
    if (config.store.retainBlocks === 0) return this.#pruned();
    this.#expireSnapshots();
    const wanted = this.#wanted(head);
    const before = { base: store.base(), headerBase: store.headerBase() };
    const startedAtMs = clock.monotonicMs();
    const done = (error?: Error): void => {
      if (error !== undefined) return onFatal(error);
      this.#isPruning = false;
      if (this.#isStopped) return;
      const kept = { base: store.base(), headerBase: store.headerBase() };
      metrics.gauge("store_base_height", kept.base);
      // While a backup holds the blocks, the next commit tries again.
      if (!isBelow(kept, wanted) || !isBelow(before, kept)) return this.#pruned();
      const tookMs = clock.monotonicMs() - startedAtMs;
      const pauseMs = this.#isCatchingUp ? 0 : Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * tookMs);
      this.#nextBatch = clock.startTimer(Math.ceil(pauseMs), () => this.#prune());
    };
    this.#isPruning = true;
    this.#nextBatch?.cancel();
    store.prune(
      wanted.base,
      done,
      wanted.headerBase,
      this.#isCatchingUp ? CATCH_UP_BATCH_SCALE : 1,
    );
  }

  /** The first snapshot comes after pruning, because it takes space. */
  #pruned(): void {
    if (this.#isCatchingUp || this.#options.store.isWriting) return;
    if (this.#needsSnapshot && this.#isSpaced()) this.#snapshot();
  }

  #isSpaced(): boolean {
    const ageMs = this.#options.clock.monotonicMs() - this.#madeAtMs;
    return ageMs >= (this.#isCatchingUp ? CATCH_UP_AGE_MS : LEAST_AGE_MS);
  }

  #snapshot(): void {
    const { store, clock, log, metrics, onFatal } = this.#options;
    const head = store.head();
    if (head === undefined || this.#making !== undefined) return;
    const startedAtMs = clock.monotonicMs();
    this.#needsSnapshot = false;
    this.#making = head.height;
    store.makeSnapshot(new ManifestSums(head), (error, manifest) => {
      this.#making = undefined;
      if (error instanceof CodedError && SKIPS_SNAPSHOT.includes(error.code)) {
        log.warn({ code: error.code, height: head.height }, error.message);
        // Pruning may make space, also while the chain is halted.
        this.#needsSnapshot =
          error.code === "STORE_DISK_FULL" && store.snapshots.oldestHeight === undefined;
        this.#madeAtMs = clock.monotonicMs();
      } else if (error !== undefined) {
        onFatal(error);
      } else if (manifest !== undefined) {
        const { height } = manifest;
        const chunks = chunkCountOf(manifest);
        metrics.gauge("snapshot_height", height);
        const seconds = Math.round(clock.monotonicMs() - startedAtMs) / 1_000;
        log.info({ height, chunks, seconds }, "snapshot for joining nodes is ready");
        this.#expireSnapshots();
      }
    });
  }
}
