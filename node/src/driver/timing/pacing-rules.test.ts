// Each rule of pacing.ts alone, with exact times. pacing.test.ts runs whole nodes.

import { expect, it } from "vitest";
import { linkedSet } from "../../../test/linked-set.ts";
import type { Input } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import { isCurrent, Pace } from "./pacing.ts";

const WALL_CLOCK_MS = 50_000;

/** One of four validators. Its last height began at 1,000 ms, and now it is 1,010 ms. Validator 0 leads. */
function waiting(minBlockMs = 400, self = 0) {
  const time = { ms: 1_000 };
  const step = "newHeight" as CoreView["step"];
  const core = { round: 0, step, proposeMs: 200, othersPower: 0, faultyPower: 1 };
  const hurried: unknown[] = [];
  const timers = { waitsForHeight: true, hurry: (...args: unknown[]) => void hurried.push(args) };
  const clock = { monotonicMs: () => time.ms, nowMs: () => WALL_CLOCK_MS + time.ms };
  const pace = new Pace({
    clock,
    pacing: { minBlockMs, emptyBlockIntervalMs: 1_000 },
    timers,
    core,
  });
  const enter = () => pace.entering(linkedSet({ count: 4, self }).context);
  const seeVotes = (power: number): void => {
    core.othersPower = power;
    pace.onNewInput();
  };
  enter();
  time.ms += 10;
  return { pace, time, core, timers, hurried, enter, seeVotes };
}

function proposal({ round = 0, valid = true, payments = 1, stampedAtMs = 0 } = {}): Input {
  const header = { timestampMs: WALL_CLOCK_MS + stampedAtMs };
  const block = { header, transactions: Array(payments) };
  return { type: "proposal", valid, message: { proposal: { round }, block } } as unknown as Input;
}

it("counts a head as current for 10 s and two empty blocks", () => {
  const pacing = { minBlockMs: 50, emptyBlockIntervalMs: 1_000 };
  expect([11_999, 12_000].map((ageMs) => isCurrent(pacing, ageMs))).toEqual([true, false]);
});

it("begins early only for a valid proposal of round 0 with a payment", () => {
  const { pace, hurried } = waiting();
  for (const other of [{ round: 1 }, { valid: false }, { payments: 0 }])
    pace.received(proposal(other));
  pace.received({ type: "timeout", height: 4, round: 0, step: "propose" });
  expect(hurried).toEqual([]);
  pace.received(proposal());
  expect(hurried).toEqual([[390]]);
});

it.each([
  { stampedAtMs: 900, round: 0, delayMs: 990 },
  { stampedAtMs: 1_004, round: 0, delayMs: 994 },
  { stampedAtMs: 5_000, round: 0, delayMs: 1_000 },
  { stampedAtMs: 1_004, round: 1, delayMs: 990 },
])("counts from a later leader's start, but not from the future: %j", (row) => {
  const { pace, core, hurried } = waiting();
  Object.assign(core, { step: "propose", round: row.round });
  pace.received(proposal({ stampedAtMs: row.stampedAtMs }));
  expect([pace.delayMs(false), hurried]).toEqual([row.delayMs, []]);
});

it.each([
  { self: 0, step: "newHeight", isBatch: false, delaysMs: [350, 350, 400] },
  { self: 0, step: "prevote", isBatch: true, delaysMs: [350, 350, 400] },
  { self: 0, step: "prevote", isBatch: false, delaysMs: [390, 390, 390] },
  { self: 1, step: "newHeight", isBatch: false, delaysMs: [400, 400, 400] },
] as const)("gives a leader a head start for two heights after a missed one: %j", (row) => {
  const { pace, core, enter } = waiting(400, row.self);
  core.step = row.step;
  pace.decided(row.isBatch);
  core.step = "prevote";
  for (const delayMs of row.delaysMs) {
    enter();
    expect([pace.delayMs(true), pace.delayMs(false)]).toEqual([delayMs, row.delaysMs[2] + 600]);
    pace.decided(false);
  }
});

it.each([
  { minBlockMs: 400, power: 1, waitsForHeight: true, calls: [] },
  { minBlockMs: 400, power: 2, waitsForHeight: true, calls: [[390], [390]] },
  { minBlockMs: 400, power: 3, waitsForHeight: true, calls: [[0, true], [390], [390]] },
  { minBlockMs: 100, power: 3, waitsForHeight: true, calls: [[90], [90]] },
  { minBlockMs: 400, power: 3, waitsForHeight: false, calls: [] },
])("follows f + 1 voters, and a quorum at once on a slow chain: %j", (row) => {
  const { timers, hurried, seeVotes } = waiting(row.minBlockMs);
  timers.waitsForHeight = row.waitsForHeight;
  seeVotes(row.power);
  seeVotes(row.power);
  expect(hurried).toEqual(row.calls);
});

it("counts from the proposal if a quorum has overtaken it, by at most a quarter of minBlockMs", () => {
  const { pace, time, enter, seeVotes } = waiting();
  const delayAfter = (lateMs: number, power: number): number => {
    enter();
    pace.received(proposal());
    time.ms += lateMs;
    seeVotes(power);
    pace.begun();
    return pace.delayMs(true);
  };
  expect([delayAfter(250, 3), delayAfter(30, 3), delayAfter(30, 2)]).toEqual([300, 370, 400]);
});
