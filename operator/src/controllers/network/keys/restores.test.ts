// Random losses and restores (test/model/restore-world.ts). e2e/release/operator-models.test.ts runs many more, and checks
// that the model notices planted faults.

import { it } from "vitest";
import { checkRestores } from "../../../../test/model/restore-histories.ts";

it("no key signs twice and no chain begins again unasked, whatever is restored", () =>
  checkRestores({ numRuns: 12, seed: 1 }));
