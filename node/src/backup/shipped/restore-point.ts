// Where a restore ends: by default at the last shipped block that follows the full backup. It ends earlier only if
// the user names a height or a hash, or if an earlier restore has given up the later blocks.

import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import type { Backup, LastBlock } from "@timecoin/sdk/node/backup";
import { type Cut, cutWith } from "../cuts.ts";
import { backupOf, type Manifest } from "../layout.ts";
import { lastAfter, type ShippedBlocks, type ShippedObject } from "./shipped-blocks.ts";
import { blockNamedBy, lastBlockOf } from "./shipped-object.ts";

export interface EndChoice {
  readonly untilHeight?: Height | undefined;
  /** Without `untilHeight`, it must be the hash of the last block of the full backup, or of a shipped object. */
  readonly lastHash?: string | undefined;
}

export interface RestorePoint {
  /** Its last block is that of the restore. */
  readonly backup: Backup;
  /** The newest note up to that block. */
  readonly note: string | undefined;
  /** The last shipped object, if the restore reads any. */
  readonly shipped?: ShippedObject;
  readonly leftOut?: LastBlock;
  readonly abandoned?: LastBlock;
}

/** @throws CodedError BACKUP_NOT_FOUND, BACKUP_UNPROVEN, and what ShippedBlocks does. */
export async function restorePointOf(
  shippedBlocks: ShippedBlocks,
  manifest: Manifest,
  { untilHeight, lastHash }: EndChoice,
  cuts: readonly Cut[] = [],
): Promise<RestorePoint> {
  const full = backupOf(manifest);
  const last = lastAfter(await shippedBlocks.ends(full), full);
  const newest = last ?? full;
  // A backup that is itself given up was named by the user, who then gets all of its blocks.
  const cut = cutWith(cuts, "given-up", full) ? undefined : cutWith(cuts, "given-up", newest);
  const end = cut?.after ?? newest;
  const height = untilHeight ?? (await heightOf(lastHash, shippedBlocks, full, last)) ?? end.height;
  if (height < full.height || height > newest.height)
    throw new CodedError(
      "BACKUP_NOT_FOUND",
      `backup ${full.id} can be restored up to a block from ${full.height} to ${newest.height}, but not up to ${height}`,
      {
        action:
          height < full.height
            ? `Pass an older backup as --id: one that \`timed backup list\` shows with no block above ${height}.`
            : "Pass a lower --until-height, or a newer backup from `timed backup list` as --id.",
      },
    );
  const point =
    last === undefined || height === full.height
      ? { backup: full, note: manifest.note }
      : await pointAt(height, shippedBlocks, full, last);
  if (lastHash !== undefined && lastHash !== point.backup.blockHash)
    throw new CodedError(
      "BACKUP_UNPROVEN",
      `${full.id}: its last block ${height} has the hash ${point.backup.blockHash}, not ${lastHash}`,
    );
  if (height === newest.height) return point;
  return { ...point, [height === end.height ? "abandoned" : "leftOut"]: lastBlockOf(newest) };
}

async function heightOf(
  hash: string | undefined,
  shippedBlocks: ShippedBlocks,
  full: Backup,
  last: ShippedObject | undefined,
): Promise<Height | undefined> {
  if (hash === full.blockHash) return full.height;
  if (hash === undefined || last === undefined) return undefined;
  for await (const { blockHash, height } of shippedBlocks.objectsTo(last, full.height))
    if (blockHash === hash) return height;
  return undefined;
}

async function pointAt(
  height: Height,
  shippedBlocks: ShippedBlocks,
  full: Backup,
  last: ShippedObject,
): Promise<RestorePoint> {
  let object = last;
  // A gap is found here, before a restore reads the full backup.
  for await (const next of shippedBlocks.objectsTo(last, full.height, height)) object = next;
  const { blocks, note } = await shippedBlocks.read(object, full.height);
  const certified = blocks[height - object.firstHeight];
  invariant(certified !== undefined, "an object has the blocks in its name");
  const backup = { ...full, ...blockNamedBy(certified.block.header), fullHeight: full.height };
  return { backup, note, shipped: last };
}
