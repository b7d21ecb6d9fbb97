import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { fromRoot } from "../../tools/network/product-images.ts";
import { ALL_BENCHMARKS } from "../all-benchmarks.ts";
import { check } from "../figure.ts";
import { readRecord } from "./record.ts";
import { ROADMAP } from "./roadmap.ts";
import { stateOf } from "./roadmap-page.ts";

const goals = Object.values(ROADMAP).flat();
const cited = goals.flatMap(({ figures = [] }) => figures);

it("has evidence for each goal, or names what is missing", () => {
  expect(goals.filter(({ tests, figures, lacks }) => !(tests ?? figures ?? lacks))).toEqual([]);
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

it("cites only figures that a whole run has judged", () => {
  const unknown = cited.flatMap(({ benchmark, names }) => {
    const runs = readRecord().filter((run) => run.benchmark === benchmark);
    if (!runs.some(({ isWhole }) => isWhole)) return [];
    const judged = runs.flatMap(({ figures }) => figures).filter(({ target }) => target !== "");
    return names.filter((name) => !judged.some((one) => one.name === name));
  });
  expect(unknown).toEqual([]);
});

it.each([
  [["a"], false, "met"],
  [["a", "b"], false, "**missed**"],
  [["a", "c"], true, "partly measured"],
  [["c"], true, "not measured"],
  [[], false, "**missed**"],
  [[], true, "partly measured"],
])("judges the figures %j of a partial run in which b is %s", (names, holds, state) => {
  const conditions = { definition: "", version: "", commit: "", hardware: "", date: "" };
  const figures = [check("a", true), check("b", holds)];
  const record = [{ ...conditions, benchmark: "x", isWhole: false, figures }];
  const goal = { goal: "", figures: [{ benchmark: "x", names }] };
  expect(stateOf(goal, record)).toBe(state);
  expect(stateOf({ ...goal, lacks: "a test" }, record)).toBe("**not met**");
});
