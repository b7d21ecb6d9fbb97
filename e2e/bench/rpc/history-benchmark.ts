// rpc.history: the time of a page for a long and a short history, and what the index costs. Throughput is measured as in
// perf.throughput, on a new network of four validators for each run, with and without the index in turn.

import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { compiledDaemon, withRunningDaemons } from "../../tools/processes/compiled-daemon.ts";
import { withNetwork } from "../../tools/processes/local-network.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { mostPaymentsPerSec } from "../comparison/chain.ts";
import { observerOf } from "../comparison/json-post.ts";
import { measureLoad } from "../comparison/measured-load.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { total } from "../comparison/total.ts";
import { atMost, below, exactly, figure, timed } from "../figure.ts";
import { measurePages } from "./history-pages.ts";

const SHORT_HISTORY = 10_000;
const VALIDATORS = 4;
const WINDOW = 4_000;
const RAMP_SECONDS = 3;
const SECONDS = 12;
/** Whether each run has the index. In this order, a steady drift of the machine favours neither. */
const RUNS = [true, false, false, true, true, false];
const WAIT_MS = 180_000;

const throughput = (hasIndex: boolean, scale: number) =>
  withNetwork({ validators: VALIDATORS, entry: compiledDaemon() }, async (network) => {
    const { nodes, genesisText, payerKeyText, rpcUrls } = network;
    for (const node of nodes) node.start("--history-enabled", String(hasIndex));
    await network.node(0).waitForHeight(2, WAIT_MS);
    const rpc = observerOf(rpcUrlOf(network.node(0).plan));
    const paying = { genesisText, payerKeyText, node: () => ({ rpc }) };
    const size = Math.ceil(WINDOW * scale);
    const load = new OfferedLoad(rpcUrls, await paymentsOn(paying, rpcUrls, 2 * size));
    // Only the window is scaled: a shorter time might have no block on a busy machine.
    load.prepare(size + mostPaymentsPerSec(VALIDATORS) * (RAMP_SECONDS + SECONDS));
    const offer = { mode: "window", size, seconds: SECONDS, rampSeconds: RAMP_SECONDS } as const;
    const { finalPerSec, cpuUsPerTx, peakMB, lost } = await measureLoad(network, load, offer);
    if (lost > 0) throw new Error(`${lost} accepted payments did not become final`);
    // An index that falls behind would look cheap.
    let indexed = 0;
    for (const node of nodes) {
      const query = [network.plan.accounts[0]?.address, 1];
      const page = await node
        .rpc<{ completeTo: number; height: number }>("listpayments", query)
        .catch(String);
      if (typeof page !== "string" && page.completeTo >= page.height - 1) indexed++;
    }
    return { hasIndex, finalPerSec, cpuUsPerTx, peakMB, indexed };
  });

async function measure(say: Say, scale: number): Promise<SmallRun> {
  const short = Math.max(300, Math.round(SHORT_HISTORY * scale));
  say(`histories of ${short} and ${10 * short} payments`);
  const { shortMs, longMs, bytesPerPayment } = await withRunningDaemons(
    { validators: 1 },
    1,
    (network) => measurePages(network, short),
  );
  const runs: Awaited<ReturnType<typeof throughput>>[] = [];
  for (const hasIndex of RUNS.slice(0, scale === 1 ? RUNS.length : 2)) {
    runs.push(await throughput(hasIndex, scale));
    say(JSON.stringify(runs.at(-1)));
  }
  const all = (of: "finalPerSec" | "indexed", hasIndex: boolean): readonly number[] =>
    runs.filter((run) => run.hasIndex === hasIndex).map((run) => run[of]);
  const cost = 1 - total(all("finalPerSec", true)) / total(all("finalPerSec", false));
  const indexedFigure = (hasIndex: boolean) =>
    figure("nodes whose index kept up", Math.min(...all("indexed", hasIndex)), exactly(VALIDATORS));
  return {
    figures: [
      indexedFigure(true),
      timed("a page of 100, among 100,000 payments", longMs, undefined, "ms"),
      timed("the same, against among 10,000", longMs / shortMs, atMost(2), "times"),
      timed("throughput that the index costs", 100 * cost, below(15), "%"),
      figure("disk for an indexed payment", bytesPerPayment, undefined, "bytes"),
    ],
    tables: { runs },
    control: { fault: "no index", figure: indexedFigure(false) },
  };
}

export const HISTORY_BENCHMARK: Benchmark = {
  name: "rpc.history",
  target:
    "a page of 100,000 payments takes at most twice as long as one of 10,000; the index costs under 15 % of throughput",
  what: "pages of listpayments, and 4 validators at their capacity with and without the index",
  measure,
  small: (say) => measure(say, 0.02),
};
