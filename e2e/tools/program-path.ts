// Where timed and time-cli are. The process tests run them as bundles, which start with a quarter of the CPU time of
// the sources. scripts/bundle-for-tests.ts builds those, and vitest.config.ts sets the variable.

import { join } from "node:path";

export function programPath(name: "timed" | "time-cli"): string {
  const bundles = process.env["E2E_BUNDLES"];
  return bundles === undefined
    ? join(import.meta.dirname, "../../node/src", `${name}.ts`)
    : join(bundles, `${name}.js`);
}
