import { describe, expect, it } from "vitest";
import { atMost, exactly, type Figure, figure, timed } from "./figure.ts";
import { problemsOf } from "./small-form.ts";

const lost = (count: number): Figure => figure("lost", count, exactly(0));
const gap = (seconds: number): Figure => timed("gap", seconds, atMost(3), "s");
const problems = (figures: readonly Figure[], control: Figure): readonly string[] =>
  problemsOf({ figures, control: { fault: "a fault", figure: control } });

describe("a small form", () => {
  it("holds on a slow machine if its control misses", () => {
    expect(problems([lost(0), gap(60)], lost(1))).toEqual([]);
  });

  it("fails if a count misses, or a duration was not measured", () => {
    expect(problems([lost(2), gap(Number.NaN)], lost(1))).toEqual([
      "lost: 2 (MISSED, target: 0)",
      "gap: not measured (MISSED, target: at most 3 s)",
    ]);
  });

  it.each([0, Number.NaN])("fails if its control counts %d", (count) => {
    expect(problems([lost(0)], lost(count))).toEqual([expect.stringContaining("cannot fail")]);
  });

  it("fails if its control is none of its figures", () => {
    expect(problems([lost(0)], gap(60))).toEqual([expect.stringContaining("does not report")]);
  });
});
