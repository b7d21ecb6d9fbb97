// Gives the first nodes of a stopped network a generated chain, and starts them on it.

import { resultOf } from "../../../tools/programs/run-command.ts";
import { allReach, type LocalNetwork } from "../../harness/processes/local-network.ts";
import type { Say } from "../benchmark.ts";

const WAIT_MS = 1_800_000;

/** made-chain.ts describes these options. */
export interface MadeChain {
  readonly blocks: number;
  readonly nodes: number;
  readonly payments?: number;
  readonly outputs?: number;
  readonly steady?: true;
  readonly turnover?: true;
}

export async function writeMadeChain(
  network: LocalNetwork,
  chain: MadeChain,
  say: Say,
): Promise<void> {
  const flags = Object.entries(chain).map(([name, value]) =>
    value === true ? `--${name}` : `--${name}=${value}`,
  );
  say(`generating a chain: ${flags.join(" ")}`);
  await resultOf(["e2e/bench/chain/made-chain.ts", network.directory, ...flags], say);
}

/** The keys of all nodes are in the certificates, of which their sign states know nothing. */
export const flagsForMadeChain = (blocks: number): readonly string[] => [
  "--keys-sign-above-height",
  `${blocks}`,
];

/** Resolves when the nodes have added a block of their own. */
export async function startOnMadeChain(
  network: LocalNetwork,
  chain: MadeChain,
  say: Say,
  options: readonly string[] = [],
): Promise<void> {
  await writeMadeChain(network, chain, say);
  const nodes = network.nodes.slice(0, chain.nodes);
  for (const node of nodes) node.start(...flagsForMadeChain(chain.blocks), ...options);
  await allReach(nodes, chain.blocks + 1, WAIT_MS);
}
