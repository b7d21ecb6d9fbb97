// What the trials may know of a network, ours or CometBFT's, so that both are measured by the same code.

import { availableParallelism } from "node:os";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import type { Transactions } from "./transactions.ts";

export interface DecidedBlock {
  /** The block's own time, in Unix ms. */
  readonly timeMs: number;
}

/** A node, which is a process of its own. */
export interface ChainNode {
  start(): void;
  signal(signal: NodeJS.Signals): void;
  /** Sends a signal that ends it, and waits for the end. */
  end(signal: NodeJS.Signals): Promise<unknown>;
  /** CPU time so far; 0 if it does not run. */
  cpuMs(): number;
  residentMiB(): number;
  peakResidentMiB(): number;
  /** In the text format of Prometheus. */
  metrics(): Promise<string>;
}

export interface Chain {
  readonly nodes: readonly ChainNode[];
  readonly rpcUrls: readonly string[];
  /** The newest final block of the first node. */
  height(): Promise<number>;
  block(height: number): Promise<DecidedBlock>;
  /** Transactions of which `chains` can be under way at once, none made yet. The network runs. */
  transactions(chains: number): Promise<Transactions>;
  /** What all nodes have sent to each other so far. */
  sentBytes(): Promise<number>;
  /** Ends all processes and removes their files. */
  remove(): Promise<void>;
}

export interface Conditions {
  readonly validators: number;
  /** From one empty block to the next. */
  readonly blockMs: number;
  /** CometBFT only: its pause after each block, instead of the one that makes `blockMs` the whole interval. */
  readonly pauseMs?: number;
  /** The height from which the network counts as started, instead of 10. */
  readonly settledHeight?: number;
  /** Ours only: `history.enabled` and `consensus.blockBudgetMs`, instead of their defaults. */
  readonly hasHistory?: boolean;
  readonly budgetMs?: number;
}

/** What CometBFT runs: its own kvstore, or our ledger in Go, which does the work of our node for a payment. */
export type Application = "kvstore" | "ledger";

/** One of the two programs. */
export interface Contender {
  readonly name: "ours" | "cometbft";
  /** More than it can finalize: the transactions to make for each second of a load. */
  mostTxPerSec(validators: number): number;
  create(conditions: Conditions): Promise<Chain>;
}

/** Enough chains of transactions for our largest window, and for the calls that nodes hold during a flood. */
export const chainsFor = (validators: number): number =>
  Math.ceil(200_000 / Math.max(4, validators));

/** Each validator verifies each payment, and a core verifies and executes fewer than 12,000 a second. */
export const mostPaymentsPerSec = (validators: number): number =>
  Math.ceil(12_000 * Math.min(2, availableParallelism() / validators));

const POLL_MS = 10;
const ASKED_AT_ONCE = 8;

/** Waits until the first node has this block. A node that starts does not respond yet, so errors are retried. */
export const reach = (chain: Chain, height: number, timeoutMs: number): Promise<true> =>
  waitFor(
    `height ${height}`,
    timeoutMs,
    async () => ((await chain.height()) >= height ? { done: true } : { waiting: "not yet" }),
    POLL_MS,
  );

/** The blocks from one height to another, both included. */
export async function blocksOf(
  chain: Chain,
  from: number,
  to: number,
): Promise<readonly DecidedBlock[]> {
  const blocks: DecidedBlock[] = [];
  for (let height = from; height <= to; height += ASKED_AT_ONCE) {
    const count = Math.min(ASKED_AT_ONCE, to - height + 1);
    const heights = Array.from({ length: count }, (_, index) => height + index);
    blocks.push(...(await Promise.all(heights.map((one) => chain.block(one)))));
  }
  return blocks;
}

/** The mean time from one of these blocks to the next. */
export function intervalMsOf(blocks: readonly DecidedBlock[]): number {
  const [first, last] = [blocks[0], blocks.at(-1)];
  if (first === undefined || last === undefined || blocks.length < 2) {
    throw new Error("there are no two blocks to measure between");
  }
  return (last.timeMs - first.timeMs) / (blocks.length - 1);
}
