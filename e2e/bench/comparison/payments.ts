// The trials with payments: the most that a network sustains, how ours behaves when it is offered ten times as much,
// and how long a payment takes at half of it.

import { BLOCK_MS, rampSecondsOf } from "./capacities.ts";
import { chainsFor } from "./chain.ts";
import { type MeasuredLoad, measureLoad } from "./measured-load.ts";
import { OfferedLoad } from "./offered-load.ts";
import type { Trial, TrialRun, Values } from "./trial.ts";
import { withChain } from "./with-chain.ts";

const SIZES = [4, 16, 50];
/** The flood, as a multiple of the capacity. */
const OVERLOAD = 10;
/** Our least time between two heights with payments, up to `MAX_FAST_VALIDATORS`; above them it is a second. */
const SHORT_PAUSE_MS = 50;
const MAX_FAST_VALIDATORS = 31;

async function measureThroughput(run: TrialRun): Promise<Values> {
  const { txPerSec, window, checksPerTx } = await run.capacities.of(run);
  return { payments: txPerSec, paymentsWindow: window, paymentCpu: checksPerTx };
}

async function measureKvstore(run: TrialRun): Promise<Values> {
  const { txPerSec, window } = await run.capacities.of(run);
  return { throughput: txPerSec, throughputWindow: window };
}

/** It lasts twice as long as the other trials, and has no ramp: the start of a flood is part of it. */
async function measureOverload(run: TrialRun): Promise<Values> {
  const { contender, validators } = run;
  const capacity = await run.capacities.ours(validators, run.seconds);
  const seconds = 2 * run.seconds;
  return await withChain(contender, { validators, blockMs: BLOCK_MS }, 0, async (chain) => {
    const chains = chainsFor(validators);
    const load = new OfferedLoad(chain.rpcUrls, await chain.transactions(chains));
    load.prepare(chains + contender.mostTxPerSec(validators) * seconds);
    const offer = { mode: "flood", txPerSec: OVERLOAD * capacity, seconds } as const;
    const found = await measureLoad(chain, load, { ...offer, rampSeconds: 0 });
    return {
      overloadOffered: found.offeredPerSec / capacity,
      overloadFinal: (100 * found.finalPerSec) / capacity,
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
    const rampSeconds = rampSecondsOf(validators);
    const count = txPerSec * (rampSeconds + seconds);
    const chains = Math.min(count, chainsFor(validators));
    const load = new OfferedLoad(chain.rpcUrls, await chain.transactions(chains));
    load.prepare(count);
    return await measureLoad(chain, load, { mode: "even", txPerSec, seconds, rampSeconds });
  });
}

/** CometBFT runs with a pause of a second after each block and with ours. The better of the two counts. */
async function measureFinality(run: TrialRun): Promise<Values> {
  const { contender, validators, seconds } = run;
  const txPerSec = run.txPerSec ?? Math.round((await run.capacities.ours(validators, seconds)) / 2);
  const paced = await atEvenRate(run, txPerSec, BLOCK_MS);
  const hasChoice = contender.name === "cometbft" && validators <= MAX_FAST_VALIDATORS;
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
  figures: {
    payments: {
      what: "final payments a second, the most that is sustained; like for like",
      unit: "tx/s",
      isMoreBetter: true,
      ratioTarget: { 4: 1.1, 16: 1.4, 50: 2 },
    },
    paymentsWindow: { what: "payments sent and not yet final at that rate", unit: "tx" },
    paymentCpu: {
      what: "CPU time of a validator for a payment at that rate; like for like",
      unit: "signature checks",
      targets: 3,
    },
  },
  measure: measureThroughput,
};

export const KVSTORE_TRIAL: Trial = {
  name: "throughput-kvstore",
  validators: SIZES,
  peer: "kvstore",
  figures: {
    throughput: {
      what: "our final payments a second, beside the kvstore's unverified transactions",
      unit: "tx/s",
      isMoreBetter: true,
    },
    throughputWindow: { what: "transactions sent and not yet final at that rate", unit: "tx" },
  },
  measure: measureKvstore,
};

export const OVERLOAD_TRIAL: Trial = {
  name: "overload",
  validators: SIZES,
  peer: "none",
  figures: {
    overloadOffered: { what: "a flood: calls sent, as a multiple of our capacity", unit: "×" },
    overloadFinal: {
      what: "final during the flood, as a share of our capacity",
      unit: "%",
      isMoreBetter: true,
      targets: 90,
    },
    overloadBlocks: {
      what: "from admission to finality during the flood, 99th percentile",
      unit: "blocks",
      targets: 4,
    },
    overloadGap: {
      what: "longest time without a block during the flood",
      unit: "s",
      targets: { 4: 3, 16: 3, 50: 6 },
    },
    overloadLost: {
      what: "admitted during the flood and never final, in the worst run",
      unit: "tx",
      targets: 0,
      isWorstCounted: true,
    },
    overloadMemory: {
      what: "peak resident memory of the largest node during the flood",
      unit: "MB",
      targets: 300,
    },
  },
  measure: measureOverload,
};

export const FINALITY_TRIAL: Trial = {
  name: "finality",
  validators: SIZES,
  peer: "ledger",
  figures: {
    finalityRate: {
      what: "an even rate, half of our capacity as measured until then; like for like",
      unit: "tx/s",
    },
    finalityMedian: {
      what: "from sending a payment to its finality at that rate, median; like for like",
      unit: "ms",
      ratioTarget: 0.5,
    },
    finalityTail: { what: "the same, 99th percentile", unit: "ms" },
    finalityPaced: { what: "the median if CometBFT pauses a second after each block", unit: "ms" },
    finalityIntervals: {
      what: "the median in block intervals of the same run",
      unit: "blocks",
      targets: 2,
    },
    finalityMemory: { what: "peak resident memory of the largest node at that rate", unit: "MB" },
  },
  measure: measureFinality,
};
