// Peer messages as frames: one type byte, then SSZ (docs/reference/protocol.md#messages). Every message enters the node
// through decodeFrame, which checks the size first and throws only CodedErrors. The hello frame belongs to the
// transport.

import { ContainerType, ListCompositeType, type ValueOf } from "@chainsafe/ssz";
import type { Certificate, CertifiedBlock, Transaction } from "../types/chain.ts";
import type { RoundCertificate, Vote } from "../types/consensus.ts";
import { CodedError } from "../types/errors.ts";
import type { Evidence } from "../types/evidence.ts";
import { MAX_SYNC_BLOCKS, MAX_TX_IDS } from "../types/limits.ts";
import { bytes32, uint16, uint32, uint64 } from "./basic-types.ts";
import { concatBytes } from "./bytes.ts";
import { certificateFromWire, certificateToWire, voteFromWire } from "./certificate.ts";
import { certifiedBlockFromWire, certifiedBlockToWire } from "./chain.ts";
import { PROPOSAL_CODECS, type ProposalFrames } from "./compact-frames.ts";
import { evidenceFromWire, evidenceToWire } from "./evidence.ts";
import {
  type FrameCodec,
  type FrameCodecs,
  frameCodec,
  LARGE_BYTES,
  SMALL_BYTES,
} from "./frame-codec.ts";
import { NEIGHBOUR_CODECS, type NeighbourMessage } from "./peer-frames.ts";
import { roundCertificateFromWire, roundCertificateToWire } from "./round-certificate.ts";
import {
  CertificateSchema,
  CertifiedBlockSchema,
  EvidenceSchema,
  PingSchema,
  PongSchema,
  RoundCertificateSchema,
  StatusSchema,
  TransactionListType,
  VoteSchema,
} from "./schemas.ts";
import { SNAPSHOT_CODECS, type SnapshotFrames } from "./snapshot-frames.ts";

/** A peer's claim about its chain. Only a hint: a height counts once its certificate is verified. */
export interface StatusMessage {
  readonly height: number;
  readonly baseHeight: number;
  readonly blockHash: Uint8Array;
}

export interface BlocksRequest {
  readonly requestId: number;
  readonly fromHeight: number;
  readonly count: number;
}

export type Message =
  | ProposalFrames
  | { readonly type: "vote"; readonly vote: Vote }
  | { readonly type: "certificate"; readonly certificate: Certificate }
  | { readonly type: "roundCertificate"; readonly certificate: RoundCertificate }
  /** Evidence for the next proposer to include. */
  | { readonly type: "evidence"; readonly evidence: Evidence }
  | { readonly type: "status"; readonly status: StatusMessage }
  | { readonly type: "getBlocks"; readonly request: BlocksRequest }
  | {
      readonly type: "blocks";
      readonly requestId: number;
      readonly blocks: readonly CertifiedBlock[];
    }
  | SnapshotFrames
  | { readonly type: "txIds"; readonly witnessIds: readonly Uint8Array[] }
  | { readonly type: "getTxs"; readonly witnessIds: readonly Uint8Array[] }
  | { readonly type: "txs"; readonly transactions: readonly Transaction[] }
  /** From a validator to a coming leader, without a request. */
  | { readonly type: "forwardedTxs"; readonly transactions: readonly Transaction[] }
  | { readonly type: "ping"; readonly nonce: number }
  /** `nowMs` is the sender's wall clock. Only the median over all peers is used. */
  | { readonly type: "pong"; readonly nonce: number; readonly nowMs: number }
  | NeighbourMessage;

export type MessageType = Message["type"];

const GetBlocksSchema = new ContainerType({ requestId: uint32, fromHeight: uint64, count: uint16 });
const BlocksSchema = new ContainerType({
  requestId: uint32,
  blocks: new ListCompositeType(CertifiedBlockSchema, MAX_SYNC_BLOCKS),
});
const IdsSchema = new ContainerType({ witnessIds: new ListCompositeType(bytes32, MAX_TX_IDS) });
const TxsSchema = new ContainerType({
  transactions: new TransactionListType(MAX_TX_IDS, "separate"),
});

type TxsWire = ValueOf<typeof TxsSchema>;

const CODECS: FrameCodecs<Message> = {
  ...PROPOSAL_CODECS,
  ...SNAPSHOT_CODECS,
  ...NEIGHBOUR_CODECS,
  vote: frameCodec(
    { byte: 0x11, name: "vote", maxBytes: SMALL_BYTES },
    VoteSchema,
    ({ vote }) => vote,
    (wire) => ({ type: "vote", vote: voteFromWire(wire) }),
  ),
  certificate: frameCodec(
    { byte: 0x12, name: "certificate", maxBytes: 32 * 1024 },
    CertificateSchema,
    ({ certificate }) => certificateToWire(certificate),
    (wire) => ({ type: "certificate", certificate: certificateFromWire(wire) }),
  ),
  roundCertificate: frameCodec(
    { byte: 0x13, name: "round certificate", maxBytes: 64 * 1024 },
    RoundCertificateSchema,
    ({ certificate }) => roundCertificateToWire(certificate),
    (wire) => ({ type: "roundCertificate", certificate: roundCertificateFromWire(wire) }),
  ),
  evidence: frameCodec(
    { byte: 0x18, name: "evidence", maxBytes: SMALL_BYTES },
    EvidenceSchema,
    ({ evidence }) => evidenceToWire(evidence),
    (wire) => ({ type: "evidence", evidence: evidenceFromWire(wire) }),
  ),
  status: frameCodec(
    { byte: 0x20, name: "status", maxBytes: SMALL_BYTES },
    StatusSchema,
    ({ status }) => status,
    (status) => ({ type: "status", status }),
  ),
  getBlocks: frameCodec(
    { byte: 0x21, name: "block request", maxBytes: SMALL_BYTES },
    GetBlocksSchema,
    ({ request }) => request,
    (request) => ({ type: "getBlocks", request }),
  ),
  blocks: frameCodec(
    { byte: 0x22, name: "blocks", maxBytes: LARGE_BYTES },
    BlocksSchema,
    ({ requestId, blocks }) => ({ requestId, blocks: blocks.map(certifiedBlockToWire) }),
    ({ requestId, blocks }) => ({
      type: "blocks",
      requestId,
      blocks: blocks.map(certifiedBlockFromWire),
    }),
  ),
  txIds: idsCodec("txIds", 0x30),
  getTxs: idsCodec("getTxs", 0x31),
  txs: frameCodec(
    { byte: 0x32, name: "transactions", maxBytes: LARGE_BYTES },
    TxsSchema,
    ({ transactions }) => ({ transactions: transactions as TxsWire["transactions"] }),
    ({ transactions }) => ({ type: "txs", transactions }),
  ),
  forwardedTxs: frameCodec(
    { byte: 0x33, name: "forwarded transactions", maxBytes: LARGE_BYTES },
    TxsSchema,
    ({ transactions }) => ({ transactions: transactions as TxsWire["transactions"] }),
    ({ transactions }) => ({ type: "forwardedTxs", transactions }),
  ),
  ping: frameCodec(
    { byte: 0x40, name: "ping", maxBytes: SMALL_BYTES },
    PingSchema,
    (message) => message,
    ({ nonce }) => ({ type: "ping", nonce }),
  ),
  pong: frameCodec(
    { byte: 0x41, name: "pong", maxBytes: SMALL_BYTES },
    PongSchema,
    (message) => message,
    ({ nonce, nowMs }) => ({ type: "pong", nonce, nowMs }),
  ),
};

function idsCodec<T extends "txIds" | "getTxs">(type: T, byte: number) {
  return frameCodec(
    { byte, name: type, maxBytes: 64 * 1024 },
    IdsSchema,
    ({ witnessIds }: { readonly witnessIds: readonly Uint8Array[] }) => ({
      witnessIds: [...witnessIds],
    }),
    ({ witnessIds }) => ({ type, witnessIds }),
  );
}

export const MESSAGE_TYPES = Object.keys(CODECS) as readonly MessageType[];

const TYPE_BY_BYTE: ReadonlyMap<number, MessageType> = new Map(
  Object.entries(CODECS).map(([type, { byte }]) => [byte, type as MessageType]),
);

/** The type of a frame by its first byte; undefined if that byte is unknown. */
export const frameTypeOf = (frame: Uint8Array): MessageType | undefined =>
  TYPE_BY_BYTE.get(frame[0] ?? -1);

export function encodeFrame(message: Message): Uint8Array {
  const codec = CODECS[message.type] as FrameCodec<Message>;
  return concatBytes(Uint8Array.of(codec.byte), codec.encode(message));
}

/** @throws CodedError CODEC_UNKNOWN_MESSAGE, CODEC_TOO_LARGE (before decoding) or CODEC_MALFORMED. */
export function decodeFrame(frame: Uint8Array): Message {
  const type = frameTypeOf(frame);
  if (type === undefined) {
    throw new CodedError(
      "CODEC_UNKNOWN_MESSAGE",
      `no message has the type byte ${frame[0] ?? "(none)"}`,
    );
  }
  return CODECS[type].decode(frame.subarray(1));
}
