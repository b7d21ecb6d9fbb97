import { describe, expect, it } from "vitest";
import type { Samples } from "../benchmark.ts";
import { atLeast, atMost, describeFigure, exactly } from "../figure.ts";
import { appendSamples, figuresOf, orderIn } from "./samples.ts";
import type { Quantity } from "./trial.ts";

const COST: Quantity = {
  what: "cost",
  unit: "ms",
  target: { 4: atMost(25) },
  ratio: { what: "ratio", target: atMost(0.25) },
};

function described(quantity: Quantity, samples: Samples, validators = 4): readonly string[] {
  const trial = {
    name: "idle",
    validators: [4],
    quantities: { x: quantity },
    measure: () => Promise.resolve({}),
  };
  return figuresOf(trial, validators, samples).map(describeFigure);
}

describe("the figures of a trial", () => {
  it("are the medians of both programs, the ratios of complete pairs, and the number of runs", () => {
    const samples = {
      "x/4/ours": [10, 90, 20],
      "x/4/cometbft": [125, 75],
      "idle.complete/4/ours": [1, 1, 1],
      "idle.complete/4/cometbft": [1, 0, 1],
    };
    expect(described(COST, samples)).toEqual([
      "4 validators: cost: 20 ms (CometBFT: 100)",
      "4 validators: ratio: 0.173 (0.08 to 0.267)",
      "4 validators: complete idle runs: 5 (MISSED, target: 6)",
    ]);
  });

  it("are judged by the targets of their size", () => {
    expect(described(COST, { "x/4/ours": [26], "x/4/cometbft": [100] }).slice(0, 2)).toEqual([
      "4 validators: cost: 26 ms (CometBFT: 100) (MISSED, target: at most 25 ms)",
      "4 validators: ratio: 0.26 (MISSED, target: at most 0.25)",
    ]);
    expect(described(COST, { "x/7/ours": [99] }, 7)[0]).toBe("7 validators: cost: 99 ms");
  });

  it("miss their targets if all of our runs failed", () => {
    const rate = { what: "rate", ratio: { what: "ratio", target: atLeast(0.8) } };
    expect(described(rate, { "x/4/cometbft": [100] })[1]).toContain("not measured (MISSED");
  });

  it("miss if CometBFT ran at a limit of the load", () => {
    const window = { what: "window", theirs: { what: "theirs", target: atMost(9) } };
    expect(described(window, { "x/4/cometbft": [10] })[1]).toContain("theirs: 10 (MISSED");
  });

  it("count the worst run for failures", () => {
    const lost = { what: "lost", target: exactly(0), isFailureCount: true };
    expect(described(lost, { "x/4/ours": [0, 1, 0] })[0]).toContain("lost: 1 (MISSED");
    expect(described(lost, {})[0]).toContain("not measured (MISSED");
  });
});

it("alternates the order within pairs", () => {
  expect([0, 1, 2].flatMap((pair) => orderIn(pair, ["a", "b"])).join("")).toBe("abbaab");
});

it("appends runs to the earlier ones of what was measured again", () => {
  expect(appendSamples({ a: [1], b: [2] }, { a: [3], c: [4] })).toEqual({ a: [1, 3], c: [4] });
});
