// start.cold: `npm start` in a fresh clone, with an empty cache and an engine of its own, and then once more. It first
// runs `npm run down` in this checkout.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fromRoot } from "../../tools/network/product-images.ts";
import { type RunOptions, run } from "../../tools/programs/run-command.ts";
import type { Benchmark, Measurement, Say } from "./benchmark.ts";
import { below, exactly, type Figure, figure, timed } from "./figure.ts";

const LIMIT = { timeoutMs: 45 * 60_000 };

/** Its seconds, or NaN if it does not end with a final payment. */
async function timeStart(options: RunOptions): Promise<number> {
  const startedMs = performance.now();
  const end = await run("npm", ["start", "--", "--yes"], { ...options, allowFailure: true });
  const isPaid = end.exitCode === 0 && /is final in block \d+/.test(end.stderr);
  return isPaid ? (performance.now() - startedMs) / 1_000 : Number.NaN;
}

const paidStarts = (...seconds: readonly number[]): Figure =>
  figure("starts with a final payment", seconds.filter(Number.isFinite).length, exactly(2));

async function startInClone(say: Say): Promise<Measurement> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "timecoin-cold-"));
  const cwd = join(scratch.path, "clone");
  const env = { TIMECOIN_CACHE: join(scratch.path, "cache") };
  const options: RunOptions = { ...LIMIT, cwd, env, onLine: ({ text }) => say(`  | ${text}`) };
  await run("npm", ["run", "down"], { ...options, cwd: fromRoot(), env: {} });
  await run("git", ["clone", "--quiet", fromRoot(), cwd], LIMIT);
  const [first, second] = [await timeStart(options), await timeStart(options)];
  await run("npm", ["run", "down"], options);
  return {
    figures: [
      paidStarts(first, second),
      timed("first start", first / 60, below(13), "min"),
      timed("second start", second, below(10), "s"),
    ],
  };
}

export const START_BENCHMARK: Benchmark = {
  name: "start.cold",
  target: "a final payment in under 13 minutes, and again in under 10 s",
  what: "npm start in a fresh clone with an empty cache, and then once more",
  measure: startInClone,
};
