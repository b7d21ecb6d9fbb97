// `npm run surface`: adds what is new to the snapshot of the public surface. After a breaking change it lists the
// changes, writes nothing, and ends with exit code 1.

import { CORRECTED_DEFAULTS } from "./corrected-defaults.ts";
import { recordDeclarations } from "./declarations/records.ts";
import { stableModules, takeDeclarations } from "./declarations/take-declarations.ts";
import { manifestOf } from "./programs.ts";
import { readSnapshot, writeSnapshot } from "./snapshot.ts";
import { breakingChanges, withAdditions } from "./surface.ts";
import { takeSurface } from "./take-surface.ts";

if (process.argv.length > 2) {
  console.error("usage: npm run surface");
  process.exit(2);
}
const snapshot = readSnapshot();
const current = await takeSurface();
const changes = breakingChanges(snapshot, current, CORRECTED_DEFAULTS);
if (changes.length === 0)
  changes.push(...recordDeclarations(takeDeclarations(stableModules()), manifestOf(".").version));
if (changes.length > 0) {
  console.error(changes.join("\n"));
  console.error("next: undo these changes, or see e2e/tools/surface/README.md");
  process.exitCode = 1;
} else {
  const added = [...current.keys()].filter((name) => !snapshot.has(name));
  writeSnapshot(withAdditions(snapshot, current));
  console.log([...added.map((name) => `added ${name}`), `${added.length} additions`].join("\n"));
}
