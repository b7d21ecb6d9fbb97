// Deletes old backups and leftovers, without a lock (docs/design/backups.md#buckets).
//
// A backup is deleted only after a verified one with a greater id was seen in its series. So the
// greatest that was ever verified has no run that deletes it, however runs overlap or crash. A shipped block is deleted
// only if the oldest remaining backup of its series no longer needs it.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { ListedBackup, Pruned } from "@timecoin/sdk/node/backup";
import { deleteAll } from "./delete-all.ts";
import { GENESIS, isOwnName, MANIFEST, VERIFIED } from "./layout.ts";
import type { Repository } from "./repository.ts";

/** Keys of a deleted backup that are looked for afterwards. */
const MAX_REMEMBERED = 1_000;

export interface Retention {
  /** At least 1. */
  readonly keep: number;
  readonly series?: string | undefined;
  /** Lets a backup without block 1 take the place of one that has it. */
  readonly discardOldBlocks?: boolean | undefined;
  /** The id of a backup that stays in any case. */
  readonly spared?: string | undefined;
}

/**
 * The ids to delete, the oldest first. What another release or chain wrote stays.
 * A pruned backup takes the place of none that has block 1.
 * @param backups of one series, the newest first.
 */
export function surplusOf(
  backups: readonly Pick<ListedBackup, "id" | "state" | "firstHeight">[],
  { keep, spared, discardOldBlocks = false }: Retention,
): string[] {
  const newer = { verified: 0, complete: 0 };
  const surplus: string[] = [];
  for (const { id, state, firstHeight } of backups) {
    // It may be a verified backup with block 1.
    const isUnknown = state === "Unreadable";
    const needed = state === "Verified" || isUnknown ? Math.max(1, keep) : 1;
    const isOurs = state !== "Unsupported" && state !== "Foreign";
    const successors =
      !discardOldBlocks && (firstHeight === 1 || isUnknown) ? newer.complete : newer.verified;
    if (isOurs && successors >= needed && id !== spared) surplus.push(id);
    if (state !== "Verified") continue;
    newer.verified += 1;
    if (firstHeight === 1) newer.complete += 1;
  }
  return surplus.toReversed();
}

/** A failed deletion is in the result, and the others are still tried. @throws if the bucket cannot be read. */
export async function prune(repository: Repository, retention: Retention): Promise<Pruned> {
  const backups: ListedBackup[] = [];
  for (const folder of await repository.folders())
    if (folder.series === retention.series) backups.push(await repository.inspect(folder));
  const surplus = surplusOf(backups, retention);
  const kept = backups.filter(({ id, state }) => state === "Verified" && !surplus.includes(id));
  let result: Pruned = { kept: kept.length, deleted: 0 };
  for (const id of surplus) {
    try {
      await deleteBackup(repository, id);
      result = { ...result, deleted: result.deleted + 1 };
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      result = { failure: deletionFailure(error), ...result };
      if (["BUCKET_UNREACHABLE", "BACKUP_INTERRUPTED"].includes(error.code)) break;
    }
  }
  const oldest = backups.findLast(({ id }) => !surplus.includes(id));
  if (oldest === undefined || result.failure !== undefined) return result;
  return await repository.shipped.deleteUpTo(oldest).then(
    () => result,
    (error: unknown) => {
      if (!(error instanceof CodedError)) throw error;
      return { ...result, failure: deletionFailure(error) };
    },
  );
}

export const deletionFailure = ({ message }: CodedError): NonNullable<Pruned["failure"]> => ({
  code: "BACKUP_DELETE_FAILED",
  message,
});

/**
 * The mark goes first, so what a crash leaves is a leftover. Objects with other names stay.
 * @throws CodedError BACKUP_DELETE_FAILED, and what the bucket throws.
 */
export async function deleteBackup(repository: Repository, id: string): Promise<void> {
  const { bucket } = repository;
  const folder = repository.keyOf(id, "");
  const deleted = new Set<string>();
  const remove = async (key: string): Promise<void> => {
    await bucket.delete(key);
    if (deleted.size < MAX_REMEMBERED) deleted.add(key);
  };
  for (const name of [VERIFIED, MANIFEST, GENESIS]) await remove(`${folder}${name}`);
  for await (const page of bucket.list(folder)) {
    const keys = page.map(({ key }) => key).filter((key) => isOwnName(key.slice(folder.length)));
    await deleteAll(keys, remove);
  }
  for await (const page of bucket.list(folder)) {
    const left = page.find(({ key }) => deleted.has(key));
    if (left === undefined) continue;
    const reason = `${bucket.nameOf(left.key)} is still there, although the store accepted its deletion`;
    throw new CodedError("BACKUP_DELETE_FAILED", reason);
  }
}
