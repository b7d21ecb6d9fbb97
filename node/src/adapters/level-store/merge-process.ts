// The program of the process that tries a merge (merge-trial.ts). Its argument is the database's directory.

import { setTimeout as delay } from "node:timers/promises";
import { ClassicLevel } from "classic-level";

/** LevelDB merges its newest tables, those of level 0, where there are so many. */
const MERGED_FROM = 4;
const LOOK_MS = 20;

const db = new ClassicLevel(process.argv[2] ?? "", { createIfMissing: false });
await db.open();
// Closing the database before the merge has begun ends it unseen: a busy machine begins late.
while (Number(db.getProperty("leveldb.num-files-at-level0")) >= MERGED_FROM) await delay(LOOK_MS);
// An empty range: it returns after any other merge that has begun.
await db.compactRange("~", "~");
await db.close();
