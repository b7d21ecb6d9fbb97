// Whether a block is the first one of the chain: it follows the genesis, and the validators of the genesis have
// certified it. A peer that has it may have all others, too; a peer that has none of them is detected.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { refuseCommit } from "../../chain/block-run.ts";
import { bodyMatchesHeader, type Refusal, type VerifyContext } from "../../chain/verify-message.ts";

/** @param genesis the head before the first block */
export function refuseFirstBlock(
  certified: CertifiedBlock,
  genesis: ChainHead,
  context: Pick<VerifyContext, "genesisHash" | "verify">,
): Refusal {
  const { block } = certified;
  if (block.header.height !== 1) return `it is block ${block.header.height}`;
  if (!equalBytes(block.header.parentHash, genesis.blockHash)) return "it is of another genesis";
  if (!bodyMatchesHeader(block)) return "its body is not its header's";
  return refuseCommit(certified, { ...context, validators: genesis.validatorState.validators });
}
