import { expect, it } from "vitest";
import { cpuRequestOf } from "./cpu-request.ts";

it.each([
  [1, 50, "18m"],
  [1, 100, "9m"],
  [15, 50, "40m"],
  [0, 50, "1m"],
])("with %d free cores, each of %i members requests %s", (cores, members, request) => {
  expect(cpuRequestOf(cores, members)).toBe(request);
});
