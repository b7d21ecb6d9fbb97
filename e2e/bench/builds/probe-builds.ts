// `probe.ts --beside BUILD`: prints the CPU time for a payment of two builds, and where one of them spends it.

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { INSPECT_FLAGS } from "../../tools/processes/inspected-heap.ts";
import type { LocalNode } from "../../tools/processes/local-network.ts";
import { total } from "../comparison/total.ts";
import { type Profile, profileAllocations, profileCpu } from "./profiles.ts";
import {
  type Cost,
  meanOf,
  ratioOf,
  type SideBySide,
  type SideBySideOptions,
  sideBySide,
} from "./side-by-side.ts";
import { filesByLine, type Site, sitesOf, summed } from "./sites.ts";

const TOP_FILES = 20;
const TOP_FUNCTIONS = 40;

export interface BuildsProbe extends Omit<SideBySideOptions, "watch"> {
  /** Folders for a profile of the candidate. */
  readonly cpuProfileTo: string | undefined;
  readonly heapProfileTo: string | undefined;
}

function printCosts(run: SideBySide): void {
  const { final, blocks, seconds, refusedCalls } = run;
  const each = (costs: readonly Cost[], key: keyof Cost): string =>
    costs.map((cost) => cost[key].toFixed(0)).join(" ");
  const times = (time: "cpuUs" | "mainUs"): string => {
    const side = (costs: readonly Cost[]): string =>
      `${meanOf(costs, time).toFixed(0)} µs (${each(costs, time)})`;
    return `${ratioOf(run, time).toFixed(3)} times: ${side(run.candidate)} beside ${side(run.baseline)}`;
  };
  const rows = {
    payments: `${final} in ${blocks} blocks and ${seconds.toFixed(0)} s; refused calls: ${refusedCalls}`,
    workers: `${each(run.candidate, "workers")} beside ${each(run.baseline, "workers")}`,
    "all threads": times("cpuUs"),
    "main thread": times("mainUs"),
  };
  for (const [name, value] of Object.entries(rows)) console.log(`${name.padEnd(17)}${value}`);
}

/** @param factor turns the amounts into `unit`. */
function printSites(sites: readonly Site[], factor: number, unit: string): void {
  const print = (title: string, rows: readonly (readonly [string, number])[]): void => {
    console.log(`\n${unit}, by ${title}:`);
    for (const [name, amount] of rows)
      console.log(`${(factor * amount).toFixed(1).padStart(9)}  ${name}`);
  };
  const all = ["all", total(sites.map(({ amount }) => amount))] as const;
  print("file", [all, ...summed(sites, ({ file }) => file).slice(0, TOP_FILES)]);
  print("function", summed(sites, ({ file, name }) => `${file} ${name}`).slice(0, TOP_FUNCTIONS));
}

export async function probeBuilds(probe: BuildsProbe): Promise<void> {
  const { candidate, cpuProfileTo, heapProfileTo, payments } = probe;
  if (cpuProfileTo === undefined && heapProfileTo === undefined)
    return printCosts(await sideBySide(probe));
  const bundle = join(dirname(candidate.entry), "timed-bundle.js");
  const files = filesByLine(readFileSync(bundle, "utf8"));
  for (const folder of [cpuProfileTo, heapProfileTo])
    if (folder !== undefined) mkdirSync(folder, { recursive: true });
  const save = (path: string, { text, tree }: Profile): readonly Site[] => {
    writeFileSync(path, text);
    console.log(`\nWrote ${path}. Its line numbers are those of ${bundle}.`);
    return sitesOf(tree, files);
  };
  // One profiler would distort the other, so each has its own node.
  const watch = async ([first, second]: readonly LocalNode[]) => {
    if (first === undefined || second === undefined) throw new Error("two nodes are needed");
    const endCpu = cpuProfileTo === undefined ? undefined : await profileCpu(first);
    const endHeap = heapProfileTo === undefined ? undefined : await profileAllocations(second);
    return async (): Promise<void> => {
      if (endCpu !== undefined) {
        const sites = save(resolve(cpuProfileTo ?? "", "timed.cpuprofile"), await endCpu());
        const samples = total(sites.map(({ amount }) => amount));
        printSites(sites, 100 / samples, "Percent of the main thread's busy time");
      }
      if (endHeap !== undefined) {
        const sites = save(resolve(heapProfileTo ?? "", "timed.heapprofile"), await endHeap());
        printSites(sites, 1 / payments, "Bytes that the main thread allocates for a payment");
      }
    };
  };
  const nodeFlags = [...(candidate.nodeFlags ?? []), ...INSPECT_FLAGS];
  await sideBySide({ ...probe, candidate: { ...candidate, nodeFlags }, watch });
  console.log("\nA profiler slows its node, so this run compares no times.");
}
