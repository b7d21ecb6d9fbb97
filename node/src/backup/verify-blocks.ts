// Proves the blocks after a snapshot. A block's hash covers its parent and the parent's certificate, so only a few
// certificates are verified: the last of each validator set, the last of all, and some in between, which bound a fault.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import type { LedgerParams } from "@timecoin/protocol/ledger/params";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { stepTo, withValidatorsAfter } from "../daemon/backup/prove-chain.ts";
import { type BlockLog, brokenAfter } from "./log/block-log.ts";
import type { BlockId } from "./log/range.ts";
import { blocksUpTo } from "./log/read-blocks.ts";

const VERIFY_EVERY = 64;

/**
 * The blocks after `start`, up to `top`. They are proven only once the last one is returned. Each has a certificate
 * that was verified, or that the next block carries.
 * @throws CodedError BACKUP_*, FORMAT_VERSION, RULES_UNSUPPORTED, and what the bucket does.
 */
export async function* verifiedBlocks(
  log: BlockLog,
  start: ChainHead,
  top: BlockId,
  params: LedgerParams,
): AsyncGenerator<CertifiedBlock> {
  let [head, provenHeight] = [start, start.height];
  const stepOver = (certified: CertifiedBlock): CertifiedBlock => {
    const { validators, nextValidators } = head.validatorState;
    const height = head.height + 1;
    const endsSet = !equalBytes(validatorsHashOf(validators), validatorsHashOf(nextValidators));
    const verifies = endsSet || height === top.height || height - provenHeight >= VERIFY_EVERY;
    try {
      head = verifies
        ? stepTo(certified, head, params)
        : withValidatorsAfter(head, certified.block, params);
    } catch (error) {
      if (error instanceof CodedError && error.code === "RULES_UNSUPPORTED") throw error;
      const reason = `a block after ${provenHeight} in ${log.place.bucket.nameOf(log.place.prefix)} is false: ${reasonOf(error)}`;
      throw brokenAfter(provenHeight, "BACKUP_DAMAGED", reason);
    }
    if (verifies) provenHeight = height;
    return certified;
  };
  let parent: CertifiedBlock | undefined;
  const after = { height: start.height, blockHash: toHex(start.blockHash) };
  for await (const { certified } of blocksUpTo(log, after, top)) {
    const { lastCommit } = certified.block;
    if (parent !== undefined)
      yield stepOver({ ...parent, certificate: lastCommit ?? parent.certificate });
    parent = certified;
  }
  if (parent !== undefined) yield stepOver(parent);
}
