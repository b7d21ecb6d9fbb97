// chaos.overhead: four compiled daemons with `faultInjection` against four without, while no fault holds.
//
// Runs one after the other differ by a tenth on a shared machine, which hides 2 %. So both networks run at the same
// time and get the same payments, at an even rate that nearly fills two cores. The processor limits their throughput,
// so it is compared as payments for each second of CPU time that the daemons took.

import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import type { Chain, Contender } from "../comparison/chain.ts";
import { total } from "../comparison/counters.ts";
import { median } from "../comparison/median.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { timecoin } from "../comparison/timecoin.ts";
import type { Transactions } from "../comparison/transactions.ts";
import { withChain } from "../comparison/with-chain.ts";
import { measurementOf, missed } from "./rows.ts";

const PAIRS = 6;
const PAYMENTS = 8_000;
/** For each network. Under a flood the work for a payment differs from run to run by a tenth, too. */
const TX_PER_SEC = 400;
const SETTLE_MS = 1_000;
const LONGEST_SECONDS = 180;
const POLL_MS = 200;

const cpuMsOf = ({ nodes }: Chain): number => total(nodes.map((node) => node.cpuMs()));

/** Payments for each second of CPU time. Throws if they do not all become final. */
async function throughputOf(chain: Chain, transactions: Transactions): Promise<number> {
  const beforeMs = cpuMsOf(chain);
  const { sent } = await new OfferedLoad(chain.rpcUrls, transactions).send({
    mode: "even",
    txPerSec: TX_PER_SEC,
    seconds: LONGEST_SECONDS,
    drainMs: LONGEST_SECONDS * 1_000,
    pollMs: POLL_MS,
  });
  const final = sent.filter(({ finalHeight }) => finalHeight !== undefined).length;
  if (final < transactions.count) {
    throw new Error(`only ${final} of ${transactions.count} payments became final`);
  }
  return final / ((cpuMsOf(chain) - beforeMs) / 1_000);
}

/** The throughput of two networks at the same time. `isFirst` says which of them has `faultInjection`. */
function sideBySide(ours: Contender, isFirst: boolean, payments: number): Promise<number[]> {
  const withNetwork = <T>(faultInjection: boolean, use: (chain: Chain) => Promise<T>) =>
    withChain(ours, { validators: 4, blockMs: 1_000, faultInjection }, SETTLE_MS, use);
  return withNetwork(isFirst, (first) =>
    withNetwork(!isFirst, async (second) => {
      const ofFirst = (await first.transactions(payments)).prepare(payments);
      const ofSecond = (await second.transactions(payments)).prepare(payments);
      return await Promise.all([throughputOf(first, ofFirst), throughputOf(second, ofSecond)]);
    }),
  );
}

const percent = (share: number): string => (100 * share).toFixed(1);

async function measure(say: Say, scale: number): Promise<Measurement> {
  const ours = timecoin(compiledDaemon());
  const shares: number[] = [];
  for (let pair = 0; pair < Math.ceil(PAIRS * scale); pair++) {
    const isFirst = pair % 2 === 0;
    const both = await sideBySide(ours, isFirst, Math.ceil(PAYMENTS * scale));
    const [idle = Number.NaN, plain = Number.NaN] = isFirst ? both : both.toReversed();
    shares.push(idle / plain);
    say(`payments a CPU second: ${idle.toFixed(0)} with faults idle, ${plain.toFixed(0)} without`);
  }
  const share = median(shares);
  const seen = `${percent(share)} % of the throughput; the pairs: ${shares.map(percent).join(", ")}`;
  const misses = missed({ "it costs more than 2 %": share >= 0.98 });
  return measurementOf([{ name: "idle fault injection", seen, misses }], scale);
}

export const CHAOS_OVERHEAD_BENCHMARK: Benchmark = {
  name: "chaos.overhead",
  target: "throughput within 2 %",
  what: "four daemons with fault injection loaded and idle, beside four without",
  measure,
};
