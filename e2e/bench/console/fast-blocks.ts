// The console of four validators that make a block every 50 ms: what it costs them, and the page's memory.

import { setTimeout as sleep } from "node:timers/promises";
import type { TestDevnet } from "@timecoin/sdk/testing";
import type { Browser } from "playwright-core";
import { ConsolePage } from "../../tools/console-page.ts";

/** The views that follow the blocks. */
const VIEWS = ["Network", "Consensus", "Explorer"] as const;

async function intervalMs({ network }: TestDevnet, durationMs: number): Promise<number> {
  const before = await network.call("getblockchaininfo");
  await sleep(durationMs);
  const after = await network.call("getblockchaininfo");
  return (after.timeMs - before.timeMs) / (after.blocks - before.blocks);
}

/** For each view, a period without a page and then one with it. The browser shares the nodes' cores. */
export async function intervalsOf(browser: Browser, devnet: TestDevnet, periodMs: number) {
  const pairs: { view: string; closedMs: number; openMs: number }[] = [];
  for (const view of VIEWS) {
    const closedMs = await intervalMs(devnet, periodMs);
    const ui = await ConsolePage.open(browser, devnet.consoleUrl ?? "");
    await ui.follow(view);
    pairs.push({ view, closedMs, openMs: await intervalMs(devnet, periodMs) });
    await ui.page.context().close();
  }
  return pairs;
}

export interface MemorySample {
  readonly heapMB: number;
  readonly domNodes: number;
  readonly listeners: number;
}

/** One page goes through the views once in each round, and is measured after each round and a garbage collection. */
export async function memoryOf(
  ui: ConsolePage,
  rounds: number,
  roundMs: number,
): Promise<MemorySample[]> {
  const session = await ui.page.context().newCDPSession(ui.page);
  const samples: MemorySample[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const view of VIEWS) {
      await ui.follow(view);
      await sleep(roundMs / VIEWS.length);
    }
    await session.send("HeapProfiler.collectGarbage");
    const { usedSize } = await session.send("Runtime.getHeapUsage");
    const { nodes, jsEventListeners } = await session.send("Memory.getDOMCounters");
    samples.push({ heapMB: usedSize / 1e6, domNodes: nodes, listeners: jsEventListeners });
  }
  return samples;
}
