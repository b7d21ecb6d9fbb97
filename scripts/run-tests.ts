// `npm run check`, `npm test` and `npm run test:long`: runs the levels of docs/development/testing.md one after the
// other, prints how long each took, and ends with one line "N passed, N failed, N skipped" over all of
// them. A tool without cases of its own (format, lint, types, dead code) counts as one test.
//
// Later levels still run when an earlier one fails: one run shows everything that is wrong. Each failed
// test is named again beside the summary, so that the end of a log is enough.

import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";

interface Counts {
  passed: number;
  failed: number;
  skipped: number;
  /** Each failed test with the first line of its reason. */
  failures: string[];
}

const noTests = (): Counts => ({ passed: 0, failed: 0, skipped: 0, failures: [] });

function add(total: Counts, counts: Counts): void {
  total.passed += counts.passed;
  total.failed += counts.failed;
  total.skipped += counts.skipped;
  total.failures.push(...counts.failures);
}

interface Level {
  readonly name: string;
  run(): Promise<Counts>;
}

const scratch = mkdtempSync(join(tmpdir(), "timecoin-tests-"));
const TEST_CLUSTER = "timecoin-test";

/** Runs a command with its output shown; resolves with the exit code. */
function execute(
  command: string,
  args: readonly string[],
  env: Record<string, string> = {},
): Promise<number> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      stdio: ["ignore", "inherit", "inherit"],
      env: { ...process.env, ...env },
    });
    child.once("error", reject);
    child.once("exit", (code, signal) => resolve(signal === null ? (code ?? 1) : 1));
  });
}

const tool = (name: string, command: string, ...args: string[]): Level => ({
  name,
  run: async () => {
    return oneTest((await execute(command, args)) === 0, `${[command, ...args].join(" ")} failed`);
  },
});

/** The counts of a level that is one test. */
const oneTest = (isFine: boolean, failure: string): Counts => ({
  passed: isFine ? 1 : 0,
  failed: isFine ? 0 : 1,
  skipped: 0,
  failures: isFine ? [] : [failure],
});

const vitest = (project: string, env: Record<string, string> = {}): Level => ({
  name: `${project} tests`,
  run: async () => {
    const outputFile = join(scratch, `${project}.json`);
    const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${outputFile}`];
    const code = await execute("vitest", ["run", "--project", project, ...reporters], env);
    return countsOf(outputFile, code);
  },
});

interface TestReport {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
  readonly testResults: readonly FileReport[];
}

interface FileReport {
  readonly name: string;
  readonly status: string;
  /** Why the file itself failed, outside any test. */
  readonly message: string;
  readonly assertionResults: readonly {
    readonly status: string;
    readonly fullName: string;
    readonly failureMessages: readonly string[] | null;
  }[];
}

function countsOf(outputFile: string, code: number): Counts {
  try {
    const report = JSON.parse(readFileSync(outputFile, "utf8")) as TestReport;
    const failures = report.testResults.flatMap(failuresOf);
    if (code !== 0 && failures.length === 0) failures.push(`the test runner ended with ${code}`);
    return {
      passed: report.numPassedTests,
      failed: Math.max(report.numFailedTests, failures.length),
      skipped: report.numPendingTests + report.numTodoTests,
      failures,
    };
  } catch (error) {
    const failure = `the test runner left no report (exit code ${code}): ${String(error)}`;
    return oneTest(false, failure);
  }
}

/** Of one test file: its failed tests, or that it could not be run. */
function failuresOf({ name, status, message, assertionResults }: FileReport): string[] {
  const file = relative(process.cwd(), name);
  const failed = assertionResults.filter((test) => test.status === "failed");
  if (failed.length === 0 && status === "failed") return [`${file}: ${reasonIn(message)}`];
  return failed.map(
    ({ fullName, failureMessages }) =>
      `${file} > ${fullName}: ${reasonIn(failureMessages?.[0] ?? "no reason given")}`,
  );
}

/** The first line of a failure. A failed property also gives its seed, without which nobody can repeat it. */
function reasonIn(message: string): string {
  const [first = "", second = ""] = message.split("\n", 2);
  return second.startsWith("{ seed:") ? `${first} ${second}` : first;
}

/** Starts a command now, as one test. Its output is shown when its turn comes. */
function inBackground(name: string, command: string, ...args: string[]): Level {
  const child = spawn(command, args, { stdio: ["ignore", "pipe", "pipe"] });
  const printed: Buffer[] = [];
  child.stdout.on("data", (part: Buffer) => printed.push(part));
  child.stderr.on("data", (part: Buffer) => printed.push(part));
  const ended = new Promise<number>((resolve) => {
    child.once("error", (error) => {
      printed.push(Buffer.from(`${error.message}\n`));
      resolve(1);
    });
    child.once("close", (code) => resolve(code ?? 1));
  });
  const run = async (): Promise<Counts> => {
    const isFine = (await ended) === 0;
    process.stdout.write(Buffer.concat(printed));
    return oneTest(isFine, `${[command, ...args].join(" ")} failed: see its output above`);
  };
  return { name, run };
}

/** Seeds that change daily. At the lowest priority, they use only the CPU time that the other levels leave. */
const newSeeds = (): Level =>
  inBackground(
    "a minute of new seeds",
    "node",
    ..."node/sim/main.ts --seed today --seconds 60 --nodes 4,7,10 --idle".split(" "),
  );

/** Side by side, the tools take half as long again on two cores. */
const CHECK: readonly Level[] = [
  tool("format", "biome", "check", "."),
  tool("lint", "oxlint", "--type-aware", "--deny-warnings"),
  tool("types", "tsc", "--noEmit"),
  tool("types of the page", "tsc", "-p", "packages/console/src/page"),
  tool("dead code", "knip"),
  vitest("unit"),
];

const clusterEnv = { TIMECOIN_CLUSTER_NAME: TEST_CLUSTER };
const clusterUp: Level = {
  name: "cluster up",
  run: async () => {
    const script = "e2e/cluster/prepare.ts";
    return oneTest((await execute("node", [script], clusterEnv)) === 0, `node ${script} failed`);
  },
};
const cluster = (...args: string[]): Level =>
  tool(
    `cluster ${args.join(" ")}`,
    "node",
    "e2e/tools/cluster/main.ts",
    ...args,
    "--name",
    TEST_CLUSTER,
  );

const LEVELS: Readonly<Record<string, readonly Level[]>> = {
  check: CHECK,
  all: [
    ...CHECK,
    // Test files that run side by side cannot both use apt.
    tool("browser", "node", "e2e/tools/browser.ts"),
    vitest("integration"),
    vitest("process-alone"),
    vitest("process"),
    // What an interrupted run left behind may be of another recipe.
    cluster("down"),
    clusterUp,
    vitest("image", clusterEnv),
    vitest("cluster-chaos", clusterEnv),
    vitest("cluster", clusterEnv),
    cluster("down", "--stop-engine"),
  ],
  long: [
    {
      name: "long simulation",
      run: () => tool("", "node", "node/sim/main.ts", "--runs", "100000", "--jobs", "all").run(),
    },
    tool("sim.coverage", "node", "e2e/bench/main.ts", "sim.coverage"),
    // The first start with official images: each takes about ten minutes.
    tool("start.mishaps", "node", "e2e/bench/main.ts", "start.mishaps"),
    tool("start.obstacles", "node", "e2e/bench/main.ts", "start.obstacles"),
  ],
};

const asked = process.argv[2] ?? "all";
const levels = LEVELS[asked];
if (levels === undefined) {
  console.error(`error: no level "${asked}"; there are ${Object.keys(LEVELS).join(", ")}`);
  process.exit(2);
}

const total = noTests();
const summary: string[] = [];
const beside = asked === "long" ? [] : [newSeeds()];
for (const level of [...levels, ...beside]) {
  console.log(`\n==> ${level.name}`);
  const startedMs = performance.now();
  const counts = await level.run();
  const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
  add(total, counts);
  summary.push(
    `${counts.failed === 0 ? "ok  " : "FAIL"} ${level.name.padEnd(26)} ${seconds.padStart(7)} s`,
  );
}
rmSync(scratch, { recursive: true, force: true });
console.log(`\n${summary.join("\n")}`);
for (const failure of total.failures) console.log(`FAIL ${failure}`);
console.log(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`);
process.exitCode = total.failed === 0 ? 0 : 1;
