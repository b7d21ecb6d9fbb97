// What the trials may know of a network, ours or CometBFT's, so that both are measured by the same code.

import { setTimeout as sleep } from "node:timers/promises";

export interface DecidedBlock {
  /** The block's own time, in Unix ms. */
  readonly timeMs: number;
  /** The round that decided it. */
  readonly round: number;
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
  /** Does a certificate of a height above this one hold its signature? */
  hasSigned(above: number): Promise<boolean>;
}

/** Transactions that can be sent in their order, all of one size. */
export interface Transactions {
  readonly count: number;
  /** The one at this place as a JSON-RPC request. */
  call(index: number): string;
  /** How many of a batch this response rejects. */
  refusalsIn(response: string): number;
  /** The places of those in a block. */
  placesIn(height: number): Promise<readonly number[]>;
}

export interface Chain {
  readonly nodes: readonly ChainNode[];
  readonly rpcUrls: readonly string[];
  /** The newest final block of the first node. */
  height(): Promise<number>;
  block(height: number): Promise<DecidedBlock>;
  /** Makes transactions; the network runs. */
  transactions(count: number): Promise<Transactions>;
  /** Transactions that wait at the first node. */
  waiting(): Promise<number>;
  /** What all nodes have sent to each other so far. */
  sentBytes(): Promise<number>;
  /** Ends all processes and removes their files. */
  remove(): Promise<void>;
}

export interface Conditions {
  readonly validators: number;
  /** From one empty block to the next; 0 is as fast as they come. Each program's default if absent. */
  readonly blockMs?: number;
  /** A leader is waited for as long by both, as ours does by default. */
  readonly areTimeoutsAlike?: boolean;
  /** Ours only: its genesis allows faults. */
  readonly faultInjection?: boolean;
}

/** One of the two programs. */
export interface Contender {
  readonly name: "ours" | "cometbft";
  /** It takes fewer, with any number of validators. */
  readonly mostTxPerSec: number;
  create(conditions: Conditions): Promise<Chain>;
}

const POLL_MS = 25;
const ASKED_AT_ONCE = 8;

/** Waits until the first node has this block; throws if that takes too long. */
export async function reach(chain: Chain, height: number, timeoutMs: number): Promise<void> {
  const endMs = performance.now() + timeoutMs;
  // A node that starts does not respond yet.
  while ((await chain.height().catch(() => 0)) < height) {
    if (performance.now() > endMs) {
      throw new Error(`height ${height} was not reached in ${timeoutMs / 1_000} s`);
    }
    await sleep(POLL_MS);
  }
}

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
