// Makes the log complete up to a block of a node: it checks the ranges whose turn has come, and uploads the blocks that
// the log lacks, as far as the node has them.

import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { sha256Of } from "../layout.ts";
import { blocksAfter, type SourceOptions } from "../source.ts";
import type { BlockLog, Route } from "./block-log.ts";
import { type BlockId, isSameBlock, keyOf, parentOf, type Range } from "./range.ts";
import { RangeWriter } from "./write-ranges.ts";

/** Each range has one turn in this time. */
const ROUND_MS = 30 * 24 * 3_600_000;

export interface Turns {
  /** When the ranges were last checked, and the time of this check. */
  readonly afterMs: number;
  readonly untilMs: number;
  /** The names of ranges that the last check could not read. */
  readonly suspects: readonly string[];
}

export function hasTurn({ name }: Range, { afterMs, untilMs, suspects }: Turns): boolean {
  const offsetMs = Number.parseInt(sha256Of(Buffer.from(name)).slice(0, 12), 16) % ROUND_MS;
  const roundAt = (timeMs: number): number => Math.floor((timeMs - offsetMs) / ROUND_MS);
  return roundAt(untilMs) > roundAt(afterMs) || suspects.includes(name);
}

/**
 * Also reads one range of each other series, which the store may refuse because of its KMS key.
 * @throws what the bucket does.
 */
export async function checkInTurn(log: BlockLog, top: BlockId, turns: Turns): Promise<void> {
  const seen = new Set([log.series]);
  for (const { steps } of await Array.fromAsync(log.routes(top)))
    for (const { range } of steps) {
      if (hasTurn(range, turns) || !seen.has(range.folder.series)) await log.check(range);
      seen.add(range.folder.series);
    }
}

export interface UploadOptions extends SourceOptions {
  /** The node's lowest block when the backup began. */
  readonly firstHeight: Height;
  readonly rangeBytes?: number | undefined;
}

/**
 * Returns the route from `top` afterwards.
 * @throws CodedError BACKUP_SOURCE_*, and what the bucket does.
 */
export async function uploadMissing(
  log: BlockLog,
  top: BlockId,
  options: UploadOptions,
): Promise<Route> {
  for (let { firstHeight } = options; ;) {
    const route = await log.route(top);
    const { below: wanted } = route;
    if (wanted.height < firstHeight) return route;
    const shared = await highestShared(log, wanted, { ...options, firstHeight });
    const gap = { from: Math.max(shared + 1, firstHeight), to: wanted, isNewest: wanted === top };
    const writer = new RangeWriter(log, gap.from > shared + 1, options.rangeBytes);
    firstHeight = await uploadGap(writer, gap, options);
  }
}

/** The highest end of a range below `wanted` that is on the node's branch; 0 if there is none. */
async function highestShared(log: BlockLog, wanted: BlockId, node: UploadOptions): Promise<Height> {
  const routes = await Array.fromAsync(log.routes(wanted, node.firstHeight));
  const ends = routes.flatMap(({ top, steps }) => [
    ...(top === wanted ? [] : [top]),
    ...steps.slice(1).flatMap(({ range, to }) => (range.height === to ? range : [])),
  ]);
  const isShared = async (end: BlockId): Promise<boolean> => {
    const [next] = (await blocksAfter(node, end.height)).blocks;
    return next === undefined || isSameBlock(parentOf(next), end);
  };
  // Only a restore makes the newest ranges another branch, so the first is tried first.
  let [low, high] = [0, ends.length];
  for (let at = 0; low < high; at = (low + high) >> 1) {
    const end = ends[at];
    if (end !== undefined && (await isShared(end))) high = at;
    else low = at + 1;
  }
  return ends[low]?.height ?? 0;
}

/** Returns the node's lowest block, which is above `from` if pruning has overtaken the upload. */
async function uploadGap(
  writer: RangeWriter,
  { from, to, isNewest }: { from: Height; to: BlockId; isNewest: boolean },
  node: SourceOptions,
): Promise<Height> {
  let last: BlockId | undefined;
  for (;;) {
    const after = last?.height ?? from - 1;
    const { about, blocks } = await blocksAfter(node, after);
    if (about.firstHeight > after + 1) {
      await writer.finish("merged");
      return about.firstHeight;
    }
    for (const block of blocks.filter(({ height }) => height <= to.height)) {
      if (last !== undefined && !isSameBlock(parentOf(block), last)) break;
      await writer.add(block);
      last = block;
    }
    if (last !== undefined && isSameBlock(last, to)) {
      await writer.finish(isNewest ? "small" : "merged");
      return about.firstHeight;
    }
    if ((last?.height ?? after) === after) {
      const reason = `node ${node.from.origin}: its chain has changed during the backup`;
      throw new CodedError("BACKUP_SOURCE_FAILED", reason);
    }
  }
}

/** Deletes the unusable ranges of the series whose blocks were uploaded again. A failure does no harm. */
export async function deleteRepaired(log: BlockLog, { top, below }: Route): Promise<void> {
  const repaired = log.faulty.filter(
    ({ folder, firstHeight, height }) =>
      folder.series === log.series && firstHeight > below.height && height <= top.height,
  );
  await Promise.allSettled(repaired.map((range) => log.place.bucket.delete(keyOf(range))));
}
