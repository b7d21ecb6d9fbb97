// Makes LevelDB give back the space of deleted records. A deletion only adds a marker. LevelDB drops both when a
// compaction brings them together, and it compacts a level only while that level is too large. So a database that
// stops growing may keep deleted records indefinitely.
//
// A compaction writes its result before it deletes its input, and LevelDB's own compactions wait for it. So a range is
// compacted in slices.

import type { LevelDatabase } from "./reads.ts";
import { MARKER_RANGE } from "./records.ts";

const SLICE_BYTES = 8 * 1024 * 1024;

/** The keys of the positions from `from` up to below `to`. A higher position has a higher key. */
export interface KeySpan {
  readonly keyOf: (position: number) => Uint8Array;
  readonly from: number;
  readonly to: number;
}

/** The first three bytes of the rows of markers. */
const MARKERS = (MARKER_RANGE.gte[0] ?? 0) << 16;
/** All those rows begin alike, so the two bytes after their zeros get positions of their own. */
const MARKER_POSITIONS = 0xffff;

function keyOfTables(position: number): Uint8Array {
  const inMarkers = position - MARKERS;
  if (inMarkers > 0 && inMarkers <= MARKER_POSITIONS)
    return Uint8Array.of(...MARKER_RANGE.gte, inMarkers >> 8, inMarkers);
  const bytes = inMarkers > 0 ? position - MARKER_POSITIONS : position;
  return Uint8Array.of(bytes >> 16, bytes >> 8, bytes);
}

function positionOfTable([letter = 0]: Uint8Array): number {
  const bytes = letter << 16;
  return bytes > MARKERS ? bytes + MARKER_POSITIONS : bytes;
}

/** The keys of a range of tables, by their first three bytes. */
export const spanOfTables = ({ gte, lt }: Record<"gte" | "lt", Uint8Array>): KeySpan => ({
  keyOf: keyOfTables,
  from: positionOfTable(gte),
  to: positionOfTable(lt),
});

/** In LevelDB's tables, including deleted records. The write buffer does not count. */
export const sizeOf = (db: LevelDatabase, { keyOf, from, to }: KeySpan): Promise<number> =>
  from < to ? db.approximateSize(keyOf(from), keyOf(to)) : Promise.resolve(0);

/** Compacts the first slice of a span that is not empty. Returns the position after that slice. */
export async function compactSlice(db: LevelDatabase, span: KeySpan): Promise<number> {
  const end = await endOfSlice(db, span);
  // LevelDB rewrites a table of its last level only together with newer records of that table's range. Two markers of
  // keys that no record has provide those.
  const [first, last] = [span.from, end].map((position) =>
    Buffer.concat([span.keyOf(position), Uint8Array.of(0)]),
  ) as [Buffer, Buffer];
  await db.batch([first, last].map((key) => ({ type: "del", key })));
  // It reports no error. If the disk fails, LevelDB refuses the next write.
  await db.compactRange(span.keyOf(span.from), last);
  return end;
}

async function endOfSlice(db: LevelDatabase, span: KeySpan): Promise<number> {
  let [low, high] = [span.from + 1, span.to];
  if ((await sizeOf(db, span)) <= SLICE_BYTES) return high;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((await sizeOf(db, { ...span, to: middle })) <= SLICE_BYTES) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Goes round a span whose deletions are spread over all of it, one slice at a time. */
export class Sweep {
  readonly #span: KeySpan;
  #next: number;

  constructor(span: KeySpan) {
    this.#span = span;
    this.#next = span.from;
  }

  async step(db: LevelDatabase): Promise<void> {
    const end = await compactSlice(db, { ...this.#span, from: this.#next });
    this.#next = end < this.#span.to ? end : this.#span.from;
  }
}

const ALL = spanOfTables({ gte: Uint8Array.of(0), lt: Uint8Array.of(0xff) });
const LEAST_DUE_BYTES = 256 * 1024;
/** Deleted records may take this share of a database, up to a slice. */
const DUE_SHARE = 1 / 32;
/** About what a compaction of a small database appends to LevelDB's MANIFEST. */
const MANIFEST_BYTES_PER_COMPACTION = 512;

/**
 * Whether this many deleted bytes are worth a compaction. LevelDB shortens its MANIFEST only when it opens a database,
 * so frequent compactions would soon cost more space than they save. Deleted records may therefore take as much space
 * as the MANIFEST, up to a slice.
 * @param compactions since the database was opened.
 */
export async function isCompactionDue(
  db: LevelDatabase,
  deletedBytes: number,
  compactions = 0,
): Promise<boolean> {
  if (deletedBytes >= SLICE_BYTES) return true;
  const manifestBytes = compactions * MANIFEST_BYTES_PER_COMPACTION;
  if (deletedBytes < Math.max(LEAST_DUE_BYTES, manifestBytes)) return false;
  return deletedBytes >= DUE_SHARE * (await sizeOf(db, ALL));
}
