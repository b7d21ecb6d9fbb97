// A chain database written from a snapshot (docs/design/storage.md#snapshots). It is built in a separate directory,
// and replaces the old database only when complete. The head is written last, so a crash leaves an
// invalid directory, which the next attempt removes. The caller has already verified the contents.

import { existsSync, mkdirSync, rmSync } from "node:fs";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import type { Height } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { ChainHead, StoredBlock, Utxo } from "@timecoin/protocol/types/ledger";
import { storeError } from "./errors.ts";
import { allowMerges } from "./merge-trial.ts";
import { type BULK_SIZES, type LevelDatabase, openDatabase } from "./reads.ts";
import {
  adoptOldMarker,
  BatchWriter,
  finishRebuild,
  moveTo,
  realDirectory,
  writeBalances,
} from "./rebuild.ts";
import { FORMAT_VERSION, GenesisRecord, KEYS, VersionRecord } from "./records.ts";
import { put, putBase, putHead } from "./writes.ts";

/**
 * Removes the leftovers of an unfinished attempt, and the database that a finished one replaced.
 * `directory` is the real path, not a symlink.
 */
export function removeUnfinished(directory: string): void {
  for (const name of [restoringName(directory), emptyName(directory)])
    rmSync(name, { recursive: true, force: true });
}

export const restoringName = (directory: string): string => `${directory}.restoring`;
/** Where the replaced database is moved before it is deleted. */
const emptyName = (directory: string): string => `${directory}.replaced`;

export class RestoredDatabase {
  readonly #directory: string;
  readonly #db: LevelDatabase;
  readonly #writer: BatchWriter;
  readonly #counts = { utxoCount: 0, markerRowCount: 0 };
  #blockCount = 0;
  #base: Height | undefined;

  private constructor(directory: string, db: LevelDatabase) {
    this.#directory = directory;
    this.#db = db;
    this.#writer = new BatchWriter(db);
  }

  /**
   * Starts the database that will replace the one in `directory`, removing any earlier attempt.
   * @throws CodedError STORE_*, like the other methods.
   */
  static async begin(
    directory: string,
    genesisHash: Uint8Array,
    sizes?: typeof BULK_SIZES,
  ): Promise<RestoredDatabase> {
    const path = restoringName(directory);
    try {
      removeUnfinished(directory);
      mkdirSync(path, { recursive: true });
      const db = await openDatabase(path, sizes);
      const restored = new RestoredDatabase(directory, db);
      await restored.#writer.add([
        put(KEYS.version, VersionRecord, { version: FORMAT_VERSION }),
        put(KEYS.genesis, GenesisRecord, { genesisHash }),
      ]);
      return restored;
    } catch (error) {
      throw storeError(error, path);
    }
  }

  /** Outputs that were not added before. */
  async addOutputs(utxos: readonly Utxo[]): Promise<void> {
    await this.#do(() => this.#writer.addOutputs(utxos));
    for (const { outPoint } of utxos)
      this.#counts[isMarkerRow(outPoint) ? "markerRowCount" : "utxoCount"]++;
  }

  /**
   * The blocks up to the snapshot's, without a gap, in any order.
   * @param isSingle stores one certificate. Then the blocks must come in the order of their heights.
   */
  async addBlock(block: StoredBlock, isSingle = false): Promise<void> {
    await this.#do(() => this.#writer.addBlock(block, isSingle));
    this.#count(block);
  }

  /** The parent of the lowest block so far. */
  async addParent(block: StoredBlock): Promise<void> {
    await this.#do(() => this.#writer.addParent(block));
    this.#count(block);
  }

  #count({ certified }: StoredBlock): void {
    const { height } = certified.block.header;
    this.#base = Math.min(this.#base ?? height, height);
    this.#blockCount++;
  }

  /** Completes and closes it. swapInRestored() then swaps it in. */
  async finish(head: ChainHead): Promise<void> {
    const base = this.#base;
    // With a block missing, no later start could open the database.
    const isWhole = base !== undefined && base + this.#blockCount === head.height + 1;
    invariant(isWhole, "the blocks up to the head's come with the snapshot, without a gap");
    await this.#do(async () => {
      await this.#writer.flush();
      await writeBalances(this.#db, this.#writer);
      await this.#writer.add([putBase(base), ...putHead({ head, ...this.#counts })]);
      await this.#writer.flush();
      await this.#db.close();
    });
  }

  /** Closes it and removes what was written. */
  async abandon(): Promise<void> {
    await this.#do(async () => {
      await this.#db.close();
      removeUnfinished(this.#directory);
    });
  }

  async #do(write: () => Promise<void>): Promise<void> {
    try {
      await write();
    } catch (error) {
      throw storeError(error, this.#db.location);
    }
  }
}

function moveAway(directory: string): void {
  if (existsSync(directory)) moveTo(directory, emptyName(directory));
}

/**
 * Leaves `directory` empty. It needs no free space, and a crash leaves the whole database or none.
 * @throws CodedError STORE_*.
 */
export function emptyDatabase(directory: string): void {
  try {
    removeUnfinished(directory);
    moveAway(directory);
    removeUnfinished(directory);
    mkdirSync(directory);
  } catch (error) {
    throw storeError(error, directory);
  }
}

/**
 * Replaces the database in `directory` with the finished one. Each step is one rename, and finishSwap() continues after
 * a crash between them.
 * @param aside where to keep the old database, which is otherwise deleted.
 * @throws CodedError STORE_*.
 */
export function swapInRestored(directory: string, aside?: string): void {
  invariant(existsSync(restoringName(directory)), "a database was restored");
  try {
    if (aside !== undefined) {
      // This name shows finishSwap() that the new database is complete.
      mkdirSync(emptyName(directory));
      moveTo(directory, aside);
    }
    moveAway(directory);
    moveTo(restoringName(directory), directory);
    removeUnfinished(directory);
  } catch (error) {
    throw storeError(error, directory);
  }
}

/**
 * Completes a restore or a rebuild that was interrupted between its two renames. If a rebuild ended earlier, only its
 * marker stays.
 * @throws CodedError STORE_*.
 */
export function finishSwap(directory: string): void {
  try {
    const target = realDirectory(directory);
    adoptOldMarker(target);
    finishRebuild(target);
    if (existsSync(target)) return allowMerges(target);
    if (!existsSync(emptyName(target))) return;
    if (existsSync(restoringName(target))) swapInRestored(target);
    // An interrupted emptyDatabase(). Its leftover would make a later, partial copy look complete.
    else emptyDatabase(target);
  } catch (error) {
    throw storeError(error, directory);
  }
}
