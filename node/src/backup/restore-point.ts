// Chooses what a restore reads: its last block, and the newest backup of which that block is a descendant. It ends
// before the latest block only if the user asks for that, or if those blocks were given up or never had a backup.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { Backup, BlockPosition, LastBlock } from "@timecoin/sdk/node/backup";
import { type Contents, newestBlocks, readContents } from "./contents.ts";
import { cutWith, isBefore, isInCut } from "./cuts.ts";
import { backupOf, baseOf, type Manifest, PROOF } from "./layout.ts";
import { type BlockAt, blockAtOf, isSameBlock, lastBlockOf } from "./log/range.ts";
import { gapAbove } from "./log/read-blocks.ts";
import { type Folder, isCandidate, isFaultOfBackup, type Repository } from "./repository.ts";
import { beforeAllBackups, type End, type EndChoice, findEnd } from "./restore-end.ts";

export interface Choice extends EndChoice {
  readonly id?: string | undefined;
  /** Follows this series, if it has a backup. By default, the series with the latest block. */
  readonly preferredSeries?: string | undefined;
  /** The blocks before the snapshot are needed too. */
  readonly needsOldBlocks?: boolean | undefined;
}

export interface RestorePoint {
  readonly contents: Contents;
  readonly manifest: Manifest;
  /** Its last block is that of the restore. */
  readonly backup: Backup;
  /** The last of the later blocks. It is `abandoned` if an earlier restore has given them up. */
  readonly omitted: { readonly leftOut?: LastBlock; readonly abandoned?: LastBlock };
  /** Set if an earlier restore has left out the last block: where that restore ended. */
  readonly earlierEnd: BlockPosition | undefined;
  /** The chain has continued, and nothing shows that the last block is of its branch. */
  readonly needsLastHash: boolean;
}

/** @throws CodedError BACKUP_*, FORMAT_VERSION, and what the bucket does. */
export async function choosePoint(repository: Repository, choice: Choice): Promise<RestorePoint> {
  const point = await chooseIn(await readContents(repository), choice).catch((error: unknown) => {
    if (!(error instanceof CodedError && error.code.startsWith("BACKUP_"))) throw error;
  });
  const hasOld = point?.contents.verified.some(({ names }) => !names.has(PROOF));
  const lacksOldBlocks = choice.needsOldBlocks && hasOld && point?.backup.firstHeight !== 1;
  if (point !== undefined && !point.needsLastHash && !lacksOldBlocks) return point;
  // An old backup, or another branch, may need the ranges that the short listing leaves out.
  return await chooseIn(await readContents(repository, true), choice);
}

async function chooseIn(contents: Contents, choice: Choice): Promise<RestorePoint> {
  const { repository, cuts, log } = contents;
  const folder = await newestBackup(contents, choice);
  log.series = folder.series ?? "";
  const { manifest: newest } = await repository.open(folder);
  const found = await findEnd(contents, newest, folder.series, choice);
  const { manifest, end } = await backupBelow(contents, folder, found, choice);
  const last = lastBlockOf(end.block);
  if (choice.lastHash !== undefined && choice.lastHash !== last.blockHash)
    throw new CodedError(
      "BACKUP_UNPROVEN",
      `${manifest.id}: its last block ${last.height} has the hash ${last.blockHash}, not ${choice.lastHash}`,
    );
  const [newestBlock] = newestBlocks(contents);
  // The oldest cut, because a later one may also cover the blocks that followed it.
  const cut = cuts.find((each) => isInCut(each, last));
  const hasContinued = cut && newestBlock && isBefore(cut.until, newestBlock);
  const needsLastHash = !end.isLinked && (hasContinued === true || end.isOffBranch === true);
  const full = backupOf(manifest);
  const latest = lastBlockOf(end.latest);
  const isGivenUp = cutWith(cuts, "given-up", latest)?.after.height === last.height;
  return {
    contents,
    manifest,
    backup: last.height === full.height ? full : { ...full, ...last, fullHeight: full.height },
    omitted:
      latest.blockTime > last.blockTime ? { [isGivenUp ? "abandoned" : "leftOut"]: latest } : {},
    earlierEnd: (needsLastHash ? cut : hasContinued ? undefined : cutWith(cuts, "left-out", last))
      ?.after,
    needsLastHash,
  };
}

/** A partner's series that the store refuses is passed over, unless it has the newest backup of all. */
async function newestBackup(contents: Contents, { id, preferredSeries }: Choice): Promise<Folder> {
  const { repository, folders, cuts } = contents;
  const newest = repository.choose(folders, id, cuts);
  if (id !== undefined) return newest;
  const names = newestBlocks(contents).map(({ series }) => series);
  for (const name of preferredSeries === undefined ? names : [preferredSeries, ...names]) {
    const folder = folders.find((each) => (each.series ?? "") === name && isCandidate(each, cuts));
    if (folder === undefined) continue;
    if (folder === newest || name === preferredSeries) return folder;
    if ((await repository.inspect(folder)).state !== "Unreadable") return folder;
  }
  return newest;
}

interface Start {
  readonly manifest: Manifest;
  readonly end: End & { readonly isOffBranch?: boolean };
}

/**
 * Prefers the series of `newest`. A damaged backup is an error, so that the user learns of it.
 * @throws CodedError BACKUP_*, FORMAT_VERSION.
 */
async function backupBelow(
  contents: Contents,
  newest: Folder,
  end: End,
  choice: Choice,
): Promise<Start> {
  const { repository, verified, log } = contents;
  const { block } = end;
  const isOwn = ({ series }: Folder): number => Number(series === newest.series);
  const candidates = (choice.id === undefined ? verified : [newest])
    .filter(
      ({ height, blockTime }) => height <= block.height && Date.parse(blockTime) <= block.timeMs,
    )
    .toSorted((a, b) => isOwn(b) - isOwn(a));
  const route = await log.route(block, candidates[0]?.height ?? block.height);
  for (const [index, folder] of candidates.entries()) {
    const ancestor = await log.ancestor(block, folder.height);
    if (ancestor === undefined) continue;
    const { manifest } = await repository.open(folder);
    if (!isSameBlock(ancestor, manifest)) continue;
    const older = candidates.slice(index + 1);
    const complete = choice.needsOldBlocks
      ? await withOldBlocks(contents, manifest, older)
      : manifest;
    return { manifest: complete, end };
  }
  const isNamed = (choice.untilHeight ?? choice.toTimeMs ?? choice.lastHash) !== undefined;
  const [nearest] = candidates;
  if (nearest === undefined || route.below.height <= nearest.height) {
    if (choice.id !== undefined && choice.lastHash === undefined)
      return await onItsBranch(contents, newest, end, choice);
    if (nearest === undefined)
      throw choice.id === undefined ? beforeAllBackups(verified) : afterEnd(newest, block);
    throw new CodedError(
      "BACKUP_LEFT_OUT",
      `the chain has continued on another branch than that of backup ${nearest.id}, and that branch has no backup`,
      { action: OTHER_BRANCH_ACTION },
    );
  }
  if (isNamed || route.steps.at(-1)?.range.isAfterGap !== true)
    throw await gapAbove(log, block, nearest.height);
  // No backup has closed this gap, so the blocks above it were never reported as safe.
  const [, lower] = await Array.fromAsync(log.routes(block, nearest.height + 1));
  const range = lower && lower.top.height > nearest.height ? lower.steps[0]?.range : undefined;
  const below = range ?? blockAtOf((await repository.open(nearest)).manifest);
  return await backupBelow(contents, newest, { ...end, block: below, isLinked: false }, choice);
}

export const OTHER_BRANCH_ACTION =
  "Choose a backup that `timed backup list` shows as Verified, and end at a block that no restore has left out. If you do want this block, pass its hash as --last-hash.";

const afterEnd = ({ id, height }: Folder, end: BlockAt): CodedError =>
  new CodedError(
    "BACKUP_NOT_FOUND",
    `backup ${id} ends with block ${height}, after block ${end.height}`,
    {
      action: "Leave out --id, and the command chooses an older backup.",
    },
  );

/** The end of a named backup that is no ancestor of the block that was found first. */
async function onItsBranch(
  contents: Contents,
  folder: Folder,
  end: End,
  choice: Choice,
): Promise<Start> {
  const { repository, cuts, log } = contents;
  const { manifest } = await repository.open(folder);
  const own = blockAtOf(manifest);
  const { untilHeight = Infinity, toTimeMs = Infinity } = choice;
  if (untilHeight < own.height || toTimeMs < own.timeMs) throw afterEnd(folder, end.block);
  const cut = cuts.find((each) => isInCut(each, manifest));
  let block = own;
  for (const range of log.ranges) {
    if (cut === undefined || !isInCut(cut, lastBlockOf(range)) || range.height <= own.height)
      continue;
    const ancestor = await log.ancestor(range, own.height);
    if (ancestor === undefined || !isSameBlock(ancestor, own)) continue;
    block = (untilHeight < range.height ? await log.blockAt(range, untilHeight) : range) ?? own;
    break;
  }
  return { manifest, end: { block, latest: block, isLinked: false, isOffBranch: true } };
}

/**
 * Up to format 3, a backup has only the blocks of its own node. If that node was pruned, an older backup may have block
 * 1, and shipped blocks that reach the newer one.
 */
async function withOldBlocks(
  { repository, log }: Contents,
  manifest: Manifest,
  older: readonly Folder[],
): Promise<Manifest> {
  if (manifest.firstHeight === 1) return manifest;
  for (const folder of older.filter(({ names }) => !names.has(PROOF))) {
    const ancestor = await log.ancestor(manifest, folder.height);
    if (ancestor === undefined) continue;
    const opened = await repository.open(folder).catch((error: unknown) => {
      if (!isFaultOfBackup(error)) throw error;
    });
    if (opened && baseOf(opened.manifest) === 1 && isSameBlock(ancestor, opened.manifest))
      return opened.manifest;
  }
  return manifest;
}

/** The newest note of the backup's series up to the restore's last block. @throws CodedError BACKUP_*. */
export async function noteAt({ contents: { log }, manifest, backup }: RestorePoint) {
  const { steps } = await log.route(backup, manifest.height + 1);
  const step = steps.find(({ range }) => range.folder.series === (backup.series ?? ""));
  if (step === undefined) return manifest.note;
  const block = await log.blockAt(backup, step.to);
  if (block === undefined) throw await gapAbove(log, backup, manifest.height);
  return block.note ?? manifest.note;
}
