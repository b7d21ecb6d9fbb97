// ops.alerts: the shipped alerts and dashboards under real causes (monitored-run.ts), and the cost of a scrape among
// local processes. The causes are proven with shortened times; the healthy network must also be silent with the defaults.

import { setTimeout as pause } from "node:timers/promises";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { withNetwork } from "../../tools/processes/local-network.ts";
import type { Benchmark, SmallRun } from "../benchmark.ts";
import { below, type Figure, figure, timed } from "../figure.ts";
import { proveAllAlerts, proveTwoAlerts } from "./monitored-run.ts";

/** Scrapes the members of a running network in turn, each twice. The pauses spread the requests over a height. */
async function scrape(validators: number, fromHeight: number): Promise<Figure[]> {
  const options = { validators, emptyBlockIntervalMs: 1_000, entry: compiledDaemon() };
  return await withNetwork(options, async (network) => {
    await network.startAndReach(fromHeight, 600_000);
    const [scrapesMs, probesMs]: [number[], number[]] = [[], []];
    let sizeBytes = 0;
    const time = async (index: number, path: string): Promise<number> => {
      await pause(370);
      const { host, opsPort } = network.node(index % validators).plan;
      const startMs = performance.now();
      const body = await (await fetch(`http://${host}:${opsPort}${path}`)).bytes();
      sizeBytes = Math.max(sizeBytes, body.length);
      return performance.now() - startMs;
    };
    for (let count = 0; count < 2 * validators; count++) {
      scrapesMs.push(await time(count, "/metrics"));
      probesMs.push(await time(count + validators / 2, "/livez"));
    }
    return [
      figure("size of a scrape", sizeBytes / 1_000, below(200), "kB"),
      timed("p99 of a scrape", quantile(scrapesMs, 0.99), below(50), "ms"),
      // It does no work, so this is what the machine's load adds to any request.
      timed("p99 of /livez", quantile(probesMs, 0.99), undefined, "ms"),
    ];
  });
}

const withScrapes = (scrapes: readonly Figure[], run: SmallRun): SmallRun => ({
  ...run,
  figures: [...run.figures, ...scrapes],
});

export const ALERTS_BENCHMARK: Benchmark = {
  name: "ops.alerts",
  aliases: ["ops.dashboards"],
  target:
    "each alert fires under its cause and clears, and none in 10 healthy minutes; every query has data; a scrape under 50 ms and 200 kB",
  what: "a real Prometheus beside five networks on kind, and scrapes of 50 local validators",
  // The scrapes come first, while the machine is not busy with removing a cluster.
  measure: async (say) => withScrapes(await scrape(50, 30), await proveAllAlerts(say)),
  small: async (say) => withScrapes(await scrape(2, 2), await proveTwoAlerts(say)),
};
