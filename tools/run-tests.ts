// `npm run check`, `npm test`, and `npm run` with `test:slow` or `test:release`
// (docs/development/testing.md). Later steps still run when an earlier one fails, so one run shows all that is wrong.

import { seedNotice, testSeed } from "@timecoin/protocol/test/seed";
import { Argument, Command, InvalidArgumentError } from "commander";
import { checkPlan, LEVELS, type Level, type Plan, testPlan } from "./test-runner/plans.ts";
import { summary } from "./test-runner/results.ts";
import { runPlan } from "./test-runner/run-plan.ts";
import { runStep, stopBackground } from "./test-runner/run-step.ts";

const PLANS = ["first", "second", "release", "check"] as const;

function parseLevels(text: string): readonly Level[] {
  return text.split(",").map((name) => {
    const level = LEVELS.find((known) => known === name.trim().toLowerCase());
    if (level === undefined) throw new InvalidArgumentError(`The levels are ${LEVELS.join(", ")}.`);
    return level;
  });
}

function readPlan(): Plan {
  const program = new Command("npm test --")
    .addArgument(
      new Argument("[plan]", "the tier, or the script of that name")
        .choices(PLANS)
        .default("first"),
    )
    .argument("[filters...]", "only the test files whose path contains one of these texts")
    .option("--all", "run the first and the second tier")
    .option("--levels <names>", `only these of ${LEVELS.join(",")}`, parseLevels)
    .showHelpAfterError()
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .parse();
  const [name, filters] = program.processedArgs as [(typeof PLANS)[number], string[]];
  const { all = false, levels } = program.opts<{ all?: boolean; levels?: readonly Level[] }>();
  if (name === "check" && filters.length > 0)
    program.error("error: this command takes no files; use `npx vitest run PATH`");
  if (name === "release" && all) program.error("error: test:release does not take --all");
  if (name === "check") return checkPlan(levels ?? ["tools", "unit"]);
  const planOf = (only: readonly string[]): Plan =>
    testPlan(all ? "both" : name, levels ?? LEVELS, { filters: only });
  const unmatched = filters.find((text) => planOf([text]).foreground.length === 0);
  if (unmatched !== undefined)
    program.error(`error: no test file of this tier and these levels matches "${unmatched}"`);
  const chosen = planOf(filters);
  if (chosen.foreground.length === 0)
    program.error("error: this tier has no tests of these levels");
  return chosen;
}

const plan = readPlan();
const seed = testSeed();
// A commit during the run must not change the seed of the later steps.
process.env["TEST_SEED"] = `${seed}`;
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  process.once(signal, () => {
    stopBackground();
    process.kill(process.pid, signal);
  });
}
const startedAtMs = performance.now();
const results = await runPlan(plan, runStep);
console.log(`\n${seedNotice(seed)}\n\n${summary(results, performance.now() - startedAtMs)}`);
process.exitCode = results.every(({ failed }) => failed === 0) ? 0 : 1;
