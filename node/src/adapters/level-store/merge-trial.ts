// Detects a database whose compaction crashes the process. If a damaged table has keys out of
// order, LevelDB aborts on an assertion instead of returning an error. Its LOG file then ends
// inside a compaction, as it also may after a power failure. So the compaction is retried in a
// child process. If that aborts, the database is rebuilt like any damaged one, with compactions
// disabled meanwhile.

import { execFile } from "node:child_process";
import {
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
} from "node:fs";
import { extname, join } from "node:path";

/**
 * A compaction takes seconds at most. A slower child is killed, and the database counts as sound.
 */
const TRIAL_MS = 60_000;
/** More than the number of files that a process creates before its first compaction fails. */
const NAMES_TAKEN = 100;
/** More than the lines of one compaction. The log of a long run may be larger than a string. */
const LOG_END_BYTES = 256 * 1024;
/** Next to this file, in both the sources and the build. */
const PROGRAM = join(import.meta.dirname, `merge-process${extname(import.meta.filename)}`);

/** Whether the last process to open the database exited during a compaction. */
export function endedWithinMerge(directory: string): boolean {
  const log = join(directory, "LOG");
  if (!existsSync(log)) return false;
  const text = endOf(log);
  return text.lastIndexOf(" Compacting ") > text.lastIndexOf(" compacted to: ");
}

function endOf(path: string): string {
  const file = openSync(path, "r");
  try {
    const bytes = Buffer.alloc(LOG_END_BYTES);
    const position = Math.max(0, fstatSync(file).size - bytes.length);
    return bytes.toString("latin1", 0, readSync(file, bytes, { position }));
  } finally {
    closeSync(file);
  }
}

/** Whether the pending compaction aborts the process that runs it. The database must be closed. */
export const mergeEndsProcess = (directory: string): Promise<boolean> =>
  abortsChild(directory, "merge");

function abortsChild(directory: string, task: "merge" | "open"): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { timeout: TRIAL_MS, killSignal: "SIGKILL" } as const;
    execFile(process.execPath, [PROGRAM, directory, task], options, (error) =>
      // Any other error recurs, and is reported, when this process opens the database.
      resolve(error?.signal === "SIGABRT"),
    );
  });
}

/**
 * Makes compactions fail with an error while reads continue. LevelDB has no setting for this, but
 * it names each new table with the next free number, so directories take those names. The database
 * must be closed, and then either replaced or passed to allowMerges().
 */
export async function preventMerges(directory: string): Promise<void> {
  // Opening turns LevelDB's log into a table, which must happen while names are available.
  await abortsChild(directory, "open");
  const files = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isFile());
  const last = Math.max(...files.map(({ name }) => Number(/\d+/.exec(name)?.[0] ?? 0)));
  for (let number = last + 1; number <= last + NAMES_TAKEN; number++) {
    const name = `${String(number).padStart(6, "0")}.ldb`;
    mkdirSync(join(directory, name), { recursive: true });
  }
}

/** Undoes preventMerges(). The database must be closed. */
export function allowMerges(directory: string): void {
  for (const entry of readdirSync(directory, { withFileTypes: true }))
    if (entry.isDirectory() && entry.name.endsWith(".ldb"))
      rmSync(join(directory, entry.name), { recursive: true });
}
