import { expect, it, vi } from "vitest";
import { ChaosTwin, type Mischief } from "../test/chaos-twin.ts";
import { runExperiment } from "./experiment-run.ts";
import type { Change } from "./plan/changes.ts";
import { type ExperimentInput, ExperimentSpec } from "./plan/experiment.ts";
import { judge } from "./verdict/judge.ts";

type FaultInput = ExperimentInput["steps"][number]["faults"][number];

const STRESS: FaultInput = { target: { all: true }, stress: { cpuPercent: 10 } };
const kill = (count: number): FaultInput => ({ target: { count }, process: { action: "Kill" } });

const step = (change: Change | undefined, fault = STRESS) => ({
  name: change?.toLowerCase() ?? "plain",
  for: "1m",
  change,
  faults: [fault],
});

async function run(validators: number, steps: ExperimentInput["steps"], mischief: Mischief = {}) {
  const spec = ExperimentSpec.parse({ baseline: "2s", steps });
  const network = new ChaosTwin(validators, mischief);
  const stop = new AbortController().signal;
  const seen = await runExperiment({
    spec,
    network,
    clock: network.clock,
    stop,
    say: () => undefined,
  });
  return { seen, verdict: judge(spec, seen), log: network.log, leftMs: network.leftMs };
}

it("makes a change only while all faults are in, and ends the step with it", async () => {
  const { seen, verdict, log } = await run(7, [step("Rollout", kill(1))]);
  expect(verdict).toMatchObject({ outcome: "Passed", reasons: [] });
  expect(log.map((line) => line.replace(/-\d/, ""))).toEqual([
    "+ node",
    "+ Rollout",
    "- Rollout",
    "- node",
  ]);
  expect(seen.endedAtMs).toBeLessThan(60_000);
});

it("keeps the view changes that the members forget when they restart", async () => {
  const { seen } = await run(4, [step("Rollout")], { restartsAtMs: 2_500 });
  expect(seen.steps[0]?.viewChangesMs).toEqual([5_000]);
});

it("reads the new blocks and the counters once a second, however many members there are", async () => {
  const [followChain, keepCounters] = [
    vi.fn(() => Promise.resolve()),
    vi.fn(() => Promise.resolve()),
  ];
  const network = Object.assign(new ChaosTwin(16, { changeStopsAt: 1 }), {
    followChain,
    keepCounters,
  });
  const spec = ExperimentSpec.parse({ baseline: "2s", steps: [step("Rollout")] });
  const stop = new AbortController().signal;
  const seen = await runExperiment({
    spec,
    network,
    clock: network.clock,
    stop,
    say: () => undefined,
  });
  expect(followChain.mock.calls.length).toBeCloseTo(seen.endedAtMs / 1_000, -1);
  expect(keepCounters.mock.calls.length).toBeCloseTo(60, -1);
});

it("tells the change how much of its step is left", async () => {
  const { leftMs } = await run(4, [step("Rollout")], { changeStopsAt: 1 });
  expect([leftMs[0], leftMs.at(-1)]).toEqual([60_000, 250]);
});

it("is Inconclusive where the change never began", async () => {
  const { verdict } = await run(4, [step("Rollout")], { changeStopsAt: 0 });
  expect([verdict.outcome, verdict.reasons[0]]).toEqual([
    "Inconclusive",
    "the Rollout in rollout did not begin",
  ]);
});

it("is Failed where the change gets stuck, and hits nobody after that", async () => {
  const { verdict, seen } = await run(4, [step("Join"), step(undefined, kill(1))], {
    changeStopsAt: 1,
  });
  expect([verdict.outcome, seen.steps.length]).toEqual(["Failed", 1]);
  expect(verdict.reasons[0]).toContain(
    "ChangeFinished: 1: the Join in join ran out of time at 1 of 2",
  );
});

it("counts the votes of each step by the set of that step", async () => {
  // Two of seven may fail, and one of six.
  const two = step(undefined, kill(2));
  const { seen, verdict } = await run(6, [step("Join"), two, step("Leave")]);
  expect(verdict).toMatchObject({ outcome: "Passed", reasons: [] });
  expect(seen.steps.map(({ backMs }) => Object.keys(backMs).length)).toEqual([7, 7, 6]);
  await expect(run(6, [step("Join"), step("Leave"), two])).rejects.toThrow("hits 2 of 6 votes");
});

it.each([
  [
    4,
    step("Rollout", kill(1)),
    "a Rollout needs 3 other validators that sign, and the faults leave 2",
  ],
  [7, step("Rollout", kill(2)), "needs 5"],
  [4, step("Join", kill(1)), "a Join needs 4"],
  [10, step("Rollout", { target: { count: 1 }, partition: {} }), "only Kill and PodDelete"],
  [
    10,
    { ...step("Join", { target: { count: 1 }, disk: { action: "Wipe" } }), for: "5s" },
    "only Kill and PodDelete",
  ],
  [10, step("Leave"), "only a validator that an earlier step let join"],
])("is refused on %i validators: %j", async (validators, refused, reason) => {
  await expect(run(validators, [refused])).rejects.toThrow(reason);
});
