// Checks the contract of the Wal port: whatever was appended before a sync() survives any crash. There is one per
// machine, and it outlives the machine's processes.

import type { Height } from "@timecoin/protocol/types/chain";
import type { Wal } from "../../src/ports.ts";

export class KeptLog {
  /** What a sync() has promised last. */
  #height: Height = 0;
  #records = 0;

  /** The log was lost. */
  forget(): void {
    this.#height = 0;
    this.#records = 0;
  }

  /**
   * The log as it was opened, watched from here on.
   * @throws Error if it lacks what it had promised to keep.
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
        // The name may lead to the old log or to the new one until this returns.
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
