// Reads the height up to which an archive is known to have every block. Whoever watches the archive raises it, so
// pruning stops by itself if either of them fails.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ARCHIVED_HEIGHT_FILE } from "@timecoin/runtime/daemon/archived-height";

export class ArchivedHeight {
  readonly #path: string;
  #hasExisted = false;

  constructor(genesisFile: string) {
    this.#path = join(dirname(genesisFile), ARCHIVED_HEIGHT_FILE);
  }

  /** Infinity if the file has never existed. 0 if it holds no height, cannot be read, or has disappeared. */
  read(): number {
    try {
      // trim() also removes a byte order mark.
      const text = readFileSync(this.#path, "utf8").trim();
      this.#hasExisted = true;
      return /^\d{1,15}$/.test(text) ? Number(text) : 0;
    } catch (error) {
      const isAbsent = (error as NodeJS.ErrnoException).code === "ENOENT";
      return isAbsent && !this.#hasExisted ? Number.POSITIVE_INFINITY : 0;
    }
  }
}
