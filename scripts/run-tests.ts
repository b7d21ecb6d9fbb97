// `npm run check`, `npm test`, `npm run test:slow` and `npm run test:long` (docs/development/testing.md). Later steps
// still run when an earlier one fails, so one run shows everything that is wrong.

import { Argument, Command, InvalidArgumentError } from "commander";
import {
  checkPlan,
  LEVELS,
  type Level,
  LONG_PLAN,
  type Plan,
  testPlan,
} from "./test-runner/plans.ts";
import { summary } from "./test-runner/results.ts";
import { runPlan } from "./test-runner/run-plan.ts";
import { runStep, stopBackground } from "./test-runner/run-step.ts";
import { seedNotice, testSeed } from "./test-runner/seed.ts";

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
      new Argument(
        "[plan]",
        "the tier, or the script of that name; for files, use `npx vitest run PATH`",
      )
        .choices(["first", "second", "check", "long"])
        .default("first"),
    )
    .option("--all", "run both tiers")
    .option("--levels <names>", `only these of ${LEVELS.join(",")}`, parseLevels)
    .showHelpAfterError()
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .parse();
  const [name] = program.processedArgs as ["first" | "second" | "check" | "long"];
  const { all = false, levels } = program.opts<{ all?: boolean; levels?: readonly Level[] }>();
  if (name === "long" && (all || levels)) program.error("error: test:long takes no options");
  if (name === "long") return LONG_PLAN;
  if (name === "check") return checkPlan(levels ?? ["tools", "unit"]);
  const chosen = testPlan(all ? "both" : name, levels ?? LEVELS);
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
