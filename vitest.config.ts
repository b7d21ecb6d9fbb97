import { defineConfig } from "vitest/config";

// One project a level (docs/adr/0002): what a level needs is known before it runs. A test's timeout
// tells a hang, never a slow machine: each is many times what its slowest test takes.
// Unit and integration tests share a process and its modules with other files, in no certain order: loading all
// anew for each file was 40 % of their time. Nothing in them may change what is global.
const SHARED = { isolate: false };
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

/** Rooms whose tests run networks of nodes, the operator on a fake API server, or real disks and sockets. */
const INTEGRATION = [
  "node/sim/**/*.test.ts",
  "node/src/{adapters,cli,devnet,driver,faults}/**/*.test.ts",
  "operator/src/{client,controllers,observe,plugin}/**/*.test.ts",
];

/** One kills the operator that all files share. The verdicts of the others depend on how long blocks take. */
const PROCESS_ALONE = ["e2e/process/chaos.test.ts"];
const CLUSTER_ALONE = ["e2e/cluster/{chaos,network-life}.test.ts"];
/** These tests mostly wait for blocks and for Kubernetes, so some run side by side. */
const beside = (maxWorkers: number, exclude: string[]) => ({ maxWorkers, exclude });

export default defineConfig({
  test: {
    // All cores: by default one is left idle, which is half of a small machine.
    maxWorkers: "100%",
    // Node runs the sources itself, as in production. Vite's runner costs a getter call for each use of an import.
    experimental: { viteModuleRunner: false, nodeLoader: false },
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
      project("process-alone", PROCESS_ALONE, 300_000),
      project("process", ["e2e/process/**/*.test.ts"], 300_000, beside(3, PROCESS_ALONE)),
      project("image", ["e2e/image/**/*.test.ts"], 600_000),
      project("cluster-alone", CLUSTER_ALONE, 900_000),
      project("cluster", ["e2e/cluster/**/*.test.ts"], 900_000, beside(3, CLUSTER_ALONE)),
    ],
  },
});
