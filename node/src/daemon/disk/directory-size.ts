// Measures a data directory, and keeps LevelDB's text logs small.

import type { Stats } from "node:fs";
import { readdir, stat, truncate } from "node:fs/promises";
import { basename, join } from "node:path";
import { errorCodeOf } from "../../adapters/disk.ts";
import { RESERVE_FILE } from "../../adapters/disk-reserve.ts";

/** The data directory has files, and databases that have files. */
const MAX_DEPTH = 2;
/** Dozens of compactions, and little beside the few MiB of a small pruned database. */
const MAX_LOG_BYTES = 64 * 1024;

export interface DirectorySize {
  /** The space that all files take, without the reserve. */
  readonly usedBytes: number;
  /** The size of the history's tables. */
  readonly historyBytes: number;
  readonly files: number;
}

const allocatedBytes = ({ blocks }: Stats): number => 512 * blocks;

/** LevelDB deletes files at any time. */
function unlessGone(error: unknown): undefined {
  if (["ENOENT", "EACCES"].includes(errorCodeOf(error))) return undefined;
  throw error;
}

/** One file at a time, so that commits find the thread pool free. */
export async function measureDirectory(dataDir: string): Promise<DirectorySize> {
  let [usedBytes, historyBytes, files] = [0, 0, 0];
  const visit = async (directory: string, depth: number): Promise<void> => {
    for (const name of (await readdir(directory).catch(unlessGone)) ?? []) {
      const path = join(directory, name);
      const stats = name === RESERVE_FILE ? undefined : await stat(path).catch(unlessGone);
      if (stats === undefined) continue;
      if (stats.isDirectory() && depth < MAX_DEPTH) await visit(path, depth + 1);
      usedBytes += allocatedBytes(stats);
      files++;
      const database = depth === MAX_DEPTH ? basename(directory) : undefined;
      if (database === "history" && name.endsWith(".ldb")) historyBytes += stats.size;
      // LevelDB appends lines for each compaction, and begins a new file only when it opens the database. It goes on
      // at its old position, so the file becomes sparse.
      const isLog = name === "LOG" && (database === "chain" || database === "history");
      if (isLog && allocatedBytes(stats) > MAX_LOG_BYTES) await truncate(path).catch(unlessGone);
    }
  };
  await visit(dataDir, 1);
  return { usedBytes, historyBytes, files };
}
