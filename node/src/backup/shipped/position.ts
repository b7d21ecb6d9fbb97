// Where shipping continues in the bucket, and whether a node's chain continues from there.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { BlockHeader } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { LastBlock } from "@timecoin/sdk/node/backup";
import type { About } from "../../daemon/backup/chain-stream.ts";
import { VERIFIED } from "../layout.ts";
import type { Repository } from "../repository.ts";
import { restorePointOf } from "./restore-point.ts";
import type { Timeline } from "./shipped-blocks.ts";
import { lastBlockOf } from "./shipped-object.ts";

export interface Position {
  readonly timeline: Timeline;
  readonly last: LastBlock;
  /** The verified backup with which a restore would begin. Absent while that backup is being made. */
  readonly backupId?: string;
}

/** The series cannot be restored, so shipping must begin with a full backup. */
export interface NoPosition {
  readonly reason: string;
  /** A backup with an older last block would not be the newest of its series. */
  readonly notBefore: string;
}

const UNUSABLE = ["BACKUP_INCOMPLETE", "BACKUP_DAMAGED", "BACKUP_FOREIGN", "FORMAT_VERSION"];

/** The block at which a restore of the series would end. @throws what the bucket does. */
export async function positionOf(
  repository: Repository,
  series: string | undefined,
): Promise<Position | NoPosition> {
  const folders = await repository.folders();
  const folder = folders.find((each) => each.series === series && each.names.has(VERIFIED));
  if (folder === undefined) return { reason: "the series has no verified backup", notBefore: "" };
  try {
    const { manifest } = await repository.open(folder);
    const { backup, shipped } = await restorePointOf(repository.shipped, manifest, {});
    const timeline = shipped?.timeline ?? folder;
    return { timeline, last: lastBlockOf(backup), backupId: folder.id };
  } catch (error) {
    if (!(error instanceof CodedError && UNUSABLE.includes(error.code))) throw error;
    return { reason: error.message, notBefore: folder.blockTime };
  }
}

/** It costs one request, whereas `positionOf` lists every shipped object. @throws what the bucket does. */
export async function hasLostBackup(
  repository: Repository,
  position: Position | NoPosition,
): Promise<boolean> {
  if ("reason" in position || position.backupId === undefined) return false;
  const [folder] = await repository.folders(position.backupId);
  return folder?.names.has(VERIFIED) !== true;
}

/** With a `reason`, only a new full backup can continue. */
export type Continuation = "Follows" | "Same" | "Behind" | { readonly reason: string };

/** @param next the header of the node's block after the position, if the node sent one. */
export function continuationOf(
  position: Position | NoPosition,
  node: About,
  next: BlockHeader | undefined,
): Continuation {
  if ("reason" in position) return node.blockTime < position.notBefore ? "Behind" : position;
  const { height, blockHash, blockTime } = position.last;
  if (node.blockHash === blockHash) return "Same";
  // Block times increase, also across a restore.
  if (node.blockTime <= blockTime) return "Behind";
  if (node.firstHeight > height + 1) return { reason: `the node has pruned block ${height + 1}` };
  if (next?.height === height + 1 && toHex(next.parentHash) === blockHash) return "Follows";
  return { reason: `the node's chain does not have the shipped block ${height}` };
}
