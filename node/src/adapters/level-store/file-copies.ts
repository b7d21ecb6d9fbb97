// Copies the files of a closed database, for a backup or for a view that leaves the original unchanged.

import { closeSync, copyFileSync, fsyncSync, openSync, rmSync, symlinkSync } from "node:fs";
import { resolve } from "node:path";

/**
 * LevelDB writes to a database when opening it, but never to a table file, so the large tables can
 * be linked.
 */
export function linkOrCopy(from: string, to: string): void {
  if (from.endsWith(".ldb")) symlinkSync(resolve(from), to);
  else copyDurably(from, to);
}

export function copyDurably(from: string, to: string): void {
  rmSync(to, { force: true });
  copyFileSync(from, to);
  // The copy has the mode of its original, which may be read-only.
  const file = openSync(to, "r");
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
