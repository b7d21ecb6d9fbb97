import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ChaosTwin } from "../../test/chaos-twin.ts";
import { runOf, runsOf, testedOf } from "../../test/compared-runs.ts";
import { runExperiment } from "../experiment-run.ts";
import { ExperimentSpec } from "../plan/experiment.ts";
import { reportFilesOf } from "../verdict/report-files.ts";
import { comparisonOf } from "./comparison.ts";
import { FAILED_START, type Run, type Runs, SIDES } from "./run.ts";
import { readStoredRuns } from "./stored-runs.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-stored-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

function write(path: string, text: string): void {
  mkdirSync(join(directory, path), { recursive: true });
  writeFileSync(join(directory, path, "report.json"), text);
}

/** The newest run has the first name. */
function store(runs: Runs): void {
  for (const side of SIDES)
    for (const [index, run] of runs[side].entries())
      write(`${side}/${9 - index}`, JSON.stringify(run));
}

const read = (allowsDifferences = false, candidate = "candidate") =>
  readStoredRuns(
    { baseline: [join(directory, "baseline")], candidate: [join(directory, candidate)] },
    allowsDifferences,
  );

function compare(allowsDifferences = false) {
  const { runs, warnings } = read(allowsDifferences);
  return comparisonOf(runs, { name: "trial", startedAt: "", tolerancePercent: 10, warnings });
}

const refusal = (code: string, text: string): unknown =>
  expect.objectContaining({ code, message: expect.stringContaining(text) as string });

it("reads the runs in the order of their starts, as editors save them", () => {
  const runs = runsOf(3, () => ({}));
  store(runs);
  write(
    "baseline/9",
    `\uFEFF${JSON.stringify(runs.baseline[0], null, 2).replaceAll("\n", "\r\n")}`,
  );
  expect(read()).toMatchObject({ runs, warnings: [] });
  expect(compare()).toMatchObject({ verdict: "NotWorse", warnings: [] });
  expect(read(false, "candidate/9/report.json").runs.candidate).toHaveLength(1);
});

it("counts a run whose network did not start", () => {
  store(runsOf(3, () => ({})));
  const { name, seed, startedAt } = runsOf(4, () => ({})).candidate[3] ?? expect.unreachable();
  const checks = [{ name: "NoCrash", result: "Fail" }];
  const failure = { outcome: "Failed", reasons: ["NoCrash: exit code 1"], checks };
  const run = { name, seed, startedAt, ...failure, experiment: {}, periods: [] };
  mkdirSync(join(directory, "candidate/1"));
  writeFileSync(join(directory, "candidate/1", FAILED_START), JSON.stringify(run));
  expect(compare().verdict).toBe("Worse");
});

it("compares the runner's reports of two networks in a cluster", async () => {
  const steps = [
    { name: "one", for: "20s", faults: [{ target: { count: 1 }, process: { action: "Kill" } }] },
  ];
  for (const [index, side] of [...SIDES, ...SIDES, ...SIDES].entries()) {
    const spec = ExperimentSpec.parse({ steps, networkRef: { name: side } });
    const network = new ChaosTwin();
    const hooks = { stop: new AbortController().signal, say: () => undefined };
    const seen = await runExperiment({ spec, network, clock: network.clock, ...hooks });
    const run = { name: side, seed: 1, startedAt: new Date(index).toISOString(), replay: "again" };
    const tested = testedOf(side, { place: "Cluster" });
    write(`${side}/${index}`, reportFilesOf(run, spec, { ...seen, tested }).files["report.json"]);
  }
  expect(compare()).toMatchObject({
    verdict: "NotWorse",
    figures: [
      { period: "without faults" },
      { period: "one", name: "median block interval" },
      { period: "one", name: "longest halt", baseline: expect.closeTo(1_000, -2) },
      { period: "one", name: "catch-up" },
      { period: "whole run", name: "CPU time", baseline: 100 },
      { period: "whole run", name: "memory" },
    ],
    warnings: [expect.stringContaining("hardware of the members is unknown")],
  });
});

it.each([
  ["is damaged", JSON.stringify(runOf()).slice(0, 99)],
  ["is damaged", "null"],
  ["is damaged: periods.0", JSON.stringify({ ...runOf(), periods: [{ name: 1 }] })],
  ["is damaged: startedAt", JSON.stringify(runOf({ startedAt: "yesterday" }))],
  ["is not the report.json of an experiment", '{"name": "a package"}'],
  ["is too old", JSON.stringify({ ...runOf(), tested: undefined, periods: undefined })],
])("refuses a report that %s", (reason, text) => {
  store(runsOf(3, () => ({})));
  write("candidate/8", text);
  expect(() => read(true)).toThrow(refusal("CHAOS_REPORT", `8/report.json ${reason}`));
});

it("refuses a path without reports, and a run that would count twice", () => {
  store(runsOf(3, () => ({})));
  expect(() => read(true, "missing")).toThrow(refusal("CLI_FILE", "missing"));
  expect(() => read(true, ".")).toThrow(refusal("CHAOS_REPORT", "has no report.json"));
  expect(() => read(true, "baseline/8")).toThrow(refusal("CHAOS_INCOMPARABLE", "the same run"));
});

it("never compares different experiments", () => {
  store(runsOf(3, () => ({ experiment: { ...runOf().experiment, baseline: 1 } })));
  expect(() => read(true)).toThrow(refusal("CHAOS_INCOMPARABLE", "baseline is 5000 or 1"));
  const action = expect.not.stringContaining("--allow-differences") as string;
  expect(() => read()).toThrow(expect.objectContaining({ action }));
});

it("compares runs that differ only in a limit, and leaves out the check of that limit", () => {
  const limited =
    (finalityP99: number, result: string, catchUp = "Pass") =>
    () => ({
      outcome: [result, catchUp].includes("Fail") ? ("Failed" as const) : ("Passed" as const),
      experiment: { ...runOf().experiment, slo: { finalityP99 } },
      checks: [
        { name: "FinalityP99", result, limit: `${finalityP99}ms` },
        { name: "CatchUp", result: catchUp, limit: "1m" },
      ],
    });
  store(runsOf(3, limited(100, "Fail"), limited(900, "Pass")));
  expect(compare()).toMatchObject({
    verdict: "NotWorse",
    warnings: [expect.stringContaining("slo.finalityP99 is 900 or 100")],
  });
  store(runsOf(3, limited(100, "Fail", "Fail"), limited(900, "Pass")));
  expect(compare().reasons).toEqual([expect.stringContaining("failed CatchUp, and 0 of 3")]);
});

it("links only to pages that it copies beside the comparison", () => {
  store(runsOf(3, () => ({ page: "https://elsewhere.example" })));
  writeFileSync(join(directory, "candidate/8/report.html"), "the second run");
  const pages = compare().candidate.runs.map(({ page }) => page);
  expect(pages).toEqual([undefined, "runs/candidate/002.html", undefined]);
  read().copyPages(join(directory, "out"));
  expect(readFileSync(join(directory, "out", pages[1] ?? ""), "utf8")).toBe("the second run");
});

const runner = { ...testedOf("").hardware.runner, cores: 8 };

it.each<[string, (pair: number) => Partial<Run>]>([
  [
    "settings: validators is 1 or 7",
    () => ({ tested: testedOf("2", { settings: { validators: 7 } }) }),
  ],
  ["8 cores", () => ({ tested: testedOf("2", { hardware: { runner } }) })],
  ["Devnet or Cluster", () => ({ tested: testedOf("2", { place: "Cluster" }) })],
  ["candidate's runs are of different builds", (pair) => ({ tested: testedOf(`2.${pair}`) })],
])("refuses a difference, and warns of it if it is allowed: %s", (text, changes) => {
  store(runsOf(3, changes));
  expect(() => read()).toThrow(refusal("CHAOS_INCOMPARABLE", text));
  expect(compare(true).warnings[0]).toContain(text);
});

it.each<[string, (pair: number) => Partial<Run>]>([
  ["did not alternate", (pair) => ({ startedAt: `2027-01-0${pair + 1}T00:00:00Z` })],
  ["different seeds", () => ({ seed: 2 })],
  ["the same version", () => ({ tested: testedOf("1") })],
  [
    "1 of the candidate's 4 runs are left out",
    (pair) => (pair < 3 ? {} : { outcome: "Inconclusive", reasons: ["the run was stopped"] }),
  ],
])("warns, without a path: %s", (text, changes) => {
  store(runsOf(4, changes));
  const comparison = compare();
  expect([comparison.verdict, comparison.warnings[0]]).toEqual([
    "NotWorse",
    expect.stringContaining(text),
  ]);
  expect(JSON.stringify(comparison)).not.toContain(directory);
});
