import { expect, it } from "vitest";
import { rankWindows } from "./window-search.ts";

const RANGE = { least: 100, first: 800, most: 10_000 };

it.each<[string, (window: number) => number, readonly number[], number]>([
  ["stops where the rate levels off", (w) => Math.min(w, 1_500), [800, 1_600, 3_200, 6_400], 1_600],
  ["goes back from a collapse", (w) => (w > 2_000 ? 10 : w), [800, 1_600, 3_200, 6_400], 1_600],
  [
    "halves a first window that is too large",
    (w) => (w < 200 ? 1 : 1e6 / w),
    [800, 1_600, 3_200, 400, 200, 100],
    200,
  ],
  [
    "passes an unlucky step, and ends at the largest window",
    (w) => (w === 1_600 ? 1 : w),
    [800, 1_600, 3_200, 6_400, 10_000],
    10_000,
  ],
  ["ends if nothing becomes final", () => 0, [800, 1_600, 3_200, 400, 200], 800],
])("%s", async (_, rateAt, steps, best) => {
  const tried: number[] = [];
  const [found] = await rankWindows(RANGE, async (window) => {
    tried.push(window);
    return rateAt(window);
  });
  expect({ tried, found }).toEqual({ tried: steps, found: best });
});
