// Reads the scenarios of a checkout. A bundle has their text in place of this module (tools/packaging/bundle-programs.ts).

import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";

/** From the name of each scenario to its YAML, sorted by name. */
export function readScenarios(): Map<string, string> {
  const folder = join(import.meta.dirname, "../../../e2e/scenarios");
  const names = globSync("*.yaml", { cwd: folder }).map((file) => basename(file, ".yaml"));
  return new Map(
    names.toSorted().map((name) => [name, readFileSync(join(folder, `${name}.yaml`), "utf8")]),
  );
}
