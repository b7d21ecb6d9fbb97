import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { TokenBucket } from "./token-bucket.ts";

describe("what a bucket affords", () => {
  it("is its burst, then its rate, and what is refused costs nothing", () => {
    const bucket = new TokenBucket(10, 20, 0);
    const admitted = (count: number, nowMs: number): number =>
      Array.from({ length: count }, () => bucket.affords(1, nowMs)).filter(Boolean).length;
    expect(admitted(50, 0)).toBe(20);
    expect(admitted(50, 1_000)).toBe(10);
    expect(admitted(50, 60_000)).toBe(20);
    expect(bucket.affords(3, 60_200)).toBe(false);
    expect(bucket.affords(2, 60_200)).toBe(true);
  });
});

it("never grants more than its capacity plus its rate times the time", async () => {
  const gaps = fc.array(fc.integer({ min: 0, max: 500 }), { minLength: 1, maxLength: 200 });
  await fc.assert(
    fc.property(gaps, (gapsMs) => {
      const bucket = new TokenBucket(10, 5, 0);
      let nowMs = 0;
      for (const [index, gapMs] of gapsMs.entries()) {
        nowMs += gapMs;
        const grantedAtMs = nowMs + bucket.take(1, nowMs);
        expect(index + 1).toBeLessThanOrEqual(5 + (grantedAtMs / 1000) * 10 + 1e-6);
      }
    }),
  );
});

it("reserves nothing if the wait would be too long", () => {
  const bucket = new TokenBucket(1, 1, 0);
  expect(bucket.reserve(1, 0, 0)).toBe(0);
  expect(bucket.reserve(1, 0, 500)).toBeUndefined();
  expect(bucket.reserve(1, 0, 1_000)).toBe(1_000);
});
