import { expect, it } from "vitest";
import { longestOf, measurementOf, missed } from "./rows.ts";

it("passes only at full scale, and only if there are rows and all of them hold", () => {
  const good = { name: "a", seen: "1 s", misses: missed({ "too slow": true }) };
  const bad = { ...good, misses: missed({ "too slow": false }) };
  const passes = [[good], [good, bad], []].map((rows) => measurementOf(rows, 1).pass);
  expect([...passes, measurementOf([good], 0.99).pass]).toEqual([true, false, false, false]);
});

it("shows no figure where nothing was measured", () => {
  expect([[], [3, 9]].map(longestOf)).toEqual(["not measured", "2, the longest 9 ms"]);
});
