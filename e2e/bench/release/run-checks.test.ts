// The real runner in a process of its own, with a small git repository that has two benchmarks.

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { execa } from "execa";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { processIdentity } from "../../tools/cluster/process-identity.ts";
import type { ReleaseCheck } from "./plan.ts";
import { statusesOf } from "./results.ts";

const CHECKS: readonly ReleaseCheck[] = [
  { name: "first", kind: "test", minutes: 30 },
  { name: "second", kind: "test", minutes: 45, guides: ["guide.md"] },
];

const RUNNER = `
  import { runChecks } from "${new URL("run-checks.ts", import.meta.url).href}";
  const checks = ${JSON.stringify(CHECKS)};
  const cleanUp = async () => console.error("step: clean");
  process.exitCode = await runChecks({ checks, root: ".", program: "bench.cjs", env: {}, cleanUp });`;

/** The variable with the benchmark's name selects a fault. The child stands for a node that is left running. */
const BENCHMARK = `
  const name = process.argv[2], fault = process.env[name], pass = fault !== "miss";
  console.error("step: " + name);
  const child = require("node:child_process").spawn("sleep", ["3600"], { stdio: "inherit" });
  if (fault === "edit") require("node:fs").writeFileSync("code.ts", "edited");
  if (fault === "crash") throw new Error("no cluster");
  if (fault === "hang") console.error(["pids", process.pid, child.pid].join(" "));
  else {
    const lost = { name: "lost", value: pass ? "0" : "1", target: "0", isMeasured: true, isMet: pass };
    console.log(JSON.stringify({ name, pass, figures: [lost] }));
    process.exitCode = pass ? 0 : 1;
    child.unref();
  }`;

let root: string;

function commit(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const author = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
  for (const args of [["init"], ["add", "-A"], ["commit", "--no-gpg-sign", "-m", "step"]])
    execFileSync("git", [...author, ...args], { cwd: root, stdio: "ignore" });
}

const guide = (prose: string, command: string) => ({
  "docs/guide.md": `${prose}\n\`\`\`sh\n${command}\n\`\`\`\n`,
});
const start = (env: Readonly<Record<string, string>> = {}) =>
  execa(process.execPath, ["runner.mjs"], { cwd: root, env, reject: false });
const states = () => statusesOf(CHECKS, root).map(({ state }) => state);
const stepsOf = ({ stderr }: { stderr: string }) => stderr.match(/(?<=^step: )\w+/gm)?.join(" ");

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "timecoin-checks-"));
  vi.stubEnv("TIMECOIN_CACHE", join(root, "cache"));
  const programs = { "runner.mjs": RUNNER, "bench.cjs": BENCHMARK, "code.ts": "1" };
  commit({ ...programs, ".gitignore": "cache", ...guide("Install.", "helm install") });
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

it.each(["SIGINT", "SIGKILL"] as const)(
  "leaves no process after %s, and resumes",
  async (signal) => {
    const runner = start({ second: "hang" });
    let pids: number[] = [];
    for await (const line of runner.iterable({ from: "stderr" })) {
      if (!line.startsWith("pids")) continue;
      pids = line.split(" ").slice(1).map(Number);
      const before = states();
      runner.kill(signal);
      expect(before).toEqual(["passed", "running"]);
    }
    expect((await runner).signal).toBe(signal);
    await expect.poll(() => pids.map(processIdentity)).toEqual([undefined, undefined]);
    expect(states()).toEqual(["passed", "interrupted"]);
    const resumed = await start();
    expect([resumed.exitCode, stepsOf(resumed)]).toEqual([0, "clean second clean"]);
    expect(resumed.stderr).toContain("1 of 2 checks have passed on this code. Expect 45 min");
  },
);

it("resumes after a reboot that left an empty file, and gave the runner's pid to another process", async () => {
  const runner = { ...processIdentity(process.pid), bootId: "an earlier boot" };
  const running = { key: "k", state: "running", runner, notes: [] };
  mkdirSync(join(root, "cache/release-checks"), { recursive: true });
  writeFileSync(join(root, "cache/release-checks.lock"), JSON.stringify(runner));
  writeFileSync(join(root, "cache/release-checks/first.json"), "");
  writeFileSync(join(root, "cache/release-checks/second.json"), JSON.stringify(running));
  expect(states()).toEqual(["not run", "interrupted"]);
  expect((await start()).exitCode).toBe(0);
});

it("keeps a pass until the code or a command of its guide changes", async () => {
  await start();
  commit({
    ...guide("Reworded.", "helm install"),
    "docs/figures.json": "[]",
    "node/README.md": "",
  });
  expect(states()).toEqual(["passed", "passed"]);
  commit(guide("Reworded.", "helm upgrade"));
  expect(states()).toEqual(["passed", "outdated"]);
  writeFileSync(join(root, "code.ts"), "2");
  expect(states()).toEqual(["outdated", "outdated"]);
  commit({});
  expect(states()).toEqual(["outdated", "outdated"]);
  commit({ "code.ts": "1" });
  expect(states()).toEqual(["passed", "outdated"]);
});

it("continues after a failure, and retries a failed check last", async () => {
  expect((await start({ first: "crash" })).exitCode).toBe(1);
  expect(states()).toEqual(["failed", "passed"]);
  const log = readFileSync(join(root, "cache/logs/release-check-first.log"), "utf8");
  expect(log).toContain("no cluster");
  commit(guide("Install.", "helm upgrade"));
  const again = await start({ first: "miss" });
  expect([again.exitCode, stepsOf(again)]).toEqual([1, "clean second clean first clean"]);
  expect(again.stdout).toMatch(/first +test +failed +30 min\n +lost: 1 \(MISSED/);
});

it("counts no run during which the code changed, and starts none on uncommitted code", async () => {
  expect((await start({ first: "edit" })).stderr).toContain("BENCHMARK_CODE_CHANGED");
  const refused = await start();
  expect([refused.exitCode, stepsOf(refused)]).toEqual([1, undefined]);
  writeFileSync(join(root, "code.ts"), "1");
  expect(states()).toEqual(["interrupted", "not run"]);
});
