// Rebuilds a damaged database from its readable records into a second directory, which then
// replaces it. The old one is kept as "….damaged". All outputs must be intact (audit.ts checks that
// first); balances and indexes are recomputed, and unreadable blocks are left out. A crash at any
// point leaves a complete old or new directory, and finishRebuild() completes the swap.

import { existsSync, lstatSync, readlinkSync, realpathSync, renameSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import type { Height, Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import { systemDisk } from "../disk.ts";
import { eachBatch } from "./audit.ts";
import { ChangedCoins, ChangedRows } from "./changed-outputs.ts";
import { type StoredState } from "./level-store.ts";
import { splitChange } from "./pending-change.ts";
import { type LevelDatabase, readBlock } from "./reads.ts";
import {
  ADDRESS_RANGE,
  addressOfKey,
  BalanceRecord,
  FORMAT_VERSION,
  GenesisRecord,
  KEYS,
  outPointOfKey,
  UTXO_RANGE,
  UtxoRecord,
  unseal,
  VersionRecord,
} from "./records.ts";
import { Batch, put, putBase, putHead, type Write } from "./writes.ts";

/** A batch is written once it reaches this size. */
const BATCH_BYTES = 1024 * 1024;

export const rebuildingName = (directory: string): string => `${directory}.rebuilding`;
export const damagedName = (directory: string): string => `${directory}.damaged`;
/** The marker file that makes the next start rebuild the database. It is inside, so it cannot outlive the database. */
export const markName = (directory: string): string => join(directory, "REBUILD");

/** Releases up to 0.3.0 kept the marker beside the database, where it stayed if the database was deleted. */
export function adoptOldMarker(directory: string): void {
  const old = `${directory}.rebuild`;
  if (!existsSync(old)) return;
  if (existsSync(join(directory, "CURRENT"))) renameSync(old, markName(directory));
  else rmSync(old);
}

/** The original during the swap of a migration (migration.ts). */
export const originalName = (directory: string): string => `${directory}.format-2`;

/**
 * The database may be a symlink to another disk, and its replacement must be on that disk for the
 * rename. Between two renames the link has no target.
 */
export function realDirectory(directory: string): string {
  if (existsSync(directory)) return realpathSync(directory);
  const isLink = lstatSync(directory, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? resolve(realpathSync(dirname(directory)), readlinkSync(directory)) : directory;
}

export const isMigrationUnfinished = (directory: string): boolean =>
  existsSync(originalName(realDirectory(directory)));

/** @throws CodedError STORE_VERSION. */
export function refuseUnfinishedMigration(directory: string): void {
  if (!isMigrationUnfinished(directory)) return;
  const reason = "its migration was interrupted. Run `timed migrate` again";
  throw new CodedError("STORE_VERSION", `chain database ${directory}: ${reason}`);
}

/**
 * Copies what can be read of `from` into `to`, which is empty. The headers of pruned blocks are
 * left out, because no audit or proof covers them.
 */
export async function copyReadable(
  from: LevelDatabase,
  to: LevelDatabase,
  state: StoredState & { readonly base: Height },
): Promise<void> {
  const writer = new BatchWriter(to);
  await writer.add([put(KEYS.version, VersionRecord, { version: FORMAT_VERSION })]);
  await writer.add([put(KEYS.genesis, GenesisRecord, state), putBase(state.base)]);
  await eachBatch(from, UTXO_RANGE, (records) =>
    writer.addOutputs(
      records.map(([key, value]) => ({
        outPoint: outPointOfKey(key),
        ...UtxoRecord.deserialize(unseal(key, value)),
      })),
    ),
  );
  let next = readBlock(from, state.base);
  for (let height = state.base; height <= state.head.height; height++) {
    const certified = next;
    next = readBlock(from, height + 1);
    // Below a hole, a block needs its own certificate.
    if (certified !== undefined)
      await writer.addBlock(storedBlockOf(certified), next !== undefined);
  }
  await writer.flush();
  await writeBalances(to, writer);
  // Written last: without a head, the copy is not a valid database.
  await writer.add(putHead(state));
  await writer.flush();
}

/** Computes the balances from the address index, in which an address's outputs are adjacent. */
export async function writeBalances(db: LevelDatabase, writer: BatchWriter): Promise<void> {
  let current: { readonly key: Uint8Array; balance: Satoshi; count: number } | undefined;
  const end = async (): Promise<void> => {
    if (current !== undefined) await writer.add([put(current.key, BalanceRecord, current)]);
  };
  await eachBatch(db, ADDRESS_RANGE, async (records) => {
    for (const [key, value] of records) {
      const balanceKey = KEYS.balance(addressOfKey(key));
      if (current === undefined || Buffer.compare(current.key, balanceKey) !== 0) {
        await end();
        current = { key: balanceKey, balance: 0n, count: 0 };
      }
      current.balance += UtxoRecord.deserialize(unseal(key, value)).value;
      current.count += 1;
    }
  });
  await end();
}

/** Writes in batches of a bounded size, each of them synced. */
export class BatchWriter {
  readonly #db: LevelDatabase;
  #batch: Batch;

  constructor(db: LevelDatabase) {
    this.#db = db;
    this.#batch = new Batch(db);
  }

  async add(writes: readonly Write[]): Promise<void> {
    for (const write of writes) this.#batch.add(write);
    await this.#flushIfFull();
  }

  async addOutputs(utxos: readonly Utxo[]): Promise<void> {
    const { coins, markers } = splitChange({ spent: [], created: utxos });
    this.#batch.changeOutputs(new ChangedCoins(coins), new ChangedRows(markers));
    await this.#flushIfFull();
  }

  /** @param isSingle as in Batch.putBlock(). */
  async addBlock(block: StoredBlock, isSingle = false): Promise<void> {
    this.#batch.putBlock(block, isSingle);
    await this.#flushIfFull();
  }

  async addParent(block: StoredBlock): Promise<void> {
    this.#batch.putParent(block);
    await this.#flushIfFull();
  }

  async flush(): Promise<void> {
    await this.#batch.write({ sync: true });
    this.#batch = new Batch(this.#db);
  }

  async #flushIfFull(): Promise<void> {
    if (this.#batch.sizeBytes >= BATCH_BYTES) await this.flush();
  }
}

/** Replaces `directory` with its rebuilt copy. Both databases must be closed. */
export function swapInRebuilt(directory: string): void {
  rmSync(damagedName(directory), { recursive: true, force: true });
  renameSync(directory, damagedName(directory));
  finishRebuild(directory);
}

/** Completes a swap that was interrupted between its two renames. */
export function finishRebuild(directory: string): void {
  const copy = rebuildingName(directory);
  const isBetween = !existsSync(directory) && existsSync(damagedName(directory));
  if (isBetween && existsSync(copy)) moveTo(copy, directory);
}

/** Durable when it returns. */
export function moveTo(from: string, directory: string): void {
  renameSync(from, directory);
  systemDisk.syncDirectory(dirname(directory));
}
