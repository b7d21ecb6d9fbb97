// consensus.processes: the row of net.faults that kills and freezes up to 31 daemons, and view changes among 4 to 50
// while payments arrive. One leader at a time freezes or withholds its block as its height comes up, and recovers once
// the others have decided that height. `--validators` chooses the sizes.

import { readFileSync } from "node:fs";
import { adminUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { callAdmin } from "@timecoin/sdk/client/admin-client";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import {
  type Fault,
  runTrial,
  type Trial,
  type TrialPlan,
  WAIT_MS,
} from "../../harness/processes/faults/trial.ts";
import type { LocalNode } from "../../harness/processes/local-network.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { atLeast, below, exactly, type Figure, figure, timed } from "../figure.ts";
import { PROCESSES_ROW, SETTLED_HEIGHT, viewChangesIn } from "./fault-plans.ts";
import { runRows } from "./faults-benchmark.ts";

const KINDS = ["frozen", "withholding"] as const;
type Kind = (typeof KINDS)[number];

interface LeaderFaults {
  readonly validators: number;
  readonly intervalMs: number;
  readonly settledHeight: number;
  /** The view changes to time, for each kind of fault. */
  readonly count: number;
}

interface ConsensusInfo {
  readonly height: number;
  readonly round: number;
  readonly leader: string;
  readonly validators: readonly { readonly publicKey: string; readonly nodeId: string }[];
}

/** Larger sets need more CPU time for a block. The pace of 50 is that of stress.fifty. */
const SIZES = [
  { validators: 4, intervalMs: 500 },
  { validators: 7, intervalMs: 1_000 },
  { validators: 15, intervalMs: 1_000 },
  { validators: 31, intervalMs: 2_000 },
  { validators: 50, intervalMs: 2_000 },
] as const;
const VIEW_CHANGES = 11;
/** Each account pays in almost every block. From eight payments a block on, nodes treat the chain as busy. */
const ACCOUNTS = 12;
const PAYMENT_PAUSE_MS = 50;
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

/** Starts a fault, and returns the function that ends it. */
async function begin(kind: Kind, { network }: Trial, node: LocalNode): Promise<() => unknown> {
  if (kind === "frozen") {
    node.signal("SIGSTOP");
    return () => node.signal("SIGCONT");
  }
  const token = readFileSync(network.paths.adminToken(node.plan.name), "utf8").trim();
  const access = { url: adminUrlOf(node.plan), nodeId: network.nodeIdOf(node), token };
  const path = "/faults/withhold";
  const body = { ttlMs: WAIT_MS, byzantine: { behaviour: "Withhold" } };
  await callAdmin(access, { method: "PUT", path, body });
  return () => callAdmin(access, { method: "DELETE", path });
}

/** Returns the height if its first round failed. The leader may have finished that round before the fault began. */
async function failTurn(kind: Kind, trial: Trial, faults: LeaderFaults) {
  const { validators } = faults;
  const { height, leader } = await nextTurn(trial);
  const after = (offset: number): LocalNode => trial.network.node((leader + offset) % validators);
  const [victim, witness] = [after(0), after(1)];
  await trial.without([victim], async () => {
    const end = await begin(kind, trial, victim);
    await witness.waitForHeight(height, WAIT_MS);
    await end();
    await victim.waitForSignature(height, WAIT_MS);
  });
  const block = await witness.rpc<{ certificate: { round: number } }>("getblock", [height]);
  trial.say(`height ${height} was decided in round ${block.certificate.round}`);
  return block.certificate.round > 0 ? height : undefined;
}

interface Replacements {
  readonly faults: LeaderFaults;
  readonly timesMs: Readonly<Record<Kind, readonly number[]>>;
  readonly failedChecks: number;
}

async function replaceLeaders(faults: LeaderFaults, say: Say): Promise<Replacements> {
  const { validators, intervalMs, settledHeight, count } = faults;
  const chain = { minBlockMs: intervalMs, emptyBlockIntervalMs: intervalMs, faultInjection: true };
  const heights = { frozen: new Set<number>(), withholding: new Set<number>() };
  const timesMs: Record<Kind, number[]> = { frozen: [], withholding: [] };
  const faultOf = (kind: Kind): Fault => ({
    name: `${kind} for one height`,
    async inject(trial) {
      const height = await failTurn(kind, trial, faults);
      if (height !== undefined) heights[kind].add(height);
    },
  });
  const plan: TrialPlan = {
    network: {
      validators,
      ...chain,
      accounts: ACCOUNTS,
      logLevel: "debug",
      entry: compiledDaemon(),
    },
    settledHeight,
    paymentPauseMs: PAYMENT_PAUSE_MS,
    // The kinds alternate, because nodes wait less for a leader that has often been slow.
    *faults() {
      for (let tries = 0; tries < 2 * count; tries++)
        yield* KINDS.filter((kind) => heights[kind].size < count).map(faultOf);
    },
    inspect(trial) {
      for (const { height, round, tookMs } of viewChangesIn(trial))
        for (const kind of KINDS)
          if (round === 0 && heights[kind].has(height)) timesMs[kind].push(tookMs);
    },
  };
  const { forks, lost, failedChecks } = await runTrial(plan, say);
  for (const kind of KINDS) say(`${kind} leaders, in ms: ${timesMs[kind].join(", ")}`);
  return { faults, timesMs, failedChecks: forks + lost + failedChecks.length };
}

function replacedFigure({ faults, timesMs }: Replacements): Figure {
  const name = `${faults.validators} validators: leaders replaced`;
  return figure(name, Object.values(timesMs).flat().length, atLeast(KINDS.length * faults.count));
}

function figuresOf(sizes: readonly Replacements[]): readonly Figure[] {
  const median = (name: string, kind: Kind, among: readonly Replacements[]): Figure => {
    const worstMs = Math.max(...among.map(({ timesMs }) => quantile(timesMs[kind], 0.5)));
    return timed(`${name}, ${kind} leader`, worstMs, below(1_000), "ms");
  };
  const ofSizes = sizes.flatMap((one) => {
    const size = `${one.faults.validators} validators`;
    const slowestMs = quantile(Object.values(one.timesMs).flat(), 1);
    return [
      replacedFigure(one),
      ...KINDS.map((kind) => median(`${size}: median`, kind, [one])),
      timed(`${size}: slowest view change`, slowestMs, undefined, "ms"),
      figure(`${size}: failed checks`, one.failedChecks, exactly(0)),
    ];
  });
  if (sizes.length < SIZES.length) return ofSizes;
  return [...KINDS.map((kind) => median("median view change", kind, sizes)), ...ofSizes];
}

export const PROCESSES_BENCHMARK: Benchmark = {
  name: PROCESSES_ROW.name,
  target:
    "no fork or lost payment; restarts under 10 s; at each size, a frozen or withholding leader is replaced in a median of under 1 s",
  what: "4 to 31 daemons that are killed and frozen, and faulty leaders among 4 to 50 with payments in every block",
  async measure(say, scale, { validators } = {}) {
    const plans = PROCESSES_ROW.plans(scale).filter(
      ({ network }) => validators?.includes(network.validators) ?? true,
    );
    const row =
      plans.length > 0 ? await runRows([PROCESSES_ROW], () => plans, say) : { figures: [] };
    // A smaller scale leaves out the largest networks, unless they are named.
    const chosen = SIZES.filter(
      (size, i) => validators?.includes(size.validators) ?? i < scale * SIZES.length,
    );
    const length = { settledHeight: SETTLED_HEIGHT, count: Math.ceil(VIEW_CHANGES * scale) };
    const sizes: Replacements[] = [];
    for (const size of chosen) sizes.push(await replaceLeaders({ ...size, ...length }, say));
    return { ...row, figures: [...row.figures, ...figuresOf(sizes)] };
  },
};
