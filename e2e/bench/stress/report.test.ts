// A run that misses a figure says which, and does not hold.
import { expect, it } from "vitest";
import { rowsOf, type StressReport, tableOf } from "./report.ts";

const blocks = {
  count: 300,
  meanMs: 2_050,
  p99Ms: 2_400,
  longestMs: 3_000,
  inFirstRound: 0.99,
  txPerSec: 49.9,
};
const GOOD: StressReport = {
  quorateMs: 55_000,
  readyMs: 80_000,
  blocks,
  restarts: 0,
  mostMiB: 118,
  meanMiB: 110,
  killed: 16,
  backMs: 30_000,
  blocksMeanwhile: { ...blocks, longestMs: 8_000 },
};
const ASKED = { validators: 50, fullNodes: 0, minutes: 10, txPerSec: 50 };
const failing = (found: StressReport) =>
  rowsOf(found, ASKED)
    .filter(({ holds }) => !holds)
    .map(({ figure }) => figure);

it("holds where every figure does", () => {
  expect(failing(GOOD)).toEqual([]);
  expect(tableOf(rowsOf(GOOD, ASKED)).split("\n")[4]).toMatch(/^\| mean time between .* holds/);
});

it.each<[Partial<StressReport>, string]>([
  [{ restarts: 1 }, "restarts"],
  [{ backMs: 91_000 }, "16 killed at once: all sign again"],
  [{ blocks: { ...blocks, meanMs: 2_300 } }, "mean time between blocks"],
  [{ blocks: { ...blocks, txPerSec: 40 } }, "payments final each second"],
  [
    { blocksMeanwhile: { ...blocks, longestMs: 10_001 } },
    "meanwhile, longest time without a block",
  ],
])("fails with %o", (change, figure) => {
  expect(failing({ ...GOOD, ...change })).toEqual([figure]);
});

it("reports the start and the memory without a verdict", () => {
  const slow = { ...GOOD, quorateMs: 200_000, readyMs: 230_000, mostMiB: 200 };
  expect(failing(slow)).toEqual([]);
  expect(tableOf(rowsOf(slow, ASKED)).split("\n")[2]).toMatch(/Quorate +\| 200 s +\| +\| +\|$/);
});
