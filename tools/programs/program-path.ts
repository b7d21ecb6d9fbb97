// Where the programs are. Process and cluster tests run them as bundles, which start with a quarter of the CPU time of
// the sources. tools/test-runner/bundle-for-tests.ts builds the bundles, and vitest.config.ts sets the variable.

import { join } from "node:path";

const SOURCES = {
  timed: "node/src/timed.ts",
  "time-cli": "node/src/time-cli.ts",
  "kubectl-timecoin": "operator/src/plugin/main.ts",
};

export function programPath(name: keyof typeof SOURCES): string {
  const bundles = process.env["E2E_BUNDLES"];
  return bundles === undefined
    ? join(import.meta.dirname, "../..", SOURCES[name])
    : join(bundles, `${name}.js`);
}
