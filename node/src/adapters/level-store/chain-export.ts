// The chain as of one height, readable while the store commits later ones. The outputs come from an
// iterator of that moment. Blocks never change, so they need none: the store prunes no block that is still to be
// read.

import { concatBytes } from "@timecoin/protocol/codec/bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import type { LevelDatabase, LevelIterator } from "./database.ts";
import { corrupt, type StoredHead, UTXO_RANGE, unseal } from "./records.ts";

/** About a millisecond of work. */
const OUTPUTS_AT_ONCE = 200;

export interface ChainExportOptions {
  readonly db: LevelDatabase;
  /** That of the database now. No commit may be in progress. */
  readonly state: StoredHead;
  readonly base: Height;
  readonly encodedBlock: (height: Height) => Uint8Array | undefined;
}

export class ChainExport {
  readonly state: StoredHead;
  readonly base: Height;
  readonly #options: ChainExportOptions;
  readonly #outputs: LevelIterator;
  #isReading = true;
  #neededFrom: Height;

  constructor(options: ChainExportOptions) {
    this.#options = options;
    this.state = options.state;
    this.base = options.base;
    this.#outputs = options.db.iterator({ ...UTXO_RANGE, fillCache: false });
    this.#neededFrom = options.base;
  }

  /** The lowest height that must not be pruned. */
  get neededFrom(): Height {
    return this.#neededFrom;
  }

  /** Whether its iterator is open. */
  get isReading(): boolean {
    return this.#isReading;
  }

  /** All outputs in order, as the records of a snapshot's chunks. @throws if one is unreadable. */
  async *outputs(): AsyncGenerator<Uint8Array> {
    try {
      for (;;) {
        const records = await this.#outputs.nextv(OUTPUTS_AT_ONCE);
        if (records.length === 0) return;
        yield concatBytes(
          ...records.flatMap(([key, value]) => [key.subarray(1), unseal(key, value)]),
        );
      }
    } finally {
      await this.#closeOutputs();
    }
  }

  /** All blocks in order, each with its certificate. @throws CodedError STORE_CORRUPT at a hole. */
  *blocks(): Generator<Uint8Array> {
    for (; this.#neededFrom <= this.state.head.height; this.#neededFrom++) {
      const block = this.#options.encodedBlock(this.#neededFrom);
      if (block === undefined) throw corrupt(`block ${this.#neededFrom} is lost`);
      yield block;
    }
  }

  async close(): Promise<void> {
    this.#neededFrom = Number.POSITIVE_INFINITY;
    await this.#closeOutputs();
  }

  async #closeOutputs(): Promise<void> {
    await this.#outputs.close();
    this.#isReading = false;
  }
}
