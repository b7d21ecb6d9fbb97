// Follows a network from outside while a trial goes on: when the first node had each block.

import { setTimeout as sleep } from "node:timers/promises";
import type { Chain } from "./chain.ts";

const POLL_MS = 10;

export interface Seen {
  /** When the first node had each block, by height. */
  readonly blocksMs: ReadonlyMap<number, number>;
}

/** What is seen while `use` goes on. */
export async function watched(chain: Chain, use: () => Promise<void>): Promise<Seen> {
  const blocksMs = new Map<number, number>();
  const over = new AbortController();
  let known = await chain.height();
  const follow = async (): Promise<void> => {
    for (; !over.signal.aborted; await sleep(POLL_MS)) {
      // A node that is busy may not respond in time.
      const height = await chain.height().catch(() => known);
      const nowMs = performance.now();
      for (; known < height; known++) blocksMs.set(known + 1, nowMs);
    }
  };
  const following = follow();
  await use().finally(() => over.abort());
  await following;
  return { blocksMs };
}
