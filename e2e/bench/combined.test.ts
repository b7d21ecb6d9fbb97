import { expect, it } from "vitest";
import type { Benchmark } from "./benchmark.ts";
import { combined } from "./combined.ts";
import { check } from "./figure.ts";
import { problemsOf } from "./small-form.ts";

const say = (): void => undefined;

function part(name: string, canFail = true): Benchmark {
  const control = { fault: "a fault", figure: check(name, !canFail) };
  const run = () => Promise.resolve({ figures: [check(name, true)], control });
  return { name, aliases: [`old-${name}`], what: "", target: "", measure: run, small: run };
}

it.each([
  ["both", ["a: a", "b: b"]],
  ["a", ["a"]],
  ["old-b", ["b"]],
])("runs the parts that the name %s selects", async (name, wanted) => {
  const { figures } = await combined("both", part("a"), part("b")).measure(say, 1, { name });
  expect(figures.map((one) => one.name)).toEqual(wanted);
});

it.each([
  [true, true, 0],
  [false, true, 1],
  [true, false, 1],
])("judges the controls of both parts: %s, %s", async (first, second, problems) => {
  const run = await combined("both", part("a", first), part("b", second)).small(say);
  expect(problemsOf(run)).toHaveLength(problems);
});
