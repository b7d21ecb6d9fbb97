// Names of `npm run benchmarks` that run the long form of a test: more seeds, cases or members than CI has time for.
// packages/protocol/test/long-form.ts gives the test its amount of work.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { fromRoot } from "../tools/network/product-images.ts";
import type { Measurement, Say } from "./benchmark.ts";
import { atLeast, exactly, figure } from "./figure.ts";

export interface LongTest {
  readonly name: string;
  /** From the project's root. */
  readonly file: string;
  /** Only the tests whose full name matches this regular expression. */
  readonly tests?: string;
}

export const LONG_TESTS: readonly LongTest[] = [
  // The node.
  {
    name: "sim.crash-points",
    file: "node/sim/modes/crash-points.test.ts",
    tests: "without a second signature",
  },
  {
    name: "chain.crash-points",
    file: "node/sim/modes/crash-points.test.ts",
    tests: "across a join",
  },
  { name: "chain.churn", file: "node/sim/modes/members.test.ts", tests: "once per epoch" },
  { name: "sim.coverage", file: "node/sim/command/cli.test.ts", tests: "mixes sizes" },
  // The operator.
  { name: "operator.crash", file: "operator/src/controllers/network/failures/crashes.test.ts" },
  { name: "operator.drift", file: "e2e/cluster/drift.test.ts" },
  { name: "operator.specs", file: "e2e/cluster/invalid-specs.test.ts" },
  { name: "cluster.newest", file: "e2e/cluster/admission.test.ts" },
  // Retired benchmarks, whose subject a test covers at its usual size.
  { name: "devnet.first-block", file: "e2e/process/devnet.test.ts" },
  { name: "cluster.response-times", file: "e2e/cluster/network-life.test.ts" },
  { name: "ops.log-level", file: "e2e/cluster/upgrading.test.ts" },
];

export const LONG_TEST_TARGET = "every test passes";

/** At scale 0, the test has its usual size. */
export async function runLongTest(
  { file, tests }: LongTest,
  say: Say,
  scale: number,
): Promise<Measurement> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-long-"));
  const report = join(folder, "report.json");
  const reporters = ["--reporter=verbose", "--reporter=json", `--outputFile.json=${report}`];
  const args = ["run", file, ...reporters, ...(tests === undefined ? [] : ["-t", tests])];
  const options = { cwd: fromRoot(), preferLocal: true, reject: false, all: true } as const;
  try {
    const vitest = execa("vitest", args, { ...options, env: { TEST_LONG_FORM: `${scale}` } });
    for await (const line of vitest.iterable({ from: "all" })) say(line);
    const { exitCode = 1 } = await vitest;
    const counts = JSON.parse(readFileSync(report, "utf8")) as Record<string, number>;
    const { numPassedTests = 0, numFailedTests = 0 } = counts;
    return {
      figures: [
        figure("passed tests", numPassedTests, atLeast(1)),
        figure("failed tests", Math.max(numFailedTests, Math.sign(exitCode)), exactly(0)),
      ],
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
