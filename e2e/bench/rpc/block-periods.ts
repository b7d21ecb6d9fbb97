// Periods of a node's chain, and the block interval within them, from the node's own log.

import { setTimeout as sleep } from "node:timers/promises";
import type { LocalNode } from "../../tools/processes/local-network.ts";
import { total } from "../comparison/counters.ts";

export interface Period {
  readonly from: number;
  readonly to: number;
}

export const heightOf = (node: LocalNode): Promise<number> => node.rpc<number>("getblockcount");

export async function periodOf(node: LocalNode, durationMs: number): Promise<Period> {
  const from = (await heightOf(node)) + 1;
  await sleep(durationMs);
  return { from, to: await heightOf(node) };
}

/** When the node logged the commit of each height. */
export function commitTimes(node: LocalNode): ReadonlyMap<number, number> {
  const lines = node.log().split("\n").slice(0, -1);
  const commits = lines
    .filter((line) => line.includes('"block committed"'))
    .map((line) => JSON.parse(line) as { readonly height: number; readonly time: string });
  return new Map(commits.map(({ height, time }) => [height, new Date(time).getTime()]));
}

export function intervalMs(node: LocalNode, periods: readonly Period[]): number {
  const times = commitTimes(node);
  const spans = periods.map(({ from, to }) => (times.get(to) ?? NaN) - (times.get(from) ?? NaN));
  return total(spans) / total(periods.map(({ from, to }) => to - from));
}
