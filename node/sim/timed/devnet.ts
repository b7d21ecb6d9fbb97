// The chain, configuration and plan of a measuring run, modelled on a devnet. Clocks agree, nothing crashes, and each
// node has its own bandwidth.

import type { PlanChange } from "../faults/plan.ts";
import { NODE_CONFIG } from "../modes/node-config.ts";
import type { SimulationOptions } from "../modes/simulation.ts";
import { type Chain, chainOf, WALLETS } from "../world/chain.ts";

export interface DevnetOptions {
  readonly nodes: number;
  /** Mean one-way delay of all links, or the regions' own. */
  readonly delayMs: number | "regions";
  readonly lateShare?: number;
  /** Later frames of a link wait behind a late one, as in TCP. True by default. */
  readonly inOrder?: boolean;
  readonly megabitsPerSecond?: number;
  readonly minBlockMs?: number;
  readonly emptyBlockIntervalMs?: number;
  readonly consensus?: Partial<typeof NODE_CONFIG.consensus>;
  /** By account: when it pays the next one. The nodes take the payments in turn. */
  readonly paysAtMs?: readonly number[];
}

/** Production values. Other runs have smaller blocks and pools, and tighter clock bounds. */
const LIMITS = { maxBlockBytes: 1024 * 1024, maxBlockTxs: 5_000 };
const TIMES = { precisionMs: 500, messageDelayMs: 2_000 };
/** The costs were measured under this version, and include no late precommits. */
const RULES = { rulesVersion: 1 };
const MEMPOOL = { maxTxs: 20_000, maxBytes: 64 * 1024 * 1024, ttlBlocks: 600 };
/** A dial takes TCP's, TLS's and our own handshake: two round trips. */
const CONDITIONS = { healAtMs: 0, clockErrorMs: 0, spread: 0.2, dialDelays: 4 };

export function devnetChain(options: Omit<DevnetOptions, "delayMs">): Chain {
  const { nodes, minBlockMs = 50, emptyBlockIntervalMs = 1_000, paysAtMs = [] } = options;
  const parameters = { ...LIMITS, ...TIMES, ...RULES, minBlockMs, emptyBlockIntervalMs };
  return chainOf(nodes, { parameters, wallets: Math.max(WALLETS, paysAtMs.length) });
}

/** @param faults the only faults of the run. */
export function devnetRun(options: DevnetOptions, faults: PlanChange = {}): SimulationOptions {
  const { nodes, delayMs, paysAtMs = [] } = options;
  const { lateShare = 0, inOrder = true, megabitsPerSecond = 1_000 } = options;
  const delays = delayMs === "regions" ? { inRegions: true } : { delayMs };
  const links = { ...delays, lateShare, isUnordered: !inOrder, lineMegabits: megabitsPerSecond };
  const payments = paysAtMs.map((atMs, from) => {
    return { atMs, machine: from % nodes, from, to: (from + 1) % paysAtMs.length, outputs: 1 };
  });
  const consensus = { ...NODE_CONFIG.consensus, ...options.consensus };
  return {
    seed: 1,
    nodes,
    chain: devnetChain(options),
    config: { ...NODE_CONFIG, mempool: MEMPOOL, consensus },
    only: [],
    change: { ...CONDITIONS, ...links, payments, ...faults },
    maxEvents: Infinity,
  };
}
