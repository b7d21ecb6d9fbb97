// The trials with transactions: how long one takes to become final at an even rate, and how many a second become
// final where there are always more.

import { setTimeout as sleep } from "node:timers/promises";
import { quantile } from "@timecoin/runtime/pure/quantile";
import type { Chain, Transactions } from "./chain.ts";
import { OfferedLoad } from "./offered-load.ts";
import type { Trial, TrialRun } from "./trial.ts";
import { type Seen, watched } from "./watch.ts";
import { withChain } from "./with-chain.ts";

const SETTLE_MS = 2_000;
/** Pools and blocks fill up before anything counts. */
const RAMP_SECONDS = 5;
const POLL_MS = 50;
/** What is still waiting when the load ends has so long to become final. */
const DRAIN_MS = 60_000;
/** Offered a second, by validators: what CometBFT holds without effort. */
const RATES = new Map([
  [4, 2_000],
  [16, 210],
]);
const MIN_RATE = 100;

async function drained(chain: Chain): Promise<void> {
  const endMs = performance.now() + DRAIN_MS;
  while (performance.now() < endMs && (await chain.waiting()) > 0) await sleep(POLL_MS);
  // The last block leaves the pool before everybody can ask for it.
  await sleep(SETTLE_MS);
}

/** When each transaction was final, by its place. */
async function finalTimes(
  { blocksMs }: Seen,
  transactions: Transactions,
): Promise<ReadonlyMap<number, number>> {
  const finalMs = new Map<number, number>();
  for (const [height, atMs] of blocksMs) {
    for (const place of await transactions.placesIn(height)) finalMs.set(place, atMs);
  }
  return finalMs;
}

async function measureFinality(run: TrialRun): Promise<Readonly<Record<string, number>>> {
  const { contender, validators } = run;
  const txPerSec = run.txPerSec ?? RATES.get(validators) ?? MIN_RATE;
  const uncounted = RAMP_SECONDS * txPerSec;
  const count = uncounted + run.seconds * txPerSec;
  return await withChain(contender, { validators, blockMs: 1_000 }, SETTLE_MS, async (chain) => {
    const transactions = await chain.transactions(count);
    const load = new OfferedLoad(chain, transactions);
    const seen = await watched(chain, async () => {
      await load.send({ txPerSec, seconds: count / txPerSec });
      await drained(chain);
    });
    const finalMs = await finalTimes(seen, transactions);
    // One that never became final counts as the slowest.
    const waits = load.dueMs
      .map((dueMs, place) => (finalMs.get(place) ?? Number.POSITIVE_INFINITY) - dueMs)
      .slice(uncounted);
    if (load.dueMs.length < count || !Number.isFinite(quantile(waits, 0.99))) {
      throw new Error(
        `of ${count - uncounted} transactions ${waits.filter(Number.isFinite).length} became final; ${load.dueMs.length} of ${count} were sent, ${load.refused} refused`,
      );
    }
    return {
      finality50: quantile(waits, 0.5),
      finality99: quantile(waits, 0.99),
      loadMemory: seen.mostMiB,
    };
  });
}

async function measureThroughput(run: TrialRun): Promise<Readonly<Record<string, number>>> {
  const { contender, validators } = run;
  const seconds = RAMP_SECONDS + run.seconds;
  return await withChain(contender, { validators, blockMs: 1_000 }, SETTLE_MS, async (chain) => {
    const transactions = await chain.transactions(contender.mostTxPerSec * seconds);
    const load = new OfferedLoad(chain, transactions);
    const startMs = performance.now() + RAMP_SECONDS * 1_000;
    const { blocksMs } = await watched(chain, () =>
      load.send({ txPerSec: Number.POSITIVE_INFINITY, seconds }),
    );
    const [first, ...rest] = [...blocksMs].filter(([, atMs]) => atMs >= startMs);
    const last = rest.at(-1);
    if (first === undefined || last === undefined) {
      throw new Error("there are no two blocks to measure between");
    }
    let final = 0;
    for (const [height] of rest) final += (await transactions.placesIn(height)).length;
    return { throughput: final / ((last[1] - first[1]) / 1_000) };
  });
}

export const PAYMENT_TRIALS: readonly Trial[] = [
  {
    name: "finality",
    validators: [4, 16],
    figures: {
      finality50: {
        what: "from sending a transaction to its finality, median",
        unit: "ms",
        ratioTarget: 0.5,
      },
      finality99: {
        what: "the same, 99th percentile",
        unit: "ms",
        ratioTarget: 0.5,
      },
      loadMemory: {
        what: "resident memory of the largest node under that load",
        unit: "MiB",
        targets: { 4: 250 },
      },
    },
    measure: measureFinality,
  },
  {
    name: "throughput",
    validators: [4, 16],
    figures: {
      throughput: {
        what: "final transactions a second, as many as it takes",
        unit: "tx/s",
        isMoreBetter: true,
        ratioTarget: { 4: 0.8, 16: 1, 50: 1.2 },
      },
    },
    measure: measureThroughput,
  },
];
