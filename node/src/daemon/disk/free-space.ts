// Prunes the chain of a node that is not running, also on a disk without free space: it works in the space of the
// reserve file, and then makes that file again. The caller holds the lock of the data directory.

import { existsSync } from "node:fs";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { isDiskFull } from "../../adapters/disk.ts";
import {
  diskSpaceAt,
  releaseReserve,
  reserveBytesIn,
  resizeReserve,
} from "../../adapters/disk-reserve.ts";
import type { LevelStore } from "../../adapters/level-store/level-store.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import type { Bases } from "../../adapters/level-store/pruning.ts";
import { removeHistory } from "../../history/history-database.ts";
import type { Log } from "../../ports.ts";
import { type GenesisReadings, hashesOf, readGenesis } from "../genesis-file.ts";
import { chainDirectory, finished, historyDirectory } from "../open-chain.ts";
import { ArchivedHeight } from "./archived-height.ts";
import { basesToKeep, type Retention } from "./retention.ts";

/** With less free space than this, or than its reserve, a node prunes before it starts. */
const LOW_BYTES = 32 * 1024 * 1024;

export interface PruneRequest {
  readonly dataDir: string;
  readonly readings: GenesisReadings;
  readonly retention: Retention;
  /** No block above it is pruned. */
  readonly archivedHeight?: number;
  /** It stops early once so much is free besides the reserve. */
  readonly enoughBytes?: number;
  /** Deletes the history of payments once the chain is checked, or if there is no space to check it. */
  readonly dropHistory?: boolean;
}

/** The heights that the chain has afterwards. */
export interface Pruned extends Bases {
  readonly height: number;
}

/** @throws CodedError STORE_*. */
export async function pruneStopped(request: PruneRequest): Promise<Pruned> {
  const { dataDir, enoughBytes = Infinity } = request;
  const reserveBytes = releaseReserve(dataDir);
  const isEnough = (): boolean => diskSpaceAt(dataDir).freeBytes >= reserveBytes + enoughBytes;
  try {
    return await prune(request, isEnough);
  } finally {
    // Also after a failure, or the next start would fill that space with blocks.
    await resizeReserve(dataDir, reserveBytes).catch((error: unknown) => {
      if (!isDiskFull(error)) throw error;
    });
  }
}

async function prune(
  { dataDir, readings, retention, archivedHeight, dropHistory = false }: PruneRequest,
  isEnough: () => boolean,
): Promise<Pruned> {
  const open = (): Promise<LevelStore> =>
    openLevelStore({
      directory: chainDirectory(dataDir),
      genesisHash: hashesOf(readings),
      // Its rebuilt copy would need as much space again.
      refusesDamage: true,
    });
  const store = await open().catch(async (error: unknown) => {
    const isFull = error instanceof CodedError && error.code === "STORE_DISK_FULL";
    if (!dropHistory || !isFull) throw error;
    await removeHistory(historyDirectory(dataDir));
    return await open();
  });
  try {
    if (dropHistory) await removeHistory(historyDirectory(dataDir));
    const head = store.head();
    const { parameters } = readings.choose(store.genesisHash()).genesis;
    if (head !== undefined)
      await store.pruneNow(basesToKeep(head, retention, parameters, archivedHeight), isEnough);
    return { base: store.base(), headerBase: store.headerBase(), height: head?.height ?? 0 };
  } finally {
    await finished((done) => store.close(done));
  }
}

/**
 * If the node prunes and its disk is nearly full, frees enough for a start. The running node prunes the rest.
 * @throws CodedError GENESIS_INVALID, STORE_*.
 */
export async function freeSpaceForStart(config: NodeConfig, log: Log): Promise<void> {
  const { dataDir, store: retention } = config;
  if (retention.retainBlocks === 0 || !existsSync(chainDirectory(dataDir))) return;
  const lowBytes = Math.max(LOW_BYTES, reserveBytesIn(dataDir));
  const { freeBytes } = diskSpaceAt(dataDir);
  if (freeBytes >= lowBytes) return;
  const archivedHeight = new ArchivedHeight(config.genesisFile).read();
  log.warn({ freeBytes }, "the disk is nearly full: pruning before the start");
  const readings = readGenesis(config.genesisFile, config.genesisHash);
  try {
    const pruned = await pruneStopped({
      dataDir,
      readings,
      retention,
      archivedHeight,
      enoughBytes: 2 * lowBytes,
    });
    log.info({ ...pruned, freeBytes: diskSpaceAt(dataDir).freeBytes }, "pruned before the start");
  } catch (error) {
    // The start itself repairs or migrates the database, or refuses it.
    const isForStart = error instanceof CodedError && /^STORE_(CORRUPT|VERSION)$/.test(error.code);
    if (!isForStart) throw error;
  }
}
