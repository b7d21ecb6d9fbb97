import { expect, it } from "vitest";
import { limitIn, SpareCores } from "./spare-cores.ts";

it.each([
  ["150000 100000\n  ", 1],
  [" 200000\n 100000\n", 2],
  ["max 100000\n  ", Infinity],
  [" -1\n 100000\n", Infinity],
  ["  ", Infinity],
])("reads the CPU limit %j", (text, cores) => {
  expect(limitIn(text)).toBe(cores);
});

/** Lets time pass with this many cores available, and counts the spare ones. */
function machine(allowed: number) {
  let cores = { allowed, availableMs: 0, atMs: 0 };
  const spare = new SpareCores(() => cores);
  return (ms: number, available: number): number => {
    cores = { allowed, availableMs: cores.availableMs + available * ms, atMs: cores.atMs + ms };
    return spare.count();
  };
}

it.each([
  ["one daemon on two cores", 2, 1.9, 1],
  ["one daemon beside a little other work", 2, 1.3, 1],
  ["two busy daemons on two cores", 2, 1, 0],
  ["fifty daemons on two cores", 2, 0.04, 0],
  ["a pod with a limit of one core", 1, 61, 0],
  ["a pod with a limit of two cores", 2, 34, 1],
  ["a large machine", 64, 61, 4],
  ["a large machine that is full", 64, 0.9, 0],
])("gives threads to %s by what it can spare", (_, allowed, available, threads) => {
  expect(machine(allowed)(1_000, available)).toBe(threads);
});

it("does not take the idle time before a load for a spare core", () => {
  const countAfter = machine(2);
  expect([countAfter(60_000, 2), countAfter(500, 0.5), countAfter(500, 2)]).toEqual([0, 0, 1]);
});

it("adds up periods that are too short to judge", () => {
  const countAfter = machine(2);
  expect([countAfter(60, 2), countAfter(60, 2)]).toEqual([0, 1]);
});
