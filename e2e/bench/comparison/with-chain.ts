// A network for the time of one trial: started, settled, and removed whatever happens.

import { setTimeout as sleep } from "node:timers/promises";
import { type Chain, type Conditions, type Contender, reach } from "./chain.ts";

const START_MS = 300_000;
const SETTLED_HEIGHT = 10;

/** @param settleMs after the first blocks: code is compiled while it runs, and links are made. */
export async function withChain<T>(
  contender: Contender,
  conditions: Conditions,
  settleMs: number,
  use: (chain: Chain) => Promise<T>,
): Promise<T> {
  const chain = await contender.create(conditions);
  try {
    for (const node of chain.nodes) node.start();
    await reach(chain, conditions.settledHeight ?? SETTLED_HEIGHT, START_MS);
    await sleep(settleMs);
    return await use(chain);
  } finally {
    await chain.remove();
  }
}
