import { expect, it } from "vitest";
import { blockFigures, longGaps } from "./blocks.ts";

const block = (timeMs: number, nTx: number, round = 0) => ({
  height: 0,
  timeMs,
  nTx,
  certificate: { round },
});

it("summarizes block intervals", () => {
  const blocks = [block(1_000, 900), block(3_000, 100), block(5_000, 90), block(11_000, 310, 1)];
  expect(blockFigures(blocks)).toEqual({
    count: 4,
    meanMs: 10_000 / 3,
    p99Ms: 6_000,
    longestMs: 6_000,
    inFirstRound: 0.75,
    txPerSec: 50,
  });
});

it("finds every gap above a limit, or else the longest", () => {
  const blocks = [0, 11, 13, 25].map((second, height) => ({ ...block(1_000 * second, 0), height }));
  expect(longGaps(blocks, 10_000).map(({ height }) => height)).toEqual([3, 1]);
  expect(longGaps(blocks, 20_000)).toEqual([{ height: 3, fromMs: 13_000, toMs: 25_000 }]);
});

it("needs two blocks", () => {
  expect(() => blockFigures([block(1, 0)])).toThrow(/no two blocks/);
});
