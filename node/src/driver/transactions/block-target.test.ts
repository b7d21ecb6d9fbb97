import { describe, expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { BlockTarget, blockBudgetOf } from "./block-target.ts";

const MIB = 1024 * 1024;
const GENESIS = { emptyBlockIntervalMs: 1_000, messageDelayMs: 5_000 };

/** A chain whose heights take `fixedMs`, and `msPerKib` for each KiB of transactions. */
function chain(fixedMs: number, msPerKib: number, { maxBlockTxs = 5_000, loadMs = 1_000 } = {}) {
  const clock = new VirtualClock();
  const params = { maxBlockBytes: MIB, maxBlockTxs };
  const slowLeaders = { quorumRoundMs: 0 };
  const budget = blockBudgetOf(GENESIS, loadMs);
  const pacing = { minBlockMs: 50 };
  const target = new BlockTarget({ clock, params, pacing, budget, slowLeaders }, 16);
  const costs = { fixedMs, msPerKib };
  let height = 0;
  /** Runs heights with blocks of this size, by default full ones. Returns how long the last one took. */
  const run = (heights: number, bytes?: number): number => {
    let tookMs = 0;
    for (let i = 0; i < heights; i++) {
      const txBytes = bytes ?? target.bytes;
      tookMs = costs.fixedMs + (costs.msPerKib * txBytes) / 1024;
      target.entered(++height, 0);
      clock.advance(tookMs);
      target.committed({ height, round: 0, txs: Math.ceil(txBytes / 210), txBytes });
    }
    return tookMs;
  };
  return { clock, target, costs, run, slowLeaders };
}

describe("the block target", () => {
  it.each([
    { fixedMs: 20, msPerKib: 2, budgetMs: 1_020 },
    { fixedMs: 400, msPerKib: 20, budgetMs: 1_600 },
    { fixedMs: 700, msPerKib: 20, budgetMs: 2_000 },
    { fixedMs: 3_000, msPerKib: 20, budgetMs: 4_000 },
  ])("settles at $budgetMs ms a block if an empty one takes $fixedMs ms", (given) => {
    const { run } = chain(given.fixedMs, given.msPerKib);
    run(3, 0);
    expect(run(20) / given.budgetMs).toBeCloseTo(1, 1);
  });

  it("follows a machine that becomes five times slower, and recovers", () => {
    const { run, costs } = chain(20, 2);
    run(20);
    costs.msPerKib = 10;
    expect(run(7)).toBeLessThan(1_100);
    costs.msPerKib = 2;
    expect(run(7)).toBeGreaterThan(900);
  });

  it("stays low after a few large and cheap transactions, until payments have become final", () => {
    const { run, target, clock } = chain(20, 2);
    const startBytes = target.bytes;
    for (let height = 101; height <= 105; height++) {
      target.entered(height, 0);
      clock.advance(100);
      target.committed({ height, round: 0, txs: 1, txBytes: 64 * 1024 });
    }
    expect(target.bytes).toBe(startBytes + 5 * 210);
    run(3);
    expect(target.bytes).toBeGreaterThan(7 * startBytes);
  });

  it("grows again if the fixed cost has risen above the budget", () => {
    const { run, costs, target } = chain(20, 2);
    run(3, 0);
    costs.fixedMs = 3_000;
    run(60);
    expect(target.bytes).toBeGreaterThan(MIB / 4);
  });

  it("is not lowered by light load, a slow small block, or the rounds of dead leaders", () => {
    const { run, costs, target, clock } = chain(20, 2);
    run(20);
    const before = target.bytes;
    run(50, 210);
    costs.fixedMs = 5_000;
    run(1, 2_100);
    target.entered(100, 0);
    clock.advance(9_000);
    target.entered(100, 1);
    clock.advance(1_000);
    target.committed({ height: 100, round: 1, txs: before / 210, txBytes: before });
    expect(target.bytes).toBeGreaterThanOrEqual(before);
    expect(target.budgetMs).toBeCloseTo(1_020, 0);
  });

  it("takes neither its budget nor its forecast from one outage", () => {
    const { run, target } = chain(600_000, 2);
    run(1, 0);
    expect([target.budgetMs, target.heightMs]).toEqual([1_000, 3_000]);
  });

  it("stays within the ledger's limits, and shrinks from round 2 on to no less than 8 KiB", () => {
    const [fast, few] = [chain(1, 0), chain(1, 0, { maxBlockTxs: 10 })];
    for (const { run } of [fast, few]) run(20);
    expect(few.target.bytes).toBe(2_100);
    expect(fast.target.bytes / MIB).toBeCloseTo(1, 2);
    const { target } = fast;
    expect([0, 1, 2, 3].map((round) => target.bytesIn(round) / target.bytes)).toEqual([
      1.75, 1.75, 0.875, 0.4375,
    ]);
    expect(target.bytesIn(20)).toBe(8 * 1024);
    expect(few.target.bytesIn(6)).toBe(2_100);
  });
});

describe("a longer budget", () => {
  it.each([
    { fixedMs: 20, loadMs: 2_000, heightMs: 2_020 },
    { fixedMs: 400, loadMs: 2_000, heightMs: 2_400 },
    { fixedMs: 20, loadMs: 5_000, heightMs: 3_000 },
    { fixedMs: 3_000, loadMs: 5_000, heightMs: 4_000 },
  ])("of $loadMs ms gives $heightMs ms if an empty height takes $fixedMs ms", (given) => {
    const { run } = chain(given.fixedMs, 20, given);
    run(3, 0);
    expect(run(20) / given.heightMs).toBeCloseTo(1, 1);
  });

  it.each([
    { loadMs: 3_000, quorumRoundMs: 0, seconds: 1.75 },
    { loadMs: 3_000, quorumRoundMs: 1_600, seconds: 2.4 },
    { loadMs: 3_000, quorumRoundMs: 60_000, seconds: 3 },
    { loadMs: 1_200, quorumRoundMs: 60_000, seconds: 2.1 },
    { loadMs: 1_000, quorumRoundMs: 60_000, seconds: 1.75 },
  ])("of $loadMs ms builds $seconds s after rounds of $quorumRoundMs ms", (given) => {
    const { run, target, slowLeaders } = chain(0, 10, given);
    run(20);
    slowLeaders.quorumRoundMs = given.quorumRoundMs;
    const seconds = [0, 1, 2].map((round) => target.bytesIn(round) / (100 * 1024));
    expect(seconds).toEqual([given.seconds, 1.75, 0.875].map((one) => expect.closeTo(one, 2)));
  });

  it("stays within the ledger's limits", () => {
    const fast = chain(1, 0, { loadMs: 3_000, maxBlockTxs: 50_000 });
    const few = chain(1, 0, { loadMs: 3_000, maxBlockTxs: 10 });
    for (const { run } of [fast, few]) run(20);
    expect([fast.target.bytes, few.target.bytes]).toEqual([MIB, 2_100]);
  });

  it.each([
    [1_000, 5_000, 3_000],
    [1_000, 2_000, 2_000],
    [60_000, 10_000, 5_000],
  ])(
    "with an interval of %i ms and a message delay of %i ms ends at %i ms",
    (emptyBlockIntervalMs, messageDelayMs, expected) => {
      const { longestMs } = blockBudgetOf({ emptyBlockIntervalMs, messageDelayMs }, 5_000);
      expect(longestMs).toBe(expected);
    },
  );
});

it.each([
  [16, 6_000, 32],
  [32, 50, 16],
  [32, 1_000, 16],
  [32, 6_000, 96],
])("starts %i validators with blocks every %i ms at %i KiB", (validators, minBlockMs, sizeKiB) => {
  const params = { maxBlockBytes: 2 ** 20, maxBlockTxs: 5_000 };
  const options = { clock: { monotonicMs: () => 0 }, params, pacing: { minBlockMs } };
  const usual = { budget: blockBudgetOf(GENESIS), slowLeaders: { quorumRoundMs: 0 } };
  expect(new BlockTarget({ ...options, ...usual }, validators).bytes).toBe(1_024 * sizeKiB);
});
