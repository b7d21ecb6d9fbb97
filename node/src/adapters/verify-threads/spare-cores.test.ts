import { expect, it } from "vitest";
import { limitIn, spareCores } from "./spare-cores.ts";

it.each([
  ["150000 100000\n  ", 1],
  [" 200000\n 100000\n", 2],
  ["max 100000\n  ", Infinity],
  [" -1\n 100000\n", Infinity],
  ["  ", Infinity],
])("reads the CPU limit %j", (text, cores) => {
  expect(limitIn(text)).toBe(cores);
});

it.each([
  ["one daemon on two cores", { allowed: 2, all: 2, load: 1.2 }, 1],
  ["fifty daemons on two cores", { allowed: 2, all: 2, load: 9 }, 0],
  ["a pod with a limit of one core", { allowed: 1, all: 64, load: 3 }, 0],
  ["a pod with a limit of two cores", { allowed: 2, all: 64, load: 30 }, 1],
  ["a large machine", { allowed: 64, all: 64, load: 3 }, 2],
  ["a large machine that is full", { allowed: 64, all: 64, load: 64 }, 0],
])("gives threads to %s by what it can spare", (_, cores, threads) => {
  expect(spareCores(cores)).toBe(threads);
});
