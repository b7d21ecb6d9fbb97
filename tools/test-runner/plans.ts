// The steps of each test command. Steps in the foreground run one after the other, because their tests use real time.
// Those in the background only compute, so they take the CPU time that the foreground leaves while it waits for blocks
// and for Kubernetes. They start when that waiting begins: earlier, they would only slow a step that needs both cores.

import type { Project, Tier } from "./projects.ts";
import { testFiles } from "./tiers.ts";

export const LEVELS = [
  "tools",
  "unit",
  "integration",
  "process",
  "image",
  "cluster",
  "release",
] as const;
export type Level = (typeof LEVELS)[number];

export interface Step {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  readonly env?: Readonly<Record<string, string>>;
  /** A step without it counts as one test. */
  readonly project?: Project;
}

/** Steps that run in order, beside the foreground and other lanes. */
export interface Lane {
  /** The step of the foreground whose end starts the lane. Without it, the lane starts at once. */
  readonly after?: Step | undefined;
  readonly steps: readonly Step[];
}

export interface Plan {
  readonly foreground: readonly Step[];
  readonly background: readonly Lane[];
}

const TEST_CLUSTER = "timecoin-test";
const CLUSTER_ENV = { TIMECOIN_CLUSTER_NAME: TEST_CLUSTER };

function tool(name: string, line: string): Step {
  const [program = "", ...args] = line.split(" ");
  return { name, command: [program, ...args] };
}

const clusterDown = (name: string, flags = ""): Step =>
  tool(name, `node tools/cluster/main.ts down --name ${TEST_CLUSTER}${flags}`);

const prepare = (name: string, step: string): Step => ({
  ...tool(name, `node e2e/cluster/prepare.ts ${step}`),
  env: CLUSTER_ENV,
});

const OLD_CLUSTER_DOWN = clusterDown("old cluster down");
/** Not in the background, because every container would inherit the engine's low priority. */
const ENGINE = prepare("engine", "engine");
/** It holds the lock of the cache, so the next step that needs these parts waits for it. */
const CLUSTER_PARTS = prepare("parts of the cluster", "parts");
const CLUSTER_UP = prepare("cluster up", "cluster");

/** A step of its own, because test files and the site's tests run side by side, and cannot both use apt. */
const BROWSER = tool("browser", "node tools/programs/browser.ts");

const TOOLS = [
  tool("format", "biome check ."),
  tool("lint", "oxlint --type-aware --deny-warnings"),
  // Each checker repeats the work on shared modules.
  tool("types", "tsc --noEmit --checkers 2"),
  tool("types of the page", "tsc -p packages/console/src/page"),
  tool("dead code", "knip"),
];

/** It installs dependencies of its own, so it is in the second tier. */
const SITE = tool("site", "npm run -s docs:check");
const TOOLS_OF = { first: TOOLS, second: [SITE], both: [...TOOLS, SITE], release: [] };

/** Each commit has its own seeds. The runs take about 20 s of one core. */
const NEW_SEEDS = tool(
  "seeds of this commit",
  "node node/sim/main.ts --seed commit --runs 12 --nodes 4,7,10 --idle",
);

const PROJECTS_OF: Readonly<Record<Level, readonly Project[]>> = {
  tools: [],
  unit: ["unit"],
  integration: ["integration-simulated", "integration"],
  process: ["process-alone", "process"],
  image: ["image"],
  cluster: ["cluster", "api-server"],
  release: ["release-simulated", "release"],
};

export interface PlanOptions {
  /** Only the test files whose path contains one of these texts run, and no tool. */
  readonly filters?: readonly string[];
  readonly toolSteps?: readonly Step[];
}

/** The steps of these levels in a tier. A level without files needs no engine, cluster or browser. */
export function testPlan(
  tier: Tier,
  chosen: readonly Level[],
  { filters = [], toolSteps = filters.length > 0 ? [] : TOOLS_OF[tier] }: PlanOptions = {},
): Plan {
  const hasFiles = (project: Project): boolean =>
    testFiles(project, tier).some(
      (file) => filters.length === 0 || filters.some((text) => file.includes(text)),
    );
  const levels = chosen.filter((level) => level === "tools" || PROJECTS_OF[level].some(hasFiles));
  const at = (level: Level, ...steps: Step[]): Step[] => (levels.includes(level) ? steps : []);
  const tests = (level: Level, ...projects: Project[]): Step[] =>
    at(
      level,
      ...projects.filter(hasFiles).map((project) => ({
        name: `${project} tests`,
        command: ["vitest", "run", "--project", project, ...filters] as const,
        env: { TEST_TIER: tier, ...(level === "image" || level === "cluster" ? CLUSTER_ENV : {}) },
        project,
      })),
    );
  const tools = at("tools", ...toolSteps);
  const simulated = [
    ...tests("integration", "integration-simulated"),
    ...tests("release", "release-simulated"),
  ];
  const needsEngine = levels.includes("image") || levels.includes("cluster");
  const processes = tests("process", "process-alone", "process");
  const onOwnClusters = tests("release", "release");
  const needsBrowser =
    tier !== "first" && (levels.includes("process") || levels.includes("cluster"));
  const waiting = [
    ...(needsBrowser ? [BROWSER] : []),
    // What an interrupted run left behind may be of another recipe.
    ...at("cluster", ENGINE, OLD_CLUSTER_DOWN),
    ...processes,
    // The cluster comes first, because it builds the images.
    ...at("cluster", CLUSTER_UP),
    ...tests("image", "image"),
    ...tests("cluster", "cluster"),
    ...(needsEngine ? [clusterDown("cluster down", " --stop-engine")] : []),
    ...tests("cluster", "api-server"),
    ...onOwnClusters,
    ...(onOwnClusters.length > 0 ? [clusterDown("engine down", " --stop-engine")] : []),
  ];
  const busy = [...tests("unit", "unit"), ...tests("integration", "integration")];
  const seeds = tier !== "second" && tools.length > 0 ? [{ steps: [NEW_SEEDS] }] : [];
  if (waiting.length === 0)
    return { foreground: [...tools, ...simulated, ...busy], background: seeds };
  const background = [
    { after: needsBrowser ? BROWSER : busy.at(-1), steps: tools },
    { after: OLD_CLUSTER_DOWN, steps: at("cluster", CLUSTER_PARTS) },
    { after: levels.includes("cluster") ? CLUSTER_UP : busy.at(-1), steps: simulated },
    ...seeds,
  ];
  return { foreground: [...busy, ...waiting], background };
}

/** `npm run check` runs before every commit, so it leaves out the site. */
export const checkPlan = (levels: readonly Level[]): Plan =>
  testPlan("both", levels, { toolSteps: TOOLS });
