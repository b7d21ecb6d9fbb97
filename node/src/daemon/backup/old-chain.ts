// What a restore does with the chain that it replaces. That chain may hold the only copy of a block, so it is deleted
// only if the restored chain has all of its blocks, or if the user asks for that.

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Height } from "@timecoin/protocol/types/chain";
import { type Command, Option } from "commander";
import { endedWithinMerge } from "../../adapters/level-store/merge-trial.ts";
import {
  type LevelDatabase,
  openDatabase,
  readBlock,
  readRecord,
} from "../../adapters/level-store/reads.ts";
import { markName } from "../../adapters/level-store/rebuild.ts";
import { HeadRecord, HeightRecord, KEYS } from "../../adapters/level-store/records.ts";
import type { UndoneChanges } from "./undone-changes.ts";

export interface OldChainOptions {
  /** Set it aside in any case. */
  readonly keepOld?: boolean | undefined;
  /** Delete it in any case. */
  readonly deleteOld?: boolean | undefined;
  /** Gets the later blocks of a chain that is set aside. */
  readonly undone?: UndoneChanges | undefined;
}

export const addOldChainOptions = (command: Command): Command =>
  command
    .option(
      "--keep-old",
      "set the old chain aside as chain.before-restore-N, even if the backup has all of its blocks",
    )
    .addOption(
      new Option(
        "--delete-old",
        "delete the old chain, even if it has blocks that the backup lacks. Also set by TIMED_DELETE_OLD",
      )
        .env("TIMED_DELETE_OLD")
        .conflicts("keepOld"),
    );

/** A path that no chain has been set aside to yet. */
export function asideName(directory: string, number = 1): string {
  const aside = `${directory}.before-restore-${number}`;
  return existsSync(aside) ? asideName(directory, number + 1) : aside;
}

/** Where the database in `old` goes when the one in `restored` replaces it; undefined if it is deleted. */
export async function asideFor(
  old: string,
  restored: string,
  { keepOld = false, deleteOld = false, undone }: OldChainOptions,
): Promise<string | undefined> {
  if (deleteOld || !existsSync(old)) return undefined;
  if (!keepOld && !(await mayHaveOtherBlocks(old, restored))) return undefined;
  // Damage in the old chain must not fail the restore.
  if (undone !== undefined && mayOpen(old))
    await Promise.allSettled([addLaterBlocks(old, restored, undone)]);
  return asideName(old);
}

/** Opening any other database could overwrite it, or end the process. */
const mayOpen = (old: string): boolean =>
  existsSync(join(old, "CURRENT")) && !existsSync(markName(old)) && !endedWithinMerge(old);

/** Reads the old chain backwards, down to a block that the restored chain has or has pruned. */
async function addLaterBlocks(old: string, restored: string, undone: UndoneChanges): Promise<void> {
  await reading(restored, (restoredDb) =>
    reading(old, (db) => {
      const lowest = Math.max(baseOf(db), baseOf(restoredDb));
      const { height: highest = 0 } = readRecord(db, KEYS.head, HeadRecord) ?? {};
      for (let height = highest; height >= lowest; height--) {
        const found = readBlock(db, height);
        if (found === undefined) continue;
        if (readRecord(restoredDb, KEYS.hash(found.certificate.blockHash), HeightRecord)) return;
        undone.add(found.block);
      }
    }),
  );
}

/** A database that cannot be read may have any block. */
async function mayHaveOtherBlocks(old: string, restored: string): Promise<boolean> {
  if (readdirSync(old).length === 0) return false;
  if (!mayOpen(old)) return true;
  const found = await reading(old, (db) => ({
    head: readRecord(db, KEYS.head, HeadRecord),
    base: baseOf(db),
  })).catch(() => undefined);
  if (found?.head === undefined) return true;
  const { head, base } = found;
  if (head.height === 0) return false;
  return await reading(
    restored,
    (db) => base < baseOf(db) || !readRecord(db, KEYS.hash(head.blockHash), HeightRecord),
  );
}

const baseOf = (db: LevelDatabase): Height => readRecord(db, KEYS.base, HeightRecord)?.height ?? 1;

async function reading<T>(
  directory: string,
  read: (db: LevelDatabase) => T | Promise<T>,
): Promise<T> {
  const db = await openDatabase(directory);
  try {
    return await read(db);
  } finally {
    await db.close();
  }
}
