// The unit tests that judge a mutant, run in a copy of the sources. For run-mutants.ts only.

import { join } from "node:path";
import { defineConfig } from "vitest/config";

export default defineConfig({
  root: join(import.meta.dirname, "../.."),
  test: {
    include: ["node/{src,sim}/**/*.test.ts", "packages/protocol/src/**/*.test.ts"],
    // The copy has no commit, so the seed is fixed unless TEST_SEED is set.
    setupFiles: "tools/test-runner/apply-seed.ts",
    testTimeout: 180_000,
    maxWorkers: 1,
    // The files share one worker, as starting one for each takes longer than the tests.
    isolate: false,
    bail: 1,
    reporters: ["dot"],
  },
});
