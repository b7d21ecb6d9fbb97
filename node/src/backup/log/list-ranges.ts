// Finds the ranges of a chain in a bucket. It reads only names.

import { BACKUP_SERIES } from "@timecoin/sdk/node/backup";
import type { Bucket } from "../../adapters/s3/bucket.ts";
import { type IdFacts, parseId } from "../layout.ts";
import { namesFrom, paddedHeight, parseRange, type Range, type RangeFolder } from "./range.ts";

/** No series can have this name. */
const NO_SERIES = "_";

export interface Place {
  readonly bucket: Bucket;
  /** That of the chain. */
  readonly prefix: string;
}

export const folderOf = (
  { prefix }: Place,
  series: string,
  kind: "merged" | "small",
): RangeFolder => ({ series, kind, prefix: `${prefix}log/${series || NO_SERIES}/${kind}/` });

/** In the order of their names. */
export async function* rangesIn(
  { bucket }: Place,
  folder: RangeFolder,
  after = "",
): AsyncGenerator<Range> {
  for await (const page of bucket.list(folder.prefix, after && folder.prefix + after))
    for (const { key, sizeBytes } of page) {
      const range = parseRange(folder, key, sizeBytes);
      if (range !== undefined) yield range;
    }
}

/**
 * The merged ranges, and the small ones at each time that merged ranges may not cover. A store that deletes nothing
 * keeps millions of others.
 * @param isUsable false for a range that counts as missing.
 * @param isWhole lists all small ranges.
 */
export async function listRanges(
  place: Place,
  isUsable: (range: Range) => boolean,
  isWhole: boolean,
): Promise<Range[]> {
  const found: Range[][] = [];
  for (const name of await place.bucket.folderNames(`${place.prefix}log/`)) {
    if (name !== NO_SERIES && !BACKUP_SERIES.test(name)) continue;
    const series = name === NO_SERIES ? "" : name;
    const inMerged = async () =>
      (await Array.fromAsync(rangesIn(place, folderOf(place, series, "merged")))).filter(isUsable);
    const merged = await inMerged();
    const small: Range[] = [];
    for (const [afterMs, untilMs] of uncoveredTimes(isWhole ? [] : merged))
      for await (const range of rangesIn(
        place,
        folderOf(place, series, "small"),
        namesFrom(afterMs + 1),
      )) {
        if (range.timeMs > untilMs) break;
        if (isUsable(range)) small.push(range);
      }
    // A small range is deleted only after its merged range exists, so this listing has what the last one missed.
    const newest = merged.at(-1)?.name;
    const later = await Array.fromAsync(rangesIn(place, folderOf(place, series, "merged"), newest));
    found.push(merged, later.filter(isUsable), small);
  }
  return found.flat();
}

/** @param merged in the order of their times. */
function uncoveredTimes(merged: readonly Range[]): (readonly [afterMs: number, untilMs: number])[] {
  const breaks = merged.flatMap(({ firstHeight, parentHash = "", timeMs }, index) => {
    const before = merged[index - 1];
    const follows = before?.blockHash.startsWith(parentHash) ?? firstHeight === 1;
    return follows ? [] : [[before?.timeMs ?? 0, timeMs] as const];
  });
  return [...breaks, [merged.at(-1)?.timeMs ?? 0, Number.POSITIVE_INFINITY]];
}

/** The folders into which releases up to 0.3.0 shipped. Each is named after the backup that its blocks follow. */
export async function oldFolders(place: Place): Promise<(RangeFolder & { start: IdFacts })[]> {
  const prefix = `${place.prefix}shipped/`;
  return (await place.bucket.folderNames(prefix)).flatMap((name) => {
    const start = parseId(name);
    const series = start?.series ?? "";
    return start ? { series, kind: "old", prefix: `${prefix}${name}/`, start } : [];
  });
}

/** @param verified the newest first. Only the blocks after the newest of a folder's series are listed. */
export async function listOldRanges(place: Place, verified: readonly IdFacts[]): Promise<Range[]> {
  const found: Range[] = [];
  for (const folder of await oldFolders(place)) {
    const { id, series, height } = folder.start;
    const newest = verified.find((each) => each.series === series && each.id >= id);
    let before: Range | undefined;
    for await (const range of rangesIn(place, folder, paddedHeight(newest?.height ?? 0))) {
      // The blocks in one such folder are of one branch.
      const parentHash = before?.height === range.firstHeight - 1 ? before.blockHash : undefined;
      found.push({ ...range, parentHash, isAfterGap: range.firstHeight === height + 1 });
      before = range;
    }
  }
  return found;
}
