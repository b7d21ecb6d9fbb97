// Each rule of live-leaders.ts alone. live-leaders.test.ts runs whole nodes.

import { expect, it } from "vitest";
import { linkedSet } from "../../../test/linked-set.ts";
import { LiveLeaders } from "./live-leaders.ts";

/** Validator 0 at height `count`. The tests change what it observes through the returned objects. */
function observing(unlinked: readonly number[], count = 7) {
  const set = linkedSet({ count, self: 0 });
  const context = { ...set.context };
  const world = { nowMs: 100, unlinked, blockRound: -1 };
  /** By validator index: the highest round of its votes. */
  const voted = new Map<number, number>();
  const heardAtMs = new Map<string, number>();
  const pinged: string[] = [];
  const reach = {
    isLinking: false,
    isQuietSince: (id: string, atMs: number) => (heardAtMs.get(id) ?? Infinity) < atMs,
  };
  const leaders = new LiveLeaders({
    clock: { monotonicMs: () => world.nowMs },
    core: {
      context,
      round: 0,
      proposeMs: 300,
      highestRoundOf: (index) => voted.get(index) ?? -1,
      hasBlockPrevote: (round) => round === world.blockRound,
    },
    peers: {
      validators: () =>
        set.peers
          .validators()
          .filter((link) => !world.unlinked.includes(link.validatorIndex ?? -1)),
    },
    reach,
    roundTrips: { ping: ({ id }) => void pinged.push(id) },
  });
  const absent = (laterHeights = 0): readonly number[] => {
    context.height += laterHeights;
    leaders.review();
    return context.leaderOrder.filter((index) => leaders.isAbsent(index));
  };
  leaders.review();
  return { leaders, context, world, reach, voted, heardAtMs, pinged, absent };
}

it("finds nobody absent while this node is linking, or hears less than a quorum", () => {
  expect(observing([1, 2, 3]).absent()).toEqual([]);
  const { leaders, reach, absent } = observing([1, 2]);
  expect([absent(), leaders.absentPower]).toEqual([[1, 2], 2]);
  reach.isLinking = true;
  expect(absent()).toEqual([]);
});

it("lists each present leader once, in the order of the rounds", () => {
  const { leaders } = observing([1, 3]);
  expect(leaders.from({ height: 7, round: 1 }, 2)).toEqual([2, 4]);
  expect(leaders.from({ height: 7, round: 2 }, 9)).toEqual([2, 4, 5, 6, 0]);
});

it("explains a failed round by its absent leader, unless a block was prevoted", () => {
  const { leaders, world } = observing([1]);
  expect(leaders.unexplainedFailures(3)).toBe(2);
  world.blockRound = 1;
  expect(leaders.unexplainedFailures(3)).toBe(3);
});

it("waits for a validator without a link for two heights after a new vote of it", () => {
  const { leaders, voted, absent } = observing([1]);
  for (const index of [1, 2]) leaders.heardVote(index, { height: 7, round: 0 });
  expect(absent()).toEqual([1]);
  voted.set(1, 0);
  expect(absent(1)).toEqual([]);
  voted.clear();
  expect([absent(1), absent(1)]).toEqual([[], [1]]);
});

it.each([
  { missed: 2, event: "nothing", expected: [] },
  { missed: 3, event: "nothing", expected: [1] },
  { missed: 3, event: "a vote", expected: [] },
  { missed: 3, event: "a new set", expected: [] },
])("after $missed missed heights, a link and $event leave $expected absent", (row) => {
  const { context, world, voted, absent } = observing([1]);
  world.unlinked = [];
  if (row.event === "a vote") voted.set(1, 0);
  if (row.event === "a new set") context.validators = [...context.validators];
  expect(absent(row.missed)).toEqual(row.expected);
  voted.clear();
  expect(absent(3)).toEqual(row.expected);
});

it("probes a quiet link once, and gives up after 1 s until a frame or a new link comes", () => {
  const { leaders, world, heardAtMs, pinged, absent } = observing([]);
  heardAtMs.set("v1", 0).set("v2", 0);
  leaders.probe(50, 0);
  leaders.probe(50, 0);
  expect(pinged).toEqual(["v1", "v2"]);
  world.nowMs += 999;
  expect(absent()).toEqual([]);
  world.nowMs++;
  expect(absent()).toEqual([1, 2]);
  heardAtMs.set("v1", world.nowMs);
  leaders.disconnected("v2");
  expect(absent()).toEqual([]);
});

it.each([
  { count: 31, probed: ["v1", "v2"] },
  { count: 32, probed: ["v2"] },
])("probes $probed among $count validators if v1 has voted", ({ count, probed }) => {
  const { leaders, voted, heardAtMs, pinged } = observing([], count);
  heardAtMs.set("v1", 0).set("v2", 0);
  voted.set(1, 0);
  leaders.probe(50, 0);
  expect(pinged).toEqual(probed);
});
