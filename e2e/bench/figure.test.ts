import { describe, expect, it } from "vitest";
import {
  atLeast,
  atMost,
  below,
  check,
  describeFigure,
  exactly,
  figure,
  timed,
  worstOf,
} from "./figure.ts";

describe("a figure", () => {
  it.each([
    [atMost(3), [true, true, false]],
    [below(3), [true, false, false]],
    [atLeast(3), [false, true, true]],
    [exactly(3), [false, true, false]],
  ])("is judged before it is rounded: %j", (target, verdicts) => {
    expect([2.9999, 3, 3.0001].map((value) => figure("x", value, target).isMet)).toEqual(verdicts);
  });

  it("meets no target if it was not measured, and fails without one", () => {
    for (const target of [atMost(3), atLeast(0), undefined]) {
      expect(timed("x", Number.NaN, target)).toMatchObject({ isMeasured: false, isMet: false });
    }
  });

  it("is described with its unit, and with its target if that is missed", () => {
    const figures = [
      timed("gap", 1.2345, below(3), "s"),
      figure("runs", 9_999, exactly(10_000)),
      timed("wait", 100.4, atMost(100), "ms"),
      figure("heap", Number.NaN),
      check("signs again", false),
    ];
    expect(figures.map(describeFigure)).toEqual([
      "gap: 1.23 s",
      "runs: 9,999 (MISSED, target: 10,000)",
      "wait: 100.4 ms (MISSED, target: at most 100 ms)",
      "heap: not measured (MISSED)",
      "signs again: no (MISSED, target: yes)",
    ]);
  });
});

it.each([
  ["gap", [900, 1_200, 3], undefined, "1,200"],
  ["rate", [50, 48, 49], undefined, "48"],
  ["kills", [16, 15, 16], exactly(16), "15"],
  ["gap", [20, Number.NaN, 3], atMost(10), "not measured"],
])("keeps the worst %s of %j", (name, values, target, worst) => {
  const runs = values.map((value) => figure(name, value, target));
  expect(worstOf(runs, ["rate"]).map(({ value }) => value)).toEqual([worst]);
});
