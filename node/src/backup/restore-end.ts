// The block at which a restore ends. By default that is the latest block, unless an earlier restore has given it up. A
// height or a time names an ancestor of the latest block, so it never selects a branch that the chain has left.

import type { Height, UnixMs } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { type Contents, latestAfter } from "./contents.ts";
import { cutWith } from "./cuts.ts";
import type { Manifest } from "./layout.ts";
import { latestOf, type Route } from "./log/block-log.ts";
import { type BlockAt, type BlockId, blockAtOf, lastBlockOf } from "./log/range.ts";
import { gapAbove } from "./log/read-blocks.ts";
import { isFaultOfBackup } from "./repository.ts";

/** How many backups are opened to find a hash. */
const MAX_SEARCHED = 200;

export interface EndChoice {
  readonly untilHeight?: Height | undefined;
  /** Ends at the last block that is not later. */
  readonly toTimeMs?: UnixMs | undefined;
  /** Without another field, it must be the hash of the last block of a backup or of a range. */
  readonly lastHash?: string | undefined;
}

export interface End {
  readonly block: BlockAt;
  /** The latest block of those that the choice had. */
  readonly latest: BlockAt;
  /** Hashes link it to the latest block of the bucket. */
  readonly isLinked: boolean;
}

const notFound = (reason: string, action: string): CodedError =>
  new CodedError("BACKUP_NOT_FOUND", reason, { action });

/**
 * @param newest the backup whose series the restore follows.
 * @throws CodedError BACKUP_*, FORMAT_VERSION, and what the bucket does.
 */
export async function findEnd(
  contents: Contents,
  newest: Manifest,
  series: string | undefined,
  { untilHeight, toTimeMs, lastHash }: EndChoice,
): Promise<End> {
  const { log, cuts } = contents;
  const ofBackup = blockAtOf(newest);
  const later = (block: BlockAt | undefined): BlockAt =>
    latestOf([ofBackup, block ?? ofBackup]) ?? ofBackup;
  const [own, latest] = [later(latestAfter(contents, series)), later(latestOf(log.ranges))];
  if (lastHash !== undefined && toTimeMs === undefined) {
    const block = await blockWithHash(contents, lastHash, untilHeight);
    if (block !== undefined) return { block, latest: own, isLinked: true };
  }
  if (untilHeight !== undefined) return await endAt(contents, latest, untilHeight);
  const top = toTimeMs === undefined ? own : latest;
  // A backup that is itself given up was named by the user, who then gets all of its blocks.
  const cut = cutWith(cuts, "given-up", newest)
    ? undefined
    : cutWith(cuts, "given-up", lastBlockOf(top));
  const end = cut
    ? await endAt(contents, top, cut.after.height)
    : { block: top, latest: top, isLinked: top.timeMs === latest.timeMs };
  if (toTimeMs === undefined || toTimeMs >= end.block.timeMs) return end;
  return await endAt(contents, top, await heightAtTime(contents, end.block, toTimeMs));
}

async function blockWithHash(
  contents: Contents,
  blockHash: string,
  height: Height | undefined,
): Promise<BlockAt | undefined> {
  const { repository, folders, log } = contents;
  const isIt = (block: BlockId) =>
    block.blockHash === blockHash && block.height === (height ?? block.height);
  const found =
    log.ranges.find(isIt) ?? (height && (await log.blockAt({ height, blockHash }, height)));
  if (found) return found;
  for (const folder of folders
    .filter((each) => each.height === (height ?? each.height))
    .slice(0, MAX_SEARCHED)) {
    const opened = await repository.open(folder).catch((error: unknown) => {
      if (!isFaultOfBackup(error)) throw error;
    });
    if (opened && isIt(opened.manifest)) return blockAtOf(opened.manifest);
  }
  return undefined;
}

async function endAt(contents: Contents, latest: BlockAt, height: Height): Promise<End> {
  const { repository, log, verified } = contents;
  if (height === latest.height) return { block: latest, latest, isLinked: true };
  if (height > latest.height)
    throw notFound(
      `the newest block in the bucket is ${latest.height}, so no restore reaches ${height}`,
      "Pass a lower --until-height.",
    );
  for await (const { top, below } of log.routes(latest, height)) {
    const block = below.height < height && top.height >= height && (await log.blockAt(top, height));
    if (block) return { block, latest, isLinked: top === latest };
  }
  const folder = verified.find((each) => each.height === height);
  if (folder === undefined) throw await gapAt(contents, latest, height);
  return { block: blockAtOf((await repository.open(folder)).manifest), latest, isLinked: false };
}

/** The error for a block that neither the log nor a backup has. */
async function gapAt(
  { log, verified }: Contents,
  top: BlockId,
  height: Height,
): Promise<CodedError> {
  const heights = verified.map((each) => each.height);
  if (heights.some((each) => each < height)) return await gapAbove(log, top, height - 1, heights);
  return beforeAllBackups(verified);
}

export function beforeAllBackups(verified: Contents["verified"]): CodedError {
  const { height, blockTime } = verified.at(-1) ?? {};
  return notFound(
    `no backup is that old. The oldest ends with block ${height}, within a second after ${blockTime}`,
    "Choose a later block. To restore further back in future, keep backups for longer.",
  );
}

async function heightAtTime(contents: Contents, top: BlockAt, timeMs: UnixMs): Promise<Height> {
  const { log, verified } = contents;
  for await (const route of log.routes(top)) {
    const lowest = await lowestAfter(contents, route, timeMs);
    // The route has no later block, so the time is in the gap above it.
    if (lowest === undefined && route.steps.length > 0)
      throw await gapAt(contents, top, route.top.height + 1);
    if (lowest === undefined) continue;
    if (lowest > route.below.height + 1) return lowest - 1;
    // Only a backup can show the time of the block below the route.
    const backup = verified.find(({ height }) => height === lowest - 1);
    if (backup && blockAtOf((await contents.repository.open(backup)).manifest).timeMs <= timeMs)
      return lowest - 1;
  }
  const before = verified.find(({ blockTime }) => Date.parse(blockTime) <= timeMs);
  throw before ? await gapAt(contents, top, before.height + 1) : beforeAllBackups(verified);
}

/** The height of the route's lowest block that is later than the time. */
async function lowestAfter(
  contents: Contents,
  { top, steps }: Route,
  timeMs: UnixMs,
): Promise<Height | undefined> {
  const { log } = contents;
  for (const { range, to } of steps.toReversed().filter((step) => step.range.timeMs > timeMs)) {
    const blocks = await log.read(range);
    if (blocks === undefined) {
      const route = await log.route(top);
      if (route.below.height >= range.firstHeight)
        throw await gapAt(contents, top, range.firstHeight);
      return await lowestAfter(contents, route, timeMs);
    }
    const found = blocks.find((block) => block.timeMs > timeMs && block.height <= to);
    if (found !== undefined) return found.height;
  }
  return undefined;
}
