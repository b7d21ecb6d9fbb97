import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SeededRandom } from "../../test/memory/seeded-random.ts";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { Lane, MAX_CUT_BYTES, MAX_LANE_BYTES } from "./lane.ts";
import { CLEAR, type LinkAct, type LinkRules } from "./link-rules.ts";

const BULK = 0x22;
const VOTE = 0x11;

/** A lane on virtual time, and what has come out of it: the second byte of each frame, and when. */
function openLane(rules: Partial<LinkRules>, seed = 1) {
  const clock = new VirtualClock();
  const random = new SeededRandom(seed);
  const came: { readonly number: number; readonly atMs: number }[] = [];
  const acts = new Set<LinkAct>();
  const lane = new Lane({
    clock,
    chance: () => random.fraction(),
    acted: (act) => acts.add(act),
    passed: () => undefined,
    arrive: (frame) => came.push({ number: frame[1] ?? 0, atMs: clock.monotonicMs() }),
  });
  if (Object.keys(rules).length > 0) lane.follow({ ...CLEAR, ...rules });
  const send = (number: number, type = VOTE, sizeBytes = 2): boolean => {
    const frame = new Uint8Array(sizeBytes);
    frame.set([type, number]);
    return lane.put(frame);
  };
  return { clock, lane, came, acts, send, numbers: () => came.map(({ number }) => number) };
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

it("hands on at once what has no fault", () => {
  const { came, lane, send } = openLane({});
  send(1);
  expect(came).toEqual([{ number: 1, atMs: 0 }]);
  expect(lane.isOver).toBe(true);
});

it("delays each frame by exactly so much", () => {
  const { clock, came, send } = openLane({ delayMs: 250 });
  for (const number of [0, 1, 2]) {
    send(number);
    clock.advance(100);
  }
  clock.advance(1_000);
  expect(came.map(({ number, atMs }) => atMs - 100 * number)).toEqual([250, 250, 250]);
});

it("keeps the order whatever the jitter, and stays between its bounds", () => {
  const { clock, came, numbers, send } = openLane({ delayMs: 100, jitterMs: 50 });
  for (const number of upTo(100)) {
    send(number);
    clock.advance(10);
  }
  clock.advance(1_000);
  expect(numbers()).toEqual(upTo(100));
  const delaysMs = came.map(({ number, atMs }) => atMs - 10 * number);
  expect(Math.min(...delaysMs)).toBeGreaterThanOrEqual(49);
  expect(Math.max(...delaysMs)).toBeLessThanOrEqual(151);
  expect(new Set(delaysMs).size).toBeGreaterThan(10);
});

it("loses nothing permanently: a lost packet delays its frame and all behind it", () => {
  const { clock, came, numbers, send } = openLane({ loss: 0.1 });
  for (const number of upTo(100)) send(number);
  expect(numbers().length).toBeLessThan(100);
  const atOnce = numbers().length;
  clock.advance(199);
  expect(numbers()).toHaveLength(atOnce);
  clock.advance(10_000);
  expect(numbers()).toEqual(upTo(100));
  expect(came.at(-1)?.atMs).toBeGreaterThanOrEqual(200);
});

it("holds up a large frame more often than a small one: it has more packets", () => {
  const isLate = (seed: number, sizeBytes: number): boolean => {
    const { came, send } = openLane({ loss: 0.01 }, seed);
    send(0, BULK, sizeBytes);
    return came.length === 0;
  };
  const late = (sizeBytes: number) => upTo(200).filter((seed) => isLate(seed, sizeBytes)).length;
  expect(late(100)).toBeLessThan(10);
  // 1 - 0.99^72 is one half.
  expect(late(100_000)).toBeGreaterThan(70);
});

it("duplicates and reorders only if asked to", () => {
  const twice = openLane({ duplicate: 1 });
  twice.send(1);
  expect(twice.numbers()).toEqual([1, 1]);
  const mixed = openLane({ reorder: 0.2 });
  for (const number of upTo(100)) mixed.send(number);
  mixed.clock.advance(101);
  expect(mixed.numbers()).not.toEqual(upTo(100));
  expect(mixed.numbers().toSorted((a, b) => a - b)).toEqual(upTo(100));
  expect([...twice.acts, ...mixed.acts]).toEqual(["duplicatePermille", "reorderPermille"]);
});

it("limits the bytes per second, and sends votes before blocks", () => {
  const { clock, numbers, came, lane, send } = openLane({ bytesPerSecond: 100_000 });
  for (const number of upTo(10)) send(number, BULK, 10_000);
  expect(lane.waitingBytes).toBeGreaterThan(80_000);
  send(77);
  clock.advance(1_100);
  // The first was on its way already.
  expect(numbers()).toEqual([0, 77, ...upTo(10).slice(1)]);
  expect(came.at(-1)?.atMs).toBeGreaterThanOrEqual(995);
  expect(came.at(-1)?.atMs).toBeLessThanOrEqual(1_010);
});

it("lets nothing through a cut, and everything afterwards, in order", () => {
  const { clock, lane, numbers, send } = openLane({ delayMs: 50 });
  send(0);
  clock.advance(10);
  lane.follow({ ...CLEAR, delayMs: 50, isCut: true });
  send(1);
  clock.advance(10_000);
  expect(numbers()).toEqual([]);
  lane.follow(CLEAR);
  send(2);
  expect(numbers()).toEqual([0, 1, 2]);
  expect(lane.isOver).toBe(true);
});

it("never lets a frame overtake those from before the fault ended", () => {
  const { clock, lane, numbers, send } = openLane({ delayMs: 500 });
  send(0);
  lane.follow(CLEAR);
  send(1);
  expect([lane.isOver, numbers()]).toEqual([false, []]);
  clock.advance(500);
  expect([lane.isOver, numbers()]).toEqual([true, [0, 1]]);
});

it.each([
  ["a slow link", { delayMs: 1_000 }, MAX_LANE_BYTES],
  ["a cut", { isCut: true }, MAX_CUT_BYTES],
])("holds so much and no more, and nothing once its link is gone: %s", (_, rules, mostBytes) => {
  const { clock, lane, numbers, send } = openLane(rules);
  const sizeBytes = 100_000;
  const taken = upTo(200).filter((number) => send(number, BULK, sizeBytes));
  expect(taken).toHaveLength(Math.floor(mostBytes / (sizeBytes + 128)));
  lane.clear();
  lane.follow(CLEAR);
  clock.advance(1_000);
  expect([numbers(), lane.isOver]).toEqual([[], true]);
});

it("brings everything, once and in order, however its rules change", async () => {
  const rules = fc.record({
    delayMs: fc.integer({ min: 0, max: 500 }),
    jitterMs: fc.integer({ min: 0, max: 500 }),
    loss: fc.double({ min: 0, max: 0.5, noNaN: true }),
    bytesPerSecond: fc.constantFrom(1_000, 100_000, Infinity),
    isCut: fc.boolean(),
  });
  const steps = fc.array(fc.record({ rules, frames: fc.nat(5), waitMs: fc.nat(300) }), {
    maxLength: 12,
  });
  await fc.assert(
    fc.property(steps, fc.nat(), (changes, seed) => {
      const { clock, lane, numbers, send } = openLane({}, seed);
      let sent = 0;
      for (const step of changes) {
        lane.follow({ ...CLEAR, ...step.rules });
        for (let i = 0; i < step.frames; i++) expect(send(sent++)).toBe(true);
        clock.advance(step.waitMs);
      }
      lane.follow(CLEAR);
      clock.advance(600_000);
      expect(numbers()).toEqual(upTo(sent));
      expect(lane.isOver).toBe(true);
    }),
  );
});
