// An experiment from its file to its verdict, on real daemons: with the program that users call, and its exit codes.

import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { fromRoot } from "../tools/network/product-images.ts";

const TIME_CLI = fromRoot("node/src/time-cli.ts");

const EXPERIMENT = `
baseline: 2s
load: {ratePerSecond: 20, conflictingPermille: 50, invalidPermille: 50}
steps:
- name: crash
  for: 5s
  faults: [{target: {leader: Current}, process: {action: Kill}}]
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
  readonly load: { readonly final: number };
  readonly steps: readonly { readonly injections: readonly { readonly hasBitten: boolean }[] }[];
}

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-chaos-"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function chaos(text: string, out: string) {
  const file = join(directory, `${out}.yaml`);
  writeFileSync(file, text);
  const args = ["chaos", "run", file, "--devnet", "--out", join(directory, out)];
  return new Promise<{ status: number; stderr: string }>((resolve) => {
    execFile(process.execPath, [TIME_CLI, ...args], (error, _stdout, stderr) => {
      resolve({ status: Number(error?.code ?? 0), stderr });
    });
  });
}

it("kills, delays, cuts off and freezes members, and says Passed", async () => {
  const { status, stderr } = await chaos(`${EXPERIMENT}slo: {viewChange: 15s}`, "good");
  const read = (name: string): string => readFileSync(join(directory, "good", name), "utf8");
  const report = JSON.parse(read("report.json")) as Report;
  expect([report.outcome, report.reasons, status], stderr).toEqual(["Passed", [], 0]);
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([
    { kind: "process", hasBitten: true },
    { kind: "network", hasBitten: true },
    { kind: "partition", hasBitten: true },
    { kind: "process", hasBitten: true },
  ]);
  expect(report.load.final).toBeGreaterThan(100);
  expect(read("junit.xml")).toContain('failures="0" errors="0"');
  expect(read("chart.svg")).toContain("</svg>");
  expect(existsSync(join(directory, "good", "devnet"))).toBe(false);
  // This verdict must not stand for a later run that has none.
  await chaos("no experiment", "good");
  expect(readdirSync(join(directory, "good"))).toEqual([]);
});

it("says Failed where the network does not do what was asked of it", async () => {
  const { status } = await chaos(`${EXPERIMENT}slo: {finalityP99: 1ms}`, "bad");
  expect(status).toBe(1);
  expect(existsSync(join(directory, "bad", "devnet", "node-1", "node.log"))).toBe(true);
  const kept = readdirSync(join(directory, "bad"), { recursive: true, encoding: "utf8" });
  expect(kept.filter((path) => /-key|token|accounts\//.test(path))).toEqual([]);
});

it("starts nothing for an experiment that it refuses", async () => {
  const { status, stderr } = await chaos(EXPERIMENT.replace("count: 1", "count: 2"), "refused");
  expect([status, stderr]).toEqual([2, expect.stringContaining("CHAOS_QUORUM")]);
  expect(existsSync(join(directory, "refused"))).toBe(false);
});

it("wipes and damages disks, and the members come back", async () => {
  const text = `
baseline: 1s
load: {ratePerSecond: 20}
steps:
- {name: wipe, for: 3s, faults: [{target: {count: 1}, disk: {action: Wipe}}]}
- {name: damage, for: 3s, faults: [{target: {count: 1}, disk: {action: Damage}}]}
`;
  const { status, stderr } = await chaos(text, "disks");
  const report = JSON.parse(
    readFileSync(join(directory, "disks", "report.json"), "utf8"),
  ) as Report;
  expect([report.reasons, status], stderr).toEqual([[], 0]);
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([
    { during: "no answer", after: "Empty" },
    { during: "no answer", after: "Damaged" },
  ]);
});

it("restarts all members under a delay, which each of them has again afterwards", async () => {
  const text = `
baseline: 1s
load: {ratePerSecond: 20}
steps:
- {name: roll, for: 3m, change: Rollout, faults: [{target: {all: true}, network: {delay: 50ms}}]}
`;
  const { status, stderr } = await chaos(text, "roll");
  const report = JSON.parse(readFileSync(join(directory, "roll", "report.json"), "utf8")) as Report;
  expect([report.reasons, status], stderr).toEqual([[], 0]);
  expect(report.steps).toMatchObject([{ change: { made: 4, isFinished: true } }]);
});

it("proves loss by pings and a DNS fault, and ejects more liars than may fail", async () => {
  const text = `
allowQuorumLoss: true
baseline: 1s
steps:
- {name: lossy, for: 4s, faults: [{target: {all: true}, network: {delay: 10ms, lossPermille: 70}}]}
- {name: far, for: 3s, faults: [{target: {all: true}, latency: {preset: aws-13}}]}
- name: no-names
  for: 4s
  faults: [{target: {count: 1}, process: {action: Kill}}, {target: {all: true}, dns: {action: Fail}}]
- {name: liars, for: 4s, faults: [{target: {size: MinBreaking}, byzantine: {behaviour: DoubleVote}}]}
`;
  const { status, stderr } = await chaos(text, "more");
  const report = JSON.parse(readFileSync(join(directory, "more", "report.json"), "utf8")) as Report;
  expect([report.reasons, status], stderr).toEqual([[], 0]);
  expect(report.steps.flatMap(({ injections }) => injections)).toMatchObject([
    { during: expect.stringMatching(/ms; [1-9]\d* of \d+; /) as string },
    { kind: "latency" },
    { kind: "process" },
    { kind: "dns", during: "3 of 3" },
    { kind: "byzantine", after: "2 of 2" },
  ]);
});
