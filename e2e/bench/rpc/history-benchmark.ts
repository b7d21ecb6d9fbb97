// rpc.history: the time of a page for a long and a short history, and what the index costs. Throughput is measured as in
// perf.throughput, on a new network of four validators for each run, with and without the index in turn.

import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { withNetwork } from "../../tools/processes/local-network.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { mostPaymentsPerSec } from "../comparison/chain.ts";
import { total } from "../comparison/counters.ts";
import { observerOf } from "../comparison/json-post.ts";
import { measureLoad } from "../comparison/measured-load.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { measurePages } from "./history-pages.ts";

const SHORT_HISTORY = 10_000;
const VALIDATORS = 4;
const WINDOW = 4_000;
const RAMP_SECONDS = 3;
const SECONDS = 12;
/** Whether each run has the index. In this order, a steady drift of the machine favours neither. */
const RUNS = [true, false, false, true, true, false];
const WAIT_MS = 60_000;
const MAX_PAGE_RATIO = 2;
const MAX_COST = 0.15;

function throughput(entry: string, hasIndex: boolean, scale: number) {
  return withNetwork({ validators: VALIDATORS, entry }, async (network) => {
    const { nodes, genesisText, payerKeyText } = network;
    for (const node of nodes) node.start("--history-enabled", String(hasIndex));
    await network.node(0).waitForHeight(2, WAIT_MS);
    const urls = nodes.map(({ plan }) => rpcUrlOf(plan));
    const rpc = observerOf(rpcUrlOf(network.node(0).plan));
    const paying = { genesisText, payerKeyText, node: () => ({ rpc }) };
    const load = new OfferedLoad(urls, await paymentsOn(paying, urls, 2 * WINDOW));
    const seconds = Math.max(4, SECONDS * scale);
    load.prepare(WINDOW + mostPaymentsPerSec(VALIDATORS) * (RAMP_SECONDS + seconds));
    const offer = { mode: "window", size: WINDOW, seconds, rampSeconds: RAMP_SECONDS } as const;
    const { finalPerSec, cpuUsPerTx, peakMB, lost } = await measureLoad(network, load, offer);
    if (lost > 0) throw new Error(`${lost} accepted payments did not become final`);
    // An index that falls behind would look cheap.
    for (const node of hasIndex ? nodes : []) {
      const address = network.plan.accounts[0]?.address;
      const page = await node.rpc<{ completeTo: number; height: number }>("listpayments", [
        address,
        1,
      ]);
      if (page.completeTo < page.height - 1)
        throw new Error(`the index of ${node.plan.name} fell behind`);
    }
    return { hasIndex, finalPerSec, cpuUsPerTx, peakMB };
  });
}

async function measure(say: Say, scale: number): Promise<Measurement> {
  const entry = compiledDaemon();
  const short = Math.max(300, Math.round(SHORT_HISTORY * scale));
  say(`histories of ${short} and ${10 * short} payments`);
  const { shortMs, longMs, bytesPerPayment } = await withNetwork(
    { validators: 1, entry },
    async (network) => {
      await network.startAndReach(1, WAIT_MS);
      return await measurePages(network, short);
    },
  );
  const runs: Awaited<ReturnType<typeof throughput>>[] = [];
  for (const hasIndex of RUNS.slice(0, scale === 1 ? RUNS.length : 2)) {
    const run = await throughput(entry, hasIndex, scale);
    say(
      `${hasIndex ? "with" : "without"} the index: ${run.finalPerSec.toFixed(0)} payments a second`,
    );
    runs.push(run);
  }
  const mean = (figure: "finalPerSec" | "cpuUsPerTx" | "peakMB", hasIndex: boolean): number =>
    (2 * total(runs.filter((run) => run.hasIndex === hasIndex).map((run) => run[figure]))) /
    runs.length;
  const both = (figure: Parameters<typeof mean>[0]): string =>
    `${mean(figure, true).toFixed(0)} and ${mean(figure, false).toFixed(0)}`;
  const cost = 1 - mean("finalPerSec", true) / mean("finalPerSec", false);
  return {
    figure: `a page takes ${(longMs / shortMs).toFixed(2)} × as long; the index costs ${(100 * cost).toFixed(1)} %`,
    pass: scale === 1 && longMs / shortMs <= MAX_PAGE_RATIO && cost < MAX_COST,
    detail: `100 payments in ${longMs.toFixed(1)} ms of ${10 * short}, in ${shortMs.toFixed(1)} ms of ${short}; ${bytesPerPayment.toFixed(0)} bytes on disk for each; with and without the index: ${both("finalPerSec")} payments a second, ${both("cpuUsPerTx")} µs of CPU for each, ${both("peakMB")} MB`,
    tables: { runs },
  };
}

export const HISTORY_BENCHMARK: Benchmark = {
  name: "rpc.history",
  target:
    "a page of 100,000 payments takes at most twice as long as one of 10,000; the index costs under 15 % of throughput",
  what: "pages of listpayments, and 4 validators at their capacity with and without the index",
  measure,
};
