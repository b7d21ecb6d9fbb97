// Storage runs that together reach every counter. Planted bugs show that the checks can fail (planted/bugs/storage-bugs.ts).

import { expect, it } from "vitest";
import { simulateStorage } from "./storage.ts";

it.each([
  { seed: 19, reached: { lateSigners: 1, crashedValidators: 1, lostBlocks: 1, prunedCatchUps: 1 } },
  { seed: 24, reached: { snapshotJoins: 1 } },
  { seed: 35, reached: { archiveJoins: 1, frozenValidators: 1 } },
])("reports who signs, keeps the retention and finds all blocks: $reached", ({ seed, reached }) => {
  expect(simulateStorage({ seed })).toMatchObject({ outcome: "ok", reason: "", coverage: reached });
});
