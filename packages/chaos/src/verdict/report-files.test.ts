// The report's files for runs on the twin: what they show, that text stays text, and that their size is bounded.

import { gzipSync } from "node:zlib";
import { beforeAll, expect, it } from "vitest";
import { ChaosTwin } from "../../test/chaos-twin.ts";
import { resultOf } from "../cluster/run-progress.ts";
import { runExperiment } from "../experiment-run.ts";
import { ExperimentSpec } from "../plan/experiment.ts";
import { RunnerAnswer } from "../plan/runner-protocol.ts";
import { timeTicks } from "./drawing/axes.ts";
import { chartOf } from "./drawing/chart.ts";
import type { Observations, Payment } from "./observations.ts";
import { pageOf } from "./page/page.ts";
import { loadSummary, type Report } from "./report.ts";
import { reportFilesOf } from "./report-files.ts";
import { checkLines, loadLines, outcomesOf, summaryLines } from "./summary.ts";

const RUN = { name: "trial", seed: 1, startedAt: "2026-01-01T00:00:00.000Z", replay: "again" };
const kill = (target: object) => [{ target, process: { action: "Kill" } }];
const HALT = {
  allowQuorumLoss: true,
  load: { ratePerSecond: 1 },
  steps: [{ name: "too-many", for: "20s", faults: kill({ members: ["node-2", "node-4"] }) }],
  slo: { finalityP99: "5s" },
};
const SPEC = ExperimentSpec.parse(HALT);

/** A payment is due each second, and is in the next block. */
async function observe(spec: ExperimentSpec, network = new ChaosTwin()): Promise<Observations> {
  const hooks = { stop: new AbortController().signal, say: () => undefined };
  const seen = await runExperiment({ spec, network, clock: network.clock, ...hooks });
  const payments = Array.from(
    { length: Math.floor((seen.head.at(-1)?.atMs ?? 0) / 1_000) },
    (_, second): Payment => ({
      txid: `tx ${second}`,
      kind: "Plain",
      dueAtMs: second * 1_000,
      isAccepted: true,
    }),
  );
  const byHeight = Map.groupBy(
    payments,
    ({ dueAtMs }) => seen.head.find(({ atMs }) => atMs > dueAtMs + 100)?.height,
  );
  const contents = seen.chain.contents.map((block) => ({
    ...block,
    txids: byHeight.get(block.height)?.map(({ txid }) => txid) ?? [],
  }));
  return { ...seen, chain: { ...seen.chain, contents }, load: { payments, withheld: 0 } };
}

let halted: Observations;
beforeAll(async () => {
  halted = await observe(SPEC);
});

it("gives a halt and the 99th percentile one value each, and says what a check leaves out", () => {
  const { report, files } = reportFilesOf(RUN, SPEC, halted);
  const noteOf = (check: string) => report.checks.find(({ name }) => name === check)?.note;
  expect(report).toMatchObject({ outcome: "Passed", halts: [{ height: 11, isAllowed: true }] });
  const [haltMs] = report.halts.map(({ fromMs, toMs }) => toMs - fromMs);
  const whole = (ms?: number | null) => `without allowed halts; ${(ms ?? 0) / 1_000}s with them`;
  expect(noteOf("NoProgress")).toBe(whole(haltMs));
  expect(noteOf("FinalityP99")).toBe(whole(report.load?.finalityMs.p99));
  expect(checkLines(report.checks)).toContain(`* NoProgress: ${whole(haltMs)}`);
  for (const file of ["junit.xml", "report.html"] as const)
    expect(files[file]).toContain(noteOf("FinalityP99"));
  for (const file of ["chart.svg", "report.html"] as const)
    expect(files[file]).toContain(">allowed halt: 21s<");
});

it("has the members' CPU time and memory", () => {
  const { report, files } = reportFilesOf(RUN, SPEC, halted);
  expect(report.usage).toEqual({ cpuMsPerSecond: 100, memoryBytes: 1_024 * 30_000 });
  expect(summaryLines(report)).toContain(
    "usage of a member: CPU time 100ms/s on average, memory 29MiB at most",
  );
  expect(files["report.html"]).toContain("<b>29MiB</b>");
});

it("shows no block in a step without a quorum", () => {
  const { report } = reportFilesOf(RUN, SPEC, halted);
  expect(report.periods?.[1]).toMatchObject({ blocks: 0, blockIntervalMs: { samples: 1 } });
  expect(summaryLines(report)[2]).toMatch(/^too-many .* 0 +21s +21s$/);
});

it("shows no time for a payment or a block that never came", () => {
  const untilMs = halted.steps[0]?.startedAtMs ?? 0;
  const head = halted.head.filter(({ atMs }) => atMs <= untilMs);
  const contents = halted.chain.contents.slice(0, head.length);
  const chain = { ...halted.chain, contents };
  const { report } = reportFilesOf(RUN, SPEC, { ...halted, head, chain, isStopped: true });
  const [, baseline, step, ...notes] = summaryLines(report);
  expect(step).toMatch(/^too-many +\w+ +20 +- +- +0 +0 +- +-$/);
  expect(baseline).toMatch(/^baseline .* >=\S+ +>=/);
  expect(notes).toContain("* 20 of the 20 payments of too-many never became final.");
});

it("draws every limit of the block interval and of finality, with its key inside the chart", () => {
  const slo = { finalityP50: "2s", finalityP99: "5s", blockIntervalP99: "3s" };
  const chart = reportFilesOf(RUN, ExperimentSpec.parse({ ...HALT, slo }), halted).files[
    "chart.svg"
  ];
  expect(chart.match(/class="tl-(lower-)?limit" d="M196 /g)).toHaveLength(4);
  const keys = [...chart.matchAll(/translate\(([\d.]+) -\d+\).*?>(\w+) limit: (\w+)/g)];
  expect(keys.map(([, , name, limit]) => `${name} ${limit}`)).toEqual([
    "NoProgress 15s",
    "BlockIntervalP99 3s",
    "FinalityP99 5s",
    "FinalityP50 2s",
  ]);
  expect(Math.max(...keys.map(([, left]) => Number(left)))).toBeLessThan(750);
});

it("draws blocks with level and upright lines only, so that a halt is never a ramp", () => {
  const { files } = reportFilesOf(RUN, SPEC, halted);
  const lines = Array.from(
    files["chart.svg"].matchAll(/class="tl-line" d="(M196[^"]*)"/g),
    ([, path]) => path,
  );
  expect(lines).toEqual(Array(2).fill(expect.stringMatching(/^M196 [\d.]+([HV][\d.]+)+$/)));
});

it("shows a halt that no step allows, also if it lasts to the end", async () => {
  const spec = ExperimentSpec.parse({
    steps: [{ name: "one", for: "20s", faults: kill({ count: 1 }) }],
  });
  const seen = await observe(spec, new ChaosTwin(4, { isFragile: true, staysAway: true }));
  const { report, files } = reportFilesOf(RUN, spec, seen);
  expect(report.halts).toMatchObject([{ isAllowed: false, toMs: report.durationMs }]);
  expect(files["chart.svg"]).toContain("trial: Failed");
  expect(files["chart.svg"]).toContain(">halt: ");
});

it.each([
  [33_000, 5_000],
  [72_000, 10_000],
  [900_000, 120_000],
  [100_000_000, 18_000_000],
])("divides a run of %i ms into round steps", (durationMs, stepMs) => {
  expect(timeTicks(durationMs).slice(0, 2)).toEqual([0, stepMs]);
});

it("counts every offered payment exactly once", () => {
  const payment = (txid: string, more: Partial<Payment>): Payment => ({
    txid,
    kind: "Plain",
    dueAtMs: 0,
    isAccepted: false,
    ...more,
  });
  const pair = (one: string, other: string) => [
    payment(one, { kind: "Conflicting", rival: other, isAccepted: true }),
    payment(other, { kind: "Conflicting", rival: one }),
  ];
  const payments = [
    ...pair("tx 1", "loser"),
    ...pair("waits", "yields"),
    payment("tx 2", { kind: "Invalid" }),
    payment("forged", { kind: "Invalid" }),
    payment("refused", { refusal: "TX_FEE" }),
    payment("busy", { isBusy: true }),
  ];
  const load = loadSummary(halted, { payments, withheld: 3 });
  expect(outcomesOf(load).reduce((sum, { count }) => sum + count, 0)).toBe(load.offered);
  expect(loadLines(load)[0]).toBe(
    "load: 11 offered = 2 final + 2 superseded + 1 invalid + 1 pending + 1 refused + 1 busy + 3 withheld",
  );
});

it("shows the proofs and the load in a terminal", () => {
  expect(summaryLines(reportFilesOf(RUN, SPEC, halted).report).join("\n")).toMatchInlineSnapshot(`
    "step      result  payments  finality p50  finality p99  final/s  blocks  interval p50  interval p99
    baseline  -       10        1s            1s            1        10      1s            1s
    too-many  Pass    20        11s           21s           0        0       21s           21s
    * too-many may halt the chain, so only its own limits apply to its figures.

    step too-many: process Kill at node-2, node-4: proved
      members that answer: 2 of 2 before, 0 of 2 during, 2 of 2 after

    load: 34 offered = 34 final
    finality of final payments, halts included: p50 4s, p99 21s, max 21s
    usage of a member: CPU time 100ms/s on average, memory 29MiB at most
    "
  `);
});

it("keeps names and messages as text, and loads nothing", () => {
  const text = `<img src="x">&\u001b`;
  const spec = ExperimentSpec.parse({
    ...HALT,
    alerts: { prometheus: "http://prometheus.test", firing: [text] },
  });
  const span = {
    name: text,
    state: "Firing",
    fromMs: 15_000,
    toMs: 32_000,
    hasEnded: true,
    members: [text],
  } as const;
  const alerts = { armedAtMs: 10_000, endedAtMs: 35_000, spans: [span], gaps: [], rules: [] };
  const members = halted.members.map((member) => ({ ...member, name: text }));
  const seen = { ...halted, members, alerts, crashes: [text], cutShort: text };
  const { files } = reportFilesOf({ ...RUN, name: text, replay: text }, spec, seen);
  for (const file of ["report.html", "chart.svg", "junit.xml"] as const) {
    expect(files[file]).toContain("&lt;img src=&quot;x&quot;&gt;&amp; ");
    expect(files[file].replaceAll("\n", "")).not.toMatch(
      /<img|<script|<link|href=|@import|url\((?!#)|\p{Cc}/u,
    );
  }
  expect(files["report.html"]).toContain("default-src 'none'");
  expect(files["chart.svg"]).toMatch(/<path class="tl-firing"/);
});

it("draws the same from report.json alone", () => {
  const { files } = reportFilesOf(RUN, SPEC, halted);
  const report = JSON.parse(files["report.json"]) as Report;
  expect([chartOf(report), pageOf(report)]).toEqual([files["chart.svg"], files["report.html"]]);
});

it("gives members of a large network that the same faults hit one row", async () => {
  const spec = ExperimentSpec.parse({
    steps: [{ name: "third", for: "5s", faults: kill({ size: "MaxTolerated" }) }],
  });
  const chart = reportFilesOf(RUN, spec, await observe(spec, new ChaosTwin(50))).files["chart.svg"];
  expect(chart.match(/and \d+ more(?=<\/text>)/g)).toEqual(["and 15 more", "and 33 more"]);
});

it("keeps the drawings of a long run far below the size of a ConfigMap", () => {
  const head = Array.from({ length: 50_000 }, (_, height) => ({
    height,
    atMs: height * 200 + ((height * 7_919) % 150),
  }));
  const steps = Array.from({ length: 1_000 }, (_, index) =>
    halted.steps.map((step) => ({
      ...step,
      repetition: index + 1,
      prediction: "SafeAndLive" as const,
      injectedFromMs: index * 10_000,
      startedAtMs: index * 10_000,
      endedAtMs: index * 10_000 + 5_000,
    })),
  ).flat();
  const { report } = reportFilesOf(RUN, SPEC, halted);
  const blockInterval = head.map(({ atMs }) => ({ atMs, ms: 200 }));
  const long = {
    ...report,
    steps,
    durationMs: 10_000_000,
    series: { ...report.series, blockInterval },
  };
  expect(pageOf(long)).toContain("800 more faults are in report.json");
  expect(chartOf(long).length + gzipSync(pageOf(long)).length).toBeLessThan(100_000);
});

it("reports no more checks to the operator than a status holds, and keeps those that failed", () => {
  const { report, files } = reportFilesOf(RUN, SPEC, halted);
  const check = { name: "Fine", result: "Pass", observed: "0", limit: "0", samples: 1 } as const;
  const checks = [
    ...Array.from({ length: 99 }, () => ({ ...check })),
    { ...check, result: "Fail" as const },
  ];
  const result = RunnerAnswer.shape.result.parse(
    resultOf({ report: { ...report, checks }, files }),
  );
  expect(result?.checks.at(-1)?.result).toBe("Fail");
});
