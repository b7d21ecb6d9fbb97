// Gives the space of pruned records back to the disk (compaction.ts). The records of blocks are in the order of their
// heights, so their range is compacted as it is pruned. Their index entries are spread over tables of hashes, of which
// one slice is compacted with each slice of blocks. The earlier versions of a record that each write replaces count as
// pruned too: with small blocks they are most of a database's log and of its newest tables.

import { performance } from "node:perf_hooks";
import { setTimeout as delay } from "node:timers/promises";
import {
  compactSlice,
  isCompactionDue,
  type KeySpan,
  Sweep,
  sizeOf,
  spanOfTables,
} from "./compaction.ts";
import { type Bases, isBelow } from "./pruning.ts";
import type { LevelDatabase } from "./reads.ts";

/** The pause after a slice, as a multiple of its duration. LevelDB's own compactions run in it. */
const PAUSE_FACTOR = 2;
const WAIT_MS = 250;

export interface PrunedSpaceOptions {
  readonly db: LevelDatabase;
  /** The first key of a height. */
  readonly keyOf: (height: number) => Uint8Array;
  /** All other keys. */
  readonly hashed: readonly Record<"gte" | "lt", Uint8Array>[];
  /** As the database was opened. */
  readonly base: number;
  /** Whether a long read is in progress. It keeps the input of a compaction on the disk, so slices wait for its end. */
  readonly isReading?: () => boolean;
  /** Runs a slice of the background when its turn comes. Default: at once. */
  readonly inTurn?: (slice: () => Promise<void>) => Promise<void>;
}

export class PrunedSpace {
  readonly #db: LevelDatabase;
  readonly #keyOf: KeySpan["keyOf"];
  readonly #hashed: readonly KeySpan[];
  readonly #sweeps: readonly Sweep[];
  readonly #isReading: () => boolean;
  readonly #inTurn: (slice: () => Promise<void>) => Promise<void>;
  readonly #closing = new AbortController();
  /** The blocks below this height were compacted after they lost their transactions. */
  #compactedBase: number;
  #checked: Bases | undefined;
  /** Since the last compaction began. */
  #replacedBytes = 0;
  #compactions = 0;
  #running: Promise<void> = Promise.resolve();
  #isRunning = false;

  constructor({ db, keyOf, hashed, base, isReading, inTurn }: PrunedSpaceOptions) {
    this.#isReading = isReading ?? (() => false);
    this.#inTurn = inTurn ?? ((slice) => slice());
    this.#db = db;
    this.#keyOf = keyOf;
    this.#hashed = hashed.map(spanOfTables);
    this.#sweeps = this.#hashed.map((span) => new Sweep(span));
    this.#compactedBase = base;
  }

  /** A write has replaced a record of this size. */
  replaced(sizeBytes: number): void {
    this.#replacedBytes += sizeBytes;
  }

  /**
   * Compacts in the background, if enough was pruned.
   * @param freed the bases that the database has.
   */
  pruned(freed: () => Bases, onError: (error: unknown) => void): void {
    if (this.#isRunning || this.#closing.signal.aborted) return;
    this.#isRunning = true;
    this.#running = this.#follow(freed).catch(onError);
  }

  /** Compacts what was pruned below `freed`, without pauses. */
  async compact(freed: Bases): Promise<void> {
    await this.#compact(freed, (slice) => slice());
  }

  /** Compacts every table that may hold pruned records, without pauses, until `isEnough`. */
  async compactAll(freed: Bases, isEnough: () => boolean): Promise<void> {
    for (const span of [this.#heights(0, freed.base), ...this.#hashed]) {
      for (let { from } = span; from < span.to && !isEnough();)
        from = await compactSlice(this.#db, { ...span, from });
    }
  }

  /** Waits for the slice in progress. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
  }

  async #follow(freed: () => Bases): Promise<void> {
    try {
      while (this.#checked === undefined || isBelow(this.#checked, freed())) {
        const bases = freed();
        this.#checked = bases;
        const sizes = await Promise.all(this.#spans(bases).map((span) => sizeOf(this.#db, span)));
        const sizeBytes = sizes.reduce((sum, size) => sum + size, this.#replacedBytes);
        if (await isCompactionDue(this.#db, sizeBytes, this.#compactions))
          await this.#compact(bases, (slice) => this.#paced(slice));
        if (this.#closing.signal.aborted) return;
      }
    } finally {
      this.#isRunning = false;
    }
  }

  /**
   * The deleted headers, and the blocks that have lost their transactions. The first span begins at 0, because an
   * earlier process may have left deleted records anywhere in it.
   */
  #spans({ base, headerBase }: Bases): KeySpan[] {
    const stripped = this.#heights(Math.max(this.#compactedBase, headerBase), base);
    return [this.#heights(0, headerBase), stripped];
  }

  #heights(from: number, to: number): KeySpan {
    return { keyOf: this.#keyOf, from, to };
  }

  async #compact(bases: Bases, run: (slice: () => Promise<void>) => Promise<void>): Promise<void> {
    this.#replacedBytes = 0;
    this.#compactions++;
    for (const span of this.#spans(bases)) {
      let { from } = span;
      const slice = async (): Promise<void> => {
        from = await compactSlice(this.#db, { ...span, from });
      };
      while (from < span.to && !this.#closing.signal.aborted) await run(slice);
    }
    this.#compactedBase = bases.base;
  }

  async #paced(slice: () => Promise<void>): Promise<void> {
    const { signal } = this.#closing;
    // It rejects only when the store closes.
    const pause = (ms: number): Promise<void> =>
      delay(ms, undefined, { signal }).catch(() => undefined);
    for (const work of [slice, ...this.#sweeps.map((sweep) => () => sweep.step(this.#db))]) {
      while (this.#isReading() && !signal.aborted) await pause(WAIT_MS);
      if (signal.aborted) return;
      const startedAtMs = performance.now();
      await this.#inTurn(work);
      await pause(PAUSE_FACTOR * (performance.now() - startedAtMs));
    }
  }
}
