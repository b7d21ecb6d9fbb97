// net.faults: the fault trial on local daemons (e2e/harness/processes/faults/trial.ts), for each row of fault-plans.ts. The
// whole takes over an hour. `--validators` runs only the networks of those sizes.

import { spawn } from "node:child_process";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { endWithThisProcess } from "../../harness/child-processes.ts";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import {
  runTrial,
  type Timing,
  type TrialPlan,
  type TrialReport,
} from "../../harness/processes/faults/trial.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { total } from "../comparison/total.ts";
import { atLeast, atMost, below, exactly, type Figure, figure, timed } from "../figure.ts";
import { inParallel } from "../in-parallel.ts";
import { FAULT_ROWS, type FaultRow } from "./fault-plans.ts";

const CROWDED_NETWORKS = 4;

const TIMINGS: Readonly<Record<Timing, (worst: number) => Figure>> = {
  restartMs: (ms) => timed("slowest restart until it signs", ms / 1_000, below(10), "s"),
  viewChangeMs: (ms) => timed("slowest view change", ms, below(1_000), "ms"),
  progressShare: (share) =>
    timed("slowest block after a partition", 2 * share, atMost(2), "round timeouts"),
  linksMs: (ms) => timed("slowest return of all links", ms / 1_000, below(30), "s"),
};

async function runRow({ isCrowded = false }: FaultRow, plans: readonly TrialPlan[], say: Say) {
  const entry = isCrowded ? undefined : compiledDaemon();
  // Each loop takes a share of the CPU from the networks that run together.
  const loops = Array.from({ length: isCrowded ? Math.min(2, plans.length - 1) : 0 }, () =>
    spawn(process.execPath, ["-e", "for (;;);"], { stdio: "ignore" }),
  );
  for (const loop of loops) endWithThisProcess(loop, "SIGKILL");
  try {
    return await inParallel(plans, isCrowded ? CROWDED_NETWORKS : 1, (plan) => {
      const log =
        plan.seed === undefined ? say : (line: string) => say(`seed ${plan.seed}, ${line}`);
      return runTrial({ ...plan, network: { ...plan.network, entry } }, log);
    });
  } finally {
    for (const loop of loops) loop.kill("SIGKILL");
  }
}

export async function runRows(
  rows: readonly FaultRow[],
  plansOf: (row: FaultRow) => readonly TrialPlan[],
  say: Say,
): Promise<Measurement> {
  const reports: TrialReport[] = [];
  for (const row of rows) {
    say(`--> ${row.name}`);
    reports.push(...(await runRow(row, plansOf(row), say)));
  }
  const failed = reports.flatMap(({ failedChecks }) => failedChecks);
  const timings = reports.flatMap((report) => report.timings);
  const worst = (name: Timing): number =>
    quantile(
      timings.flatMap((one) => (one.name === name ? one.value : [])),
      1,
    );
  return {
    figures: [
      figure("faults", total(reports.map(({ faults }) => faults)), atLeast(1)),
      figure("forks", total(reports.map(({ forks }) => forks)), exactly(0)),
      figure("final payments lost", total(reports.map(({ lost }) => lost)), exactly(0)),
      figure("failed checks", failed.length, exactly(0)),
      ...rows.flatMap((row) => row.timings ?? []).map((name) => TIMINGS[name](worst(name))),
    ],
    detail: failed.join("; "),
    tables: { cuts: reports.flatMap(({ cuts }) => cuts) },
  };
}

export const FAULTS_BENCHMARK: Benchmark = {
  name: "net.faults",
  target:
    "no fork, lost payment, early signature, ejection, halt or double spend; restarts, view changes and links in time",
  what: "3 to 31 daemons that are killed, frozen, wiped, damaged, partitioned and sent double spends",
  measure(say, scale, { validators } = {}) {
    const isChosen = ({ network }: TrialPlan) => validators?.includes(network.validators) ?? true;
    const plansOf = (row: FaultRow) => row.plans(scale).filter(isChosen);
    const rows = FAULT_ROWS.filter((row) => plansOf(row).length > 0);
    return runRows(rows, plansOf, say);
  },
};
