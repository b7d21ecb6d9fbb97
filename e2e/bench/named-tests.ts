// Tests that `npm run benchmarks` also runs by a name. They have no figure, so nothing is recorded.

import { spawnSync } from "node:child_process";
import { fromRoot } from "../../tools/network/product-images.ts";
import { type Measurement, type Selection, selectPart } from "./benchmark.ts";
import { check } from "./figure.ts";

/** The files of each name, below e2e. `--part` divides them. */
export const NAMED_TESTS: ReadonlyMap<string, readonly string[]> = new Map([
  [
    "chain.rules-upgrade",
    ["process/rolling-upgrade", "release/rules-upgrade-cluster", "release/rules-upgrade-simulated"],
  ],
  ["cluster.production", ["release/production"]],
  ["operator.recovery", ["release/operator-recovery"]],
  ["sdk.exactly-once", ["release/exactly-once"]],
]);

export const NAMED_TEST_TARGET = "every test passes";

/** Vitest prints on standard error, because standard output is for the verdict. */
export function runNamedTest(name: string, scale: number, { part, seed }: Selection): Measurement {
  const paths = selectPart(NAMED_TESTS.get(name) ?? [], part).map((file) => `e2e/${file}.test.ts`);
  // Without a path, Vitest would run every file.
  if (paths.length === 0) return { figures: [] };
  const { status } = spawnSync(fromRoot("node_modules/.bin/vitest"), ["run", ...paths], {
    cwd: fromRoot(),
    env: { ...process.env, TEST_SCALE: `${scale}`, TEST_FIRST_SEED: seed?.toString() },
    stdio: ["ignore", process.stderr, process.stderr],
  });
  return { figures: [check(NAMED_TEST_TARGET, status === 0)] };
}
