// sim.coverage, sim.plants and sim.connectivity: that the simulator takes the rare paths of the protocol, that it
// finds planted bugs, and that the chain goes on wherever the honest validators are connected through each other.

import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { type Search, totalsOf } from "@timecoin/node/sim/planted/table";
import { fromRoot } from "../../tools/network/product-images.ts";
import { runProgram } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { jobsOf, onAllCores, runSimulator, type SeedRange, summaryOf } from "./simulations.ts";

const COVERAGE_RUNS = 10_000;

const atScale = (scale: number): string => (scale === 1 ? "" : `, scale ${scale}`);

async function measureCoverage(say: Say, scale: number): Promise<Measurement> {
  const runs = Math.max(1, Math.round(COVERAGE_RUNS * scale));
  const args = ["--nodes", "mixed", "--runs", `${runs}`, "--jobs", "all", "--covers", "--json"];
  const { exitCode: code, stdout: output } = await runSimulator(args, say);
  const { coverage, unsafe, stuck } = summaryOf(output);
  const missing = Object.entries(coverage).flatMap(([name, count]) => (count === 0 ? [name] : []));
  return {
    figure: `${missing.length} counters at zero in ${runs} runs${atScale(scale)}`,
    pass: scale === 1 && code === 0,
    detail:
      Object.entries(coverage)
        .map(([name, count]) => `${name} ${count}`)
        .join(", ") + (unsafe + stuck === 0 ? "" : `; ${unsafe} unsafe, ${stuck} stuck`),
  };
}

const MEDIAN_CPU_SECONDS = 20;
const TABLE_FOLDER = "node_modules/.cache/planted";

/** The search gives each bug 600 CPU seconds, and writes its table. */
async function measurePlantedBugs(say: Say): Promise<Measurement> {
  const options = ["--jobs", `${availableParallelism()}`, "--out", TABLE_FOLDER];
  const { exitCode: code } = await runProgram(["node/sim/planted/find.ts", ...options], say);
  const table = readFileSync(fromRoot(TABLE_FOLDER, "planted-bugs.json"), "utf8");
  const { text, medianSeconds } = totalsOf(JSON.parse(table) as readonly Search[]);
  return {
    figure: text,
    pass: code === 0 && medianSeconds < MEDIAN_CPU_SECONDS,
    detail: `${TABLE_FOLDER}/planted-bugs.md has each bug`,
  };
}

/** Runs by size: together 20,000. */
const CONNECTIVITY_PLAN: readonly SeedRange[] = [
  { nodes: 4, firstSeed: 1, runs: 9_000 },
  { nodes: 5, firstSeed: 1, runs: 3_500 },
  { nodes: 7, firstSeed: 1, runs: 4_500 },
  { nodes: 10, firstSeed: 1, runs: 2_000 },
  { nodes: 13, firstSeed: 1, runs: 700 },
  { nodes: 22, firstSeed: 1, runs: 290 },
  { nodes: 34, firstSeed: 1, runs: 10 },
];

interface Pace {
  readonly runs: number;
  readonly stuck: number;
  readonly unsafe: number;
  readonly virtualMs: number;
  readonly heights: number;
}

const NO_PACE: Pace = { runs: 0, stuck: 0, unsafe: 0, virtualMs: 0, heights: 0 };

/** The runs of one size, with permanently dead links or with a full mesh. */
async function paceOf(range: SeedRange, isMesh: boolean, say: Say): Promise<Pace> {
  let pace = NO_PACE;
  await onAllCores(jobsOf([range]), async ({ nodes, firstSeed, runs }) => {
    const size = ["--nodes", `${nodes}`, "--seed", `${firstSeed}`, "--runs", `${runs}`, "--json"];
    const faults = ["--only-faults", "deadLinks,jitterMs"];
    const links = isMesh ? ["--plan", JSON.stringify({ deadLinks: [] })] : [];
    const { stdout: output } = await runSimulator([...size, ...faults, ...links], say);
    const summary = summaryOf(output);
    pace = {
      runs: pace.runs + summary.runs,
      stuck: pace.stuck + summary.stuck,
      unsafe: pace.unsafe + summary.unsafe,
      virtualMs: pace.virtualMs + summary.virtualMs,
      heights: pace.heights + summary.heights,
    };
  });
  return pace;
}

const heightsAMinute = ({ heights, virtualMs }: Pace): number => (heights * 60_000) / virtualMs;

async function measureConnectivity(say: Say, scale: number): Promise<Measurement> {
  let [runs, stuck, unsafe] = [0, 0, 0];
  const shares: string[] = [];
  for (const range of CONNECTIVITY_PLAN) {
    const scaled = { ...range, runs: Math.max(1, Math.round(range.runs * scale)) };
    const cut = await paceOf(scaled, false, say);
    const mesh = await paceOf({ ...scaled, runs: Math.ceil(scaled.runs / 10) }, true, say);
    runs += cut.runs;
    stuck += cut.stuck;
    unsafe += cut.unsafe;
    const share = Math.round((100 * heightsAMinute(cut)) / heightsAMinute(mesh));
    shares.push(`n=${range.nodes}: ${share} %, ${cut.stuck} stuck`);
    say(shares.at(-1) ?? "");
  }
  return {
    figure: `${stuck} stuck of ${runs} runs${atScale(scale)}`,
    pass: scale === 1 && stuck === 0 && unsafe === 0,
    detail: `random connected graphs, rings, stars, links cut one way; f silent in six runs of ten, and 0 to f in the others; of the full mesh's pace: ${shares.join("; ")}`,
  };
}

export const SIM_COVER_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "sim.coverage",
    target: "no counter at zero",
    what: "rare paths of the protocol in 10,000 runs of mixed sizes",
    measure: measureCoverage,
  },
  {
    name: "sim.plants",
    target: "each found in < 600 CPU seconds, the median in < 20",
    what: "planted bugs, looked for by random seeds",
    measure: measurePlantedBugs,
  },
  {
    name: "sim.connectivity",
    target: "0 stuck",
    what: "20,000 runs with permanently dead links and up to f silent, n = 4 to 34",
    measure: measureConnectivity,
  },
];
