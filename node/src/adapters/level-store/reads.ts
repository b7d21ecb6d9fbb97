// Opens the chain database and reads single records. A damaged record is an error; an unreadable
// block is not.

import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { CodedError } from "@timecoin/protocol/types/errors";
import { certifiedBytes } from "./block-records.ts";
import { Database, type LevelDatabase } from "./database.ts";
import { storeError } from "./errors.ts";
import { type Schema, unseal } from "./records.ts";

export type { LevelDatabase };

/**
 * LevelDB collects writes in memory up to this size, and then writes a table. Keys are hashes, so
 * each table overlaps all others, and the work of compaction falls as tables get fewer and larger.
 * A second buffer fills while the first is written. write-buffer.ts keeps it small without load.
 */
const WRITE_BUFFER_BYTES = 16 * 1024 * 1024;
/** LevelDB's block cache. Outputs and balances have their own (unspent-outputs.ts). */
const CACHE_BYTES = 8 * 1024 * 1024;

/**
 * For a restore, which has little memory and no deadline, unlike a join by snapshot. Small buffers cost compactions. Open
 * tables are mapped into memory, so their number is LevelDB's minimum.
 */
export const BULK_SIZES = {
  cacheSize: 1024 * 1024,
  writeBufferSize: 2 * 1024 * 1024,
  maxOpenFiles: 74,
} as const;

/** Opens the database in a directory, creating it if necessary. */
export async function openDatabase(
  path: string,
  sizes?: typeof BULK_SIZES,
): Promise<LevelDatabase> {
  const db = new Database(path, {
    keyEncoding: "view",
    valueEncoding: "view",
    cacheSize: CACHE_BYTES,
    writeBufferSize: WRITE_BUFFER_BYTES,
    ...sizes,
  });
  await db.open();
  return db;
}

/** The payload under `key`, or undefined. @throws CodedError STORE_CORRUPT if it is damaged. */
export function readPayload(db: LevelDatabase, key: Uint8Array): Uint8Array | undefined {
  const value = db.getSync(key);
  return value === undefined ? undefined : unseal(key, value);
}

/** The same, decoded. */
export function readRecord<T>(
  db: LevelDatabase,
  key: Uint8Array,
  schema: Schema<T>,
): T | undefined {
  const payload = readPayload(db, key);
  return payload === undefined ? undefined : schema.deserialize(payload);
}

/** The block at `height`, or undefined if it is missing or unreadable. */
export const readBlock = (db: LevelDatabase, height: Height): CertifiedBlock | undefined =>
  readBlockAs(db, height, decodeCertifiedBlock);

/** The same, in the form that `decode` gives its checked bytes: those of encodeCertifiedBlock(). */
export function readBlockAs<T>(
  db: LevelDatabase,
  height: Height,
  decode: (bytes: Uint8Array) => T,
): T | undefined {
  const bytes = certifiedBytes(height, (key) => unlessDamaged(db, () => readPayload(db, key)));
  return bytes && unlessDamaged(db, () => decode(bytes));
}

/** Undefined if `read` meets damage. */
export function unlessDamaged<T>(db: LevelDatabase, read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isDamage(storeError(error, db.location))) return undefined;
    throw error;
  }
}

/** Whether the disk failed to return the data, or returned it corrupted. */
export const isDamage = ({ code }: CodedError): boolean =>
  code === "STORE_CORRUPT" || code === "STORE_IO";
