import { describe, expect, it } from "vitest";
import { ChaosTwin, type Mischief } from "../../test/chaos-twin.ts";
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
  return { seen, verdict: judge(spec, seen), log: network.log, said };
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

  it("waits between two hits until all are back", async () => {
    const { seen, log } = await run({ steps: [{ ...CRASH, repeat: 3 }] });
    expect(log).toHaveLength(6);
    expect(log.map((line) => line[0])).toEqual(["+", "-", "+", "-", "+", "-"]);
    expect(seen.steps.map(({ repetition }) => repetition)).toEqual([1, 2, 3]);
  });

  it("is inconclusive where the faults did nothing", async () => {
    const { verdict } = await run({}, { isInert: true });
    expect(verdict.outcome).toBe("Inconclusive");
    expect(verdict.reasons[0]).toMatch(/^a fault had no effect: process of node-\d in crash/);
  });

  it("is no success where a member stays away, and goes no further", async () => {
    const { verdict, log } = await run({ steps: [{ ...CRASH, repeat: 2 }] }, { staysAway: true });
    expect(verdict.outcome).toBe("Failed");
    expect(verdict.reasons[0]).toMatch(/^CatchUp: node-\d did not come back, allowed 1m$/);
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

  it("is failed where the chain stands still although a quorum is there", async () => {
    const { verdict } = await run({}, { isFragile: true });
    expect(verdict.outcome).toBe("Failed");
    expect(verdict.reasons[0]).toBe("Progress during crash: 0 blocks, allowed 1 block");
  });

  it("lets the chain stand still where the quorum is gone, and no longer", async () => {
    const target = { size: "MinBreaking" } as const;
    const steps = [{ ...CRASH, for: "40s", faults: [{ ...CRASH.faults[0], target }] }];
    const { seen, verdict } = await run({ steps, allowQuorumLoss: true });
    expect(seen.steps[0]?.prediction).toBe("SafeMayHalt");
    expect(verdict).toMatchObject({ outcome: "Passed", reasons: [] });
    await expect(run({ steps })).rejects.toMatchObject({ code: "CHAOS_QUORUM" });
  });

  it("ends its faults when it is stopped, and is inconclusive", async () => {
    const { verdict, log } = await run({}, {}, 15_000);
    expect(log).toHaveLength(2);
    expect(verdict.outcome).toBe("Inconclusive");
    expect(verdict.reasons).toContain("the run was stopped");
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
