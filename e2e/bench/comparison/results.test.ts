import { describe, expect, it } from "vitest";
import { appended, changeOf, type Result, ratioOf, verdictOf } from "./results.ts";
import type { Figure } from "./trial.ts";

const result = (ours: readonly number[], cometbft: readonly number[] = []): Result => ({
  figure: "cpu",
  validators: 4,
  ours,
  cometbft,
  failures: [],
  busyCores: 0,
  seconds: 30,
  conditions: { date: "2026-01-01", commit: "abc", machine: "one", node: "v24", cometbft: "1" },
});

const COST: Figure = { what: "cost", unit: "ms", targets: { 4: 25 }, ratioTarget: 0.25 };
const GAIN: Figure = { what: "gain", unit: "tx/s", isMoreBetter: true, ratioTarget: { 4: 0.8 } };

describe("results", () => {
  it("compare the medians of one run", () => {
    expect(ratioOf(result([10, 90, 20], [100, 100]))).toBe(0.2);
    expect(ratioOf(result([10]))).toBeUndefined();
    expect(ratioOf(result([], [10]))).toBeUndefined();
  });

  it("hold if every applicable target is met", () => {
    expect(verdictOf(result([25], [100]), COST)).toEqual({
      target: "≤ 25 ms, ≤ 0.25 ×",
      holds: true,
    });
    expect(verdictOf(result([25], [99]), COST).holds).toBe(false);
    expect(verdictOf(result([26], [200]), COST).holds).toBe(false);
    expect(verdictOf(result([25]), COST).holds).toBe(true);
    expect(verdictOf(result([], [99]), COST).holds).toBe(false);
    expect(verdictOf({ ...result([99], [100]), validators: 7 }, COST).target).toBe("≤ 0.25 ×");
  });

  it("hold where more is better and there is enough", () => {
    expect(verdictOf(result([80], [100]), GAIN)).toEqual({ target: "≥ 0.8 ×", holds: true });
    expect(verdictOf(result([79], [100]), GAIN).holds).toBe(false);
    expect(verdictOf({ ...result([79], [100]), validators: 7 }, GAIN)).toEqual({ target: "" });
  });

  it("count the worst run if the figure says so", () => {
    const lost: Figure = { what: "lost", unit: "tx", targets: 0, isWorstCounted: true };
    expect(verdictOf(result([0, 0, 0]), lost).holds).toBe(true);
    expect(verdictOf(result([0, 1, 0]), lost).holds).toBe(false);
  });

  it("add to earlier runs of the same commit and length only", () => {
    const [earlier, later] = [result([1], [2]), result([3], [4])];
    expect(appended(earlier, later)).toEqual(result([1, 3], [2, 4]));
    const conditions = { ...earlier.conditions, commit: "def" };
    expect(appended({ ...earlier, conditions }, later)).toEqual(later);
    expect(appended({ ...earlier, seconds: 5 }, later)).toEqual(later);
  });

  it("report a change of more than a tenth, of the ratio if there is one", () => {
    expect(changeOf(result([12]), result([10]))).toBeCloseTo(0.2);
    expect(changeOf(result([10.9]), result([10]))).toBeUndefined();
    expect(changeOf(result([20], [200]), result([10], [100]))).toBeUndefined();
    expect(changeOf(result([10], [200]), result([10], [100]))).toBeCloseTo(-0.5);
    expect(changeOf(result([20], [200]), result([10]))).toBeCloseTo(1);
    expect(changeOf(result([20]), undefined)).toBeUndefined();
  });
});
