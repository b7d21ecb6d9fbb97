// The version, the commit and the hardware of a measurement.

import { execFileSync } from "node:child_process";
import { availableParallelism, cpus, totalmem } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import manifest from "../../../package.json" with { type: "json" };
import { fromRoot } from "../../../tools/network/product-images.ts";

export interface Conditions {
  readonly version: string;
  /** The last commit that changed code, with a plus if the code differs from it. */
  readonly commit: string;
  readonly hardware: string;
  readonly date: string;
}

const MAX_LISTING_BYTES = 64 * 2 ** 20;
const SAMPLE_MS = 1_000;
/** An idle kind cluster uses less than this. */
const QUIET_CORES = 0.5;
/** A cluster that was just created or deleted keeps the cores busy for some seconds. */
const SAMPLES = 20;

const busyMs = (): number =>
  cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);

/** How many cores are busy during the next second. */
async function busyCores(): Promise<number> {
  const [before, startedAtMs] = [busyMs(), performance.now()];
  await sleep(SAMPLE_MS);
  return (busyMs() - before) / (performance.now() - startedAtMs);
}

async function becomesQuiet(): Promise<boolean> {
  for (let i = 0; i < SAMPLES; i++) if ((await busyCores()) <= QUIET_CORES) return true;
  return false;
}

/** Runs git on the code: everything except docs/ and Markdown files. */
const gitOnCode = (cwd: string, ...args: readonly string[]): string =>
  execFileSync("git", [...args, "--", ".", ":!docs", ":!*.md"], {
    cwd,
    encoding: "utf8",
    maxBuffer: MAX_LISTING_BYTES,
  });

const uncommittedIn = (cwd: string): string => gitOnCode(cwd, "status", "--porcelain");

/** Committing the record or a page does not change it. */
export function currentCommit(cwd: string = fromRoot()): string {
  const plus = uncommittedIn(cwd) === "" ? "" : "+";
  return `${gitOnCode(cwd, "log", "-1", "--format=%H").slice(0, 8)}${plus}`;
}

/** Call it before the benchmark starts, so that only other programs make the hardware "busy". */
export async function currentConditions(): Promise<Conditions> {
  const model = cpus()[0]?.model.replace(/\((?:R|TM)\)| Processor/g, "") ?? "unknown processor";
  const load = (await becomesQuiet()) ? "" : ", busy";
  return {
    version: manifest.version,
    commit: currentCommit(),
    hardware: `${availableParallelism()} cores of ${model}, ${Math.round(totalmem() / 2 ** 30)} GiB${load}`,
    date: new Date().toISOString().slice(0, 10),
  };
}
