// What the benchmarks of subscribers share: periods of a node's chain, the change of the block interval between them,
// and restarts of the node.

import { setTimeout as sleep } from "node:timers/promises";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { connect, type Network } from "@timecoin/sdk";
import type { LocalNode } from "../../tools/processes/local-network.ts";
import { commitsOf } from "../../tools/processes/round-log.ts";
import { total } from "../comparison/total.ts";
import { below, type Figure, timed } from "../figure.ts";

export const WAIT_MS = 180_000;

/** An iterator gives up if its node is down for longer than the SDK's timeout. Only a whole run has the default. */
export const sdkAt = ({ plan }: LocalNode, scale: number): Promise<Network> =>
  connect(rpcUrlOf(plan), scale === 1 ? {} : { timeoutMs: WAIT_MS });

export interface Period {
  readonly from: number;
  readonly to: number;
}

/** It has at least two blocks. */
export async function periodOf(node: LocalNode, durationMs: number): Promise<Period> {
  const from = (await node.height()) + 1;
  await sleep(durationMs);
  await node.waitForHeight(from + 1, WAIT_MS);
  return { from, to: await node.height() };
}

/** When the node logged the commit of each height. */
export const commitTimes = (node: LocalNode): ReadonlyMap<number, number> =>
  new Map(commitsOf(node.log()).map(({ height, atMs }) => [height, atMs]));

export function intervalFigure(
  node: LocalNode,
  plain: readonly Period[],
  subscribed: readonly Period[],
): Figure {
  const times = commitTimes(node);
  const intervalMs = (periods: readonly Period[]): number =>
    total(periods.map(({ from, to }) => (times.get(to) ?? NaN) - (times.get(from) ?? NaN))) /
    total(periods.map(({ from, to }) => to - from));
  const change = Math.abs(intervalMs(subscribed) / intervalMs(plain) - 1);
  return timed("change of the block interval", 100 * change, below(10), "%");
}

/** Stops the node and then kills it, each after `upMs`. Returns a height that both nodes have reached afterwards. */
export async function restartTwice(
  node: LocalNode,
  other: LocalNode,
  upMs: number,
): Promise<number> {
  let height = 0;
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    await sleep(upMs);
    await node.end(signal);
    await sleep(2_000);
    node.start();
    height = (await other.height()) + 2;
    await node.waitForHeight(height, WAIT_MS);
  }
  await other.waitForHeight(height, WAIT_MS);
  return height;
}

/** Waits for a subscriber to catch up. If it never does, its figures show that. */
export async function whileBehind(isBehind: () => boolean): Promise<void> {
  const endMs = performance.now() + WAIT_MS;
  while (isBehind() && performance.now() < endMs) await sleep(100);
}
