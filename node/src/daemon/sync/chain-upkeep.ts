// Background maintenance after commits: periodic snapshots for joining nodes, and pruning.

import { ManifestSums } from "@timecoin/protocol/ledger/snapshot";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { chunkCountOf } from "@timecoin/protocol/types/snapshot";
import type { NodeConfig } from "@timecoin/sdk/node/config";
import type { LevelStore } from "../../adapters/level-store/level-store.ts";
import type { Clock, Log, Metrics } from "../../ports.ts";

export interface ChainUpkeepOptions {
  readonly config: Pick<NodeConfig, "store">;
  readonly store: Pick<LevelStore, "head" | "base" | "makeSnapshot" | "prune" | "snapshots">;
  readonly clock: Pick<Clock, "monotonicMs">;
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

export class ChainUpkeep {
  readonly #options: ChainUpkeepOptions;
  #madeAtMs = -LEAST_AGE_MS;
  /** The height of the snapshot in progress. */
  #making: Height | undefined;

  constructor(options: ChainUpkeepOptions) {
    this.#options = options;
    options.metrics.gauge("store_base_height", options.store.base());
    options.metrics.gauge("snapshot_height", 0);
  }

  /** The block of `height` is durable. */
  committed(height: Height): void {
    const { config, store, metrics, onFatal } = this.#options;
    const { snapshotEveryBlocks, retainBlocks } = config.store;
    // If several blocks were written together, only the last one's state is readable.
    const isHead = store.head()?.height === height;
    if (isHead && snapshotEveryBlocks > 0 && height % snapshotEveryBlocks === 0) this.#snapshot();
    if (!isHead || retainBlocks === 0) return;
    // The snapshot in progress will be offered later, and needs its blocks then.
    const oldest = Math.min(store.snapshots.oldestHeight ?? Infinity, this.#making ?? Infinity);
    const needed = oldest - BELOW_SNAPSHOT;
    store.prune(Math.min(height - retainBlocks + 1, needed), (error) => {
      if (error === undefined) metrics.gauge("store_base_height", store.base());
      else onFatal(error);
    });
  }

  #snapshot(): void {
    const { store, clock, log, metrics, onFatal } = this.#options;
    const head = store.head();
    if (head === undefined || this.#making !== undefined) return;
    const startedAtMs = clock.monotonicMs();
    if (startedAtMs - this.#madeAtMs < LEAST_AGE_MS) return;
    this.#madeAtMs = startedAtMs;
    this.#making = head.height;
    store.makeSnapshot(new ManifestSums(head), (error, manifest) => {
      this.#making = undefined;
      if (error instanceof CodedError && error.code === "SNAPSHOT_TOO_LARGE") {
        log.warn({ code: error.code, height: head.height }, error.message);
      } else if (error !== undefined) {
        onFatal(error);
      } else if (manifest !== undefined) {
        const { height } = manifest;
        const chunks = chunkCountOf(manifest);
        metrics.gauge("snapshot_height", height);
        const seconds = Math.round(clock.monotonicMs() - startedAtMs) / 1_000;
        log.info({ height, chunks, seconds }, "snapshot for joining nodes is ready");
      }
    });
  }
}
