// Watches the data directory in the background: measures it for /status, keeps the samples of the forecast over
// restarts, and grows the reserve file with the chain. No failure here stops the node.

import { join } from "node:path";
import type { Genesis } from "@timecoin/protocol/genesis";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import * as z from "zod";
import { isCausedByFullDisk } from "../../adapters/disk-full.ts";
import {
  type DiskSpace,
  diskSpaceAt,
  reserveBytesIn,
  resizeReserve,
} from "../../adapters/disk-reserve.ts";
import type { LevelStore } from "../../adapters/level-store/level-store.ts";
import { SavedFile } from "../../adapters/saved-file.ts";
import type { Clock, Log, Timer } from "../../ports.ts";
import { measureDirectory } from "./directory-size.ts";
import {
  daysLeftOf,
  daysUntilLevel,
  MAX_SAMPLES,
  paceOf,
  type Sample,
  withSample,
} from "./forecast.ts";
import { basesToKeep } from "./retention.ts";

export const DISK_USAGE_FILE = "disk-usage.json";

const MIB = 1024 * 1024;
const PAUSE_MS = 5_000;
/** A chain with slow blocks fills its disk slowly, and often shares its cores with many nodes. */
const PAUSE_BLOCKS = 10;
const MAX_SLOW_PAUSE_MS = 30_000;
/** A directory of many files is measured less often: 10 GiB have about 5,000. */
const PAUSE_PER_FILE_MS = 5;
/** Under full retention, the changes of a shorter time are mostly those of compactions. */
const LEVEL_SPAN_MS = 6 * 3_600_000;
/** The reserve covers a write buffer that has filled since the last measurement. */
const LEAST_RESERVE_BYTES = 6 * MIB;
/** The reserve takes at most an eighth of a disk, but so much of a small one. */
const SMALL_RESERVE_BYTES = 32 * MIB;
/** It grows by at most this much at a time. */
const RESERVE_STEP_BYTES = 16 * MIB;

export const UsageFile = z.object({
  type: z.literal(STORED_FORMATS.diskUsage),
  /** Names the settings and the stage of pruning under which the samples were taken. */
  stage: z.string(),
  samples: z
    .array(z.object({ height: z.int(), timeMs: z.int(), sizeBytes: z.int() }))
    .max(MAX_SAMPLES),
});

type WatchedStore = Pick<LevelStore, "head" | "base" | "headerBase" | "header" | "lastingBytes">;

export interface DiskWatchOptions {
  readonly config: Pick<NodeConfig, "dataDir" | "store" | "history">;
  readonly genesis: Pick<Genesis, "parameters">;
  /** Joining by snapshot replaces the store. */
  readonly held: { readonly store: WatchedStore };
  readonly clock: Clock;
  readonly log: Log;
}

/** A compaction needs at most the size of the database. The reserve never takes more than it leaves free. */
export function reserveToKeep(
  { freeBytes, totalBytes }: DiskSpace,
  { usedBytes, reserveBytes }: Record<"usedBytes" | "reserveBytes", number>,
  maxBytes: number,
): number {
  const wanted = Math.min(
    LEAST_RESERVE_BYTES + MIB * Math.floor(usedBytes / MIB),
    Math.max(SMALL_RESERVE_BYTES, totalBytes / 8),
    reserveBytes + RESERVE_STEP_BYTES,
    (freeBytes + reserveBytes) / 2,
  );
  return Math.floor(Math.min(maxBytes, Math.max(reserveBytes, wanted)));
}

export class DiskWatch {
  readonly #options: DiskWatchOptions;
  readonly #file: SavedFile<typeof UsageFile>;
  #stage: string;
  #samples: readonly Sample[];
  #status: NodeStatus["disk"];
  #measuring: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;
  #pauseMs = PAUSE_MS;
  /** Whether retention has taken full effect. */
  #isLevel = false;
  #hasFailed = false;
  #isClosed = false;

  constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.#file = new SavedFile({
      ...options,
      path: join(options.config.dataDir, DISK_USAGE_FILE),
      schema: UsageFile,
      maxBytes: 64 * 1024,
      delayMs: 60_000,
      contents: () => ({
        type: STORED_FORMATS.diskUsage,
        stage: this.#stage,
        samples: [...this.#samples],
      }),
    });
    const saved = this.#file.read();
    this.#stage = saved?.stage ?? "";
    this.#samples = saved?.samples ?? [];
    this.#measureNow();
  }

  /** Undefined until the first measurement has ended. */
  get status(): NodeStatus["disk"] {
    return this.#status;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#measuring;
    await new Promise<void>((resolve) => {
      this.#file.close(resolve);
    });
  }

  #measureNow(): void {
    const { clock, log } = this.#options;
    this.#measuring = this.#measure()
      .catch((cause: unknown) => {
        const named = isCausedByFullDisk(cause) ? { code: "STORE_DISK_FULL" } : {};
        if (!this.#hasFailed) log.warn({ ...named, cause }, "the disk cannot be watched");
        this.#hasFailed = true;
      })
      .then(() => {
        if (!this.#isClosed)
          this.#timer = clock.startTimer(this.#pauseMs, () => this.#measureNow());
      });
  }

  async #measure(): Promise<void> {
    const { config, genesis } = this.#options;
    const { dataDir } = config;
    const { usedBytes, historyBytes, files } = await measureDirectory(dataDir);
    const blocksMs = Math.min(MAX_SLOW_PAUSE_MS, PAUSE_BLOCKS * genesis.parameters.minBlockMs);
    this.#pauseMs = Math.max(PAUSE_MS, blocksMs, PAUSE_PER_FILE_MS * files);
    await this.#sample(historyBytes);
    const sizes = { usedBytes, reserveBytes: reserveBytesIn(dataDir) };
    const space = diskSpaceAt(dataDir);
    this.#status = { ...space, ...sizes, ...this.#forecast(space.freeBytes) };
    await resizeReserve(dataDir, reserveToKeep(space, sizes, config.store.reserveBytes));
    this.#hasFailed = false;
  }

  async #sample(historyBytes: number): Promise<void> {
    const { config, genesis, held } = this.#options;
    const { store } = held;
    const head = store.head();
    if (head === undefined || head.height === 0) return;
    const { retainBlocks, keepHeaders } = config.store;
    const { base, headerBase } = basesToKeep(head, config.store, genesis.parameters);
    // A node that joined by snapshot lacks old blocks before its retention takes effect.
    const dropsBlocks = base > 1 && base >= store.base();
    this.#isLevel = headerBase > 1 && headerBase >= store.headerBase();
    const stage = [
      retainBlocks,
      keepHeaders,
      config.history.enabled,
      dropsBlocks,
      this.#isLevel,
    ].join();
    const { height, timestampMs: timeMs } = head;
    const sample = { height, timeMs, sizeBytes: historyBytes + (await store.lastingBytes()) };
    const samples = withSample(stage === this.#stage ? this.#samples : [], sample);
    if (samples === this.#samples) return;
    [this.#stage, this.#samples] = [stage, samples];
    this.#file.changed();
  }

  #forecast(freeBytes: number): Record<"growthBytesPerDay" | "daysLeft", number | null> {
    const { config, genesis, held } = this.#options;
    const { store } = held;
    const [pace, head] = [paceOf(this.#samples, this.#isLevel ? LEVEL_SPAN_MS : 0), store.head()];
    if (pace === undefined || head === undefined)
      return { growthBytesPerDay: null, daysLeft: null };
    const lowest = config.store.retainBlocks > 0 ? store.header(store.headerBase()) : undefined;
    const { height, timestampMs } = lowest?.header ?? head;
    const kept = { blocks: head.height - height, ms: head.timestampMs - timestampMs };
    const days = daysUntilLevel(kept, config.store, genesis.parameters, pace);
    // What still grows under full retention, such as the unspent outputs, goes on growing.
    const daysLeft = daysLeftOf(freeBytes, pace, this.#isLevel ? Infinity : days);
    return { growthBytesPerDay: pace.bytesPerDay, daysLeft };
  }
}
