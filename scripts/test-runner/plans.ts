// The steps of each test command. Steps in the foreground run one after the other, because their tests use real time.
// Those in the background only compute, so they take the CPU time that the foreground leaves while it waits for blocks
// and for Kubernetes.

import type { Project, Tier } from "./projects.ts";
import { testFiles } from "./tiers.ts";

export const LEVELS = ["tools", "unit", "integration", "process", "image", "cluster"] as const;
export type Level = (typeof LEVELS)[number];

export interface Step {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  readonly env?: Readonly<Record<string, string>>;
  /** A step without it counts as one test. */
  readonly project?: Project;
}

export interface Plan {
  readonly foreground: readonly Step[];
  /** Each list runs in order, beside the others. */
  readonly background: readonly (readonly Step[])[];
}

const TEST_CLUSTER = "timecoin-test";
const CLUSTER_ENV = { TIMECOIN_CLUSTER_NAME: TEST_CLUSTER };

function tool(name: string, line: string): Step {
  const [program = "", ...args] = line.split(" ");
  return { name, command: [program, ...args] };
}

const clusterDown = (name: string, flags = ""): Step =>
  tool(name, `node e2e/tools/cluster/main.ts down --name ${TEST_CLUSTER}${flags}`);

const TOOLS = [
  tool("format", "biome check ."),
  tool("lint", "oxlint --type-aware --deny-warnings"),
  // Each checker repeats the work on shared modules.
  tool("types", "tsc --noEmit --checkers 2"),
  tool("types of the page", "tsc -p packages/console/src/page"),
  tool("dead code", "knip"),
];

/** Seeds that change daily. */
const NEW_SEEDS = tool(
  "a minute of new seeds",
  "node node/sim/main.ts --seed today --seconds 60 --nodes 4,7,10 --idle",
);

/** The steps of these levels in a tier. The tools belong to the first. */
export function testPlan(tier: Tier, levels: readonly Level[]): Plan {
  const at = (level: Level, ...steps: Step[]): Step[] => (levels.includes(level) ? steps : []);
  const tests = (level: Level, ...projects: Project[]): Step[] =>
    at(
      level,
      ...projects
        .filter((project) => testFiles(project, tier).length > 0)
        .map((project) => ({
          name: `${project} tests`,
          command: ["vitest", "run", "--project", project] as const,
          env: {
            TEST_TIER: tier,
            ...(level === "image" || level === "cluster" ? CLUSTER_ENV : {}),
          },
          project,
        })),
    );
  const tools = tier === "second" ? [] : at("tools", ...TOOLS);
  const computing = [...tools, ...tests("integration", "integration-simulated")];
  const needsEngine = levels.includes("image") || levels.includes("cluster");
  const waiting = [
    // Test files that run side by side cannot both use apt.
    ...(needsEngine || levels.includes("process")
      ? [tool("browser", "node e2e/tools/browser.ts")]
      : []),
    ...tests("process", "process-alone", "process"),
    ...tests("image", "image"),
    ...at(
      "cluster",
      // What an interrupted run left behind may be of another recipe.
      clusterDown("old cluster down"),
      { ...tool("cluster up", "node e2e/cluster/prepare.ts"), env: CLUSTER_ENV },
    ),
    ...tests("cluster", "cluster-chaos", "cluster"),
    ...(needsEngine ? [clusterDown("cluster down", " --stop-engine")] : []),
  ];
  const busy = [...tests("unit", "unit"), ...tests("integration", "integration")];
  const seeds = tools.length > 0 ? [[NEW_SEEDS]] : [];
  return waiting.length === 0
    ? { foreground: [...computing, ...busy], background: seeds }
    : { foreground: [...busy, ...waiting], background: [computing, ...seeds] };
}

export const LONG_PLAN: Plan = {
  foreground: [
    tool("long simulation", "node node/sim/main.ts --runs 100000 --jobs all"),
    ...["sim.coverage", "start.paths"].map((name) =>
      tool(name, `node e2e/bench/main.ts ${name} --try`),
    ),
  ],
  background: [],
};
