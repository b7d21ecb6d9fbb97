import type { ValidatorSet } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { type EndedRound, SlowLeaders } from "./slow-leaders.ts";

/** Seen from validator 0. By default each leader has led one round of 10 ms, so the usual time is 30 ms. */
function started(count = 7, rounds = count - 1) {
  const validators: ValidatorSet = Array.from({ length: count }, (_, i) => {
    const publicKey = new Uint8Array(32).fill(i);
    return { publicKey, nodeKey: publicKey, power: 1 };
  });
  const context = { height: 1, validators, leaderOrder: [], self: 0, parentTimestampMs: 0 };
  const world = { nowMs: 0, blockWorkMs: 0, warnings: [] as string[] };
  const leaders = new SlowLeaders({
    clock: { monotonicMs: () => world.nowMs },
    core: { context },
    chain: world,
    warnings: { warn: (who) => void world.warnings.push(who) },
  });
  const lead = (leader: number, round: Partial<EndedRound> = {}): void => {
    const usual = { tookMs: 10, extraMs: 0, relayedMs: 0, failedMs: 0 };
    leaders.ended({ leader, ...usual, ...round });
    context.height++;
  };
  for (let leader = 1; leader <= rounds; leader++) lead(leader);
  return { leaders, lead, world, context };
}

it("raises the usual time for f + 1 slow leaders and for its own work, but not for f", () => {
  const { leaders, lead, world } = started();
  for (const leader of [1, 2]) lead(leader, { tookMs: 2_000 });
  expect(leaders.usualMs).toBe(30);
  world.blockWorkMs = 100;
  expect(leaders.usualMs).toBe(330);
  lead(3, { tookMs: 1_000 });
  expect(leaders.usualMs).toBe(3_300);
});

it("charges slow parts to their leader alone, and forgives 3 ms a second", () => {
  const { leaders, lead, world } = started();
  world.nowMs = 50_000;
  lead(1, { extraMs: 1_030 });
  expect([leaders.proposeLimitMs(1, 0), world.warnings]).toEqual([Infinity, []]);
  lead(1, { extraMs: 300 });
  expect(world.warnings).toEqual(["validator 1"]);
  world.nowMs += 99_000;
  expect([1, 2].map((leader) => leaders.proposeLimitMs(leader, 0))).toEqual([50, Infinity]);
  world.nowMs += 2_000;
  expect(leaders.proposeLimitMs(1, 0)).toBe(Infinity);
});

it("caps a debt at 3 s above the usual time, so that it has an effect on a slow chain too", () => {
  const { leaders, lead, world } = started();
  world.blockWorkMs = 990;
  lead(1, { extraMs: 60_000 });
  world.nowMs = 660_000;
  expect(leaders.proposeLimitMs(1, 0)).toBe(3_000);
  world.nowMs = 670_000;
  expect(leaders.proposeLimitMs(1, 0)).toBe(Infinity);
});

it("gives no credit for a long time without a debt", () => {
  const { leaders, lead, world } = started();
  lead(1, { extraMs: 1 });
  world.nowMs = 1e9;
  lead(1, { extraMs: 130 });
  expect(leaders.isSlow(1)).toBe(false);
  lead(1, { extraMs: 1 });
  expect(leaders.isSlow(1)).toBe(true);
});

it("blames no leader of a large set for the first height after a start", () => {
  const { leaders, lead, world } = started(34, 0);
  for (const leader of [1, 2]) lead(leader, { tookMs: 7_000, relayedMs: 7_000 });
  expect([leaders.isSlow(1), leaders.isSlow(2)]).toEqual([false, true]);
  expect(world.warnings).toEqual(["validator 2"]);
});

it("avoids a collector that holds votes back, unless the others turn out to be as slow", () => {
  const { leaders, lead } = started();
  lead(1, { tookMs: 100, relayedMs: 100 });
  expect(leaders.isSlow(1)).toBe(false);
  lead(1, { tookMs: 400, relayedMs: 400 });
  expect([leaders.isSlow(1), leaders.isSlow(2)]).toEqual([true, false]);
  for (const leader of [2, 3]) lead(leader, { tookMs: 400 });
  expect(leaders.isSlow(1)).toBe(false);
});

it("shortens T_propose for a leader that lets every second round fail, less so in later rounds", () => {
  const { leaders, lead } = started();
  const limitsMs = () => [0, 3].map((round) => leaders.proposeLimitMs(1, round));
  for (let turn = 0; turn < 4; turn++) {
    expect(limitsMs()).toEqual([Infinity, Infinity]);
    lead(1, { tookMs: 300, failedMs: 300 });
    lead(1, { tookMs: 300 });
  }
  expect(limitsMs()).toEqual([50, 400]);
});

it("assumes a usual time only in a large set, and renews it once a height", () => {
  expect([7, 40].map((count) => started(count, 0).leaders.usualMs)).toEqual([0, 1_200]);
  const { leaders, lead, context } = started(4, 1);
  lead(2);
  context.height--;
  expect(leaders.usualMs).toBe(0);
});

it("warns only of a new debt, and forgets the debt of a validator that has left", () => {
  const { leaders, lead, world, context } = started();
  const { validators } = context;
  for (const leader of [1, 6]) lead(leader, { extraMs: 2_000 });
  lead(1);
  expect(world.warnings).toEqual(["validator 1", "validator 6"]);
  context.validators = validators.slice(0, 6);
  lead(2, { extraMs: 1 });
  context.validators = validators;
  expect([leaders.isSlow(1), leaders.isSlow(6)]).toEqual([true, false]);
});
