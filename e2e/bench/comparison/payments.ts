// The trials with payments: the most that a network sustains, how ours behaves when it is offered ten times as much,
// and how long a payment takes at half of it.

import { availableParallelism } from "node:os";
import { FAST_VALIDATORS } from "@timecoin/protocol/types/limits";
import { atLeast, atMost, below, exactly } from "../figure.ts";
import { BLOCK_MS, windowCoinsFor } from "./capacities.ts";
import { chainsFor } from "./chain.ts";
import { type MeasuredLoad, measureLoad } from "./measured-load.ts";
import { OfferedLoad } from "./offered-load.ts";
import { EQUAL_WORK, SETTING_NAMES, SHORT_PAUSE_MS } from "./settings.ts";
import type { Trial, TrialRun, Values } from "./trial.ts";
import { withChain } from "./with-chain.ts";

export const SIZES = [4, 16, 50];
/** The flood, as a multiple of the capacity. */
const OVERLOAD = 10;
/** Of a run's seconds. Several shorter pairs show the spread better than fewer long ones. */
const PEAK_SHARE = 2 / 3;
/** Of a run's seconds. A new process needs several seconds of load until its code is optimized and its caches are filled. */
const WARM_UP_SHARE = 1 / 2;

async function measureThroughput(run: TrialRun): Promise<Values> {
  const shorter = { ...run, seconds: PEAK_SHARE * run.seconds };
  const peak = await run.capacities.peak(shorter, EQUAL_WORK[run.contender.name]);
  return {
    payments: peak.txPerSec,
    paymentsWindow: peak.window,
    paymentsMedian: peak.medianMs / 1_000,
    paymentCpuUs: peak.cpuUs,
  };
}

/**
 * It lasts twice as long as the other trials, and has no ramp: the start of a flood is part of it. The flooding client
 * takes CPU time from the nodes, so the capacity is lowered by the share that they lose to it. A machine's speed
 * drifts, so each run measures the capacity again.
 */
async function measureOverload(run: TrialRun): Promise<Values> {
  const { contender, validators } = run;
  const coins = chainsFor(validators);
  const capacity = await run.capacities.peak(run, ["defaults"]);
  const seconds = 2 * run.seconds;
  return await withChain(contender, { validators, blockMs: BLOCK_MS }, 0, async (chain) => {
    const load = new OfferedLoad(chain.rpcUrls, await chain.transactions(coins));
    load.prepare(coins + contender.mostTxPerSec(validators) * seconds);
    const offer = { mode: "flood", txPerSec: OVERLOAD * capacity.txPerSec, seconds } as const;
    const found = await measureLoad(chain, load, { ...offer, rampSeconds: 0 });
    const cores = availableParallelism();
    const leftShare = Math.min(1, (cores - found.clientCores) / (cores - capacity.clientCores));
    return {
      overloadCapacity: capacity.txPerSec,
      capacityClient: capacity.clientCores,
      overloadOffered: found.offeredPerSec / capacity.txPerSec,
      overloadClient: found.clientCores,
      overloadFinal: (100 * found.finalPerSec) / capacity.txPerSec,
      overloadAllowed: (100 * found.finalPerSec) / (leftShare * capacity.txPerSec),
      overloadBlocks: found.blocksWaited.p99,
      overloadGap: found.longestGapMs / 1_000,
      overloadLost: found.lost,
      overloadMemory: found.peakMB,
    };
  });
}

function atEvenRate(run: TrialRun, txPerSec: number, pauseMs: number): Promise<MeasuredLoad> {
  const { contender, validators, seconds } = run;
  return withChain(contender, { validators, blockMs: BLOCK_MS, pauseMs }, 0, async (chain) => {
    const rampSeconds = Math.ceil(WARM_UP_SHARE * seconds);
    const count = txPerSec * (rampSeconds + seconds);
    const chains = Math.min(count, chainsFor(validators));
    const load = new OfferedLoad(chain.rpcUrls, await chain.transactions(chains));
    load.prepare(count);
    return await measureLoad(chain, load, { mode: "even", txPerSec, seconds, rampSeconds });
  });
}

/** CometBFT runs with a pause of a second after each block and with ours. The better of the two counts. */
async function measureFinality(run: TrialRun): Promise<Values> {
  const { contender, validators } = run;
  const capacity =
    run.txPerSec === undefined ? await run.capacities.ours(run, run.pair) : 2 * run.txPerSec;
  const txPerSec = Math.round(capacity / 2);
  const paced = await atEvenRate(run, txPerSec, BLOCK_MS);
  const hasChoice = contender.name === "cometbft" && validators <= FAST_VALIDATORS;
  const short = hasChoice ? await atEvenRate(run, txPerSec, SHORT_PAUSE_MS) : paced;
  const { finalityMs, intervalMs, peakMB } =
    short.finalityMs.p50 < paced.finalityMs.p50 ? short : paced;
  return {
    finalityRate: txPerSec,
    finalityMedian: finalityMs.p50,
    finalityTail: finalityMs.p99,
    finalityPaced: paced.finalityMs.p50,
    finalityIntervals: finalityMs.p50 / intervalMs,
    finalityMemory: peakMB,
  };
}

export const THROUGHPUT_TRIAL: Trial = {
  name: "throughput",
  validators: SIZES,
  peer: "ledger",
  repeats: 2,
  minutes: { 4: 12, 16: 13, 50: 24 },
  sweeps: SETTING_NAMES,
  quantities: {
    payments: {
      what: "peak with equal work",
      ratio: {
        what: "peak against CometBFT's",
        target: { 4: atLeast(1.1), 16: atLeast(1.5), 50: atLeast(1.7) },
      },
    },
    paymentsMedian: { what: "median finality at the peak", unit: "s" },
    paymentCpuUs: { what: "CPU for a payment at the peak", unit: "µs" },
    paymentsWindow: {
      what: "window of the peak",
      // A best window that takes all coins of the load might have been larger.
      theirs: {
        what: "CometBFT's window",
        target: Object.fromEntries(SIZES.map((size) => [size, below(windowCoinsFor(size))])),
      },
    },
  },
  measure: measureThroughput,
};

export const OVERLOAD_TRIAL: Trial = {
  name: "overload",
  // Ten is the smallest set that relays its votes.
  validators: [4, 10, 16, 50],
  peer: "none",
  quantities: {
    overloadCapacity: { what: "capacity" },
    overloadOffered: { what: "calls sent, against capacity" },
    capacityClient: { what: "cores of the client at capacity" },
    overloadClient: { what: "cores of the client in the flood" },
    overloadFinal: { what: "final, of capacity", unit: "%" },
    overloadAllowed: {
      what: "final, of the capacity that the client leaves",
      unit: "%",
      target: atLeast(85),
    },
    overloadBlocks: { what: "blocks until final, p99", target: atMost(4) },
    overloadGap: {
      what: "longest gap",
      unit: "s",
      target: { 4: atMost(3), 10: atMost(3), 16: atMost(3), 50: atMost(6) },
    },
    overloadLost: { what: "lost payments", target: exactly(0), isFailureCount: true },
    overloadMemory: { what: "peak memory", unit: "MB", target: atMost(300) },
  },
  measure: measureOverload,
};

export const FINALITY_TRIAL: Trial = {
  name: "finality",
  validators: SIZES,
  peer: "ledger",
  quantities: {
    finalityRate: { what: "payments a second" },
    finalityMedian: {
      what: "median",
      unit: "ms",
      ratio: { what: "median against CometBFT's", target: atMost(0.5) },
    },
    finalityTail: {
      what: "p99",
      unit: "ms",
      ratio: { what: "p99 against CometBFT's", target: below(1) },
    },
    finalityIntervals: { what: "median in block intervals", target: atMost(2) },
  },
  measure: measureFinality,
};
