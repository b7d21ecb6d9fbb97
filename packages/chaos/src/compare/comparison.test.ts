import { describe, expect, it } from "vitest";
import {
  failing,
  periodOf,
  type Recovery,
  recovering,
  runOf,
  runsOf,
} from "../../test/compared-runs.ts";
import type { Period } from "../verdict/period.ts";
import { comparisonOf } from "./comparison.ts";
import { looksOf, type Result } from "./method.ts";
import type { Run, Runs, Side } from "./run.ts";
import { runPairs } from "./run-pairs.ts";
import { studentT } from "./student-t.ts";

const OPTIONS = { name: "trial", startedAt: "2026-01-01T00:00:00.000Z", tolerancePercent: 10 };
const compare = (runs: Runs) => comparisonOf(runs, OPTIONS);
const same = () => ({});
const withPeriod = (finalityMs: number, changes?: Partial<Period>) => () => ({
  periods: [periodOf("slow", finalityMs, changes)],
});

it.each([
  [0.05, 1, 6.314],
  [0.025, 2, 4.303],
  [0.01, 3, 4.541],
  [0.001, 4, 7.173],
  [0.025, 11, 2.201],
  [0.005, 30, 2.75],
])("has the tabulated t for a risk of %d and %i degrees of freedom", (risk, degrees, t) => {
  expect(studentT(risk, degrees)).toBeCloseTo(t, 2);
});

it("judges at most three times, and always after the last pair", () => {
  expect([3, 5, 12, 30].map(looksOf)).toEqual([[3], [4, 5], [4, 8, 12], [10, 20, 30]]);
  for (let pairs = 3; pairs <= 100; pairs++) expect(looksOf(pairs).at(-1)).toBe(pairs);
});

function seededNoise() {
  let state = 74;
  const uniform = (): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  const normal = () => Math.sqrt(-2 * Math.log(uniform())) * Math.cos(2 * Math.PI * uniform());
  return { uniform, normal };
}

describe("under seeded noise", () => {
  const TRIALS = 400;

  interface Trial {
    /** How many times as long the candidate's finality is, in each step. */
    readonly ratios: readonly number[];
    /** The deviation of a run's figure. */
    readonly noise: number;
    /** Each run is this much slower than the one before it. */
    readonly drift?: number;
    /** The chance that a run of either build misses a limit. */
    readonly flakiness?: number;
  }

  /** The share of each verdict, with the command's 12 pairs. */
  async function sharesOf({ ratios, noise, drift = 0, flakiness = 0 }: Trial) {
    const { uniform, normal } = seededNoise();
    const shares: Record<Result, number> = { NotWorse: 0, Worse: 0, TooNoisy: 0 };
    for (let trial = 0; trial < TRIALS; trial++) {
      let machineMs = 500;
      const run = (side: Side): Promise<Run> => {
        machineMs *= 1 + drift;
        const periods = ratios.map((ratio, index) => {
          const trueMs = machineMs * (side === "candidate" ? ratio : 1);
          return periodOf(`step-${index}`, trueMs * Math.exp(noise * normal()));
        });
        return Promise.resolve(
          runOf({ periods, ...(uniform() < flakiness && failing("CatchUp")) }),
        );
      };
      shares[(await runPairs({ ...OPTIONS, maxPairs: 12, run })).verdict] += 1 / TRIALS;
    }
    return shares;
  }

  it("clears an equal build, and finds one with 30 % longer finality", async () => {
    const equal = await sharesOf({ ratios: [1, 1, 1], noise: 0.04 });
    expect([equal.Worse, equal.NotWorse > 0.95]).toEqual([0, true]);
    const slower = await sharesOf({ ratios: [1, 1.3, 1], noise: 0.04 });
    expect([slower.NotWorse, slower.Worse > 0.95]).toEqual([0, true]);
  });

  it("rarely calls a build worse that is at the limit in each of 12 steps", async () => {
    const ratios = Array.from({ length: 12 }, () => 1.1);
    // The bound is 5 %, and these few trials add their own noise.
    expect((await sharesOf({ ratios, noise: 0.05 })).Worse).toBeLessThan(0.07);
  });

  it("rarely clears a build that is just beyond the limit in one step", async () => {
    expect((await sharesOf({ ratios: [1.101], noise: 0.05 })).NotWorse).toBeLessThan(0.07);
  });

  it("decides little in heavy noise", async () => {
    expect((await sharesOf({ ratios: [1, 1], noise: 0.5 })).TooNoisy).toBeGreaterThan(0.9);
  });

  it("does not blame the candidate for a machine that gets slower with each run", async () => {
    expect((await sharesOf({ ratios: [1], noise: 0.02, drift: 0.15 })).Worse).toBe(0);
  });

  it("rarely blames the candidate for a limit that both builds often miss", async () => {
    expect((await sharesOf({ ratios: [1], noise: 0.02, flakiness: 0.4 })).Worse).toBeLessThan(0.04);
  });
});

describe("the figures", () => {
  it("have a change, a range and a limit", () => {
    const { verdict, reasons } = compare(runsOf(4, withPeriod(650)));
    expect([verdict, reasons]).toEqual([
      "Worse",
      ["slow, median finality: 500ms to 650ms, +30% (+27.6% to +32.5%), allowed +10%"],
    ]);
    expect(compare(runsOf(4, withPeriod(100))).verdict).toBe("NotWorse");
  });

  it("include the throughput and the tail of a long step, where less throughput is worse", () => {
    const long = (paymentsPerSecond: number, p99: number) =>
      withPeriod(500, {
        paymentsPerSecond,
        finalityMs: { samples: 500, p50: 500, p90: 600, p99, max: p99 },
        blockIntervalMs: { samples: 50, p50: 1, p90: 1, p99: 1, max: 1 },
      });
    const resultsOf = (candidate: ReturnType<typeof long>) =>
      compare(runsOf(4, candidate, long(20, 1_000))).figures.map(({ result }) => result);
    expect(resultsOf(long(40, 1_150))).toEqual(["NotWorse", "NotWorse", "NotWorse"]);
    expect(resultsOf(long(16, 1_300))).toEqual(["NotWorse", "Worse", "Worse"]);
    expect(resultsOf(long(0, 1_000)).at(-1)).toBe("Worse");
  });

  it("are block intervals without a load", () => {
    const idle = withPeriod(0, { paymentsPerSecond: null });
    expect(compare(runsOf(4, idle, idle)).figures).toMatchObject([
      { name: "median block interval", result: "NotWorse" },
    ]);
  });

  it("are compared even if only the candidate has few samples", () => {
    const finalityMs = { samples: 3, p50: 900, p90: 900, p99: 900, max: 900 };
    expect(compare(runsOf(4, withPeriod(0, { finalityMs }))).verdict).toBe("Worse");
  });

  const short = withPeriod(0, { finalityMs: { samples: 49, p50: 1, p90: 1, p99: 1, max: 1 } });
  const inconclusive = () => ({ outcome: "Inconclusive", reasons: ["no effect"] }) as const;

  it.each([
    ["two pairs", runsOf(2, same), "at least 3 pairs"],
    ["too few payments", runsOf(4, short, short), "no figure of speed has enough samples"],
    ["Inconclusive runs", runsOf(4, inconclusive, inconclusive), "Inconclusive: no effect"],
    [
      "a step that the candidate lacks",
      runsOf(6, (pair) => (pair === 0 ? { periods: [] } : {})),
      "slow",
    ],
  ])("clear no build with %s", (_, runs, reason) => {
    expect(compare(runs)).toMatchObject({
      verdict: "TooNoisy",
      reasons: [expect.stringContaining(reason)],
    });
  });
});

describe("recovery and usage", () => {
  const between = (baseline: Recovery, candidate: Recovery) =>
    compare(
      runsOf(
        4,
        () => recovering(candidate),
        () => recovering(baseline),
      ),
    );

  it.each<[string, Recovery, Recovery]>([
    ["slow, catch-up: 5,000ms to 30,000ms", {}, { catchUpMs: 30_000 }],
    ["slow, longest halt: 300ms to 4,000ms", {}, { haltMs: 4_000 }],
    ["slow, recovery: 1,000ms to 9,000ms", { recoveryMs: 1_000 }, { recoveryMs: 9_000 }],
    ["whole run, CPU time: 150ms/s to 220ms/s", {}, { cpuMsPerSecond: 220 }],
    ["whole run, memory: 120MiB to 170MiB", {}, { memoryMiB: 170 }],
  ])("make a build worse: %s", (reason, baseline, candidate) => {
    expect(between(baseline, candidate)).toMatchObject({
      verdict: "Worse",
      reasons: [expect.stringContaining(reason)],
    });
  });

  it("allow a large share of a figure near zero", () => {
    const baseline = { recoveryMs: 0, catchUpMs: 0, cpuMsPerSecond: 1 };
    const candidate = { recoveryMs: 900, catchUpMs: 1_500, cpuMsPerSecond: 5 };
    expect(between(baseline, candidate).verdict).toBe("NotWorse");
  });

  it("clear an equal build although they vary widely", async () => {
    const { normal } = seededNoise();
    const around = (value: number, noise: number): number => value * Math.exp(noise * normal());
    const run = () => {
      const times = { catchUpMs: around(5_000, 0.2), haltMs: around(400, 0.6) };
      const usage = { cpuMsPerSecond: around(150, 0.08), memoryMiB: around(120, 0.05) };
      return Promise.resolve(runOf(recovering({ ...times, ...usage })));
    };
    const verdicts: Result[] = [];
    while (verdicts.length < 200)
      verdicts.push((await runPairs({ ...OPTIONS, maxPairs: 12, run })).verdict);
    expect(verdicts).not.toContain("Worse");
    expect(verdicts.filter((verdict) => verdict === "NotWorse").length).toBeGreaterThan(190);
  });

  it("are listed as not compared if a build's reports lack them", () => {
    const old = () => ({ ...recovering(), usage: undefined });
    const { verdict, notCompared } = compare(runsOf(4, () => recovering(), old));
    expect([verdict, ...notCompared.slice(-2)]).toEqual([
      "NotWorse",
      "whole run, CPU time: no report of the baseline has it",
      "whole run, memory: no report of the baseline has it",
    ]);
  });

  it("do not take a member that stayed away for a quick one", () => {
    const members = [{ name: "node-1" }, { name: "node-2" }, { name: "away" }];
    const candidate = (pair: number) => ({ ...recovering(), ...(pair === 0 && { members }) });
    expect(compare(runsOf(6, candidate, () => recovering()))).toMatchObject({
      verdict: "TooNoisy",
      reasons: [expect.stringContaining("catch-up")],
    });
  });

  it("clear no build without a figure of speed", () => {
    const finalityMs = { samples: 1, p50: 1, p90: 1, p99: 1, max: 1 };
    const short = () => ({ ...recovering(), periods: [periodOf("slow", 0, { finalityMs })] });
    expect(compare(runsOf(4, short, short)).verdict).toBe("TooNoisy");
  });
});

describe("failed runs", () => {
  const inFirst = (count: number, changes: Partial<Run>) => (pair: number) =>
    pair < count ? changes : {};
  const late = failing("FinalityP99");

  it.each([
    ["one crash", "Worse", runsOf(12, inFirst(1, failing("NoCrash")))],
    ["one fork", "Worse", runsOf(1, () => failing("NoFork"))],
    ["a limit that it always misses", "Worse", runsOf(1, () => late)],
    ["a limit that it often misses", "Worse", runsOf(12, inFirst(6, late))],
    ["a limit that it misses once", "TooNoisy", runsOf(12, inFirst(1, late))],
    ["an Inconclusive run", "TooNoisy", runsOf(12, inFirst(1, { outcome: "Inconclusive" }))],
    [
      "a limit that both always miss",
      "NotWorse",
      runsOf(
        4,
        () => late,
        () => late,
      ),
    ],
    [
      "a second limit beside it",
      "Worse",
      runsOf(
        4,
        () => failing("FinalityP99", "CatchUp"),
        () => late,
      ),
    ],
    ["a crash of the baseline", "NotWorse", runsOf(4, same, inFirst(1, failing("NoCrash")))],
  ])("make a candidate with %s %s", (_, verdict, runs) => {
    expect(compare(runs).verdict).toBe(verdict);
  });
});

describe("the pairs", () => {
  async function orderOf(changes: (side: Side, pair: number) => Partial<Run> | undefined) {
    let order = "";
    const run = (side: Side, pair: number) => {
      order += side[0];
      const own = changes(side, pair);
      return Promise.resolve(own && runOf(own));
    };
    const { verdict } = await runPairs({ ...OPTIONS, maxPairs: 12, run });
    return [order, verdict];
  }

  it("alternate, and end at the first look that decides", async () => {
    expect(await orderOf(same)).toEqual(["bccbbccb", "NotWorse"]);
  });

  it("end at once after a crash of the candidate", async () => {
    const crash = (side: Side) => (side === "candidate" ? failing("NoCrash") : {});
    expect(await orderOf(crash)).toEqual(["bc", "Worse"]);
  });

  it("end early if no run yields a figure", async () => {
    expect(await orderOf(() => ({ periods: [] }))).toEqual(["bccbbccb", "TooNoisy"]);
  });

  it("decide nothing if they are interrupted", async () => {
    expect(await orderOf((_, pair) => (pair < 4 ? {} : undefined))).toEqual([
      "bccbbcc",
      "TooNoisy",
    ]);
  });
});
