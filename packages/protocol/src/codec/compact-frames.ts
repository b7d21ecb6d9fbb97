// Frames for full and compact proposals (docs/reference/protocol.md#compact-proposals). A compact proposal carries
// witness ids instead of transactions. The transactions follow in parts, or a node requests those that it lacks by
// index.

import {
  BooleanType,
  type ByteViews,
  ContainerType,
  ListBasicType,
  ListCompositeType,
  type ValueOf,
} from "@chainsafe/ssz";
import type { Transaction } from "../types/chain.ts";
import type { ProposalMessage } from "../types/consensus.ts";
import { CodedError } from "../types/errors.ts";
import { MAX_BLOCK_TXS } from "../types/limits.ts";
import { bytes32, uint16, uint32, uint64 } from "./basic-types.ts";
import { certificateFromWire, certificateToWire } from "./certificate.ts";
import { blockFromWire, blockToWire } from "./chain.ts";
import { ExtendedContainerType } from "./extended-container.ts";
import { type FrameCodecs, frameCodec, LARGE_BYTES, SMALL_BYTES } from "./frame-codec.ts";
import { copyOf, ProposalMessageSchema, TransactionListType } from "./schemas.ts";

/** A request for the transactions at `indices`, ascending, of a block that was proposed. */
export interface BlockTxsRequest {
  readonly requestId: number;
  readonly height: number;
  /** 32 bytes. */
  readonly blockHash: Uint8Array;
  readonly indices: readonly number[];
}

export type ProposalFrames =
  | { readonly type: "proposal"; readonly proposal: ProposalMessage }
  /** `proposal.block.transactions` is empty; the ids replace it. */
  | {
      readonly type: "compactProposal";
      readonly proposal: ProposalMessage;
      readonly witnessIds: readonly Uint8Array[];
      /** The sender delivers all transactions next, without a request. */
      readonly partsFollow?: true;
    }
  /** The transactions at `indices`, ascending, of a proposed block with this `txRoot`. */
  | {
      readonly type: "blockPart";
      readonly height: number;
      readonly txRoot: Uint8Array;
      readonly indices: readonly number[];
      readonly transactions: readonly Transaction[];
    }
  /**
   * Requests a proposal of this block, or with the zero hash the commit certificate of the height. A peer that lacks it
   * does not respond.
   */
  | { readonly type: "getProposal"; readonly height: number; readonly blockHash: Uint8Array }
  | { readonly type: "getBlockTxs"; readonly request: BlockTxsRequest }
  /** The requested transactions in order; empty if the sender does not have the block. */
  | {
      readonly type: "blockTxs";
      readonly requestId: number;
      readonly transactions: readonly Transaction[];
    };

/** Ids that are views of one copy of their list. With arrays of their own they take over twice the memory. */
class SharedIdsType extends ListCompositeType<typeof bytes32> {
  override value_deserializeFromBytes(data: ByteViews, start: number, end: number): Uint8Array[] {
    return super.value_deserializeFromBytes(copyOf(data, start, end), 0, end - start, true);
  }
}

const CompactProposalSchema = new ExtendedContainerType(
  { proposal: ProposalMessageSchema, witnessIds: new SharedIdsType(bytes32, MAX_BLOCK_TXS) },
  "partsFollow",
  new BooleanType(),
);
const BlockPartSchema = new ContainerType({
  height: uint64,
  txRoot: bytes32,
  indices: new ListBasicType(uint16, MAX_BLOCK_TXS),
  transactions: new TransactionListType(MAX_BLOCK_TXS, "shared"),
});
const GetProposalSchema = new ContainerType({ height: uint64, blockHash: bytes32 });
const GetBlockTxsSchema = new ContainerType({
  requestId: uint32,
  height: uint64,
  blockHash: bytes32,
  indices: new ListBasicType(uint16, MAX_BLOCK_TXS),
});
const BlockTxsSchema = new ContainerType({
  requestId: uint32,
  transactions: new TransactionListType(MAX_BLOCK_TXS, "shared"),
});
type ProposalWire = ValueOf<typeof ProposalMessageSchema>;
type CompactProposalWire = ValueOf<typeof CompactProposalSchema> & {
  partsFollow?: boolean | undefined;
};
type BlockTxsWire = ValueOf<typeof BlockTxsSchema>;

export const PROPOSAL_CODECS: FrameCodecs<ProposalFrames> = {
  proposal: frameCodec(
    { byte: 0x10, name: "proposal", maxBytes: LARGE_BYTES },
    ProposalMessageSchema,
    ({ proposal }) => proposalToWire(proposal),
    (wire) => ({ type: "proposal", proposal: proposalFromWire(wire) }),
  ),
  compactProposal: frameCodec(
    { byte: 0x14, name: "compact proposal", maxBytes: 320 * 1024 },
    CompactProposalSchema,
    ({ proposal, witnessIds, partsFollow }) => ({
      proposal: proposalToWire(proposal),
      witnessIds: [...witnessIds],
      partsFollow,
    }),
    (wire: CompactProposalWire) => {
      const proposal = proposalFromWire(wire.proposal);
      if (proposal.block.transactions.length > 0) {
        throw new CodedError("CODEC_MALFORMED", "compact proposal: transactions beside their ids");
      }
      const { witnessIds, partsFollow } = wire;
      if (partsFollow === false) {
        throw new CodedError(
          "CODEC_MALFORMED",
          "compact proposal: partsFollow must be true or absent",
        );
      }
      return { type: "compactProposal", proposal, witnessIds, ...(partsFollow && { partsFollow }) };
    },
  ),
  blockPart: frameCodec(
    { byte: 0x1d, name: "block part", maxBytes: 96 * 1024 },
    BlockPartSchema,
    (part) => ({
      ...part,
      indices: [...part.indices],
      transactions: part.transactions as BlockTxsWire["transactions"],
    }),
    (part) => {
      if (part.indices.length !== part.transactions.length || !isAscending(part.indices)) {
        throw new CodedError(
          "CODEC_MALFORMED",
          "block part: needs one ascending index for each transaction",
        );
      }
      return { type: "blockPart", ...part };
    },
  ),
  getBlockTxs: frameCodec(
    { byte: 0x15, name: "request of block transactions", maxBytes: 16 * 1024 },
    GetBlockTxsSchema,
    ({ request }) => ({ ...request, indices: [...request.indices] }),
    (request) => {
      if (!isAscending(request.indices)) {
        throw new CodedError("CODEC_MALFORMED", "request of block transactions: not ascending");
      }
      return { type: "getBlockTxs", request };
    },
  ),
  blockTxs: frameCodec(
    { byte: 0x16, name: "block transactions", maxBytes: LARGE_BYTES },
    BlockTxsSchema,
    ({ requestId, transactions }) => ({
      requestId,
      transactions: transactions as BlockTxsWire["transactions"],
    }),
    ({ requestId, transactions }) => ({ type: "blockTxs", requestId, transactions }),
  ),
  getProposal: frameCodec(
    { byte: 0x17, name: "request of a proposal", maxBytes: SMALL_BYTES },
    GetProposalSchema,
    (message) => message,
    ({ height, blockHash }) => ({ type: "getProposal", height, blockHash }),
  ),
};

const isAscending = (indices: readonly number[]): boolean =>
  indices.every((index, i) => index > (indices[i - 1] ?? -1));

function proposalToWire({ proposal, block, polc }: ProposalMessage): ProposalWire {
  const { validRound, ...rest } = proposal;
  return {
    proposal: { ...rest, validRoundPlusOne: validRound + 1 },
    block: blockToWire(block),
    polc: polc === undefined ? null : certificateToWire(polc),
  };
}

function proposalFromWire({ proposal, block, polc }: ProposalWire): ProposalMessage {
  const { validRoundPlusOne, ...rest } = proposal;
  return {
    proposal: { ...rest, validRound: validRoundPlusOne - 1 },
    block: blockFromWire(block),
    polc: polc === null ? undefined : certificateFromWire(polc),
  };
}
