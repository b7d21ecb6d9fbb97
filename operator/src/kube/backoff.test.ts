import { describe, expect, it } from "vitest";
import { backoffMs, jitteredMs } from "./backoff.ts";

describe("backoff", () => {
  it("doubles up to its cap and stays finite", () => {
    const range = { baseMs: 5, maxMs: 1_000_000 };
    expect([0, 1, 2, 17, 18, 5_000].map((attempt) => backoffMs(attempt, range))).toEqual([
      5, 10, 20, 655_360, 1_000_000, 1_000_000,
    ]);
  });

  it("spreads evenly about the delay", () => {
    expect(jitteredMs(100, 0.1, () => 0)).toBe(90);
    expect(jitteredMs(100, 0.1, () => 0.5)).toBe(100);
  });
});
