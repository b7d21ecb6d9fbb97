// Where shipping continues in the bucket, and whether a node's chain continues from there.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { LastBlock } from "@timecoin/sdk/node/backup";
import { VERIFIED } from "../layout.ts";
import type { Repository } from "../repository.ts";
import { choosePoint, noteAt, type RestorePoint } from "../restore-point.ts";
import type { SentBlocks } from "../source.ts";

export interface Position {
  readonly last: LastBlock;
  /** The verified backup with which a restore would begin. Absent while that backup is being made. */
  readonly backup?: { readonly id: string; readonly series?: string | undefined };
  /** No range has the last block yet. */
  readonly isAfterGap?: boolean;
  /** Where a restore has ended that left out the last block. The chain may have continued from there. */
  readonly earlier?: Position | undefined;
}

/** The bucket cannot be restored, so shipping must begin with a backup. */
export interface NoPosition {
  readonly reason: string;
  /** A backup with an older last block would not be the newest of its series. */
  readonly notBefore: string;
}

function positionAt({ backup }: RestorePoint): Position {
  const { id, series, height, blockHash, blockTime } = backup;
  return { last: { height, blockHash, blockTime }, backup: { id, series } };
}

/** The block at which a restore of the series would end. @throws what the bucket does. */
export async function positionOf(
  repository: Repository,
  series: string | undefined,
): Promise<Position | NoPosition> {
  const choice = { preferredSeries: series ?? "" };
  try {
    const point = await choosePoint(repository, choice);
    // This reads the last range.
    await noteAt(point);
    const untilHeight = point.earlierEnd?.height;
    const earlier =
      untilHeight &&
      (await choosePoint(repository, { ...choice, untilHeight }).catch(unlessUnusable));
    return { ...positionAt(point), earlier: earlier ? positionAt(earlier) : undefined };
  } catch (error) {
    unlessUnusable(error);
    const folders = await repository.folders();
    const own = folders.find((each) => each.series === series && each.names.has(VERIFIED));
    if (own === undefined) return { reason: NO_BACKUP, notBefore: "" };
    return { reason: (error as CodedError).message, notBefore: own.blockTime };
  }
}

export const NO_BACKUP = "the series has no verified backup";

function unlessUnusable(error: unknown): undefined {
  const isUnusable =
    error instanceof CodedError && /^(BACKUP_(?!INTERRUPTED)|FORMAT_VERSION)/.test(error.code);
  if (!isUnusable) throw error;
}

/** It costs one request, whereas `positionOf` lists the log. @throws what the bucket does. */
export async function hasLostBackup(
  repository: Repository,
  position: Position | NoPosition,
): Promise<boolean> {
  if ("reason" in position || position.backup === undefined) return false;
  const [folder] = await repository.folders(position.backup.id);
  return folder?.names.has(VERIFIED) !== true;
}

/** With a `reason`, only a new backup can continue. */
export type Continuation = "Follows" | "Same" | "Behind" | { readonly reason: string };

export function continuationOf(
  position: Position | NoPosition,
  { about: node, blocks: [next] }: SentBlocks,
): Continuation {
  if ("reason" in position) return node.blockTime < position.notBefore ? "Behind" : position;
  const { height, blockHash, blockTime } = position.last;
  if (node.blockHash === blockHash) return "Same";
  // Block times increase, also across a restore.
  if (node.blockTime <= blockTime) return "Behind";
  if (node.firstHeight > height + 1) return { reason: `the node has pruned block ${height + 1}` };
  if (next?.parentHash === blockHash) return "Follows";
  return { reason: `the node's chain does not have the shipped block ${height}` };
}
