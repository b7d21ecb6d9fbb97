// Saves the logs of a stress network before it is deleted: a file for each pod, and a file for each gap with its summary
// and the lines of all pods in the order of time.

import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cachePath } from "../../../tools/cluster/cache.ts";
import type { NetworkHandle } from "../../../tools/network/network-handle.ts";
import type { Gap } from "./blocks.ts";
import { isAround, type LogLine, linesOf, summaryOf } from "./gap-summary.ts";

/** Returns the summaries of the gaps, and names the folder. */
export async function saveLogs(network: NetworkHandle, gaps: readonly Gap[]): Promise<string> {
  const folder = mkdtempSync(cachePath("logs", "stress-"));
  const read = async (...args: readonly string[]): Promise<string> =>
    (await network.kube.run(["logs", ...args], { allowFailure: true })).stdout;
  const kept: LogLine[][] = [];
  for (const { metadata } of await network.pods()) {
    const { name } = metadata;
    // Only a killed node has a previous log.
    const log = (await Promise.all([read(name, "--previous"), read(name)])).join("\n");
    writeFileSync(join(folder, `${name}.log`), log);
    kept.push(linesOf(name, log).filter((line) => gaps.some((gap) => isAround(gap, line))));
  }
  const all = kept.flat().toSorted((a, b) => a.atMs - b.atMs);
  const summaries = gaps.map((gap) => {
    const lines = all.filter((line) => isAround(gap, line));
    const summary = summaryOf(gap, lines);
    const texts = lines.map(({ pod, text }) => `${pod} ${text}\n`);
    writeFileSync(join(folder, `gap-${gap.height}.log`), `${summary}\n\n${texts.join("")}`);
    return summary;
  });
  return [...summaries, `the nodes' logs are in ${folder}`].join("\n");
}
