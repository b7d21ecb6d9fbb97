// ops.alerts and ops.dashboards. `npm run benchmarks -- ops.dashboards ops.alerts` runs the cluster once.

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

interface Scrapes {
  readonly scrapesMs: readonly number[];
  /** Of /livez, which does no work: what the machine's load adds to any request. */
  readonly probesMs: readonly number[];
  readonly sizeBytes: number;
}

/** Scrapes the members of a running network in turn, each twice. The pauses spread the requests over a height. */
async function scrapes(): Promise<Scrapes> {
  const options = { validators: VALIDATORS, emptyBlockIntervalMs: 1_000, entry: compiledDaemon() };
  return await withNetwork(options, async (network) => {
    await network.startAndReach(30, 600_000);
    const found = { scrapesMs: [] as number[], probesMs: [] as number[], sizeBytes: 0 };
    const time = async (index: number, path: string): Promise<number> => {
      await pause(370);
      const { host, opsPort } = network.node(index % VALIDATORS).plan;
      const startMs = performance.now();
      const body = await (await fetch(`http://${host}:${opsPort}${path}`)).bytes();
      found.sizeBytes = Math.max(found.sizeBytes, body.length);
      return performance.now() - startMs;
    };
    for (let count = 0; count < SCRAPES; count++) {
      found.scrapesMs.push(await time(count, "/metrics"));
      found.probesMs.push(await time(count + VALIDATORS / 2, "/livez"));
    }
    return found;
  });
}

const inWords = (timesMs: readonly number[]): string =>
  `${quantile(timesMs, 0.5).toFixed(1)} ms (p99 ${quantile(timesMs, 0.99).toFixed(1)} ms)`;

async function measureDashboards(say: Say): Promise<Measurement> {
  // First, while the machine is not yet busy with removing a cluster.
  const { scrapesMs, probesMs, sizeBytes } = await scrapes();
  const { queries, emptyQueries } = await monitoredRun(say);
  const isLight = quantile(scrapesMs, 0.99) < LONGEST_MS && sizeBytes < LARGEST_BYTES;
  const method = `${SCRAPES} scrapes of ${VALIDATORS} validators; /livez takes ${inWords(probesMs)}`;
  return {
    figure: `${queries - emptyQueries.length} of ${queries} queries return data; a scrape takes ${inWords(scrapesMs)} and ${Math.round(sizeBytes / 1_000)} kB`,
    pass: emptyQueries.length === 0 && isLight,
    detail: [method, ...listed("no data", emptyQueries)].join(". "),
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
