// LevelDB without its snapshots. In version 1.20, a compaction under an open snapshot may end a table between two
// versions of a key. If a later compaction takes only the first table, the older version comes back: a spent output,
// for example (https://github.com/google/leveldb/issues/320).
//
// A compaction keeps two versions only if a snapshot is older than a record in a table. An iterator needs no snapshot
// once it exists, because it holds the files and buffers of its moment. So a snapshot lives only while an iterator is
// created. The price is that an open iterator keeps those files on the disk.

import { ClassicLevel, type Iterator, type IteratorOptions } from "classic-level";

type Level = ClassicLevel<Uint8Array, Uint8Array>;

/** Without the methods that hold a snapshot. */
export type LevelDatabase = Omit<
  Level,
  "snapshot" | "get" | "getMany" | "has" | "hasMany" | "clear"
>;
export type LevelIterator = Iterator<unknown, Uint8Array, Uint8Array>;

/** An iterator would count itself as a user of its snapshot at each read, and fail because that is closed. */
const UNCOUNTED = { ref: (): void => undefined, unref: (): void => undefined };

export class Database extends ClassicLevel<Uint8Array, Uint8Array> {
  /** keys() and values() call it too. */
  override iterator<K = Uint8Array, V = Uint8Array>(
    options: IteratorOptions<K, V> = {},
  ): Iterator<typeof this, K, V> {
    const snapshot = Object.assign(this.snapshot(), UNCOUNTED);
    try {
      return super.iterator({ ...options, snapshot });
    } finally {
      // It releases the snapshot before it returns, and cannot fail.
      void snapshot.close();
    }
  }
}
