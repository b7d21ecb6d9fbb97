// chaos.overhead: four compiled daemons with `faultInjection` against four without, while no fault is active.
//
// Runs one after the other differ by a tenth on a shared machine, which hides 2 %. So both networks run at the same
// time and get the same payments, at an even rate that nearly fills two cores. The processor limits their throughput,
// so it is compared as payments for each second of CPU time that the daemons took.

import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import type { Chain, Contender } from "../comparison/chain.ts";
import { median } from "../comparison/median.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { timecoin } from "../comparison/timecoin.ts";
import { total } from "../comparison/total.ts";
import type { Transactions } from "../comparison/transactions.ts";
import { withChain } from "../comparison/with-chain.ts";
import { atLeast, exactly, figure, timed } from "../figure.ts";

const PAIRS = 6;
const PAYMENTS = 8_000;
/** For each network. Under a flood the work for a payment differs from run to run by a tenth, too. */
const TX_PER_SEC = 400;
const SETTLE_MS = 1_000;
const LONGEST_SECONDS = 180;
const POLL_MS = 200;

const cpuMsOf = ({ nodes }: Chain): number => total(nodes.map((node) => node.cpuMs()));

/** Sends the payments for at most `seconds`. Returns how many became final, and how many for each CPU second. */
async function pay(chain: Chain, transactions: Transactions, seconds = LONGEST_SECONDS) {
  const beforeMs = cpuMsOf(chain);
  const offer = { txPerSec: TX_PER_SEC, seconds, drainMs: seconds * 1_000, pollMs: POLL_MS };
  const load = new OfferedLoad(chain.rpcUrls, transactions);
  const { sent } = await load.send({ mode: "even", ...offer });
  const final = sent.filter(({ finalHeight }) => finalHeight !== undefined).length;
  return { final, rate: final / ((cpuMsOf(chain) - beforeMs) / 1_000) };
}

/** Pays on two networks at once. `isFirst` selects the one with `faultInjection`. */
function sideBySide(ours: Contender, isFirst: boolean, payments: number) {
  const withNetwork = <T>(faultInjection: boolean, use: (chain: Chain) => Promise<T>) =>
    withChain(ours, { validators: 4, blockMs: 1_000, faultInjection }, SETTLE_MS, use);
  return withNetwork(isFirst, (first) =>
    withNetwork(!isFirst, async (second) => {
      const ofFirst = (await first.transactions(payments)).prepare(payments);
      const ofSecond = (await second.transactions(payments)).prepare(payments);
      const unsent = await pay(first, ofFirst, 0);
      const [one, other] = await Promise.all([pay(first, ofFirst), pay(second, ofSecond)]);
      const percent = 100 * (isFirst ? one.rate / other.rate : other.rate / one.rate);
      return { percent, final: one.final + other.final, unsent };
    }),
  );
}

async function measure(say: Say, scale: number): Promise<SmallRun> {
  const ours = timecoin(compiledDaemon());
  const payments = Math.ceil(PAYMENTS * scale);
  const pairs = [];
  while (pairs.length < PAIRS * scale) {
    const pair = await sideBySide(ours, pairs.length % 2 === 0, payments);
    say(`pair ${pairs.push(pair)}: ${pair.percent.toFixed(1)} %`);
  }
  const finalPayments = (counts: readonly { readonly final: number }[]) =>
    figure(
      "final payments",
      total(counts.map(({ final }) => final)),
      exactly(2 * payments * counts.length),
    );
  const percent = median(pairs.map((pair) => pair.percent));
  return {
    figures: [finalPayments(pairs), timed("relative throughput", percent, atLeast(98), "%")],
    control: { fault: "no payment sent", figure: finalPayments(pairs.map(({ unsent }) => unsent)) },
  };
}

export const CHAOS_OVERHEAD_BENCHMARK: Benchmark = {
  name: "chaos.overhead",
  target: "throughput within 2 %",
  what: "four daemons with idle fault injection beside four without; final payments per CPU second",
  measure,
  small: (say) => measure(say, 0.01),
};
