import { expect, it } from "vitest";
import type { Point } from "../comparison/point.ts";
import { figure } from "../figure.ts";
import { comparisonChart } from "./chart.ts";
import { comparisonPage } from "./comparison-page.ts";
import { pointsIn, type RecordedRun, recordText, withRun } from "./runs.ts";

const pointAt = (validators: number, txPerSec: number): Point => ({
  validators,
  setting: "defaults",
  window: 64,
  txPerSec,
  medianMs: 120,
  p99Ms: 45_000,
  cpuUs: 300,
});

const FAILED: Point = {
  validators: 50,
  setting: "long-pause",
  window: 64,
  problem: "<b>",
  lost: 0,
};

function recordOf(...runs: readonly (readonly Point[])[]): readonly RecordedRun[] {
  const conditions = { definition: "", version: "1", commit: "", hardware: "h", date: "d" };
  let record: readonly RecordedRun[] = [];
  for (const points of runs) {
    const figures = points.map(({ validators }) => figure(`${validators} validators: peak`, 1));
    const run = { ...conditions, benchmark: "perf.throughput", isWhole: false, points, figures };
    record = JSON.parse(recordText(withRun(record, run))) as RecordedRun[];
  }
  return record;
}

it("shows the latest points of each size, and says which sizes have no record", () => {
  const record = recordOf([pointAt(4, 111), pointAt(16, 222)], [pointAt(4, 333)]);
  const page = comparisonPage(record);
  expect(page.match(/111|222|333/g)).toEqual(["333", "222"]);
  expect(page).toContain("|TimeCoin, defaults|64|333|0.12 s|45 s|300 µs|");
  expect(page).toContain("](comparison.svg)");
  expect(page).toContain("## 50 validators\n\nThis size has no run on record.");
  const chart = comparisonChart(pointsIn(record));
  expect(chart.match(/\d+ validators/g)).toEqual(["4 validators", "16 validators"]);
  expect(chart).not.toMatch(/NaN|Infinity|undefined/);
});

it.each([[recordOf()], [recordOf([FAILED])]])(
  "has no chart without a point that counts",
  (record) => {
    expect(comparisonPage(record)).not.toMatch(/comparison\.svg|<b>/);
    expect(comparisonChart(pointsIn(record))).not.toMatch(/\d+ validators|NaN/);
  },
);
