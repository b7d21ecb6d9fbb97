import * as fc from "fast-check";
import { expect, it } from "vitest";
import { holderOfWindow, msUntil, type Turn, TurnTracker } from "./turns.ts";

const THREE = ["a", "b", "c"];
const FOUR = ["d", "a", "c", "b"];

/** It is read only after its first block. */
class Follower extends TurnTracker {
  override read(nodeId: string, nowMs: number): Turn {
    return super.read(nodeId, nowMs) as Turn;
  }
}

/** Follows a block a second, from height and second `from` up to `to`. */
function follow(tracker: Follower, [from, to]: [number, number], signers = FOUR, late = signers) {
  for (let height = from; height <= to; height++) {
    const timestampMs = height * 1_000;
    tracker.add(
      { height, timestampMs, validators: FOUR, signers, parentSigners: late },
      timestampMs,
    );
  }
  return tracker;
}

const at = (second: number, nodeId = "a") =>
  follow(new Follower(1_000), [1, second]).read(nodeId, second * 1_000);

it("opens a window in the first third of each turn, in the order of the node ids", () => {
  const seconds = [30, 39, 40, 59, 60, 90, 120];
  const holders = ["b", "b", undefined, undefined, "c", "d", "a"];
  expect(seconds.map((second) => holderOfWindow(at(second)))).toEqual(holders);
  expect(holderOfWindow(at(38), 2_000)).toBeUndefined();
});

it("gives each validator the time to its next window", () => {
  const waitsAt = (second: number) =>
    ["a", "b", "c"].map((id) => msUntil(at(second, id), at(second, id).own ?? 0) / 1_000);
  expect(waitsAt(35)).toEqual([85, 0, 25]);
  expect(waitsAt(40)).toEqual([80, 110, 20]);
  expect(at(40, "full node").own).toBeNull();
});

it("opens no window without the turn's first block, or on old blocks", () => {
  expect(follow(new Follower(1_000), [31, 32]).read("b", 32_000).holder).toBeNull();
  const tracker = follow(new Follower(1_000), [1, 31]);
  expect(holderOfWindow(tracker.read("b", 41_000))).toBeUndefined();
  const block = { height: 32, timestampMs: 32_000, validators: FOUR };
  tracker.add({ ...block, signers: FOUR, parentSigners: FOUR }, 500_000);
  expect(holderOfWindow(tracker.read("b", 500_000))).toBeUndefined();
});

it("counts on a validator that was absent once it has signed for a window", () => {
  const tracker = follow(follow(new Follower(1_000), [1, 20]), [21, 22], THREE);
  expect(tracker.read("d", 22_000).unsteady).toEqual([]);
  expect(follow(tracker, [23, 23], THREE).read("d", 23_000).unsteady).toEqual(["d"]);
  expect(follow(tracker, [24, 33], FOUR, THREE).read("d", 33_000).unsteady).toEqual(["d"]);
  expect(follow(tracker, [34, 34]).read("d", 34_000).unsteady).toEqual([]);
});

it("calls a validator silent after two thirds of a turn without its vote", () => {
  const tracker = follow(follow(new Follower(1_000), [1, 20]), [21, 39], THREE);
  expect(tracker.read("d", 39_000).isSilent).toBe(false);
  expect(follow(tracker, [40, 40], THREE).read("d", 40_000).isSilent).toBe(true);
});

it("counts on a validator whose votes always come late, and on none after a pause", () => {
  const tracker = follow(new Follower(1_000), [1, 20], THREE, FOUR);
  expect(tracker.read("d", 20_000).unsteady).toEqual([]);
  const block = { height: 21, timestampMs: 26_000, validators: FOUR };
  tracker.add({ ...block, signers: FOUR, parentSigners: FOUR }, 26_000);
  expect(tracker.read("d", 26_000).unsteady.toSorted()).toEqual(FOUR.toSorted());
});

it("never opens two validators' windows within two thirds of a turn, whatever nodes have seen", async () => {
  const step = fc.record({
    gapMs: fc.integer({ min: 1, max: 12_000 }),
    validators: fc.shuffledSubarray(["a", "b", "c", "d", "e"], { minLength: 1 }),
    restarted: fc.nat(12),
    lateMs: fc.nat(25_000),
  });
  const property = fc.property(fc.array(step, { minLength: 30, maxLength: 60 }), (steps) => {
    const nodes = [0, 1, 2].map(() => new Follower(1_000));
    const open: { holder: string; nowMs: number }[] = [];
    let timestampMs = 0;
    for (const [height, { gapMs, validators, restarted, lateMs }] of steps.entries()) {
      timestampMs += gapMs;
      if (restarted < nodes.length) nodes[restarted] = new Follower(1_000);
      for (const [index, node] of nodes.entries()) {
        const nowMs = timestampMs + (index * lateMs) / 2;
        node.add({ height, timestampMs, validators, signers: [], parentSigners: [] }, nowMs);
        const holder = holderOfWindow(node.read("a", nowMs));
        if (holder !== undefined) open.push({ holder, nowMs });
      }
    }
    return open.every((one) =>
      open.every(
        (other) => one.holder === other.holder || Math.abs(one.nowMs - other.nowMs) > 20_000,
      ),
    );
  });
  await expect(fc.assert(property)).resolves.toBeUndefined();
});
