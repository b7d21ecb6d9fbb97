// Takes the whole public surface of this checkout.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Entry, Surface } from "./surface.ts";
import { takeCommands } from "./take-commands.ts";
import { takeExperiment } from "./take-experiment.ts";
import { takeFiles } from "./take-files.ts";
import { takeInMemory } from "./take-in-memory.ts";
import { takeNode } from "./take-node.ts";
import { takeOperator, takePlugin } from "./take-operator.ts";
import { takeReference } from "./take-reference.ts";

export async function takeSurface(): Promise<Surface> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-surface-"));
  // Each part stops its own processes, so all must end before a failure is thrown.
  const parts = await Promise.allSettled([
    takeNode(folder, (opsUrl) => takePlugin(folder, opsUrl)),
    takeExperiment(folder),
    takeOperator(folder),
    takeCommands(folder),
    takeInMemory(folder),
  ]);
  rmSync(folder, { recursive: true });
  const observed = parts.flatMap((part) => {
    if (part.status === "rejected") throw part.reason;
    return part.value;
  });
  const surface = new Map<string, Entry>();
  for (const [name, entry] of [...observed, ...takeFiles(), ...takeReference()]) {
    // Of the items of a list, one that is not null has the type.
    if (surface.get(name)?.type === undefined) surface.set(name, entry);
  }
  return surface;
}
