// What a withholding leader sends instead of its proposal: the signed header of a large block, and all parts of that
// block but the last. The transactions are made up, so no peer can complete the block from its mempool. A peer checks
// only their ids until it has all of them.

import { ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import type { Message } from "@timecoin/protocol/codec/frames";
import { blockHashOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { merkleRoot } from "@timecoin/protocol/crypto/merkle";
import { KEY_HASH_BYTES } from "@timecoin/protocol/crypto/pure-keys";
import type { Transaction } from "@timecoin/protocol/types/chain";
import type { Proposal, ProposalMessage } from "@timecoin/protocol/types/consensus";

const PARTS = 3;
/** With this many inputs, one transaction is just large enough for a part that counts as progress. */
const INPUTS = 128;

const madeUp = (serial: number): Transaction => ({
  body: {
    version: 1,
    inputs: Array.from({ length: INPUTS }, (_, index) => ({ txid: ZERO_HASH, index })),
    outputs: [{ value: BigInt(serial + 1), address: new Uint8Array(KEY_HASH_BYTES) }],
    payload: new Uint8Array(0),
  },
  witnesses: Array.from({ length: INPUTS }, () => ({
    publicKey: ZERO_HASH,
    signature: new Uint8Array(64),
  })),
});

/** The same proposal always gives the same messages, so repeating them is no double signature. */
export function withheldBlock(
  { proposal, block }: ProposalMessage,
  sign: (proposal: Proposal) => Uint8Array,
): readonly Message[] {
  const transactions = Array.from({ length: PARTS }, (_, serial) => madeUp(serial));
  const witnessIds = transactions.map(witnessIdOf);
  const header = { ...block.header, txRoot: merkleRoot(witnessIds) };
  const changed = { ...proposal, validRound: -1, blockHash: blockHashOf(header) };
  const message = {
    proposal: { ...changed, signature: sign(changed) },
    block: { ...block, header, transactions: [] },
    polc: undefined,
  };
  const { height, txRoot } = header;
  const parts = transactions.slice(0, -1).map((tx, index): Message => {
    return { type: "blockPart", height, txRoot, indices: [index], transactions: [tx] };
  });
  return [{ type: "compactProposal", proposal: message, witnessIds, partsFollow: true }, ...parts];
}
