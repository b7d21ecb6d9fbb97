// Records that are written to LevelDB together or not at all.
//
// It calls the methods that classic-level implements for abstract-level, and not the public ones around them. Those
// make an object for each record, and close a batch after its write. A closed batch keeps its memory until a major
// collection, so each commit would fill fresh pages: 2 MB for 2,400 payments (docs/design/performance.md#fast-paths).
//
// Bound: a database keeps one empty batch, which has held at most MAX_REUSED_BYTES.

import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import type { LevelDatabase } from "./database.ts";

/** record-batch.test.ts fails if classic-level changes them. */
interface NativeBatch {
  _put(key: Uint8Array, value: Uint8Array): void;
  _del(key: Uint8Array): void;
  _write(options: WriteOptions): Promise<void>;
  _clear(): void;
  close(): Promise<void>;
}

interface WriteOptions {
  readonly sync: boolean;
}

/** More than a full block of payments writes. */
const MAX_REUSED_BYTES = 8 * 1024 * 1024;

const emptyBatches = new WeakMap<LevelDatabase, NativeBatch>();

export class RecordBatch {
  readonly #db: LevelDatabase;
  /** Undefined once the write has begun. */
  #native: NativeBatch | undefined;
  #sizeBytes = 0;

  constructor(db: LevelDatabase) {
    this.#db = db;
    this.#native = emptyBatches.get(db) ?? (db.batch() as unknown as NativeBatch);
    emptyBatches.delete(db);
  }

  /** Of all keys and values. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** It copies both at once. */
  put(key: Uint8Array, value: Uint8Array): void {
    this.#unwritten()._put(key, value);
    this.#sizeBytes += key.length + value.length;
  }

  del(key: Uint8Array): void {
    this.#unwritten()._del(key);
    this.#sizeBytes += key.length;
  }

  /** Ends the batch. One that is not written is freed when the database closes. */
  async write(options: WriteOptions): Promise<void> {
    const native = this.#unwritten();
    this.#native = undefined;
    // Native code would end the process.
    if (this.#db.status !== "open") throw new CodedError("STORE_IO", "the database is not open");
    await native._write(options);
    if (this.#sizeBytes > MAX_REUSED_BYTES || emptyBatches.has(this.#db)) return native.close();
    native._clear();
    emptyBatches.set(this.#db, native);
  }

  #unwritten(): NativeBatch {
    invariant(this.#native !== undefined, "a batch ends with its write");
    return this.#native;
  }
}
