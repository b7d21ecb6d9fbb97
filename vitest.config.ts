import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { BUNDLES } from "./scripts/bundle-for-tests.ts";

// One project for each level (docs/adr/0002), so that what a level needs is known before it runs. A timeout detects a
// hang, not a slow machine: each is many times what its slowest test takes.

/**
 * Unit and integration files share a process and its modules, in no fixed order, so they must not change global state.
 * Loading the modules again for each file would take 40 % of their time. They allocate many short-lived objects: a
 * large young generation saves collections, and with all cores busy the collector gains nothing from threads.
 */
const SHARED = {
  isolate: false,
  execArgv: ["--min-semi-space-size=32", "--max-semi-space-size=64", "--single-threaded-gc"],
};
const ALONE = { fileParallelism: false, maxWorkers: 1 };

const project = (
  name: string,
  include: string[],
  testTimeout: number,
  options: object = ALONE,
) => ({
  extends: true as const,
  test: { name, include, testTimeout, hookTimeout: testTimeout, ...options },
});

/** Tests that run networks of nodes, the operator on a fake API server, real disks and sockets, or long random histories. */
const INTEGRATION = [
  "node/sim/**/*.test.ts",
  "node/src/{adapters,cli,devnet,driver,faults}/**/*.test.ts",
  "operator/src/{client,controllers,observe,plugin}/**/*.test.ts",
  "operator/src/operator.test.ts",
  "operator/src/plan/**/{rollout,upgrade}.test.ts",
  "operator/test/{build,node-package}.test.ts",
  "packages/protocol/src/**/{two-ledgers,verify-differential}.test.ts",
  "e2e/tools/{run-command,release/main,cluster/download,processes/link-relay}.test.ts",
];

/** Its verdicts depend on how long blocks take. */
const PROCESS_ALONE = ["e2e/process/chaos.test.ts"];
/**
 * So do those of the cluster's chaos test, which also kills the operator. One light file at a time runs beside it.
 * A file that keeps cores busy outside the cluster, as admission.test.ts does, would starve its members.
 */
const CLUSTER_CHAOS = ["e2e/cluster/{chaos,deletion,kube-conformance,network-life}.test.ts"];
/** The files of a worker share the cluster's setup. A poll costs a request, or even a kubectl process. */
const ON_CLUSTER = { isolate: false, expect: { poll: { timeout: 60_000, interval: 500 } } };
/** These tests mostly wait for blocks and for Kubernetes, so some run side by side. */
const beside = (maxWorkers: number, exclude: string[]) => ({ maxWorkers, exclude });

const BUNDLED = {
  globalSetup: "scripts/bundle-for-tests.ts",
  env: { E2E_BUNDLES: BUNDLES },
};

/** The longest tests, from the longest down. Some are among the smallest files. */
const LONGEST = [
  /process\/(npm-install|snapshot|withheld-blocks|surface|validators-guide)\.test/,
  /cluster\/(chaos|upgrading|tasks|groups)\.test/,
  /cluster\/(keys|recovery|network-life)\.test/,
  /cluster\/(scaling|drift|deletion)\.test/,
];

/** A long file that starts last leaves the other workers idle. In a fresh clone, Vitest orders files by size. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const index = LONGEST.findIndex((pattern) => pattern.test(moduleId));
      return index === -1 ? LONGEST.length : index;
    };
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  test: {
    // All cores: by default one is left idle, which is half of a small machine.
    maxWorkers: "100%",
    // Node runs the sources itself, as in production. Vite's runner costs a getter call for each use of an import.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    // For the programs that tests start.
    env: { NODE_COMPILE_CACHE: join(import.meta.dirname, "node_modules/.cache/tests") },
    sequence: { sequencer: LongestFirst },
    expect: { poll: { timeout: 60_000 } },
    projects: [
      project(
        "unit",
        [
          "scripts/**/*.test.ts",
          "packages/*/src/**/*.test.ts",
          "node/{src,test,mutation}/**/*.test.ts",
          "operator/{gen,src,test}/**/*.test.ts",
          "e2e/{bench,scenarios,tools}/**/*.test.ts",
        ],
        180_000,
        { ...SHARED, exclude: INTEGRATION },
      ),
      project("integration", INTEGRATION, 180_000, SHARED),
      project("process-alone", PROCESS_ALONE, 300_000, { ...ALONE, ...BUNDLED, maxConcurrency: 3 }),
      project("process", ["e2e/process/**/*.test.ts"], 300_000, {
        ...beside(4, PROCESS_ALONE),
        ...BUNDLED,
      }),
      project("image", ["e2e/image/**/*.test.ts"], 600_000),
      project("cluster-chaos", CLUSTER_CHAOS, 900_000, { ...ON_CLUSTER, maxWorkers: 2 }),
      project("cluster", ["e2e/cluster/**/*.test.ts"], 900_000, {
        ...ON_CLUSTER,
        ...beside(3, CLUSTER_CHAOS),
      }),
    ],
  },
});
