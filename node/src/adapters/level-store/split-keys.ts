// Repairs a database that was written with open snapshots, as by earlier releases. A key that is split between two
// tables can lose its newer version in a compaction (database.ts), so it is written again. The new version hides both,
// and a compaction that brings it to their level takes both tables, because both overlap its key.

import { type LevelDatabase, unlessDamaged } from "./reads.ts";

/** A line of `leveldb.sstables`, with the first and the last key of a table. */
const TABLE = /\['(.*)' @ \d+ : \d \.\. '(.*)' @ \d+ : \d\]$/gm;
/** A byte that is not printable. LevelDB does not escape a backslash, so a key that has such a text is misread. */
const ESCAPED = /\\x([0189a-f][0-9a-f]|7f)/g;

const keyOf = (text: string): Uint8Array =>
  Buffer.from(
    text.replace(ESCAPED, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))),
    "latin1",
  );

/** The keys that end one table and begin the next. */
export function splitKeys(db: LevelDatabase): Uint8Array[] {
  const tables = [...db.getProperty("leveldb.sstables").matchAll(TABLE)];
  return tables.flatMap(([, first = ""], at) =>
    first === tables[at - 1]?.[2] ? [keyOf(first)] : [],
  );
}

/** Nothing else may write meanwhile. */
export async function rewriteSplitKeys(db: LevelDatabase): Promise<void> {
  const keys = splitKeys(db);
  if (keys.length === 0) return;
  const batch = db.batch();
  for (const key of keys) {
    unlessDamaged(db, () => {
      const value = db.getSync(key);
      return value === undefined ? batch.del(key) : batch.put(key, value);
    });
  }
  await batch.write({ sync: true });
}
