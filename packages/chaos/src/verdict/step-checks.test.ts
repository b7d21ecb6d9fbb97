// The verdict for each step, on runs whose pace is dictated.

import { orThrow } from "@timecoin/protocol/types/errors";
import { describe, expect, it } from "vitest";
import { twinMembers } from "../../test/chaos-twin.ts";
import { type Pace, pacedRun, QUIET } from "../../test/paced-run.ts";
import { resultOf } from "../cluster/run-progress.ts";
import { type ExperimentInput, ExperimentSpec } from "../plan/experiment.ts";
import { experimentOf, parseExperiment } from "../plan/parse-experiment.ts";
import { previewLines, previewOf } from "../plan/preview.ts";
import { RunnerAnswer } from "../plan/runner-protocol.ts";
import type { Observations, StepFacts } from "./observations.ts";
import { pageOf } from "./page/page.ts";
import { reportFilesOf } from "./report-files.ts";
import { checkLines, Summary, summaryLines } from "./summary.ts";

type StepInput = ExperimentInput["steps"][number];

const RUN = { name: "trial", seed: 1, startedAt: "2026-01-01T00:00:00.000Z", replay: "again" };
const SLOW: Pace = { blockMs: 2_000, paymentMs: 2_500 };

const delay = (ms: number) =>
  ({ target: { all: true }, network: { delay: `${ms}ms`, direction: "Egress" } }) as const;
const kill = (...members: string[]) =>
  ({ target: { members }, process: { action: "Kill" } }) as const;
const step = (more: Partial<StepInput> = {}): StepInput => ({
  name: "slow",
  for: "10s",
  faults: [delay(500)],
  ...more,
});

function judged(
  input: ExperimentInput,
  paceIn: Parameters<typeof pacedRun>[1],
  change: (seen: Observations) => Partial<Observations> = () => ({}),
) {
  const spec = ExperimentSpec.parse({ load: { ratePerSecond: 20 }, ...input });
  const seen = pacedRun(spec, paceIn);
  const { report, files } = reportFilesOf(RUN, spec, { ...seen, ...change(seen) });
  const named = (result: string) =>
    report.checks.filter((check) => check.result === result).map(({ name }) => name);
  const results = report.periods?.map(({ result }) => result);
  return { ...report, files, results, failed: named("Fail"), passed: named("Pass") };
}

const inSteps = (change: (facts: StepFacts) => Partial<StepFacts>) => (seen: Observations) => ({
  steps: seen.steps.map((facts) => ({ ...facts, ...change(facts) })),
});

describe("a long baseline before ten slow seconds", () => {
  const DILUTED = `
baseline: 2m
load: {ratePerSecond: 20}
steps:
- name: slow
  for: 10s
  faults:
  - {target: {all: true}, network: {delay: 500ms, direction: Egress}}
slo: {finalityP50: 1s, blockIntervalP99: 1s`;
  const reportOf = (text: string) => {
    const { spec } = orThrow(parseExperiment(text, "diluted-slo"));
    return reportFilesOf(
      RUN,
      spec,
      pacedRun(spec, () => SLOW),
    );
  };

  it("fails by the step, and shows the baseline beside it everywhere", () => {
    const { report, files } = reportOf(`${DILUTED}}`);
    expect([report.outcome, ...report.reasons]).toEqual([
      "Failed",
      "BlockIntervalP99 during slow: 2s (baseline 200ms), allowed 1s",
      expect.stringMatching(/^FinalityP50 during slow: 3\d+ms \(baseline 200ms\), allowed 1s$/),
    ]);
    expect(report.periods).toMatchObject([
      { name: "baseline", durationMs: 120_000, blockIntervalMs: { samples: 600, p99: 200 } },
      { step: "slow", result: "Fail", delayMs: 500, blockIntervalMs: { samples: 5, p50: 2_000 } },
    ]);
    expect(checkLines(report.checks)).toContainEqual(
      expect.stringMatching(/^BlockIntervalP99 during slow +Fail +2s +1s +200ms$/),
    );
    expect(files["junit.xml"]).toContain('<failure message="2s (baseline 200ms), allowed 1s">');
    expect(files["report.html"]).toContain("<small>baseline 200ms</small>");
    const status = RunnerAnswer.shape.result.parse(resultOf({ report, files }));
    expect(status?.checks.find(({ result }) => result === "Fail")?.baseline).toBe("200ms");
  });

  it("passes with scope Run, and still reports the step", () => {
    const { report } = reportOf(`${DILUTED}, scope: Run}`);
    expect(report.outcome).toBe("Passed");
    expect(report.periods?.[1]).toMatchObject({ blockIntervalMs: { p50: 2_000 } });
    expect(report.periods?.[1]).not.toHaveProperty("result");
  });
});

describe("a wait across an edge", () => {
  it("counts in full for the step in which it began", () => {
    const input = { baseline: "2m", steps: [step({ for: "1s" })] };
    const slo = { finalityP50: "3s", blockIntervalP99: "3s" };
    // Nothing that began in the step ends in it.
    const { failed } = judged({ ...input, slo }, () => ({ blockMs: 8_000, paymentMs: 0 }));
    expect(failed).toEqual(["BlockIntervalP99 during slow", "FinalityP50 during slow"]);
  });

  it("counts for the step that held it up, and not for the baseline", () => {
    const stalled = judged(
      { baseline: "10100ms", steps: [step()] },
      () => QUIET,
      ({ chain }) => ({
        chain: {
          ...chain,
          contents: chain.contents.map((block) => ({
            ...block,
            txids:
              block.height === 76
                ? [...block.txids, "tx 200"]
                : block.txids.filter((id) => id !== "tx 200"),
          })),
        },
      }),
    );
    expect(stalled.periods?.map(({ finalityMs }) => finalityMs.max)).toEqual([300, 5_000]);
  });

  it("stays in its step if the payment never becomes final", () => {
    const { results, reasons } = judged(
      {
        steps: [step({ for: "2s" }), step({ name: "later" })],
        slo: { finalityP99: "2s", lostTransactions: 1 },
      },
      () => QUIET,
      ({ chain }) => {
        const contents = chain.contents.map((block) => ({
          ...block,
          txids: block.txids.filter((txid) => txid !== "tx 220"),
        }));
        return { chain: { ...chain, contents } };
      },
    );
    expect(results).toEqual([undefined, "Fail", "Pass"]);
    expect(reasons[0]).toMatch(/^FinalityP99 during slow: .*never became final/);
  });

  it("leaves out the minute in which a pod was removed before the delay began", () => {
    const faults = [{ ...kill("node-1"), process: { action: "PodDelete" } } as const, delay(500)];
    const { failed } = judged(
      { baseline: "70s", steps: [step({ faults })], slo: { finalityP50: "1s" } },
      () => SLOW,
      inSteps(() => ({ injectedFromMs: 10_000 })),
    );
    expect(failed).toEqual(["FinalityP50 during slow"]);
  });
});

describe("too few samples", () => {
  const short = { load: { ratePerSecond: 2 }, steps: [step({ for: "2s" })] };
  const slo = { finalityP99: "1s" };

  it("make a step's own limit Inconclusive", () => {
    const { outcome, reasons } = judged(
      { ...short, steps: [step({ for: "2s", slo })] },
      () => QUIET,
    );
    expect([outcome, ...reasons]).toEqual([
      "Inconclusive",
      "FinalityP99 during slow: 300ms from only 4 of the 10 samples that a pass needs. Make the step longer",
    ]);
  });

  it("do not pass the experiment's limit, unless that is for the whole run", () => {
    const { outcome, periods } = judged({ ...short, slo }, () => QUIET);
    expect([outcome, periods?.[1]?.result]).toEqual(["Inconclusive", "NotMeasured"]);
    expect(judged({ ...short, slo: { ...slo, scope: "Run" } }, () => QUIET).outcome).toBe("Passed");
  });

  it("can miss a limit", () => {
    const { failed } = judged({ ...short, slo: { finalityP50: "1s" } }, () => SLOW);
    expect(failed).toEqual(["FinalityP50 during slow"]);
  });

  it("do not pass the whole run either", () => {
    const { outcome } = judged(
      { ...short, baseline: "1s", slo: { ...slo, scope: "Run" } },
      () => QUIET,
    );
    expect(outcome).toBe("Inconclusive");
  });

  it("add up over the repetitions", () => {
    const steps = [step({ for: "2s", repeat: 3, slo })];
    const { outcome, periods } = judged({ ...short, steps }, () => QUIET);
    expect([outcome, periods?.[1]]).toMatchObject([
      "Passed",
      { repetitions: 3, durationMs: 6_000, finalityMs: { samples: 12 } },
    ]);
  });
});

describe("a step's own limit", () => {
  it("replaces that of the experiment, also in the check of the whole run", () => {
    const { outcome, passed } = judged(
      {
        steps: [
          step({ slo: { finalityP99: "5s", noProgress: "3s" } }),
          step({ name: "near", faults: [delay(10)] }),
        ],
        slo: { finalityP99: "1s", noProgress: "1s" },
      },
      (name) => (name === "slow" ? SLOW : QUIET),
    );
    expect(outcome).toBe("Passed");
    expect(passed.filter((name) => /^(Finality|NoProgress)/.test(name))).toEqual([
      "NoProgress during slow",
      "FinalityP99 during slow",
      "FinalityP99 during near",
      "NoProgress",
      "FinalityP99",
    ]);
  });

  it.each([
    ["BlockIntervalP99 during slow", { blockIntervalP99: "1s" }],
    ["FinalityP50 during slow", { finalityP50: "1s" }],
    ["FinalityP99 during slow", { finalityP99: "1s" }],
    ["NoProgress during slow", { noProgress: "1s" }],
    ["Throughput during slow", { minPaymentsPerSecond: 18 }],
    ["Slowdown during slow", { slowdownPercent: 100 }],
    ["ViewChange during slow", { viewChange: "1s" }],
    ["CatchUp after slow", { catchUp: "500ms" }],
  ])("fails %s, also with scope Run", (name, slo) => {
    const input = { steps: [step({ slo })], slo: { scope: "Run" } } as const;
    const { failed, results } = judged(
      { ...input, steps: [...input.steps] },
      () => SLOW,
      inSteps(() => ({ viewChangesMs: [2_000] })),
    );
    expect([failed, results]).toEqual([[name], [undefined, "Fail"]]);
  });

  it("proves nothing after a stop", () => {
    const steps = [step({ slo: { finalityP50: "1s" } })];
    const { outcome, results } = judged(
      { steps },
      () => SLOW,
      () => ({ isStopped: true }),
    );
    expect([outcome, results]).toEqual(["Inconclusive", [undefined, "NotMeasured"]]);
  });

  it.each([
    [undefined, { slowdownPercent: 10 }, "steps.0.slo.slowdownPercent: needs a load"],
    [{ ratePerSecond: 5 }, { minPaymentsPerSecond: 6 }, "offers 5 payments a second"],
    [undefined, { lostTransactions: 1 }, "lostTransactions"],
  ])("is refused if it cannot apply: %j, %j", (load, slo, reason) => {
    expect(experimentOf({ load, steps: [{ ...step(), slo }] }, "x")).toMatchObject({
      ok: false,
      reason: expect.stringContaining(reason) as string,
    });
  });

  it("is in the plan, and gets no default that an older runner would refuse", () => {
    const slo = { finalityP50: "2s", minPaymentsPerSecond: 3 };
    const input = { load: { ratePerSecond: 5 }, steps: [step({ slo }), step({ name: "plain" })] };
    const experiment = orThrow(experimentOf(input, "x"));
    const plan = orThrow(previewOf(experiment, { validators: 4, seed: 1, place: "Devnet" }));
    expect(previewLines(plan)).toContain("limits of slow: finalityP50 2s, minPaymentsPerSecond 3");
    expect(Object.keys(experiment.spec.slo)).toEqual(["noProgress", "catchUp", "lostTransactions"]);
    expect(experiment.spec.steps[1]).not.toHaveProperty("slo");
  });
});

it.each([
  ["Step", ["Throughput during slow"], 12],
  ["Run", [], 12],
  ["Run", ["Throughput"], 20],
] as const)("judges the throughput with scope %s: %j", (scope, names, minPaymentsPerSecond) => {
  const { failed } = judged({ steps: [step()], slo: { minPaymentsPerSecond, scope } }, () => ({
    blockMs: 200,
    paymentMs: 6_000,
  }));
  expect(failed).toEqual(names);
});

describe("a step that may halt the chain", () => {
  const halting = (more: Partial<StepInput>) =>
    judged(
      {
        allowQuorumLoss: true,
        steps: [step({ faults: [kill("node-1", "node-2")], ...more })],
        slo: { finalityP99: "1s", blockIntervalP99: "1s", minPaymentsPerSecond: 15 },
      },
      () => ({ blockMs: 10_200, paymentMs: 0 }),
    );

  it("is reported with its halt, and is not held to the experiment's limits", () => {
    const { outcome, periods } = halting({});
    expect([outcome, periods?.[1]]).toMatchObject([
      "Passed",
      { mayHalt: true, paymentsPerSecond: 0, blockIntervalMs: { max: 10_200 } },
    ]);
  });

  it("is held to its own limits, with the halt", () => {
    expect(halting({ slo: { finalityP99: "5s" } }).failed).toEqual(["FinalityP99 during slow"]);
    expect(halting({ slo: { finalityP99: "11s" } }).outcome).toBe("Passed");
  });
});

describe("a step with stages", () => {
  const stages = (["old", "mixed", "new"] as const).map((name, position) => ({
    name,
    startedAtMs: 10_000 * (position + 1),
    endedAtMs: 10_000 * (position + 2),
  }));
  const staged = (slo: StepInput["slo"], paces: readonly Pace[], shared = {}) =>
    judged(
      { steps: [step({ name: "up", for: "30s", slo })], slo: shared },
      (_, sinceMs) => paces[Math.floor(sinceMs / 10_000)] ?? QUIET,
      inSteps(() => ({ stages })),
    );

  it("names the stage that missed a limit", () => {
    const { reasons, results, files } = staged({ finalityP50: "1s" }, [QUIET, SLOW, QUIET], {
      noProgress: "1s",
    });
    expect(results).toEqual([undefined, "Pass", "Fail", "Pass"]);
    expect(reasons).toEqual([
      expect.stringMatching(/^FinalityP50 during up \(mixed\): /),
      "NoProgress: 2s (in step up (mixed)), allowed 1s",
    ]);
    expect(files["chart.svg"]).toContain(">mixed<");
  });

  it("measures a slowdown from its first stage, which had the same faults", () => {
    const far = { blockMs: 500, paymentMs: 1_000 };
    expect(staged({ slowdownPercent: 50 }, [far, far, far]).outcome).toBe("Passed");
    expect(staged({ slowdownPercent: 50 }, [far, far, SLOW]).failed).toEqual([
      "Slowdown during up (new)",
    ]);
  });
});

it("gives a ladder of delays one table and one chart", () => {
  const steps = [
    step({ name: "100", faults: [delay(100)] }),
    step({ name: "300", faults: [delay(200), delay(100)] }),
    step({ name: "500", faults: [{ target: { all: true }, network: { delay: "250ms" } }] }),
  ];
  const report = judged({ steps }, (name) => ({
    blockMs: 3 * Number(name),
    paymentMs: 4 * Number(name),
  }));
  const stored = Summary.parse(JSON.parse(report.files["report.json"]));
  expect(summaryLines(stored).slice(0, 5).join("\n")).toMatchInlineSnapshot(`
    "step      result  delay  payments  finality p50  finality p99  final/s  blocks  interval p50  interval p99
    baseline  -       -      198       200ms         300ms         19.8     50      200ms         200ms
    100       Pass    100ms  202       500ms         650ms         19.3     33      300ms         300ms
    300       Pass    300ms  202       1.6s          2.6s          17.7     11      900ms         900ms
    500       Pass    500ms  202       2.6s          3.5s          14.6     6       1.5s          1.5s"
  `);
  const ladder = /class="tl ladder".*?<\/svg>/s.exec(report.files["report.html"])?.[0];
  expect(ladder?.match(/(?<=<title>)\w+/g)).toEqual(["baseline", "100", "300", "500"]);
  expect(judged({ steps: [step()] }, () => SLOW).files["report.html"]).not.toContain("tl ladder");
});

it("shows the report of an older runner, which has no periods", () => {
  const { periods: _, ...older } = judged({ steps: [step()] }, () => SLOW);
  expect(pageOf(older)).not.toContain("<h2>Steps</h2>");
  expect(summaryLines(Summary.parse(older))[0]).toMatch(/^step slow: /);
});

it.each([4, 50])("draws a killed member apart from the delayed ones, among %i", (count) => {
  const spec = ExperimentSpec.parse({ steps: [step({ faults: [delay(100), kill("node-2")] })] });
  const seen = pacedRun(spec, () => QUIET, twinMembers(count));
  const rows = reportFilesOf(RUN, spec, seen).files["chart.svg"].split("<g ");
  const titlesWith = (name: string) =>
    rows.flatMap((row) =>
      row.includes(`<path class="${name}"`) ? (/node[^<]*/.exec(row) ?? []) : [],
    );
  expect(titlesWith("tl-down")).toEqual(["node-2"]);
  expect(titlesWith("tl-hit").join()).toMatch(/^node-1, ?node-3/);
});

describe("a ladder of rates", () => {
  const at = (ratePerSecond: number, more: Partial<StepInput> = {}): StepInput => ({
    name: `at-${ratePerSecond}`,
    for: "10s",
    faults: [],
    load: { ratePerSecond },
    ...more,
  });
  const load = { ratePerSecond: 10 };

  it("is judged and drawn step by step", () => {
    const input = { steps: [at(50), at(100)], slo: { finalityP50: "1s" } };
    const report = judged(input, (name) => (name === "at-100" ? SLOW : QUIET));
    expect(report.results).toEqual([undefined, "Pass", "Fail"]);
    expect(report.periods?.map(({ ratePerSecond }) => ratePerSecond)).toEqual([20, 50, 100]);
    expect(summaryLines(report)[0]).toContain("offered/s");
    for (const text of [
      "Finality against load",
      "No step had a fault",
      "at-50: 50 payments a second",
    ])
      expect(report.files["report.html"]).toContain(text);
    expect(report.files["report.html"]).not.toContain("Finality against delay");
  });

  it("shows each rate in the preview", () => {
    const experiment = orThrow(experimentOf({ load, steps: [at(50)] }, "ladder"));
    const preview = orThrow(previewOf(experiment, { validators: 4, place: "Devnet" }));
    expect(previewLines(preview).at(-1)).toMatch(/^at-50 +10s at 50 payments a second .* none/);
  });

  it.each([
    [{ steps: [at(50)] }, "steps.0.load"],
    [
      { load, steps: [at(5, { slo: { minPaymentsPerSecond: 6 } })] },
      "steps.0.slo.minPaymentsPerSecond",
    ],
    [
      { load, steps: [at(50), at(5)], slo: { minPaymentsPerSecond: 6 } },
      "slo.minPaymentsPerSecond",
    ],
    [{ load, steps: [at(50, { slo: { minPaymentsPerSecond: 40 } })] }, undefined],
    [{ load, steps: [at(50), at(90)], slo: { minPaymentsPerSecond: 40 } }, undefined],
  ])("checks each limit against the rate of its step: %j", (input, path) => {
    expect(ExperimentSpec.safeParse(input).error?.issues[0]?.path.join(".")).toBe(path);
  });
});
