// Reads the blocks of one branch from the log, upwards or downwards. Each block's body matches its header, and its
// hash links it to the block that the caller names. No certificate is verified here.

import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { BackupChecked } from "@timecoin/sdk/node/backup";
import { freeDeadBuffers } from "../dead-buffers.ts";
import type { Manifest } from "../layout.ts";
import { type BlockLog, brokenAfter, type Step } from "./block-log.ts";
import { type BlockId, decodeBlock, isSameBlock, type LoggedBlock, parentOf } from "./range.ts";

export interface ReadBlock {
  readonly logged: LoggedBlock;
  readonly certified: CertifiedBlock;
}

export const REPAIR_ACTION =
  "If a node has those blocks, delete any damaged object and make a backup from that node, which uploads them again.";

/** Has `missing` if this backup or an earlier one began below `firstHeight`. */
export function lossBelow(firstHeight: Height, manifest: Manifest): Pick<BackupChecked, "missing"> {
  const isLost = firstHeight > (manifest.lostFrom ?? manifest.firstHeight);
  const message = `the bucket lacks block ${firstHeight - 1}, and perhaps older ones`;
  return isLost ? { missing: { code: "BACKUP_BLOCKS_LOST", message } } : {};
}

/** Why the log lacks these blocks, which are in one gap. */
export function missingBlocks(log: BlockLog, from: Height, to: Height): CodedError {
  const { bucket, prefix } = log.place;
  const reason = `blocks ${from} to ${to} are missing in ${bucket.nameOf(prefix)}`;
  return log.faultAt(from) ?? log.faultAt(to) ?? new CodedError("BACKUP_INCOMPLETE", reason);
}

/**
 * The error for the lowest gap between `top` and the height `after`.
 * @param backups the heights of backups, at which a restore can end without the log.
 */
export async function gapAbove(
  log: BlockLog,
  top: BlockId,
  after: Height,
  backups: readonly Height[] = [after],
): Promise<CodedError> {
  const routes = await Array.fromAsync(log.routes(top, after + 1));
  const to = routes.findLast(({ below }) => below.height > after)?.below.height ?? top.height;
  const ends = [...backups, ...routes.map((route) => route.top.height)];
  const intact = Math.max(0, ...ends.filter((height) => height < to));
  const { code, message } = missingBlocks(log, intact + 1, to);
  return brokenAfter(intact, code, message);
}

/** Ends early at a range that cannot be used. The caller then needs another route. */
export async function* decoded(
  log: BlockLog,
  steps: readonly Step[],
  select: (blocks: readonly LoggedBlock[]) => readonly LoggedBlock[],
): AsyncGenerator<ReadBlock> {
  for await (const [range, blocks] of log.readAll(steps)) {
    if (blocks === undefined) return;
    for (const logged of select(blocks)) {
      let certified: CertifiedBlock;
      try {
        certified = decodeBlock(logged);
      } catch (error) {
        return await log.reject(range, error);
      }
      freeDeadBuffers(logged.bytes.length);
      yield { logged, certified };
    }
  }
}

const offBranch = (height: Height): CodedError =>
  new CodedError("BACKUP_DAMAGED", `block ${height} in the bucket is of another branch`);

/**
 * The blocks after `start`, up to `top`.
 * @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED, BACKUP_UNREADABLE, FORMAT_VERSION, and what the bucket does.
 */
export async function* blocksUpTo(
  log: BlockLog,
  start: BlockId,
  top: BlockId,
): AsyncGenerator<ReadBlock> {
  let parent = start;
  while (parent.height < top.height) {
    const after = parent.height;
    const { steps, below } = await log.route(top, after + 1);
    if (below.height > after) throw await gapAbove(log, top, after);
    const later = (blocks: readonly LoggedBlock[]) => blocks.filter(({ height }) => height > after);
    for await (const block of decoded(log, steps.toReversed(), later)) {
      if (!isSameBlock(parentOf(block.logged), parent)) throw offBranch(block.logged.height);
      parent = block.logged;
      yield block;
    }
  }
  if (!isSameBlock(parent, top)) throw offBranch(top.height);
}

/** `top` and its ancestors, down to the height `lowest` or to a gap. @throws as blocksUpTo. */
export async function* blocksDownFrom(
  log: BlockLog,
  top: BlockId,
  lowest: Height,
): AsyncGenerator<ReadBlock> {
  const earlier = (blocks: readonly LoggedBlock[]) =>
    blocks.filter(({ height }) => height >= lowest).reverse();
  for (let wanted = top; wanted.height >= lowest;) {
    const { steps } = await log.route(wanted, lowest);
    if (steps.length === 0) return;
    for await (const block of decoded(log, steps, earlier)) {
      if (!isSameBlock(block.logged, wanted)) throw offBranch(block.logged.height);
      wanted = parentOf(block.logged);
      yield block;
    }
  }
}
