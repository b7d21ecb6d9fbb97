// Takes the --json output, the routes and the exit codes of this checkout's programs.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Entry, Surface } from "./surface.ts";
import { takeExperiment } from "./take-experiment.ts";
import { takeInMemory } from "./take-in-memory.ts";
import { takeNode } from "./take-node.ts";
import { takeOperator, takePlugin } from "./take-operator.ts";
import { takeSchemas } from "./take-schemas.ts";

export async function takeSurface(): Promise<Surface> {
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
  const surface = new Map<string, Entry>();
  for (const [name, entry] of [...observed, ...takeSchemas()]) {
    // Of the items of a list, one that is not null has the type.
    if (surface.get(name)?.type === undefined) surface.set(name, entry);
  }
  return surface;
}
