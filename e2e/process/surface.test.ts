// The programs still return what the snapshot records (e2e/tools/surface/README.md).

import { expect, it } from "vitest";
import { readSnapshot } from "../tools/surface/snapshot.ts";
import { breakingChanges } from "../tools/surface/surface.ts";
import { takeSurface } from "../tools/surface/take-surface.ts";

it("keeps the --json output, the routes and the exit codes", async () => {
  const snapshot = readSnapshot();
  expect(snapshot.size).toBeGreaterThan(1_000);
  const changes = breakingChanges(snapshot, await takeSurface());
  expect(changes, "if these changes are intended, run `npm run surface`").toEqual([]);
});
