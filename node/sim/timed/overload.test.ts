// `consensus.blockBudgetMs` on an overloaded chain. Each run also checks every height against the formula for pauses.

import { testSeed } from "@timecoin/protocol/test/seed";
import { describe, expect, it } from "vitest";
import { type LoadedBlock, runOverload } from "./overload.ts";

const seed = testSeed();
/** The most that the configuration takes. This chain's genesis limits it to 3 s. */
const LONG = 5_000;
const SLOW_LEADER = "a leader is much slower than the others";
/** Probes and the operator take this chain for halted after this time. */
const HALTED_MS = 5_000;
/** The first estimate is far too high for these networks, whatever the budget. */
const SETTLED = 20;
/** With the default budget, heights of these networks take less than this on average. */
const DEFAULT_MS = 1_800;

const mean = (blocks: readonly LoadedBlock[], field: "payments" | "tookMs"): number =>
  blocks.reduce((sum, block) => sum + block[field], 0) / blocks.length;

function expectSteady(blocks: readonly LoadedBlock[]): void {
  expect(blocks.filter(({ round, tookMs }) => round > 0 || tookMs >= HALTED_MS)).toEqual([]);
  expect(new Set(blocks.map(({ leader }) => leader)).size).toBe(4);
}

function runSettled(
  bottleneck: "processors" | "links",
  budgetsMs: readonly (number | undefined)[],
) {
  const { blocks, messages } = runOverload({ seed, budgetsMs, bottleneck, heights: 32 });
  return { blocks: blocks.slice(SETTLED), messages };
}

describe("if processors limit the rate", () => {
  it("a longer budget on all validators gives larger blocks, within the limit of the genesis", () => {
    const usual = runSettled("processors", [undefined, undefined, undefined, undefined]);
    const { blocks, messages } = runSettled("processors", [LONG, LONG, LONG, LONG]);
    expectSteady(blocks);
    expect(mean(usual.blocks, "tookMs")).toBeLessThan(DEFAULT_MS);
    expect(mean(blocks, "payments")).toBeGreaterThan(1.3 * mean(usual.blocks, "payments"));
    expect(mean(blocks, "tookMs")).toBeLessThan(3_300);
    const added = [...messages].filter((message) => !usual.messages.has(message));
    expect(added).toContainEqual(expect.stringContaining("consensus.blockBudgetMs counts only"));
    expect(added).not.toContain(SLOW_LEADER);
  });

  it("the only validator with a longer budget keeps its rounds, and blocks stay short", () => {
    const { blocks } = runSettled("processors", [LONG, undefined, undefined, undefined]);
    const led = blocks.filter(({ leader, round }) => leader === 0 && round === 0);
    expect(led).toHaveLength(blocks.length / 4);
    expect(Math.max(...blocks.map(({ tookMs }) => tookMs))).toBeLessThan(HALTED_MS);
    expect(mean(blocks, "tookMs")).toBeLessThan(2_200);
  });
});

// On a full link, a block that is too large loses its round now and then, whatever the budget, and the next blocks are
// smaller. So the sizes of a few blocks depend on the seed more than on the budget.
describe("if links limit the rate", () => {
  it.each([
    { who: "no validator", budgetsMs: [undefined, undefined, undefined, undefined] },
    { who: "one validator", budgetsMs: [LONG, undefined, undefined, undefined] },
    { who: "every validator", budgetsMs: [LONG, LONG, LONG, LONG] },
  ])("and $who has a longer budget, most heights need one round", ({ budgetsMs }) => {
    const { blocks } = runSettled("links", budgetsMs);
    expect(blocks.filter(({ round }) => round > 0).length).toBeLessThan(blocks.length / 2);
    expect(mean(blocks, "payments")).toBeGreaterThan(0);
    expect(mean(blocks, "tookMs")).toBeLessThan(HALTED_MS);
  });
});

it("blocks follow a rollout of a longer budget under load, and its reversal", () => {
  const rollout = (first: number, budgetMs: number | undefined) =>
    [0, 1, 2, 3].map((index) => ({ height: first + 2 * index, index, budgetMs }));
  const { blocks } = runOverload({
    seed,
    budgetsMs: [undefined, undefined, undefined, undefined],
    bottleneck: "processors",
    heights: 66,
    restarts: [...rollout(12, LONG), ...rollout(44, undefined)],
  });
  const [long, reverted] = [blocks.slice(28, 44), blocks.slice(58)];
  for (const steady of [long, reverted]) expectSteady(steady);
  expect(mean(long, "tookMs")).toBeGreaterThan(DEFAULT_MS);
  expect(mean(reverted, "tookMs")).toBeLessThan(DEFAULT_MS);
});
