// The cost of a received frame in microseconds of event-loop time, from the socket to the end of its handling. The
// driver's work budget (driver/inbound/work-lane.ts) charges this or the measured time, whichever is higher, so the
// figures need not be exact. In the simulator work takes no time, and only these figures count.
//
// docs/design/peers.md#links names the probe that measured them. Incremental work has its own rows: each block read for
// a response, and each transaction checked.

import { frameTypeOf, type MessageType } from "./frames.ts";

export interface FrameCost {
  readonly baseUs: number;
  readonly perKibUs: number;
}

/** A frame that is dropped after its first byte: only the cost of the link. */
const UNREAD: FrameCost = { baseUs: 15, perKibUs: 1 };

export const FRAME_COSTS: Readonly<Record<MessageType, FrameCost>> = {
  proposal: { baseUs: 100, perKibUs: 150 },
  compactProposal: { baseUs: 100, perKibUs: 50 },
  getBlockTxs: { baseUs: 50, perKibUs: 50 },
  blockTxs: { baseUs: 50, perKibUs: 10 },
  blockPart: { baseUs: 50, perKibUs: 10 },
  getProposal: { baseUs: 30, perKibUs: 0 },
  vote: { baseUs: 70, perKibUs: 0 },
  certificate: { baseUs: 50, perKibUs: 500 },
  roundCertificate: { baseUs: 50, perKibUs: 500 },
  evidence: { baseUs: 150, perKibUs: 0 },
  reach: { baseUs: 30, perKibUs: 20 },
  heightReports: { baseUs: 50, perKibUs: 50 },
  ruleSupport: { baseUs: 30, perKibUs: 0 },
  status: { baseUs: 30, perKibUs: 0 },
  getBlocks: { baseUs: 30, perKibUs: 0 },
  blocks: { baseUs: 50, perKibUs: 10 },
  getSnapshot: { baseUs: 50, perKibUs: 0 },
  snapshot: { baseUs: 50, perKibUs: 10 },
  getSnapshotChunk: { baseUs: 50, perKibUs: 0 },
  snapshotChunk: { baseUs: 50, perKibUs: 10 },
  txIds: { baseUs: 50, perKibUs: 30 },
  getTxs: { baseUs: 50, perKibUs: 30 },
  txs: { baseUs: 50, perKibUs: 10 },
  forwardedTxs: { baseUs: 50, perKibUs: 10 },
  ping: { baseUs: 40, perKibUs: 0 },
  pong: { baseUs: 20, perKibUs: 0 },
  peers: { baseUs: 30, perKibUs: 20 },
};

/** Reading one block and sending it in a response. */
const BLOCK: FrameCost = { baseUs: 100, perKibUs: 10 };
/** Hashing, checking and admitting one transaction. The size accounts for the signatures of further inputs. */
const TRANSACTION: FrameCost = { baseUs: 50, perKibUs: 100 };

/** Reading and sending one snapshot chunk. */
const CHUNK: FrameCost = { baseUs: 100, perKibUs: 40 };

const msOf = ({ baseUs, perKibUs }: FrameCost, sizeBytes: number): number =>
  (baseUs + (perKibUs * sizeBytes) / 1_024) / 1_000;

/** The cost of decoding and handling a frame. */
export function frameCostMs(frame: Uint8Array): number {
  const type = frameTypeOf(frame);
  return msOf(type === undefined ? UNREAD : FRAME_COSTS[type], frame.length);
}

/** The cost of dropping a frame without decoding it. */
export const unreadCostMs = (frame: Uint8Array): number => msOf(UNREAD, frame.length);

export const blockCostMs = (sizeBytes: number): number => msOf(BLOCK, sizeBytes);

export const chunkCostMs = (sizeBytes: number): number => msOf(CHUNK, sizeBytes);

export const transactionCostMs = (sizeBytes: number): number => msOf(TRANSACTION, sizeBytes);
