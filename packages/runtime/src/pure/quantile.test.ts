import { expect, it } from "vitest";
import { quantile } from "./quantile.ts";

it("takes the nearest rank of unsorted samples", () => {
  expect([0, 0.5, 0.99, 1].map((share) => quantile([10, 2, 4, 3], share))).toEqual([2, 3, 10, 10]);
  expect(quantile([], 0.5)).toBeNaN();
});
