// Merges the small ranges of a series, and deletes them. A small range is deleted only after merged ranges with all of
// its blocks were read, so the blocks of a given-up branch stay.

import { deleteAll } from "../delete-all.ts";
import type { BlockLog, Step } from "./block-log.ts";
import { folderOf, rangesIn } from "./list-ranges.ts";
import { type BlockId, keyOf, RANGE_BYTES, type Range } from "./range.ts";
import { RangeWriter } from "./write-ranges.ts";

/** Blocks shrink to about this share, so small ranges of that size together fill a range. */
const PACKED_SHARE = 2 / 3;

/**
 * Merges those of the branch of `top`. The newest stay small until they fill a range.
 * @throws what the bucket does.
 */
export async function mergeSmall(
  log: BlockLog,
  top: BlockId,
  rangeBytes = RANGE_BYTES,
): Promise<void> {
  for await (const route of log.routes(top)) {
    let [group, sizeBytes] = [[] as Step[], 0];
    for (const step of route.steps.toReversed()) {
      const { kind, series } = step.range.folder;
      const isSmall = kind === "small" && series === log.series;
      if (isSmall) group.push(step);
      sizeBytes += step.range.sizeBytes;
      if (isSmall && sizeBytes < PACKED_SHARE * rangeBytes) continue;
      await mergeGroup(log, group, rangeBytes);
      [group, sizeBytes] = [[], 0];
    }
    if (route.top !== top) await mergeGroup(log, group, rangeBytes);
  }
}

async function mergeGroup(
  log: BlockLog,
  steps: readonly Step[],
  rangeBytes: number,
): Promise<void> {
  const writer = new RangeWriter(log, steps[0]?.range.isAfterGap === true, rangeBytes);
  for await (const [, blocks] of log.readAll(steps)) {
    // Another command has merged it, or the next backup repairs it.
    if (blocks === undefined) return;
    for (const block of blocks) await writer.add(block);
  }
  await writer.finish("merged");
}

/** @throws what the bucket does, also if it refuses a deletion. */
export async function deleteMerged(log: BlockLog): Promise<void> {
  const { place, series } = log;
  const isMerged = ({ folder }: Range) => folder.kind === "merged" && folder.series === series;
  const untilMs = log.ranges.filter(isMerged).reduce((ms, each) => Math.max(ms, each.timeMs), 0);
  const keys: string[] = [];
  const flush = () => deleteAll(keys.splice(0), (key) => place.bucket.delete(key));
  for await (const range of rangesIn(place, folderOf(place, series, "small"))) {
    if (range.timeMs > untilMs) break;
    if ((await isInMerged(log, range)) && keys.push(keyOf(range)) >= 64) await flush();
  }
  await flush();
}

async function isInMerged(log: BlockLog, small: Range): Promise<boolean> {
  const { steps, below } = await log.route(small, small.firstHeight, "merged");
  if (below.height >= small.firstHeight) return false;
  for (const { range } of steps) {
    const blocks = await log.read(range);
    if (blocks === undefined || range.folder.series !== log.series) return false;
  }
  return true;
}
