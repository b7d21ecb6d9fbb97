import * as fc from "fast-check";
import { expect, it } from "vitest";
import { DURATION_PATTERN, formatDuration, parseDuration } from "./duration.ts";

it.each([
  ["250ms", 250],
  ["500 ms", 500],
  ["1.5s", 1_500],
  ["1.001s", 1_001],
  ["0.001s", 1],
  ["1m30s", 90_000],
  ["1m 30s 5ms", 90_005],
  ["1h", 3_600_000],
  ["1h0m0s", 3_600_000],
  ["0h30m", 1_800_000],
  ["0.5h", 1_800_000],
  ["9999999m", 599_999_940_000],
])("reads %s as %i ms, also as a negative", (text, durationMs) => {
  expect([parseDuration(text), parseDuration(`-${text}`)]).toEqual([durationMs, -durationMs]);
  expect(text).toMatch(DURATION_PATTERN);
});

it.each(["", "5", "s", "1,5s", "1.5ms", "0.0001s", "1d", "1S", "1m30", "1s ", "1m-3s", "1e3ms"])(
  "refuses %j",
  (text) => expect(parseDuration(text)).toBeUndefined(),
);

it("reads 0, which no field of a resource takes", () => {
  expect(parseDuration("0s")).toBe(0);
  for (const text of ["0s", "0.0s", "0m0s", "0ms"]) expect(text).not.toMatch(DURATION_PATTERN);
});

it("writes a duration the shortest way, and reads it again", async () => {
  expect([0, 250, 90_000, 120_000].map(formatDuration)).toEqual(["0ms", "250ms", "90s", "2m"]);
  await fc.assert(fc.property(fc.nat(), (ms) => parseDuration(formatDuration(ms)) === ms));
});
