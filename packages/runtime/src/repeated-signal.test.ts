import { expect, it } from "vitest";
import { repeatedSignal } from "./repeated-signal.ts";

it("treats the signal that npm forwards as the same request, and a later one as a second", () => {
  let nowMs = 7_000;
  const isAgain = repeatedSignal(() => nowMs);
  expect(isAgain()).toBe(false);
  nowMs += 3;
  expect(isAgain()).toBe(false);
  nowMs += 600;
  expect(isAgain()).toBe(true);
});
