// Replaces the data directories of all nodes of a stopped devnet. If the process is killed meanwhile, the next start
// finds either all old directories or all new ones.

import { existsSync, mkdirSync, readdirSync, renameSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { devnetPaths } from "./devnet-plan.ts";

const COMPLETE = "new-data";
const UNFINISHED = "new-data.unfinished";

/** Completes or discards a replacement that was interrupted. Returns whether it has completed one. */
export function finishReplacement(directory: string): boolean {
  rmSync(join(directory, UNFINISHED), { recursive: true, force: true });
  const complete = join(directory, COMPLETE);
  if (!existsSync(complete)) return false;
  for (const name of readdirSync(complete)) {
    const dataDir = devnetPaths(directory).dataDirectory(name);
    rmSync(dataDir, { recursive: true, force: true });
    renameSync(join(complete, name), dataDir);
  }
  rmdirSync(complete);
  return true;
}

/** @param write fills the folder with one data directory for each node, under the node's name. If it throws, no node changes. */
export async function replaceData(
  directory: string,
  write: (folder: string) => Promise<void>,
): Promise<void> {
  const folder = join(directory, UNFINISHED);
  try {
    mkdirSync(folder);
    await write(folder);
    renameSync(folder, join(directory, COMPLETE));
  } finally {
    finishReplacement(directory);
  }
}
