// The child process that tries a compaction (merge-trial.ts). Its arguments are the database
// directory, and "merge", or "open" if the compaction need not be awaited.

import { setTimeout as delay } from "node:timers/promises";
import { ClassicLevel } from "classic-level";

/** LevelDB compacts level 0 once it has this many tables. */
const MERGED_FROM = 4;
const LOOK_MS = 20;

const [directory = "", task] = process.argv.slice(2);
const db = new ClassicLevel(directory, { createIfMissing: false });
await db.open();
if (task === "merge") {
  // Closing before the compaction starts would skip it, and a busy machine starts it late.
  while (Number(db.getProperty("leveldb.num-files-at-level0")) >= MERGED_FROM) await delay(LOOK_MS);
  // An empty range: returns once any running compaction has finished.
  await db.compactRange("~", "~");
}
await db.close();
