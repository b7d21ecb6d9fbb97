// The snapshots that a store offers to joining nodes (docs/design/storage.md#snapshots). Each is a copy of the unspent
// outputs of a past state, with a manifest. They end with the process. Creating one first copies the outputs, because
// an open iterator takes disk space, and then hashes them. Both run in slices with pauses.
//
// Bounds: KEPT snapshots, one in progress, and MAX_READS concurrent chunk reads. A snapshot holds
// about 2 kB in memory for each chunk.

import type { Height } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { Snapshot, SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import type { SnapshotSums, Snapshots } from "../../ports.ts";
import { inSlices } from "./audit.ts";
import type { LevelDatabase } from "./database.ts";
import { outPointOfKey, UTXO_RANGE, UtxoRecord, unseal } from "./records.ts";
import { SnapshotFile } from "./snapshot-file.ts";

/** The previous snapshot is kept so that a peer that started with it can finish. */
const KEPT = 2;
const MAX_READS = 8;

interface KeptSnapshot extends Snapshot {
  readonly file: SnapshotFile;
}

export class StoreSnapshots implements Snapshots {
  readonly #db: LevelDatabase;
  #kept: readonly KeptSnapshot[] = [];
  #making: Promise<SnapshotManifest | undefined> | undefined;
  readonly #reads = new Set<Promise<void>>();
  /** Closes the files of expired snapshots. */
  #expiring: Promise<unknown> | undefined;
  #isReading = false;
  #closed = false;

  constructor(db: LevelDatabase) {
    this.#db = db;
  }

  newest(maxHeight: Height): SnapshotManifest | undefined {
    return this.#kept.find(({ manifest }) => manifest.height <= maxHeight)?.manifest;
  }

  /** The height of the oldest snapshot that is kept. */
  get oldestHeight(): Height | undefined {
    return this.#kept.at(-1)?.manifest.height;
  }

  /** Whether an iterator is open. */
  get isReading(): boolean {
    return this.#isReading;
  }

  chunk(height: Height, index: number, done: (records: Uint8Array | undefined) => void): void {
    const kept = this.#kept.find(({ manifest }) => manifest.height === height);
    const piece = kept?.pieces[index];
    if (piece instanceof Uint8Array) return done(piece);
    if (kept === undefined || piece === undefined || this.#reads.size >= MAX_READS)
      return done(undefined);
    const { pieces, chunkOutputs, file } = kept;
    const earlier = pieces.slice(0, index).filter((one) => !(one instanceof Uint8Array)).length;
    const read: Promise<void> = file.chunk(earlier * chunkOutputs, chunkOutputs).then(
      (records) => {
        this.#reads.delete(read);
        done(this.#closed ? undefined : records);
      },
      () => {
        // A record is unreadable, or the snapshot was replaced. Other peers have the chunk.
        this.#reads.delete(read);
        done(undefined);
      },
    );
    this.#reads.add(read);
  }

  /**
   * Snapshots the current state. Undefined if another snapshot is in progress, or on close.
   * @throws CodedError with the problem that `sums` found, or STORE_*.
   */
  async make(sums: SnapshotSums, outputs: number): Promise<SnapshotManifest | undefined> {
    if (this.#making !== undefined || this.#closed) return undefined;
    this.#making = this.#make(sums, outputs);
    try {
      return await this.#making;
    } finally {
      this.#making = undefined;
    }
  }

  /** Stops offering the snapshots up to `height`. */
  expire(height: Height): void {
    const expired = this.#kept.filter(({ manifest }) => manifest.height <= height);
    this.#kept = this.#kept.filter((kept) => !expired.includes(kept));
    const closing = expired.map(({ file }) => file.close());
    this.#expiring = Promise.allSettled([this.#expiring, ...closing]).then(() => undefined);
  }

  /** Resolves once all reads have finished. */
  async close(): Promise<void> {
    this.#closed = true;
    await Promise.allSettled([this.#making, this.#expiring, ...this.#reads]);
    await Promise.all(this.#kept.map(({ file }) => file.close()));
    this.#kept = [];
  }

  async #make(sums: SnapshotSums, outputs: number): Promise<SnapshotManifest | undefined> {
    let unused: readonly SnapshotFile[] = [];
    try {
      const file = await this.#copyOutputs(outputs);
      unused = [file];
      await inSlices(
        file.from(0),
        () => this.#closed,
        (records) => {
          for (const [key, value] of records)
            sums.add({
              outPoint: outPointOfKey(key),
              ...UtxoRecord.deserialize(unseal(key, value)),
            });
        },
      );
      if (this.#closed) return undefined;
      const snapshot = orThrow(sums.finish());
      const all = [{ ...snapshot, file }, ...this.#kept];
      this.#kept = all.slice(0, KEPT);
      unused = all.slice(KEPT).map((old) => old.file);
      return snapshot.manifest;
    } catch (error) {
      // The oldest one holds up pruning, so it ends even without a successor.
      unused = [...unused, ...this.#kept.slice(-1).map((old) => old.file)];
      this.#kept = this.#kept.slice(0, -1);
      throw error;
    } finally {
      await Promise.all(unused.map((file) => file.close()));
    }
  }

  async #copyOutputs(outputs: number): Promise<SnapshotFile> {
    // Before anything is awaited, so that it shows the current state.
    const iterator = this.#db.iterator({ ...UTXO_RANGE, fillCache: false });
    this.#isReading = true;
    try {
      const file = await SnapshotFile.create(this.#db.location, outputs);
      try {
        await inSlices(
          iterator,
          () => this.#closed,
          (records) => file.append(records),
        );
      } catch (error) {
        await file.close();
        throw error;
      }
      return file;
    } finally {
      await iterator.close();
      this.#isReading = false;
    }
  }
}
