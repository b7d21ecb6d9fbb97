import { expect, it } from "vitest";
import { atMost, describeFigure, figure, timed } from "../figure.ts";
import { besideRelease } from "./beside-release.ts";

const runOf = (gap: number, rate: number) => [
  figure("validators", 50),
  timed("gap", gap, atMost(10), "s"),
  timed("rate", rate),
];

it("takes the release's values as the targets of the timed figures", () => {
  expect(besideRelease(runOf(11, 45), runOf(12, 46), ["rate"]).map(describeFigure)).toEqual([
    "validators: 50",
    "gap: 11 s",
    "rate: 45 (MISSED, target: at least 46)",
  ]);
});

it("misses a figure that the release lacks", () => {
  const figures = besideRelease(runOf(9, 40), runOf(Number.NaN, 40), ["rate"]);
  expect(figures.map(({ isMet }) => isMet)).toEqual([true, false, true]);
});
