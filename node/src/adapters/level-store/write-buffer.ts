// Keeps LevelDB's write buffer small while blocks are small. The buffer is sized for load, and empty
// blocks would slowly fill it too. That would cost an idle node memory, and time at its next start,
// which reads the buffer back from LevelDB's log.

import type { LevelDatabase } from "./reads.ts";

/** Small commits are flushed once they add up to this: LevelDB's default buffer size. */
const IDLE_BYTES = 4 * 1024 * 1024;
/** A commit counts at most this much, so large ones fill the whole buffer between two flushes. */
const SMALL_COMMIT_BYTES = 32 * 1024;
/** Above every key. */
const NO_KEY = Uint8Array.of(0xff);

export class WriteBuffer {
  #countedBytes = 0;

  /** Counts a commit. True if the buffer should be flushed now. */
  isDueAfter(commitBytes: number): boolean {
    this.#countedBytes += Math.min(commitBytes, SMALL_COMMIT_BYTES);
    if (this.#countedBytes < IDLE_BYTES) return false;
    this.#countedBytes = 0;
    return true;
  }
}

/** Writes the buffer to a table. Compacting a range begins with that, and this range is empty. */
export const flushWriteBuffer = (db: LevelDatabase): Promise<void> =>
  db.compactRange(NO_KEY, NO_KEY);
