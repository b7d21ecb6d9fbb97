// The trials with failures: what a dead leader costs, how soon a killed validator signs again, and how long many
// processes take from their start to a running chain.

import { blocksOf, type Chain, type Conditions, reach, until } from "./chain.ts";
import { median } from "./median.ts";
import { OfferedLoad } from "./offered-load.ts";
import type { Quantity, Trial, TrialRun } from "./trial.ts";
import { withChain } from "./with-chain.ts";

const SETTLE_MS = 5_000;
const WAIT_MS = 120_000;
const START_MS = 600_000;
/** Blocks that a validator misses before it is started again. */
const MISSED = 10;
const TX_PER_SEC = 200;
const CHAINS = 5_000;

/**
 * Freezes each validator but the first until it has missed a turn as leader. Returns how much longer such a height
 * takes than the others.
 */
async function extraOf(chain: Chain, validators: number): Promise<number> {
  const from = (await chain.height()) + 1;
  /** When the first node had each block, from the height `from` on. */
  const seenMs: number[] = [];
  const advance = async (blocks: number): Promise<void> => {
    for (let block = 0; block < blocks; block++) {
      await reach(chain, from + seenMs.length, WAIT_MS);
      seenMs.push(performance.now());
    }
  };
  for (const node of chain.nodes.slice(1)) {
    node.signal("SIGSTOP");
    // By then each validator has led.
    await advance(validators + 1);
    node.signal("SIGCONT");
    await advance(validators - 1);
  }
  const blocks = await blocksOf(chain, from + 1, from + seenMs.length - 1);
  const intervalsMs = (isLate: boolean): readonly number[] =>
    blocks.flatMap(({ round }, index) =>
      round > 0 === isLate ? (seenMs[index + 1] ?? 0) - (seenMs[index] ?? 0) : [],
    );
  if (intervalsMs(true).length === 0) throw new Error("no leader was missing");
  return median(intervalsMs(true)) - median(intervalsMs(false));
}

const deadLeader = async (
  { contender, validators }: TrialRun,
  conditions: Omit<Conditions, "validators">,
): Promise<number> =>
  await withChain(contender, { validators, ...conditions }, SETTLE_MS, (chain) =>
    extraOf(chain, validators),
  );

/** Each validator but the first is killed once; returns the median of their times. */
async function restartSeconds(run: TrialRun): Promise<number> {
  const { contender, validators } = run;
  return await withChain(contender, { validators, blockMs: 1_000 }, SETTLE_MS, async (chain) => {
    const victims = chain.nodes.slice(1, 4);
    const seconds = victims.length * 60;
    const load = new OfferedLoad(chain.rpcUrls.slice(0, 1), await chain.transactions(CHAINS));
    load.prepare(seconds * TX_PER_SEC);
    const sending = load.send({ mode: "even", txPerSec: TX_PER_SEC, seconds });
    const tookSec: number[] = [];
    for (const node of victims) {
      await node.end("SIGKILL");
      const killedAt = await chain.height();
      await reach(chain, killedAt + MISSED, WAIT_MS);
      const startMs = performance.now();
      node.start();
      // It may have signed one height above the others' head before it was killed.
      await until("its signature", WAIT_MS, () => node.hasSigned(killedAt + 1));
      tookSec.push((performance.now() - startMs) / 1_000);
    }
    load.stop();
    await sending;
    return median(tookSec);
  });
}

async function startSeconds({ contender, validators }: TrialRun, blockMs?: number) {
  const conditions = blockMs === undefined ? { validators } : { validators, blockMs };
  const chain = await contender.create(conditions);
  try {
    const startMs = performance.now();
    for (const node of chain.nodes) node.start();
    await reach(chain, 10, START_MS);
    return (performance.now() - startMs) / 1_000;
  } finally {
    await chain.remove();
  }
}

/** A trial with one quantity, which has the trial's name. */
const single = (
  name: string,
  validators: number,
  quantity: Quantity,
  measure: (run: TrialRun) => Promise<number>,
): Trial => ({
  name,
  validators: [validators],
  quantities: { [name]: quantity },
  measure: async (run) => ({ [name]: await measure(run) }),
});

export const FAILURE_TRIALS: readonly Trial[] = [
  single("dead-leader", 4, { what: "frozen leader, equal timeouts", unit: "ms" }, (run) =>
    deadLeader(run, { blockMs: 1_000, areTimeoutsAlike: true }),
  ),
  single("dead-leader-defaults", 4, { what: "frozen leader, defaults", unit: "ms" }, (run) =>
    deadLeader(run, {}),
  ),
  single("restart", 4, { what: "from restart to signing", unit: "s" }, restartSeconds),
  single("start", 50, { what: "start to height 10, no pauses", unit: "s" }, (run) =>
    startSeconds(run, 0),
  ),
  single("start-defaults", 50, { what: "start to height 10, defaults", unit: "s" }, startSeconds),
];
