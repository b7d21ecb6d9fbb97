// Experiments from file to verdict, on real daemons, with time-cli and its exit codes. They mostly wait, so three run at
// a time. Other test files would slow the blocks that their verdicts judge.

import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { blocksOf } from "../tools/network/guides.ts";
import { TIME_CLI } from "../tools/processes/local-network.ts";

const EXPERIMENT = `
baseline: 1s
load: {ratePerSecond: 20, conflictingPermille: 50, invalidPermille: 50}
steps:
- name: far
  for: 5s
  faults: [{target: {all: true}, network: {delay: 100ms, direction: Egress}}]
- name: cut
  for: 5s
  faults: [{target: {size: MaxTolerated}, partition: {}}]
- name: frozen
  for: 5s
  faults: [{target: {count: 1}, process: {action: Pause}}]
`;

interface Report {
  readonly outcome: string;
  readonly reasons: readonly string[];
  readonly checks: readonly { readonly name: string; readonly result: string }[];
  readonly load: { readonly final: number };
  readonly steps: readonly { readonly injections: readonly { readonly hasBitten: boolean }[] }[];
}

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-chaos-"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Runs a command line that writes its report to `out`. */
function run(command: string, out: string) {
  const line = `${command} --out '${join(directory, out)}'`;
  return new Promise<{ status: number; stderr: string }>((resolve) => {
    execFile("bash", ["-euc", line], (error, _stdout, stderr) => {
      resolve({ status: Number(error?.code ?? 0), stderr });
    });
  });
}

const CLI = `'${process.execPath}' '${TIME_CLI}'`;

function chaos(text: string, out: string) {
  const file = join(directory, `${out}.yaml`);
  writeFileSync(file, text);
  return run(`${CLI} chaos run '${file}' --devnet`, out);
}

const reportIn = (out: string): Report =>
  JSON.parse(readFileSync(join(directory, out, "report.json"), "utf8")) as Report;

it.concurrent("passes the tutorial's experiment, which kills the leader three times", async () => {
  const [block = ""] = blocksOf("chaos/tutorial.md", "Run an experiment on a devnet");
  const { status, stderr } = await run(block.trim().replace("npm run -s time-cli --", CLI), "good");
  const read = (name: string): string => readFileSync(join(directory, "good", name), "utf8");
  const report = reportIn("good");
  expect([report.outcome, report.reasons, status], stderr).toEqual(["Passed", [], 0]);
  const kill = { kind: "process", hasBitten: true };
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([kill, kill, kill]);
  expect(report.load.final).toBeGreaterThan(100);
  expect(read("junit.xml")).toContain('failures="0" errors="0"');
  expect(read("chart.svg")).toContain("</svg>");
  expect(existsSync(join(directory, "good", "devnet"))).toBe(false);
  // A later run without a verdict must not leave this one behind.
  await chaos("no experiment", "good");
  expect(readdirSync(join(directory, "good"))).toEqual([]);
});

it.concurrent("proves loss by pings and a DNS fault, and ejects more Byzantine validators than are tolerated", async () => {
  const text = `
allowQuorumLoss: true
baseline: 1s
steps:
- {name: lossy, for: 4s, faults: [{target: {all: true}, network: {delay: 10ms, lossPermille: 70}}]}
- {name: far, for: 3s, faults: [{target: {all: true}, latency: {preset: aws-13}}]}
- name: no-names
  for: 4s
  faults: [{target: {count: 1}, process: {action: Kill}}, {target: {all: true}, dns: {action: Fail}}]
- {name: byzantine, for: 4s, faults: [{target: {size: MinBreaking}, byzantine: {behaviour: DoubleVote}}]}
`;
  const { status, stderr } = await chaos(text, "more");
  const report = reportIn("more");
  expect([report.reasons, status], stderr).toEqual([[], 0]);
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([
    { during: expect.stringMatching(/ms; [1-9]\d* of \d+; /) as string },
    { kind: "latency" },
    { kind: "process" },
    { kind: "dns", during: "3 of 3" },
    { kind: "byzantine", after: "2 of 2" },
  ]);
});

it.concurrent("delays, cuts off and freezes members, and fails only the target that cannot be met", async () => {
  const { status, stderr } = await chaos(`${EXPERIMENT}slo: {finalityP99: 1ms}`, "bad");
  const report = reportIn("bad");
  expect([report.outcome, status], stderr).toEqual(["Failed", 1]);
  expect(report.checks.filter(({ result }) => result !== "Pass")).toMatchObject([
    { name: expect.stringMatching(/finality/i) as string },
  ]);
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([
    { kind: "network", hasBitten: true },
    { kind: "partition", hasBitten: true },
    { kind: "process", hasBitten: true },
  ]);
  expect(existsSync(join(directory, "bad", "devnet", "node-1", "node.log"))).toBe(true);
  const kept = readdirSync(join(directory, "bad"), { recursive: true, encoding: "utf8" });
  expect(kept.filter((path) => /-key|token|accounts\//.test(path))).toEqual([]);
});

it.concurrent("starts nothing for an experiment that it refuses", async () => {
  const { status, stderr } = await chaos(EXPERIMENT.replace("count: 1", "count: 2"), "refused");
  expect([status, stderr]).toEqual([2, expect.stringContaining("CHAOS_QUORUM")]);
  expect(existsSync(join(directory, "refused"))).toBe(false);
});

it.concurrent("wipes and damages disks, and the members come back", async () => {
  const text = `
baseline: 1s
load: {ratePerSecond: 20}
steps:
- {name: wipe, for: 3s, faults: [{target: {count: 1}, disk: {action: Wipe}}]}
- {name: damage, for: 3s, faults: [{target: {count: 1}, disk: {action: Damage}}]}
`;
  const { status, stderr } = await chaos(text, "disks");
  const report = reportIn("disks");
  expect([report.reasons, status], stderr).toEqual([[], 0]);
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([
    { during: "no answer", after: "Empty" },
    { during: "no answer", after: "Damaged" },
  ]);
});

it.concurrent("restarts all members under a delay, which each of them has again afterwards", async () => {
  const text = `
baseline: 1s
load: {ratePerSecond: 20}
steps:
- {name: roll, for: 3m, change: Rollout, faults: [{target: {all: true}, network: {delay: 50ms}}]}
`;
  const { status, stderr } = await chaos(text, "roll");
  const report = reportIn("roll");
  expect([report.reasons, status], stderr).toEqual([[], 0]);
  expect(report.steps).toMatchObject([{ change: { made: 4, isFinished: true } }]);
});
