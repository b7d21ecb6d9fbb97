// Deletes old backups and leftovers, without a lock (docs/design/backups.md#buckets).
//
// A backup is deleted only after a verified one with a greater id was seen in its series. So the
// greatest that was ever verified has no run that deletes it, however runs overlap or crash. A block is deleted only
// if the user gives up the old blocks, and no remaining backup needs it.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { ListedBackup, Pruned } from "@timecoin/sdk/node/backup";
import { newestBlocks, readContents } from "./contents.ts";
import { readCuts } from "./cuts.ts";
import { deleteAll } from "./delete-all.ts";
import { GENESIS, isOwnName, MANIFEST, VERIFIED } from "./layout.ts";
import { withCuts } from "./listing.ts";
import { folderOf, oldFolders, rangesIn } from "./log/list-ranges.ts";
import { keyOf, type Range, type RangeFolder } from "./log/range.ts";
import { isCandidate, type Repository } from "./repository.ts";

/** Keys of a deleted backup that are looked for afterwards. */
const MAX_REMEMBERED = 1_000;

export interface Retention {
  /** At least 1, which is the default. */
  readonly keep?: number | undefined;
  /** Also keeps the backups that a restore to any time in this period needs. It ends with the newest backup. */
  readonly keepForMs?: number | undefined;
  readonly series?: string | undefined;
  /** Lets a backup without block 1 take the place of one that has it. */
  readonly discardOldBlocks?: boolean | undefined;
  /** The id of a backup that stays in any case. */
  readonly spared?: string | undefined;
}

type Listed = Pick<
  ListedBackup,
  "id" | "state" | "firstHeight" | "blockTime" | "isAbandoned" | "isLeftOut"
>;

/**
 * The ids to delete, the oldest first. What another release or chain wrote stays. A pruned backup takes the place of
 * none that has block 1, and a backup that a restore has left out takes the place of none at all.
 * @param backups of one series, the newest first.
 */
export function surplusOf(
  backups: readonly Listed[],
  { keep = 1, keepForMs = 0, spared, discardOldBlocks = false }: Retention,
): string[] {
  /** The times of the newer backups. */
  const newer = { verified: [] as number[], complete: [] as number[] };
  const surplus: string[] = [];
  for (const { id, state, firstHeight, blockTime, isAbandoned, isLeftOut } of backups) {
    // It may be a verified backup with block 1.
    const isUnknown = state === "Unreadable";
    const successors =
      !discardOldBlocks && (firstHeight === 1 || isUnknown) ? newer.complete : newer.verified;
    const coveredMs = (newer.verified[0] ?? 0) - (successors.at(-1) ?? 0);
    const isReplaced =
      state === "Verified" || isUnknown
        ? successors.length >= Math.max(1, keep) && coveredMs >= keepForMs
        : successors.length > 0;
    const isOurs = state !== "Unsupported" && state !== "Foreign";
    if (isOurs && isReplaced && id !== spared) surplus.push(id);
    if (state !== "Verified" || isAbandoned || isLeftOut) continue;
    newer.verified.push(Date.parse(blockTime));
    if (firstHeight === 1) newer.complete.push(Date.parse(blockTime));
  }
  return surplus.toReversed();
}

/** A failed deletion is in the result, and the others are still tried. @throws if the bucket cannot be read. */
export async function prune(repository: Repository, retention: Retention): Promise<Pruned> {
  const [backups, cuts] = [[] as ListedBackup[], await readCuts(repository)];
  for (const folder of await repository.folders())
    if (folder.series === retention.series)
      backups.push(withCuts(await repository.inspect(folder), cuts));
  const surplus = surplusOf(backups, retention);
  const remaining = backups.filter(({ id }) => !surplus.includes(id));
  const kept = remaining.filter(({ state }) => state === "Verified");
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
  if (kept.length === 0 || result.failure !== undefined) return result;
  try {
    await deleteOldShipped(repository, remaining);
    if (retention.discardOldBlocks === true) await deleteOldRanges(repository, remaining);
    return result;
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    return { ...result, failure: deletionFailure(error) };
  }
}

/** Ends at the first range that `isOld` rejects, and returns whether there is none. */
async function deleteWhile(
  repository: Repository,
  folder: RangeFolder,
  isOld: (range: Range) => boolean,
  isNeeded: (range: Range) => boolean = () => false,
): Promise<boolean> {
  const keys: string[] = [];
  let hasNewer = false;
  for await (const range of rangesIn(repository, folder)) {
    if ((hasNewer = !isOld(range))) break;
    if (!isNeeded(range)) keys.push(keyOf(range));
  }
  await deleteAll(keys, (key) => repository.bucket.delete(key));
  return !hasNewer;
}

/** The blocks that an earlier release has shipped are needed only by the backups before them. */
async function deleteOldShipped(
  repository: Repository,
  remaining: readonly ListedBackup[],
): Promise<void> {
  const { series = "", blockTime = "" } = remaining.at(-1) ?? {};
  for (const folder of await oldFolders(repository)) {
    const isOld = ({ timeMs }: Range): boolean => timeMs <= Date.parse(blockTime);
    if (folder.series === series && (await deleteWhile(repository, folder, isOld)))
      await repository.bucket.delete(`${folder.prefix}newest`);
  }
}

/** Another series may use the ranges too, from its oldest backup's first block up to its own newest block. */
async function deleteOldRanges(
  repository: Repository,
  remaining: readonly ListedBackup[],
): Promise<void> {
  const { series = "" } = remaining[0] ?? {};
  const lowest = remaining.reduce(
    (low, { firstHeight = 1 }) => Math.min(low, firstHeight),
    Infinity,
  );
  const contents = await readContents(repository);
  const used: { readonly from: number; readonly to: number }[] = [];
  for (const { series: other, height: to } of newestBlocks(contents)) {
    if (other === series) continue;
    const ofOther = contents.folders.filter((each) => (each.series ?? "") === other);
    const oldest = ofOther.findLast((each) => isCandidate(each, []));
    // A series without a backup continues those of this series.
    if (oldest !== undefined)
      used.push({ from: (await repository.inspect(oldest)).firstHeight ?? 1, to });
  }
  const isUsed = ({ firstHeight, height }: Range): boolean =>
    used.some(({ from, to }) => height >= from && firstHeight <= to);
  for (const kind of ["merged", "small"] as const)
    await deleteWhile(
      repository,
      folderOf(repository, series, kind),
      ({ height }) => height < lowest,
      isUsed,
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
