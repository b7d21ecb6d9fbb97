// Runs mutants in parallel, each job in its own copy of node/ and packages/: first the quick trial (golden traces and
// simulated runs), then the target's unit tests, then the simulator's. A mutant survives if all of them pass.

import { spawn } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { applyMutant, type Mutant } from "./mutants.ts";
import { TARGETS, type Target, targetOf } from "./targets.ts";

const ROOT = join(import.meta.dirname, "../..");
interface Stage {
  readonly name: string;
  readonly args: readonly string[];
  /** A mutant that exceeds this counts as hung. It is CPU time, so that a busy machine kills no mutant. */
  readonly cpuSeconds: number;
}

const TRIAL: Stage = { name: "trial", args: ["node/mutation/trial.ts"], cpuSeconds: 40 };

const vitest = (name: string, cpuSeconds: number, filters: readonly string[]): Stage => ({
  name,
  args: [
    "node_modules/vitest/vitest.mjs",
    "run",
    "--config",
    "node/mutation/vitest.config.ts",
    ...filters,
  ],
  cpuSeconds,
});

const SIMULATOR_TESTS = vitest("simulator tests", 300, [
  "node/sim/modes/simulation.test.ts",
  "node/sim/timed/",
]);

/** The stages for a target, quickest first. */
function stagesOf({ tests, isSimulated }: Target): readonly Stage[] {
  const unitTests = vitest("unit tests", 60, tests);
  return isSimulated ? [TRIAL, unitTests, SIMULATOR_TESTS] : [unitTests];
}

export interface Verdict {
  readonly mutant: Mutant;
  /** The stage that killed it, and its message; undefined if it survived. */
  readonly killedBy: string | undefined;
}

export interface RunOptions {
  readonly mutants: readonly Mutant[];
  readonly jobs?: number;
  readonly judged: (verdict: Verdict, done: number) => void;
}

/** Returns the verdicts in the order of the mutants. */
export async function runMutants({ mutants, jobs, judged }: RunOptions): Promise<Verdict[]> {
  const verdicts: Verdict[] = [];
  let next = 0;
  let done = 0;
  const work = async (): Promise<void> => {
    await inCopy(async (copy) => {
      for (let index = next++; index < mutants.length; index = next++) {
        const mutant = mutants[index];
        if (mutant === undefined) return;
        const source = readFileSync(join(ROOT, mutant.file), "utf8");
        writeFileSync(join(copy, mutant.file), applyMutant(source, mutant));
        const killedBy = await killerOf(copy, stagesOf(targetOf(mutant)));
        writeFileSync(join(copy, mutant.file), source);
        verdicts[index] = { mutant, killedBy };
        judged({ mutant, killedBy }, ++done);
      }
    });
  };
  const workers = Math.max(1, Math.min(jobs ?? availableParallelism(), mutants.length));
  await Promise.all(Array.from({ length: workers }, work));
  return verdicts;
}

/** Runs the unmutated program. If any stage fails it, no result for a mutant means anything. */
export async function checkBaseline(): Promise<string | undefined> {
  let killedBy: string | undefined;
  await inCopy(async (copy) => {
    killedBy = await killerOf(copy, [
      TRIAL,
      vitest("unit tests", 120, [...new Set(TARGETS.flatMap(({ tests }) => tests))]),
      SIMULATOR_TESTS,
    ]);
  });
  return killedBy;
}

/** Works in a temporary copy of the node and its packages. */
async function inCopy(work: (copy: string) => Promise<void>): Promise<void> {
  const copy = mkdtempSync(join(tmpdir(), "timecoin-mutants-"));
  try {
    for (const folder of ["node", "packages"]) {
      // By default, a copied relative link would point back into the checkout.
      cpSync(join(ROOT, folder), join(copy, folder), { recursive: true, verbatimSymlinks: true });
      // Found before the root's node_modules, whose @timecoin links lead to the unmutated checkout.
      mkdirSync(join(copy, folder, "node_modules"), { recursive: true });
      symlinkSync(join(copy, "packages"), join(copy, folder, "node_modules/@timecoin"));
    }
    for (const path of ["package.json", "tools/test-runner"])
      cpSync(join(ROOT, path), join(copy, path), { recursive: true });
    symlinkSync(join(ROOT, "node_modules"), join(copy, "node_modules"));
    await work(copy);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

async function killerOf(copy: string, stages: readonly Stage[]): Promise<string | undefined> {
  for (const stage of stages) {
    const failure = await failureOf(stage, copy);
    if (failure !== undefined) return `${stage.name}: ${failure}`;
  }
  return undefined;
}

/** Why a stage kills the mutant; undefined if it survives. */
function failureOf(stage: Stage, copy: string): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    const node = [process.execPath, "--max-old-space-size=768", ...stage.args];
    // The workers of the test runner inherit the limit.
    const child = spawn("sh", ["-c", `ulimit -t ${stage.cpuSeconds} && exec "$@"`, "sh", ...node], {
      cwd: copy,
      // CI: no snapshot is ever written by a mutant.
      env: { ...process.env, CI: "1", NO_COLOR: "1", NODE_COMPILE_CACHE: join(copy, "compiled") },
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    const take = (chunk: Buffer): void => {
      output = (output + chunk.toString("utf8")).slice(-20_000);
    };
    child.stdout.on("data", take);
    child.stderr.on("data", take);
    child.once("error", reject);
    child.once("close", (code, signal) => {
      if (code === 0) resolve(undefined);
      else if (signal === "SIGKILL") resolve(`no end after ${stage.cpuSeconds} s of CPU time`);
      else resolve(firstFailure(output));
    });
  });
}

const firstFailure = (output: string): string => {
  const lines = output.split("\n").map((line) => line.trim());
  const failed =
    lines.find((line) => /timed out|Timeout waiting/.test(line)) ??
    lines.find((line) => /^FAIL\s/.test(line)) ??
    lines.find((line) => line !== "");
  return (failed ?? "exited without output").slice(0, 160);
};
