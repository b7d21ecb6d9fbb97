// What a search for planted bugs brought, as a table for docs/benchmarks.

import type { Finding } from "./search.ts";

export interface Search {
  readonly name: string;
  /** The first seed. */
  readonly seed: number;
  readonly runs: number;
  readonly cpuSeconds: number;
  readonly found: Finding | undefined;
}

const CUT_SHORT =
  "What is not found has had no more CPU time than its row says; the bar is 600 s. `npm run sim:planted -- --state FILE` goes on where the search stopped.";

const byTime = (searches: readonly Search[]) =>
  searches.toSorted((a, b) => a.cpuSeconds - b.cpuSeconds);

/** How many were found and how fast, as one sentence. */
export function totalsOf(searches: readonly Search[]): { text: string; medianSeconds: number } {
  const sorted = byTime(searches);
  const found = sorted.filter((search) => search.found !== undefined);
  const medianSeconds = sorted[sorted.length >> 1]?.cpuSeconds ?? 0;
  const most = sorted.at(-1)?.cpuSeconds ?? 0;
  const text = `${found.length} of ${searches.length} planted bugs found; median ${seconds(medianSeconds)} s of CPU time, most ${seconds(most)} s`;
  return { text, medianSeconds };
}

export function markdownOf(searches: readonly Search[]): string {
  return [
    "# Planted bugs",
    "",
    "What [node/sim/planted](../../node/sim/planted/README.md) plants, and what random seeds of the default mix took to find it: 4, 5 or 7 nodes to height 8, fast or whole, one seed a run; `members` marks runs in which validators come and go. CPU seconds are those of the process that looked, start-up included. A bug is found where the same run is safe and live without it. Written by `npm run sim:planted -- --out docs/benchmarks`; `planted-bugs.json` has each run.",
    "",
    `${totalsOf(searches).text}.`,
    ...(searches.some(({ found }) => found === undefined) ? ["", CUT_SHORT] : []),
    "",
    "| planted bug | CPU seconds | runs | seed, nodes, mode | reported |",
    "| --- | ---: | ---: | --- | --- |",
    ...byTime(searches).map(rowOf),
    "",
  ].join("\n");
}

const seconds = (value: number): string => value.toFixed(1);

function rowOf({ name, runs, cpuSeconds, found }: Search): string {
  const where = found === undefined ? "" : placeOf(found);
  const what = found === undefined ? "**not found**" : reportOf(found);
  return `| ${name} | ${seconds(cpuSeconds)} | ${runs} | ${where} | ${what} |`;
}

const placeOf = ({ request: { seed, nodes, mode, members } }: Finding): string =>
  members ? `${seed}, members` : `${seed}, ${nodes}, ${mode}`;

/** Without what would break the table. */
const reportOf = ({ outcome, reason }: Finding): string =>
  `${outcome}: ${reason.replaceAll("|", "/").slice(0, 120)}`;
