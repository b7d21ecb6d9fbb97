// consensus.processes: the row of net.faults that kills and freezes up to 31 daemons, and view changes among 50. There,
// one leader at a time is frozen as its height comes up, and is thawed once the others have decided that height. So each
// view change is the first under its leader, which no node yet knows to be absent. `--validators 50` runs only that.

import { quantile } from "@timecoin/runtime/pure/quantile";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import {
  type Fault,
  runTrial,
  type Trial,
  type TrialPlan,
  WAIT_MS,
} from "../../tools/processes/faults/trial.ts";
import type { LocalNode } from "../../tools/processes/local-network.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { atLeast, below, exactly, figure, timed } from "../figure.ts";
import { PROCESSES_ROW, SETTLED_HEIGHT, viewChangesIn } from "./fault-plans.ts";
import { runRows } from "./faults-benchmark.ts";

interface Freezes {
  readonly validators: number;
  readonly intervalMs: number;
  readonly settledHeight: number;
  /** The view changes to time. */
  readonly count: number;
  /** For a control: another node is frozen instead. */
  readonly sparesLeader?: boolean;
}

interface ConsensusInfo {
  readonly height: number;
  readonly round: number;
  readonly leader: string;
  readonly validators: readonly { readonly publicKey: string; readonly nodeId: string }[];
}

/** The pace is that of stress.fifty. */
const FIFTY: Freezes = {
  validators: 50,
  intervalMs: 2_000,
  settledHeight: SETTLED_HEIGHT,
  count: 11,
};
const POLL_MS = 50;

/** Waits for the next block, and returns the height after it with the position of its first leader. */
async function nextTurn({ network }: Trial): Promise<{ height: number; leader: number }> {
  const ids = network.nodes.map((node) => network.nodeIdOf(node));
  const witness = network.node(0);
  const before = await witness.height();
  const poll = async () => {
    if ((await witness.height()) === before) return { waiting: `height ${before}` };
    const { height, round, leader, validators } =
      await witness.rpc<ConsensusInfo>("getconsensusinfo");
    const { nodeId = "" } = validators.find(({ publicKey }) => publicKey === leader) ?? {};
    return round === 0
      ? { done: { height, leader: ids.indexOf(nodeId) } }
      : { waiting: `round ${round}` };
  };
  return await waitFor("the next leader", WAIT_MS, poll, POLL_MS);
}

/** Returns the height if its first round failed. The leader may have finished that round before the signal came. */
async function freezeForTurn(trial: Trial, { validators, sparesLeader = false }: Freezes) {
  const { height, leader } = await nextTurn(trial);
  const after = (offset: number): LocalNode => trial.network.node((leader + offset) % validators);
  const [victim, witness] = [after(sparesLeader ? 2 : 0), after(1)];
  await trial.without([victim], async () => {
    victim.signal("SIGSTOP");
    await witness.waitForHeight(height, WAIT_MS);
    victim.signal("SIGCONT");
    await victim.waitForSignature(height, WAIT_MS);
  });
  const block = await witness.rpc<{ certificate: { round: number } }>("getblock", [height]);
  trial.say(`height ${height} was decided in round ${block.certificate.round}`);
  return block.certificate.round > 0 ? height : undefined;
}

function planOf(freezes: Freezes): TrialPlan {
  const { validators, intervalMs, settledHeight, count } = freezes;
  const pace = { minBlockMs: intervalMs, emptyBlockIntervalMs: intervalMs };
  const heights = new Set<number>();
  const fault: Fault = {
    name: "frozen for one height",
    async inject(trial) {
      const height = await freezeForTurn(trial, freezes);
      if (height !== undefined) heights.add(height);
    },
  };
  return {
    network: { validators, ...pace, logLevel: "debug", entry: compiledDaemon() },
    settledHeight,
    paymentPauseMs: intervalMs,
    *faults() {
      for (let tries = 0; heights.size < count && tries < 2 * count; tries++) yield fault;
    },
    inspect(trial) {
      for (const { height, round, tookMs } of viewChangesIn(trial))
        if (round === 0 && heights.has(height)) trial.time("viewChangeMs", tookMs);
    },
  };
}

async function frozenLeaders(freezes: Freezes, say: Say) {
  const { timings, forks, lost, failedChecks } = await runTrial(planOf(freezes), say);
  const timesMs = timings.map(({ value }) => value);
  say(`view changes in ms: ${timesMs.join(", ")}`);
  const size = `${freezes.validators} validators`;
  return [
    figure(`${size}: frozen leaders replaced`, timesMs.length, atLeast(freezes.count)),
    timed(`${size}: median view change`, quantile(timesMs, 0.5), below(1_000), "ms"),
    timed(`${size}: slowest view change`, quantile(timesMs, 1), undefined, "ms"),
    figure(`${size}: failed checks`, forks + lost + failedChecks.length, exactly(0)),
  ] as const;
}

export const PROCESSES_BENCHMARK: Benchmark = {
  name: PROCESSES_ROW.name,
  target:
    "no fork or lost payment; restarts under 10 s; view changes under 1 s, with 50 in the median",
  what: "4 to 31 daemons that are killed and frozen, and frozen leaders among 50",
  async measure(say, scale, { validators } = {}) {
    const plans = PROCESSES_ROW.plans(scale).filter(
      ({ network }) => validators?.includes(network.validators) ?? true,
    );
    const row =
      plans.length > 0 ? await runRows([PROCESSES_ROW], () => plans, say) : { figures: [] };
    // A smaller scale leaves out the largest networks, unless they are named.
    if (!(validators?.includes(FIFTY.validators) ?? scale === 1)) return row;
    const fifty = await frozenLeaders({ ...FIFTY, count: Math.ceil(FIFTY.count * scale) }, say);
    return { ...row, figures: [...row.figures, ...fifty] };
  },
  async small(say) {
    const four = { validators: 4, intervalMs: 500, settledHeight: 3, count: 3 };
    const row = await runRows([PROCESSES_ROW], ({ small }) => [small], say);
    const [replaced] = await frozenLeaders({ ...four, sparesLeader: true }, say);
    return {
      figures: [...row.figures, ...(await frozenLeaders(four, say))],
      control: { fault: "frozen nodes that do not lead", figure: replaced },
    };
  },
};
