import { expect, it } from "vitest";
import type { JobRun, Usage } from "./cost.ts";
import { growthFigures, pairRuns } from "./growth.ts";

const runOf = (client: Usage, node: Usage): JobRun => ({
  job: "a list",
  input: 10,
  unit: "rows",
  ms: 1_000,
  usage: { client, node },
});
const small = runOf({ cpuMs: 100, peakMiB: 80 }, { cpuMs: 100, peakMiB: 80 });

const missedBy = (node: Usage): readonly string[] =>
  growthFigures({ small, large: runOf({ cpuMs: 1_000, peakMiB: 400 }, node) })
    .filter(({ isMet }) => !isMet)
    .map(({ name }) => name);

it("judges the CPU time of all processes together, and the memory of the largest", () => {
  expect(missedBy({ cpuMs: 1_390, peakMiB: 476 })).toEqual([]);
  expect(missedBy({ cpuMs: 1_410, peakMiB: 476 })).toEqual(["a list: growth of CPU time"]);
  expect(missedBy({ cpuMs: 1_390, peakMiB: 477 })).toEqual(["a list: peak memory"]);
});

it("fails a job whose process could not be read", () => {
  expect(missedBy({ cpuMs: 0, peakMiB: 0 })).toEqual(["a list: peak memory"]);
});

it("refuses a job that has run at one size only", () => {
  expect(() => pairRuns([small], [])).toThrow("a list has not run with the large input");
});
