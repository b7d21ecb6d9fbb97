// Reads the shipped blocks of a restore, and verifies each certificate against the validators of its height. The first
// validators come from the verified full backup. A check and a restore both run this.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { LedgerParams } from "@timecoin/protocol/ledger/params";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { stepTo } from "../../daemon/backup/prove-chain.ts";
import type { RestorePoint } from "./restore-point.ts";
import { brokenAfter, type ShippedBlocks } from "./shipped-blocks.ts";

/**
 * @param fullHead the head of the full backup.
 * @throws CodedError BACKUP_INCOMPLETE, BACKUP_DAMAGED, BACKUP_UNPROVEN, FORMAT_VERSION, RULES_UNSUPPORTED.
 */
export async function* verifiedBlocks(
  shippedBlocks: ShippedBlocks,
  { backup, shipped }: RestorePoint,
  fullHead: ChainHead,
  params: LedgerParams,
): AsyncGenerator<CertifiedBlock> {
  if (shipped === undefined) return;
  let head = fullHead;
  const after = { height: head.height, blockHash: toHex(head.blockHash) };
  for await (const [certified, object] of shippedBlocks.blocksTo(shipped, after, backup.height)) {
    try {
      head = stepTo(certified, head, params);
    } catch (error) {
      if (error instanceof CodedError && error.code === "RULES_UNSUPPORTED") throw error;
      const reason = `${shippedBlocks.urlOf(object)}: ${reasonOf(error)}`;
      throw brokenAfter(head.height, "BACKUP_DAMAGED", reason);
    }
    yield certified;
  }
  // Only now is it proven that a trusted hash covers the blocks before it.
  if (toHex(head.blockHash) !== backup.blockHash)
    throw new CodedError("BACKUP_UNPROVEN", `block ${backup.height} has changed while it was read`);
}
