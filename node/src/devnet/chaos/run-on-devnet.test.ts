import { randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { afterEach, beforeEach, expect, it } from "vitest";
import { runOnDevnet } from "./run-on-devnet.ts";

const STEP = {
  name: "crash",
  for: "1s",
  faults: [{ target: { all: true }, process: { action: "Kill" } }],
} as const;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-chaos-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

const runIn = (folder: string, step: object = STEP, sharesProcesses = false) => {
  const { signal } = new AbortController();
  return runOnDevnet({
    spec: ExperimentSpec.parse({ allowQuorumLoss: true, steps: [step] }),
    validators: 1,
    sharesProcesses,
    directory: folder,
    timedEntry: "nothing is to be started",
    env: {},
    randomBytes,
    say: () => undefined,
    signals: { stop: signal, now: signal },
  });
};

it("leaves a folder alone that somebody else has made", async () => {
  await expect(runIn(directory)).rejects.toMatchObject({ code: "CLI_FILE_EXISTS" });
  expect(readdirSync(directory)).toEqual([]);
});

it("names the folder that cannot be made", async () => {
  const file = join(directory, "file");
  writeFileSync(file, "");
  await expect(runIn(join(file, "devnet"))).rejects.toMatchObject({
    code: "CLI_FILE",
    message: expect.stringContaining(file) as string,
  });
});

it("refuses a folder below /proc", async () => {
  await expect(runIn("/proc/report/devnet")).rejects.toMatchObject({ code: "CLI_FILE" });
});

it("refuses a fault via Chaos Mesh", async () => {
  const faults = [{ target: { count: 1 }, partition: {}, via: "ChaosMesh" }];
  await expect(runIn(directory, { ...STEP, faults })).rejects.toThrow("has no Chaos Mesh");
});

it("refuses an Upgrade without a program, whatever image the file names", async () => {
  const step = { ...STEP, for: "2m", change: "Upgrade", upgrade: { image: "timed:2" } };
  await expect(runIn(directory, step)).rejects.toThrow("--upgrade-to");
});

it("gives up as soon as a node exits at its start", async () => {
  await expect(runIn(join(directory, "devnet"))).rejects.toMatchObject({
    code: "DEVNET_NO_BLOCK",
    message: expect.stringContaining("node-1 ended with exit code 1") as string,
  });
});

it.each([
  ["a process fault", { process: { action: "Pause" } }, undefined],
  ["a disk fault", { disk: { action: "Wipe" } }, undefined],
  ["a stress fault", { stress: { cpuPercent: 50 } }, undefined],
  ["a dns fault, which acts after a kill,", { dns: { action: "Fail" } }, undefined],
  ["a Rollout", { partition: {} }, "Rollout"],
  ["an Upgrade", { partition: {} }, "Upgrade"],
])("refuses %s in shared processes, and creates nothing", async (what, fault, change) => {
  const step = {
    ...STEP,
    for: change ? "2m" : "1s",
    change,
    faults: [{ target: { count: 1 }, ...fault }],
  };
  await expect(runIn(join(directory, "devnet"), step, true)).rejects.toThrow(
    `step crash: ${what} needs a process for each node`,
  );
  expect(readdirSync(directory)).toEqual([]);
});

it("names a shared process that exits for no reason of one node", async () => {
  const step = { ...STEP, faults: [{ target: { count: 1 }, clock: { skew: "1s" } }] };
  await expect(runIn(join(directory, "devnet"), step, true)).rejects.toThrow(
    "the shared process of node-1 ended with exit code 1; its log: devnet/node-1/process.log",
  );
});
