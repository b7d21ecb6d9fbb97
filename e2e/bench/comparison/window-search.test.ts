import { expect, it } from "vitest";
import { bestWindow } from "./window-search.ts";

const RANGE = { least: 100, first: 800, most: 10_000 };

it.each<[string, (window: number) => number, readonly number[], number]>([
  ["stops where the rate levels off", (w) => Math.min(w, 3_000), [800, 1_600, 3_200, 6_400], 3_200],
  ["goes back from a collapse", (w) => (w > 2_000 ? 10 : w), [800, 1_600, 3_200], 1_600],
  [
    "halves a first window that is too large",
    (w) => (w < 200 ? 1 : 1e6 / w),
    [800, 1_600, 400, 200, 100],
    200,
  ],
  ["keeps a small gain, and ends there", (w) => 1_000 + w / 100, [800, 1_600], 1_600],
  ["ends at the largest window", (w) => w, [800, 1_600, 3_200, 6_400, 10_000], 10_000],
  ["ends if nothing becomes final", () => 0, [800, 1_600, 400], 800],
])("%s", async (_, rateAt, steps, best) => {
  const tried: number[] = [];
  const found = await bestWindow(RANGE, async (window) => {
    tried.push(window);
    return rateAt(window);
  });
  expect({ tried, found }).toEqual({ tried: steps, found: best });
});
