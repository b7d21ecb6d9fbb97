// Checks the contract of the Wal port: whatever was appended before a sync() survives any crash. There is one per
// machine, and it outlives the machine's processes.

import type { Height } from "@timecoin/protocol/types/chain";
import type { Wal } from "../../src/ports.ts";

export class KeptLog {
  /** The height and the number of records that the last sync() made durable. */
  #height: Height = 0;
  #records = 0;

  /** The log was lost. */
  forget(): void {
    this.#height = 0;
    this.#records = 0;
  }

  /**
   * Wraps a log that was just opened, to track its syncs.
   * @throws Error if it lacks records that were synced.
   */
  opened(wal: Wal): Wal {
    const kept = this.#records === 0 ? 0 : wal.replay(this.#height).length;
    if (kept < this.#records) {
      throw new Error(`log: ${this.#records} records of ${this.#height} were durable, not ${kept}`);
    }
    let records = wal.replay(wal.height).length;
    return {
      get height() {
        return wal.height;
      },
      append(record) {
        wal.append(record);
        records++;
      },
      sync: () => {
        // Until this returns, a crash may leave either the old log or the new one.
        if (wal.height !== this.#height) this.forget();
        wal.sync();
        this.#height = wal.height;
        this.#records = records;
      },
      replay: (height) => wal.replay(height),
      reset(height) {
        wal.reset(height);
        records = 0;
      },
      close: () => wal.close(),
    };
  }
}
