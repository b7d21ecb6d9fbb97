import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { LEVELS, type Level, type Plan, testPlan } from "./plans.ts";
import {
  FIRST_TIER_E2E,
  LONGEST_E2E,
  RELEASE_TIER,
  SECOND_TIER_OTHERS,
  TIERS,
  type Tier,
} from "./projects.ts";
import { MAX_RELEASE_MINUTES, REAL_TIME_BUDGET, RELEASE_BUDGET } from "./release-budget.ts";
import { oneTest, summary } from "./results.ts";
import { runPlan } from "./run-plan.ts";
import { startRank, testFiles } from "./tiers.ts";

const TEST_FILES = execFileSync(
  "git",
  ["ls-files", "-co", "--exclude-standard", "*.test.*s", "*.test.*sx", "*.spec.*s"],
  { encoding: "utf8" },
)
  .trim()
  .split("\n")
  .sort();

const stepsOf = ({ foreground, background }: Plan) => [
  ...foreground,
  ...background.flatMap(({ steps }) => steps),
];
const filesOf = (tier: Tier, levels: readonly Level[] = LEVELS) =>
  stepsOf(testPlan(tier, levels)).flatMap(({ project }) =>
    project ? testFiles(project, tier) : [],
  );

it("runs each test file in one tier, and the first two tiers in CI", () => {
  expect([...filesOf("first"), ...filesOf("second")].sort()).toEqual(filesOf("both").sort());
  expect([...filesOf("both"), ...filesOf("release")].sort()).toEqual(TEST_FILES);
});

it("has a budget for each file of the release tier, and four hours for all", () => {
  const budgeted = globSync(Object.keys(RELEASE_BUDGET));
  expect(filesOf("release").sort()).toEqual(budgeted.sort());
  const minutes = Object.values(REAL_TIME_BUDGET).reduce((sum, file) => sum + file.minutes, 0);
  expect(minutes).toBeLessThanOrEqual(MAX_RELEASE_MINUTES);
});

it("prepares only what the chosen files need", () => {
  const stepsFor = (...filters: string[]) => stepsOf(testPlan("release", LEVELS, { filters }));
  expect(stepsFor("wallet-guide")).toMatchObject([
    { name: "browser" },
    { command: ["vitest", "run", "--project", "process", "wallet-guide"] },
  ]);
  const names = stepsFor("drift").map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(["cluster up", "cluster tests", "cluster down"]));
  expect(names).not.toContain("process tests");
  expect(stepsFor("four-daemons")).toEqual([]);
});

it("runs each test file once across the jobs of the workflow, and the tools", () => {
  const { test, release } = parse(readFileSync(".github/workflows/test.yaml", "utf8")).jobs;
  const { include } = test.strategy.matrix;
  expect(release.steps).toContainEqual({ run: "npm run test:release -- --levels release" });
  const tiers = { test: "first", "test:slow": "second", "test:release": "release" } as const;
  const jobs = (include as { script: keyof typeof tiers; levels: string }[]).map(
    ({ script, levels }) => [tiers[script], levels.split(",") as Level[]] as const,
  );
  const files = [...jobs.flatMap((job) => filesOf(...job)), ...filesOf("release", ["release"])];
  expect(files.sort()).toEqual(TEST_FILES);
  expect(jobs.flatMap((job) => stepsOf(testPlan(...job))).map(({ name }) => name)).toEqual(
    expect.arrayContaining(["lint", "site"]),
  );
});

it.each(LEVELS.filter((level) => level !== "tools" && level !== "release"))(
  "has %s tests in the first tier",
  (level) => {
    expect(filesOf("first", [level])).not.toEqual([]);
  },
);

it.each(TIERS)("runs each step of the tier %s once, whichever levels are chosen", async (tier) => {
  const choices = LEVELS.reduce<Level[][]>(
    (all, level) => all.flatMap((levels) => [levels, [...levels, level]]),
    [[]],
  );
  for (const plan of choices.map((levels) => testPlan(tier, levels))) {
    const ran = await runPlan(plan, ({ name }) => Promise.resolve(name));
    expect(ran.toSorted()).toEqual(
      stepsOf(plan)
        .map(({ name }) => name)
        .toSorted(),
    );
  }
});

it("starts the background only after the steps that need all cores", async () => {
  const after = new Map<string, string>();
  let foreground = "";
  await runPlan(testPlan("both", LEVELS), ({ name }, isBackground) => {
    after.set(name, foreground);
    if (!isBackground) foreground = name;
    return Promise.resolve();
  });
  expect(after.get("browser")).toBe("integration tests");
  expect(after.get("format")).toBe("browser");
  expect(after.get("integration-simulated tests")).toBe("cluster up");
});

it.each([
  ["browser", ["second", "both", "release"]],
  ["site", ["second", "both"]],
])("has the step %s only in the tiers %j", (step, tiers) => {
  const hasStep = (tier: Tier) => stepsOf(testPlan(tier, LEVELS)).some(({ name }) => name === step);
  expect(TIERS.filter(hasStep)).toEqual(tiers);
});

it("starts long files before the others", () => {
  const inOrder = [
    "e2e/process/npm-install.test.ts",
    "e2e/process/backup.test.ts",
    "operator/src/controllers/network/failures/crashes.test.ts",
    "operator/src/controllers/network/reconcile.test.ts",
  ];
  expect(inOrder.toReversed().toSorted((a, b) => startRank(a) - startRank(b))).toEqual(inOrder);
});

it("assigns no file to a tier that does not exist", () => {
  const expand = (pattern: string) => {
    const [, before, names, after] = /^(.*)\{(.*)\}(.*)$/.exec(pattern) ?? [];
    return names?.split(",").map((name) => `${before}${name}${after}`) ?? [pattern];
  };
  const named = [...FIRST_TIER_E2E, ...RELEASE_TIER, ...SECOND_TIER_OTHERS, ...LONGEST_E2E].flatMap(
    expand,
  );
  expect(named.filter((file) => globSync(file).length === 0)).toEqual([]);
});

it("ends with the ten slowest files, the failures and the counts", () => {
  const files = Array.from({ length: 12 }, (_, i) => ({
    file: `${i}.test.ts`,
    durationMs: 1_000 * i,
  }));
  const step = { name: "unit tests", durationMs: 1, isBackground: false, busyShare: 0.5 };
  const lines = summary(
    [
      { ...oneTest(true, ""), ...step, files },
      { ...oneTest(false, "lint failed"), ...step },
    ],
    2,
  ).split("\n");
  expect(lines.flatMap((line) => /(\d+)\.test\.ts/.exec(line)?.[1] ?? []).join()).toBe(
    "11,10,9,8,7,6,5,4,3,2",
  );
  expect(lines).toContainEqual(expect.stringMatching(/^ok +unit tests .* cores 50 % busy$/));
  expect(lines.slice(-2)).toEqual(["FAIL lint failed", "1 passed, 1 failed, 0 skipped"]);
});
