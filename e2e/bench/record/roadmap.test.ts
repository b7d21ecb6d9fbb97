import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { ALL_BENCHMARKS } from "../all-benchmarks.ts";
import { atMost, check, type Figure, timed } from "../figure.ts";
import { readRecord } from "./record.ts";
import { type Goal, ROADMAP } from "./roadmap.ts";
import { stateOf } from "./roadmap-page.ts";

const goals = Object.values(ROADMAP).flat();
const cited = goals.flatMap(({ figures = [] }) => figures);

it("has tests for each goal, or figures with their conditions", () => {
  expect(goals.filter((one) => !(one.figures ? one.conditions : one.tests))).toEqual([]);
});

it("cites only tests that exist", () => {
  const gone = goals
    .flatMap(({ tests = [] }) => tests)
    .filter(({ file, title }) => !readFileSync(fromRoot(file), "utf8").includes(title));
  expect(gone).toEqual([]);
});

it("cites only benchmarks that can be recorded", () => {
  const names = ALL_BENCHMARKS.map(({ name }) => name);
  expect(cited.filter(({ benchmark }) => !names.includes(benchmark))).toEqual([]);
});

it("cites only figures that a whole run reports, and that a number or a target judges", () => {
  const record = readRecord();
  const unknown = goals.flatMap(({ figures = [], isOnlyReported = false }) =>
    figures.flatMap(({ benchmark, names, limit }) => {
      const runs = record.filter((run) => run.benchmark === benchmark);
      if (!runs.some(({ isWhole }) => isWhole)) return [];
      const judged = runs
        .flatMap((run) => run.figures)
        .filter(({ target }) => target !== "" || limit !== undefined || isOnlyReported);
      return names.filter((name) => !judged.some((one) => one.name === name));
    }),
  );
  expect(unknown).toEqual([]);
});

function stateWith(figures: readonly Figure[], goal: Omit<Goal, "goal">): string {
  const conditions = { definition: "", version: "", commit: "", hardware: "", date: "" };
  return stateOf({ goal: "", ...goal }, [
    { ...conditions, benchmark: "x", isWhole: false, figures },
  ]);
}

it.each([
  [["holds"], false, "met"],
  [["holds"], true, "reported"],
  [["holds", "fails", "absent"], false, "**missed**"],
  [["holds", "absent"], false, "**partly measured**"],
  [["absent"], true, "**not measured**"],
])("judges the figures %j, only reported: %s", (names, isOnlyReported, state) => {
  const goal = { figures: [{ benchmark: "x", names }], isOnlyReported };
  expect(stateWith([check("holds", true), check("fails", false)], goal)).toBe(state);
});

it.each([
  [632, "ms", 500, "met"],
  [1_054, "ms", 2_000, "**missed**"],
  [1, "s", 2, "**missed**"],
  [0.5, "rounds", 2, "**missed**"],
  [Number.NaN, "s", 2, "**not measured**"],
])("judges %d %s by the roadmap's 1 s, and not by a target of %d", (value, unit, most, state) => {
  const figures = [{ benchmark: "x", names: ["gap"], limit: { below: 1, unit: "s" } }] as const;
  expect(stateWith([timed("gap", value, atMost(most), unit)], { figures })).toBe(state);
});
