import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { GUARDS, PARTY_GUARDS, RECOVERY_FAULTS, RESTORE_FAULTS } from "./planted-faults.ts";

it("removes only guards that are in the operator's source", () => {
  const stale = Object.values({ ...GUARDS, ...PARTY_GUARDS }).filter(
    ([file, guard]) => !readFileSync(fromRoot("operator/src/plan", file), "utf8").includes(guard),
  );
  expect(stale).toEqual([]);
});

it("plants only faults of restores that fit the operator's source", () => {
  const stale = Object.values({ ...RESTORE_FAULTS, ...RECOVERY_FAULTS })
    .flat()
    .filter(([file, text]) => !readFileSync(fromRoot("operator/src", file), "utf8").includes(text));
  expect(stale).toEqual([]);
});
