// What production code costs on a real machine: costs.json, which names that machine. A task pays for
// receiving and handling its frame, and for each signature, each sent frame and each disk sync. A cost line is base +
// perByte × the frame's bytes + perPeer × the node's links + perTx × the transactions in the frame or block. All times
// are CPU microseconds, except `waitMs`, which is spent waiting for a disk.

import { readFileSync } from "node:fs";
import type { Message, MessageType } from "@timecoin/protocol/codec/frames";

export interface CostLine {
  readonly baseUs: number;
  readonly perByteUs: number;
  readonly perPeerUs: number;
  readonly perTxUs: number;
}

export interface DiskCost {
  readonly us: number;
  readonly waitMs: number;
}

/** Tasks other than frames: a timer fires, a block becomes durable, a link opens or closes. */
export type TaskType = "timer" | "written" | "linked";

export interface Costs {
  /** By message type or task: the cost of handling it, excluding the work that has its own row. */
  readonly handle: Readonly<Record<MessageType | TaskType, CostLine>>;
  /** The transport's cost per frame: TLS, WebSocket and system calls, and for `send` also the metrics. */
  readonly send: CostLine;
  readonly receive: CostLine;
  /** A new link, at each end: mostly TLS's handshake. */
  readonly handshakeUs: number;
  /** Ed25519, by libsodium. */
  readonly verifyUs: number;
  readonly signUs: number;
  /** Creating the node's own vote, or its block and proposal, and handing it to the core. */
  readonly ownVote: CostLine;
  readonly ownProposal: CostLine;
  /** Deciding a block: all that happens before it is handed to the store. */
  readonly decide: CostLine;
  /** The double-sign guard's file, the log, a block in the database. */
  readonly guard: DiskCost;
  readonly log: DiskCost;
  readonly store: DiskCost & { readonly perTxUs: number };
  /** The cost of an idle daemon per second: its timers, metrics and garbage collection. */
  readonly upkeepUsPerSecond: number;
}

/** No simulated node joins by snapshot. */
type Unsimulated = "getSnapshot" | "snapshot" | "getSnapshotChunk" | "snapshotChunk";

/** Does not compile until every new message type has a row. */
const ROWS: Readonly<Record<Exclude<MessageType, Unsimulated> | TaskType, true>> = {
  proposal: true,
  compactProposal: true,
  getBlockTxs: true,
  blockTxs: true,
  blockPart: true,
  ruleSupport: true,
  getProposal: true,
  vote: true,
  certificate: true,
  roundCertificate: true,
  evidence: true,
  reach: true,
  heightReports: true,
  status: true,
  getBlocks: true,
  blocks: true,
  txIds: true,
  getTxs: true,
  txs: true,
  forwardedTxs: true,
  ping: true,
  pong: true,
  peers: true,
  timer: true,
  written: true,
  linked: true,
};

/** Everything that has a row in `handle`. */
export const HANDLED = Object.keys(ROWS) as readonly (MessageType | TaskType)[];

export interface MeasuredCosts {
  readonly machine: string;
  readonly date: string;
  readonly versions: Readonly<Record<string, string>>;
  readonly command: string;
  readonly costs: Costs;
}

/** The costs of the last measurement. */
export const measuredCosts = (): MeasuredCosts =>
  JSON.parse(readFileSync(new URL("costs.json", import.meta.url), "utf8")) as MeasuredCosts;

interface Size {
  readonly bytes?: number;
  readonly peers?: number;
  readonly txs?: number;
}

export const costOf = (line: CostLine, { bytes = 0, peers = 0, txs = 0 }: Size): number =>
  line.baseUs + line.perByteUs * bytes + line.perPeerUs * peers + line.perTxUs * txs;

/** Transactions that a frame holds or names as a block's. */
export function transactionsOf(message: Message): number {
  switch (message.type) {
    case "proposal":
      return message.proposal.block.transactions.length;
    case "compactProposal":
      return message.witnessIds.length;
    case "txs":
    case "forwardedTxs":
    case "blockTxs":
    case "blockPart":
      return message.transactions.length;
    default:
      return 0;
  }
}
