// Chooses the wire form of a proposal: whole if its transactions are small, otherwise compact, with witness ids
// instead (docs/reference/protocol.md#compact-proposals). Peers already have most transactions from gossip.

import { transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import type { ChainState } from "../chain/chain-state.ts";

/** Whether it is sent whole by its size. */
export function isSmall({ block }: ProposalMessage, compactFromBytes: number): boolean {
  const sizeBytes = block.transactions.reduce((sum, tx) => sum + transactionSizeBytes(tx), 0);
  return block.transactions.length === 0 || sizeBytes < compactFromBytes;
}

/**
 * The message to send. Below `compactFromBytes` of transactions (16 KiB by default, about what a link
 * carries before it must wait for an acknowledgement) a whole proposal is as quick, and never needs
 * the further round trip of a peer that lacks some of it.
 */
export function proposalFrame(
  message: ProposalMessage,
  chain: Pick<ChainState, "witnessIdsOf">,
  compactFromBytes: number,
): Message {
  const { block, proposal } = message;
  if (isSmall(message, compactFromBytes)) return { type: "proposal", proposal: message };
  const witnessIds = chain.witnessIdsOf(toHex(proposal.blockHash));
  // After a restart the block may not have been judged again: then it goes whole.
  if (witnessIds === undefined) return { type: "proposal", proposal: message };
  const bare = { ...message, block: { ...block, transactions: [] } };
  return { type: "compactProposal", proposal: bare, witnessIds };
}
