// Opens the chain database and reads single records. A damaged record is an error; an unreadable
// block is not.

import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { CodedError } from "@timecoin/protocol/types/errors";
import { ClassicLevel } from "classic-level";
import { storeError } from "./errors.ts";
import { KEYS, type Schema, unseal } from "./records.ts";

export type LevelDatabase = ClassicLevel<Uint8Array, Uint8Array>;

/** LevelDB's block cache, for the outputs that transactions look up. */
const CACHE_BYTES = 32 * 1024 * 1024;

/** Opens the database in a directory, creating it if necessary. */
export async function openDatabase(path: string): Promise<LevelDatabase> {
  const db: LevelDatabase = new ClassicLevel(path, {
    keyEncoding: "view",
    valueEncoding: "view",
    cacheSize: CACHE_BYTES,
  });
  await db.open();
  return db;
}

/** The record under `key`, or undefined. @throws CodedError STORE_CORRUPT if it is damaged. */
export function readRecord<T>(
  db: LevelDatabase,
  key: Uint8Array,
  schema: Schema<T>,
  view?: StoreView,
): T | undefined {
  const value = view === undefined ? db.getSync(key) : db.getSync(key, view.options);
  return value === undefined ? undefined : schema.deserialize(unseal(key, value));
}

/** The block at `height`, or undefined if it is missing or unreadable. */
export function readBlock(db: LevelDatabase, height: Height): CertifiedBlock | undefined {
  const key = KEYS.block(height);
  try {
    const value = db.getSync(key);
    return value === undefined ? undefined : decodeCertifiedBlock(unseal(key, value));
  } catch (error) {
    if (isDamage(storeError(error, db.location))) return undefined;
    throw error;
  }
}

/** Whether the disk failed to return the data, or returned it corrupted. */
export const isDamage = ({ code }: CodedError): boolean =>
  code === "STORE_CORRUPT" || code === "STORE_IO";

type Snapshot = ReturnType<ClassicLevel<Uint8Array, Uint8Array>["snapshot"]>;

/**
 * A state of the database that stays readable while later ones are written. It is reference
 * counted, and closed when its last holder releases it.
 */
export class StoreView {
  /** The options for every read of this state. */
  readonly options: { readonly snapshot: Snapshot };
  #holders = 1;

  /** The creator is the first holder. */
  constructor(snapshot: Snapshot) {
    this.options = { snapshot };
  }

  hold(): void {
    this.#holders++;
  }

  async release(): Promise<void> {
    this.#holders--;
    if (this.#holders === 0) await this.options.snapshot.close();
  }
}
