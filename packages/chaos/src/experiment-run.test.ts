import { describe, expect, it } from "vitest";
import { ChaosTwin, type Mischief } from "../test/chaos-twin.ts";
import { runExperiment } from "./experiment-run.ts";
import { type ExperimentInput, ExperimentSpec } from "./plan/experiment.ts";
import { judge } from "./verdict/judge.ts";

const CRASH = {
  name: "crash",
  for: "20s",
  faults: [{ target: { count: 1 }, process: { action: "Kill" } }],
} satisfies ExperimentInput["steps"][number];

async function run(input: Partial<ExperimentInput>, mischief: Mischief = {}, stopAtMs = 1e9) {
  const spec = ExperimentSpec.parse({ baseline: "10s", steps: [CRASH], ...input });
  const network = new ChaosTwin(4, mischief);
  const { clock } = network;
  const stop = new AbortController();
  const over = new AbortController();
  if (stopAtMs < 0) stop.abort();
  const stopping = clock.sleep(stopAtMs, over.signal).then(() => {
    if (!over.signal.aborted) stop.abort();
  });
  const said: string[] = [];
  const say = (line: string): void => void said.push(line);
  const seen = await runExperiment({ spec, network, clock, stop: stop.signal, say });
  over.abort();
  await stopping;
  return { seen, verdict: judge(spec, seen), log: network.log, rates: network.rates, said };
}

describe("an experiment", () => {
  it("is passed where the network tolerates the fault, and proves that it was there", async () => {
    const { seen, verdict } = await run({});
    expect(verdict).toMatchObject({ outcome: "Passed", reasons: [] });
    const [step] = seen.steps;
    expect(step?.prediction).toBe("SafeAndLive");
    expect(step?.injections).toMatchObject([
      { before: "1 of 1", during: "0 of 1", after: "1 of 1", hasBitten: true, isCleared: true },
    ]);
    expect((step?.endedAtMs ?? 0) - (step?.startedAtMs ?? 0)).toBe(20_000);
  });

  it("passes a step without faults, also if it makes a change", async () => {
    const steps = [
      { name: "quiet", for: "20s", faults: [] },
      { name: "roll", for: "1m", change: "Rollout" as const, faults: [] },
    ];
    const { seen, verdict, log, said } = await run({ steps });
    expect(verdict).toMatchObject({ outcome: "Passed", reasons: [] });
    expect(log).toEqual(["+ Rollout", "- Rollout"]);
    expect(said).toContain("quiet: 20s without faults");
    expect(seen.steps.map(({ oneWayMs }) => oneWayMs)).toEqual([0, 0]);
  });

  it("funds the highest rate, and returns to the experiment's rate after each step", async () => {
    const at = (ratePerSecond: number) => ({
      name: `at-${ratePerSecond}`,
      for: "5s",
      faults: [],
      load: { ratePerSecond },
    });
    const { rates } = await run({ load: { ratePerSecond: 10 }, steps: [at(300), CRASH, at(5)] });
    expect(rates).toEqual([300, 300, 10, 5, 10]);
  });

  it("blames only the member that is away at a short limit, and names the step", async () => {
    const faults = [{ target: { members: ["node-2"] }, process: { action: "Kill" as const } }];
    const input = { steps: [{ ...CRASH, faults }], recovery: { within: "1s" } };
    const { verdict } = await run(input, { staysAway: true });
    expect(verdict.reasons[0]).toBe(
      "CatchUp: node-2 did not come back (in step crash), allowed 1s",
    );
  });

  it("waits between two hits until all are back", async () => {
    const { seen, log } = await run({ steps: [{ ...CRASH, repeat: 3 }] });
    expect(log).toHaveLength(6);
    expect(log.map((line) => line[0])).toEqual(["+", "-", "+", "-", "+", "-"]);
    expect(seen.steps.map(({ repetition }) => repetition)).toEqual([1, 2, 3]);
  });

  it.each([
    [8_000, 8, 0],
    [60_000, 24, 2],
  ])(
    "waits for a link that takes %i ms, but not for ever",
    async (linksAfterMs, seconds, notes) => {
      const { seen, said } = await run({ steps: [{ ...CRASH, repeat: 2 }] }, { linksAfterMs });
      const [first, second] = seen.steps;
      const pauseMs = (second?.startedAtMs ?? 0) - (first?.endedAtMs ?? 0);
      expect(Math.round(pauseMs / 1_000)).toBe(seconds);
      expect(said.filter((line) => line.includes("is missing at node-"))).toHaveLength(notes);
    },
  );

  it("is failed where a member says that it signs, and nobody else sees that", async () => {
    const faults = [{ target: { members: ["node-1"] }, stress: { cpuPercent: 10 } }];
    const { verdict } = await run({ steps: [{ ...CRASH, faults }] }, { muteOne: "node-3" });
    expect(verdict.reasons[0]).toMatch(/^CatchUp: node-3 did not come back/);
  });

  it.each([
    [true, "Pass"],
    [false, "Fail"],
  ])("lets a Byzantine validator stay away only if it was ejected: %s", async (ejects, result) => {
    const faults = [{ target: { count: 1 }, byzantine: { behaviour: "Nil" } } as const];
    const { verdict } = await run({ steps: [{ ...CRASH, faults }] }, { staysAway: true, ejects });
    expect(verdict.checks.find(({ name }) => name === "CatchUp")?.result).toBe(result);
  });

  it.each([
    [4, "Passed"],
    [5, "Inconclusive"],
  ])(
    "with a target that misses %i questions before its fault is %s",
    async (missesReadings, outcome) => {
      expect((await run({}, { missesReadings })).verdict.outcome).toBe(outcome);
    },
  );

  it.each([
    [[1, 3], "Passed"],
    [[2, 3], "Inconclusive"],
  ])(
    "where the measurements %j fail, a long allowed halt is %s",
    async (failsReadings, outcome) => {
      const steps = [{ ...CRASH, for: "40s", faults: [{ target: { count: 2 }, partition: {} }] }];
      const { verdict } = await run({ steps, allowQuorumLoss: true }, { failsReadings });
      expect(verdict.outcome).toBe(outcome);
    },
  );

  it("is still failed by a finished step where a later one breaks off", async () => {
    const input = { steps: [{ ...CRASH, repeat: 2 }], slo: { catchUp: "1s" } };
    const { verdict } = await run(input, { failsReadings: [5, 6] });
    expect(verdict.outcome).toBe("Failed");
    expect(verdict.reasons).toContain("step crash could not be run: it does not answer");
  });

  it("begins no further fault once it is stopped", async () => {
    const faults = [
      { target: { members: ["node-1"] }, stress: { cpuPercent: 10 } },
      { target: { members: ["node-2"] }, process: { action: "PodDelete" as const } },
    ];
    const { log } = await run({ steps: [{ ...CRASH, faults }] }, { removalMs: 30_000 }, 15_000);
    expect(log.filter((line) => line.startsWith("+"))).toEqual(["+ node-2"]);
  });

  it("remembers its Byzantine validators if their step is aborted", async () => {
    const target = { members: ["node-2"] };
    const faults = [{ target, byzantine: { behaviour: "DoubleVote" } } as const];
    const { seen } = await run({ steps: [{ ...CRASH, faults }] }, { failsReadings: [2, 3] });
    expect(seen).toMatchObject({ steps: [], byzantineMembers: ["node-2"] });
  });

  it("takes no signature from before a halt as a sign that a member is back", async () => {
    const steps = [{ ...CRASH, faults: [{ ...CRASH.faults[0], target: { all: true as const } }] }];
    const { verdict } = await run({ steps, allowQuorumLoss: true }, { tiredOne: "node-3" });
    expect(verdict.reasons[0]).toMatch(/^CatchUp: node-3 did not come back/);
  });

  it("allows the halt from the first pod on, and begins a pause after the last", async () => {
    const faults = [
      { target: { members: ["node-1"] }, process: { action: "Pause" as const } },
      { target: { members: ["node-2", "node-3"] }, process: { action: "PodDelete" as const } },
    ];
    const input = { steps: [{ ...CRASH, faults }], allowQuorumLoss: true };
    const { verdict, log } = await run(input, { removalMs: 30_000 });
    expect(verdict).toMatchObject({ outcome: "Passed", reasons: [] });
    expect(log.slice(0, 2)).toEqual(["+ node-2 node-3", "+ node-1"]);
  });

  it("names the time that it has waited for a member", async () => {
    const { verdict } = await run({ recovery: { within: "5s" } }, { staysAway: true });
    expect(verdict.reasons[0]).toMatch(/did not come back \(in step crash\), allowed 5s$/);
  });

  it("is inconclusive where the faults did nothing", async () => {
    const { verdict } = await run({}, { isInert: true });
    expect(verdict.outcome).toBe("Inconclusive");
    expect(verdict.reasons[0]).toMatch(/^a fault had no effect: process of node-\d in crash/);
  });

  it("is no success where a member stays away, and goes no further", async () => {
    const { verdict, log } = await run({ steps: [{ ...CRASH, repeat: 2 }] }, { staysAway: true });
    expect(verdict.outcome).toBe("Failed");
    expect(verdict.reasons[0]).toMatch(
      /^CatchUp: node-\d did not come back \(in step crash\), allowed 1m$/,
    );
    expect(log).toHaveLength(2);
  });

  it.each([{ partition: {} }, { byzantine: { behaviour: "Silent" } }] as const)(
    "is failed where a member never recovers from %j",
    async (fault) => {
      const steps = [{ ...CRASH, faults: [{ target: { count: 1 }, ...fault }] }];
      const { verdict } = await run({ steps }, { staysAway: true });
      expect(verdict.outcome).toBe("Failed");
      expect(verdict.checks.find(({ name }) => name === "Healed")?.result).toBe("Fail");
    },
  );

  it("is inconclusive where a fault could not begin, and waits for whoever it hit", async () => {
    const { verdict } = await run({}, { isRefused: true });
    expect(verdict.outcome).toBe("Inconclusive");
    expect(verdict.reasons[0]).toBe("step crash could not be run: it does not answer");
  });

  it("fails if the chain halts although it has a quorum", async () => {
    const { verdict } = await run({}, { isFragile: true });
    expect(verdict.outcome).toBe("Failed");
    expect(verdict.reasons[0]).toBe("Progress during crash: 0 blocks, allowed 1 block or more");
  });

  it("allows a halt while the quorum is lost, and no longer", async () => {
    const target = { size: "MinBreaking" } as const;
    const steps = [{ ...CRASH, for: "40s", faults: [{ ...CRASH.faults[0], target }] }];
    const { seen, verdict } = await run({ steps, allowQuorumLoss: true });
    expect(seen.steps[0]?.prediction).toBe("SafeMayHalt");
    expect(verdict).toMatchObject({ outcome: "Passed", reasons: [] });
    await expect(run({ steps })).rejects.toMatchObject({ code: "CHAOS_QUORUM" });
    const stuck = await run({ steps, allowQuorumLoss: true }, { staysAway: true });
    expect(stuck.verdict.checks.find(({ name }) => name === "Recovery")?.result).toBe("Fail");
  });

  it("ends its faults when it is stopped, and is inconclusive", async () => {
    const { verdict, log } = await run({}, {}, 15_000);
    expect(log).toHaveLength(2);
    expect(verdict.outcome).toBe("Inconclusive");
    expect(verdict.reasons).toContain("the run was stopped");
    expect(verdict.reasons.join()).not.toContain("did not come back");
  });

  it("makes no payments where it was stopped before it began", async () => {
    const { seen, verdict } = await run({ load: { ratePerSecond: 1 } }, {}, -1);
    expect(seen.load).toBeUndefined();
    expect(verdict.reasons).toContain("the run was stopped");
  });

  it("begins no step that would go beyond the deadline", async () => {
    const steps = [{ ...CRASH, repeat: 2 }];
    const { verdict, log } = await run({ steps, deadline: "51s" });
    expect(log).toHaveLength(2);
    expect(verdict.reasons[0]).toContain("the deadline of 51s was over before step crash");
  });
});

describe.each(["Wipe", "Damage"] as const)("a disk fault %s", (action) => {
  const harm = { target: { count: 1 }, disk: { action } };
  const short = { ...CRASH, for: "5s" };
  const steps = [{ ...short, faults: [harm] }];

  it("is passed where the member finds its disk so, and comes back", async () => {
    expect((await run({ steps })).verdict).toMatchObject({ outcome: "Passed", reasons: [] });
  });

  it("is inconclusive where the member was only killed", async () => {
    const { verdict } = await run({ steps }, { keepsData: true });
    expect(verdict.outcome).toBe("Inconclusive");
    expect(verdict.reasons).toEqual([expect.stringMatching(/no effect.*Whole, no answer, Whole/)]);
  });

  it("does not begin while a copy of the chain is missing", async () => {
    const { verdict, log } = await run({ steps }, { lacksOne: true });
    expect(log).toEqual([]);
    expect(verdict.reasons.join()).toContain("node-4 did not report the latest block");
  });

  it("hits no more than may fail, Byzantine ones included, whatever the experiment allows", async () => {
    const culprit = { target: { count: 1 }, byzantine: { behaviour: "FalseHeight" } } as const;
    for (const faults of [[{ ...harm, target: { count: 2 } }], [harm, harm], [harm, culprit]]) {
      const refused = run({ steps: [{ ...short, faults }], allowQuorumLoss: true });
      await expect(refused).rejects.toThrow("2 of 4 votes would lose data or be Byzantine");
    }
  });
});

it("fails a member that loses its blocks although no fault has wiped them", async () => {
  const { verdict } = await run({}, { forgets: true });
  expect(verdict.reasons).toEqual([expect.stringMatching(/^MonotonicHeight: .* back to 0/)]);
});

describe("the view change", () => {
  const checkOf = async (...given: Parameters<typeof run>) =>
    (await run(...given)).verdict.checks.find(({ name }) => name === "ViewChange");

  it("is measured within the step, and shown beside the bounds for a killed and a silent leader", async () => {
    expect(await checkOf({ slo: { viewChange: "1s" } })).toMatchObject({
      result: "Pass",
      observed: "300ms",
      note: expect.stringMatching(/killed leader takes at least 250ms, and a silent leader 750ms$/),
      samples: 1,
    });
  });

  it("is too long where a round still hangs at the end of the step", async () => {
    const check = await checkOf({ slo: { viewChange: "1s" } }, { hangsMs: 9_000 });
    expect(check).toMatchObject({ result: "Fail", observed: expect.stringMatching(/^9s/) });
  });

  it("proves nothing if a validator does not report its rounds", async () => {
    const steps = ["node-4", "node-1"].map((name) => ({
      ...CRASH,
      name,
      faults: [{ target: { members: [name] }, process: { action: "Kill" as const } }],
    }));
    const input = { steps, slo: { viewChange: "1s" } };
    expect(await checkOf(input, { hidesRounds: true })).toMatchObject({
      result: "NotMeasured",
      observed: "300ms without the rounds of node-4",
    });
  });

  it("proves nothing where no round has failed", async () => {
    const check = await checkOf({ slo: { viewChange: "1s" } }, { isInert: true, hangsMs: 500 });
    expect(check?.result).toBe("NotMeasured");
  });
});
