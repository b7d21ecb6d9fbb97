// The newest backup may be a pruned node's, while an older one has block 1 and shipped blocks that reach just as far.
// A restore takes the older one then, because after the loss of all nodes nothing else has the old blocks.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { Backup, BackupSeries } from "@timecoin/sdk/node/backup";
import { isRefused } from "../adapters/s3/refusals.ts";
import type { Cut } from "./cuts.ts";
import { backupOf, type Manifest } from "./layout.ts";
import { type Folder, isCandidate, isFaultOfBackup, type Repository } from "./repository.ts";
import { type EndChoice, type RestorePoint, restorePointOf } from "./shipped/restore-point.ts";

export interface Chosen {
  readonly manifest: Manifest;
  readonly point: RestorePoint;
}

/** A fault of one backup only rules that backup out. */
function unlessUnusable(error: unknown): undefined {
  const isOffChain =
    error instanceof CodedError && ["BACKUP_NOT_FOUND", "BACKUP_UNPROVEN"].includes(error.code);
  if (!isOffChain && !isFaultOfBackup(error) && !isRefused(error)) throw error;
  return undefined;
}

/**
 * The newest backup that has block 1, and also the last block of `pruned`.
 * @param folders the newest first.
 * @throws what the bucket does.
 */
export async function findComplete(
  repository: Repository,
  { folders, cuts }: { readonly folders: readonly Folder[]; readonly cuts: readonly Cut[] },
  pruned: RestorePoint,
  end: EndChoice = {},
): Promise<Chosen | undefined> {
  const { height, blockHash } = pruned.backup;
  const follow = async (manifest: Manifest): Promise<Chosen | undefined> => {
    const { shipped } = repository;
    await restorePointOf(shipped, manifest, { untilHeight: height, lastHash: blockHash }, cuts);
    const point = await restorePointOf(shipped, manifest, end, cuts);
    return point.backup.height >= height ? { manifest, point } : undefined;
  };
  // An older backup of the same series would need the same shipped blocks, and more.
  const triedSeries = new Set<string | undefined>();
  for (const folder of folders) {
    if (!isCandidate(folder, cuts) || triedSeries.has(folder.series)) continue;
    const opened = await repository.open(folder).catch(unlessUnusable);
    if (opened?.manifest.firstHeight !== 1) continue;
    triedSeries.add(folder.series);
    const found = await follow(opened.manifest).catch(unlessUnusable);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The warning for a restore that leaves a node without block 1, although it is not meant to prune; otherwise "". */
export const missingHistoryWarning = (
  { firstHeight }: Pick<Backup, "firstHeight">,
  { retainBlocks = 0 }: { readonly retainBlocks?: number | undefined },
): string =>
  firstHeight === 1 || retainBlocks > 0
    ? ""
    : `warning: the backup has no blocks below ${firstHeight}, and the node will not fetch them from its peers. To keep all blocks, run \`timed backup create\` on a node that has block 1, and restore again. Until then, do not delete an old chain.\n`;

/** The summary, with the backup that a restore of only this series would take. */
export async function withOldBlocks(
  repository: Repository,
  folders: readonly Folder[],
  cuts: readonly Cut[],
  summary: BackupSeries,
): Promise<BackupSeries> {
  const own = folders.filter(({ series = "" }) => series === summary.name);
  const newest = own.find(({ id }) => id === summary.newestVerifiedId);
  if (newest === undefined || summary.backup?.firstHeight === 1) return summary;
  const found = await repository
    .open(newest)
    .then(({ manifest }) => restorePointOf(repository.shipped, manifest, {}, cuts))
    .then((point) => findComplete(repository, { folders: own, cuts }, point))
    .catch(unlessUnusable);
  if (found === undefined) return summary;
  return { ...summary, newestVerifiedId: found.manifest.id, backup: backupOf(found.manifest) };
}
