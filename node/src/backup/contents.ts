// What the listings of a bucket show of one chain: its backups, its cuts and its log.

import type { BlockPosition } from "@timecoin/sdk/node/backup";
import { type Cut, isBefore, readCuts } from "./cuts.ts";
import { toTheSecond, VERIFIED } from "./layout.ts";
import { BlockLog, latestOf } from "./log/block-log.ts";
import { keyOf, lastBlockOf } from "./log/range.ts";
import type { Folder, Repository } from "./repository.ts";

export interface Contents {
  readonly repository: Repository;
  /** The newest first. */
  readonly folders: readonly Folder[];
  /** Those that are marked as verified. */
  readonly verified: readonly Folder[];
  readonly cuts: readonly Cut[];
  readonly log: BlockLog;
}

/** The newest block of a series, and the backup or object that has it. Its time is to the second. */
export interface NewestBlock extends BlockPosition {
  readonly series: string;
  readonly where: string;
}

/** @throws CodedError FORMAT_VERSION, and what the bucket does. */
export async function readContents(repository: Repository, isWhole = false): Promise<Contents> {
  const [folders, cuts] = [await repository.folders(), await readCuts(repository)];
  const verified = folders.filter(({ names }) => names.has(VERIFIED));
  const log = await BlockLog.open(repository, { series: "", backups: verified, isWhole });
  return { repository, folders, verified, cuts, log };
}

/** For each series, the newest first. An unfinished backup counts, because it shows that its node was running. */
export function newestBlocks({ repository, folders, log }: Contents): NewestBlock[] {
  const ofLog = Map.groupBy(log.ranges, ({ folder }) => folder.series);
  const all = [
    ...folders.map((folder) => ({ ...folder, where: `backup ${folder.id}` })),
    ...[...ofLog.values()]
      .flatMap((ranges) => latestOf(ranges) ?? [])
      .map((range) => ({
        series: range.folder.series,
        height: range.height,
        blockTime: toTheSecond(lastBlockOf(range).blockTime),
        where: repository.bucket.nameOf(keyOf(range)),
      })),
  ];
  const newest = new Map<string, NewestBlock>();
  const byTime = all.toSorted((a, b) => Number(isBefore(a, b)) - Number(isBefore(b, a)));
  for (const { series = "", height, blockTime, where } of byTime)
    if (!newest.has(series)) newest.set(series, { series, height, blockTime, where });
  return [...newest.values()];
}

/**
 * The latest block that the log has after a backup of this series. A series without a verified backup counts too,
 * because a restored network ships under a new name before it has a backup of its own.
 */
export function latestAfter({ verified, log }: Contents, series: string | undefined) {
  const others = new Set(verified.map((each) => each.series ?? ""));
  others.delete(series ?? "");
  return latestOf(log.ranges.filter(({ folder }) => !others.has(folder.series)));
}
