// Takes the --json output, the routes and the exit codes of this checkout's programs.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { takeExperiment } from "./take-experiment.ts";
import { takeInMemory } from "./take-in-memory.ts";
import { takeNode } from "./take-node.ts";
import { takeOperator, takePlugin } from "./take-operator.ts";
import { takeSchemas } from "./take-schemas.ts";

/** Returns sorted lines, each with an entry's name and value. */
export async function takeSurface(): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-surface-"));
  // Each part stops its own processes, so all must end before a failure is thrown.
  const parts = await Promise.allSettled([
    takeNode(folder, (opsUrl) => takePlugin(folder, opsUrl)),
    takeExperiment(folder),
    takeOperator(folder),
    takeInMemory(folder),
  ]);
  rmSync(folder, { recursive: true });
  const observed = parts.flatMap((part) => {
    if (part.status === "rejected") throw part.reason;
    return part.value;
  });
  const lines = [...observed, ...takeSchemas()].map(([name, value]) => `${name}: ${value}`);
  return [...new Set(lines)].toSorted();
}
