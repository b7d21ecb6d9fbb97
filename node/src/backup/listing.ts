// The backups of a chain and its series, as `list` and `genesis` report them. It reads no part, and no range that a name
// describes.

import {
  type BackupSeries,
  type BlockPosition,
  type ListedBackup,
  MAX_REPORTED_SERIES,
} from "@timecoin/sdk/node/backup";
import { type Contents, latestAfter, newestBlocks, readContents } from "./contents.ts";
import { type Cut, cutWith, isBefore } from "./cuts.ts";
import { backupOf, type Manifest, PROOF } from "./layout.ts";
import type { Route } from "./log/block-log.ts";
import { lastBlockOf } from "./log/range.ts";
import { missingBlocks } from "./log/read-blocks.ts";
import { type Folder, isCandidate, isFaultOfBackup, type Repository } from "./repository.ts";

/** How many backups of a series are tried for its summary. */
const MAX_TRIED = 5;

/** Adds what restores have given up or left out of the backup, or of its shipped blocks. */
export function withCuts(backup: ListedBackup, cuts: readonly Cut[]): ListedBackup {
  const [own, ownLeftOut] = [cutWith(cuts, "given-up", backup), cutWith(cuts, "left-out", backup)];
  const { shipped } = backup;
  const cut = own ?? (shipped && cutWith(cuts, "given-up", shipped));
  const leftOut = ownLeftOut ?? (shipped && cutWith(cuts, "left-out", shipped));
  return {
    ...backup,
    ...(own && { isAbandoned: true }),
    ...(cut && { abandonedAfter: cut.after.height }),
    ...(ownLeftOut && { isLeftOut: true }),
    ...(leftOut && { leftOutAfter: leftOut.after.height }),
  };
}

/** The newest first. @throws what the bucket does. */
export async function listBackups(repository: Repository): Promise<ListedBackup[]> {
  const contents = await readContents(repository, true);
  const { folders, cuts, log } = contents;
  const routesOf = new Map<string | undefined, readonly Route[]>();
  const backups: ListedBackup[] = [];
  for (const folder of folders) {
    const { series } = folder;
    if (!routesOf.has(series)) {
      const latest = latestAfter(contents, series);
      routesOf.set(series, latest ? await Array.fromAsync(log.routes(latest)) : []);
    }
    const backup = await repository.inspect(folder);
    const routes = routesOf.get(series) ?? [];
    const blocks = backup.state === "Verified" ? blocksOf(contents, folder, backup, routes) : {};
    backups.push(withCuts({ ...backup, ...blocks }, cuts));
  }
  return backups;
}

/** The last block that follows the backup, and the blocks before it that the log has lost. */
function blocksOf(
  { log, cuts }: Contents,
  { names }: Folder,
  backup: ListedBackup,
  routes: readonly Route[],
): Pick<ListedBackup, "shipped" | "problem"> {
  const { height, firstHeight = 1 } = backup;
  const route = routes.find(({ top, below }) => below.height <= height && height <= top.height);
  const newest = route?.steps[0] && lastBlockOf(route.steps[0].range);
  const cut = cutWith(cuts, "given-up", backup) ?? cutWith(cuts, "left-out", backup);
  // The chain has continued without this backup's block.
  if (newest && cut && isBefore(cut.until, newest)) return {};
  const shipped = newest && newest.height > height && isBefore(backup, newest) ? newest : undefined;
  const to = Math.min(route?.below.height ?? height, height - 1);
  if (!names.has(PROOF) || to < firstHeight) return { ...(shipped && { shipped }) };
  const from = (routes.find(({ top }) => top.height < to)?.top.height ?? 0) + 1;
  const { code, message } = missingBlocks(log, Math.max(from, firstHeight), to);
  return { ...(shipped && { shipped }), problem: { code, message } };
}

/**
 * @param chosen the backup with which the restore begins.
 * @param end set if the user has named the last block. No later backup is offered then.
 */
export async function summarizeSeries(
  contents: Contents,
  chosen: Manifest | undefined,
  end?: BlockPosition,
): Promise<BackupSeries[]> {
  const groups = Map.groupBy(contents.folders, ({ series = "" }) => series);
  const summaries: BackupSeries[] = [];
  for (const { series: name, blockTime } of newestBlocks(contents).slice(0, MAX_REPORTED_SERIES)) {
    const group = groups.get(name) ?? [];
    const verified = group
      .filter((folder) => isCandidate(folder, contents.cuts))
      .filter(
        (folder) => end === undefined || (folder.height <= end.height && !isBefore(end, folder)),
      );
    const first = Math.max(
      0,
      verified.findIndex(({ id }) => id === chosen?.id),
    );
    const manifest = await firstManifest(contents, [...verified.slice(first), ...group]);
    summaries.push({
      name,
      newestBlockTime: blockTime,
      newestVerifiedId: verified[first]?.id,
      backup: manifest && backupOf(manifest),
      note: manifest?.note,
    });
  }
  return summaries;
}

async function firstManifest({ repository }: Contents, folders: readonly Folder[]) {
  for (const folder of [...new Set(folders)].slice(0, MAX_TRIED)) {
    try {
      return (await repository.open(folder)).manifest;
    } catch (error) {
      if (!isFaultOfBackup(error)) throw error;
    }
  }
  return undefined;
}
