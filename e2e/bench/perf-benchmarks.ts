// The perf benchmarks: our network and CometBFT's in turn. Those that one command measures share the capacity that
// was found. docs/benchmarks/method.md describes the loads.

import { type Benchmark, type Say, type Selection, type SmallRun } from "./benchmark.ts";
import type { Chain, Contender } from "./comparison/chain.ts";
import { IDLE_TRIAL } from "./comparison/empty-blocks.ts";
import { FINALITY_TRIAL, OVERLOAD_TRIAL, THROUGHPUT_TRIAL } from "./comparison/payments.ts";
import { sampleKey } from "./comparison/samples.ts";
import type { Trial } from "./comparison/trial.ts";
import {
  DEFAULT_SECONDS,
  type Extent,
  repeatsOf,
  TrialRunner,
  type TrialRunnerOptions,
} from "./comparison/trial-runner.ts";

/** Enough for two blocks. */
const MIN_SECONDS = 4;
const LIGHT_TX_PER_SEC = 40;
const SMALL: Extent = { validators: [4], seconds: 6, repeats: 1, coins: 1_000 };

export interface PerfBenchmark extends Benchmark {
  /** The rows of `npm run bench`. */
  readonly trials: readonly Trial[];
}

/** The first trial runs again on our network alone, with a fault. */
interface PlantedFault extends Pick<TrialRunnerOptions, "earlier" | "withFault"> {
  readonly fault: string;
  /** The figure that must then miss its target. */
  readonly figure: string;
  /** Replaces the window of each point that the sweeps found. */
  readonly window?: number;
}

let runner: TrialRunner | undefined;
let smallRunner: TrialRunner | undefined;

async function small(trials: readonly Trial[], planted: PlantedFault): Promise<SmallRun> {
  smallRunner ??= new TrialRunner();
  const run = await smallRunner.run(trials, SMALL);
  const theirs = Object.entries(run.samples ?? {}).filter(([key]) => key.endsWith("/cometbft"));
  const earlier = { ...Object.fromEntries(theirs), ...planted.earlier };
  const earlierPoints = (run.points ?? []).map((one) => ({
    ...one,
    window: planted.window ?? one.window,
  }));
  const faultyRunner = new TrialRunner({ ...planted, earlier, earlierPoints, isOursAlone: true });
  const { figures } = await faultyRunner.run(trials.slice(0, 1), SMALL);
  const figure = figures.find(({ name }) => name === `4 validators: ${planted.figure}`);
  if (figure === undefined) throw new Error(`there is no figure "${planted.figure}"`);
  return { ...run, control: { fault: planted.fault, figure } };
}

const measuring = (trials: readonly Trial[], planted: PlantedFault) => ({
  trials,
  small: () => small(trials, planted),
  measure(_say: Say, scale: number, { validators, repeats }: Selection = {}) {
    runner ??= new TrialRunner();
    return runner.run(trials, {
      validators,
      repeats: repeats ?? (scale < 1 ? Math.ceil(repeatsOf(trials) * scale) : undefined),
      seconds: Math.max(MIN_SECONDS, Math.round(DEFAULT_SECONDS * scale)),
    });
  },
});

/** Calls `plant` for each network, and changes the network by what it returns. */
const changing =
  (plant: (chain: Chain) => Partial<Chain>) =>
  (ours: Contender): Contender => ({
    ...ours,
    async create(conditions) {
      const chain = await ours.create(conditions);
      return { ...chain, ...plant(chain) };
    },
  });

/** Half of the validators freeze as the load begins: the timer fires once its payments are signed. */
const frozenFor = (seconds: number): Omit<PlantedFault, "figure"> => ({
  fault: `two of four validators frozen for ${seconds} s`,
  earlier: { [sampleKey("capacity", 4, "ours")]: [LIGHT_TX_PER_SEC] },
  withFault: changing((chain) => ({
    async transactions(coins) {
      const transactions = await chain.transactions(coins);
      const signal = (name: NodeJS.Signals): void => {
        for (const node of chain.nodes.slice(2)) node.signal(name);
      };
      setTimeout(() => {
        signal("SIGSTOP");
        setTimeout(signal, seconds * 1_000, "SIGCONT");
      });
      return transactions;
    },
  })),
});

const LEAK = "--import=data:text/javascript,globalThis.leak=Buffer.alloc(2**26,1)";

export const PERF_BENCHMARKS: readonly PerfBenchmark[] = [
  {
    name: "perf.throughput",
    target:
      "with equal work, peaks of 1.0, 1.25 and 1.5 times CometBFT's at 4, 16 and 50 validators; at 50, twice its highest rate with a median finality under 5 s",
    what: "finality against the payments a second, and the peak that is sustained, beside CometBFT with the same ledger",
    ...measuring([THROUGHPUT_TRIAL], {
      fault: "one payment in each block",
      figure: "peak against CometBFT's",
      window: 1,
    }),
  },
  {
    name: "perf.overload",
    target:
      "90 % of the capacity becomes final; 99 % of the admitted within 4 blocks, and all in the end; no gap above 3 s, or 6 s at 50; under 300 MB",
    what: "4, 16 and 50 validators that are offered ten times their capacity for 60 s",
    ...measuring([OVERLOAD_TRIAL], { ...frozenFor(6), figure: "longest gap" }),
  },
  {
    name: "perf.finality",
    target: "a median of at most 2 block intervals, and at most 0.5 times CometBFT's",
    what: "from sending a payment to its finality at half of our capacity, with 4, 16 and 50 validators",
    ...measuring([FINALITY_TRIAL], { ...frozenFor(10), figure: "median against CometBFT's" }),
  },
  {
    name: "perf.cpu",
    target: "at most 0.3 times CometBFT's at 4, 16 and 50 validators; idle memory does not rise",
    what: "CPU time for an empty block each second, beside CometBFT with its kvstore",
    ...measuring([IDLE_TRIAL], {
      fault: "a leak of 64 MiB",
      figure: "memory of a node",
      withFault: (ours) => ({
        ...ours,
        create: (conditions) => ours.create({ ...conditions, nodeFlags: [LEAK] }),
      }),
    }),
  },
];
