// ops.alerts and ops.dashboards. Naming both in one command runs the cluster once.

import { setTimeout as pause } from "node:timers/promises";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { withNetwork } from "../../tools/processes/local-network.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { monitoredRun } from "./monitored-run.ts";

const VALIDATORS = 50;
const SCRAPES = 100;
const LONGEST_MS = 50;
const LARGEST_BYTES = 200_000;

const listed = (what: string, items: readonly string[]): string[] =>
  items.length === 0 ? [] : [`${what}: ${items.join("; ")}`];

async function measureAlerts(say: Say): Promise<Measurement> {
  const { proven, unproven, failures, falseAlarms, quietMs } = await monitoredRun(say);
  const problems = [
    ...listed("not proven", unproven),
    ...listed("false alarms", falseAlarms),
    ...listed("failures", failures),
  ];
  return {
    figure: `${proven.length} of ${proven.length + unproven.length} alerts fired and cleared; ${falseAlarms.length} fired in ${(quietMs / 60_000).toFixed(1)} quiet minutes`,
    pass: problems.length === 0,
    detail:
      problems.join(". ") || "the quiet network was watched with default and with short times",
  };
}

/** Scrapes the members of a running network in turn, each twice. */
async function scrapes(): Promise<{ timesMs: number[]; sizeBytes: number }> {
  const options = { validators: VALIDATORS, emptyBlockIntervalMs: 1_000, entry: compiledDaemon() };
  return await withNetwork(options, async (network) => {
    await network.startAndReach(30, 600_000);
    const timesMs: number[] = [];
    let sizeBytes = 0;
    for (let count = 0; count < SCRAPES; count++) {
      await pause(370);
      const startMs = performance.now();
      const text = await network.node(count % VALIDATORS).metrics();
      timesMs.push(performance.now() - startMs);
      sizeBytes = Math.max(sizeBytes, Buffer.byteLength(text));
    }
    return { timesMs, sizeBytes };
  });
}

async function measureDashboards(say: Say): Promise<Measurement> {
  const { queries, emptyQueries } = await monitoredRun(say);
  const { timesMs, sizeBytes } = await scrapes();
  const [medianMs = NaN, p99Ms = NaN] = [0.5, 0.99].map((share) => quantile(timesMs, share));
  return {
    figure: `${queries - emptyQueries.length} of ${queries} queries return data; a scrape takes ${medianMs.toFixed(1)} ms (p99 ${p99Ms.toFixed(1)} ms) and ${Math.round(sizeBytes / 1_000)} kB`,
    pass: emptyQueries.length === 0 && p99Ms < LONGEST_MS && sizeBytes < LARGEST_BYTES,
    detail: [
      `${SCRAPES} scrapes of ${VALIDATORS} validators`,
      ...listed("no data", emptyQueries),
    ].join(". "),
  };
}

export const MONITORING_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "ops.alerts",
    target: "each alert fires under its cause and clears; none in 10 quiet minutes",
    what: "a real Prometheus beside five networks on kind",
    measure: measureAlerts,
  },
  {
    name: "ops.dashboards",
    target: "every query returns data; a scrape of a member among 50 under 50 ms and 200 kB",
    what: "the dashboards' queries on the Prometheus of ops.alerts, and 50 processes",
    measure: measureDashboards,
  },
];
