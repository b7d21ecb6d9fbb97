import { expect, it } from "vitest";
import { LogThrottle } from "./log-throttle.ts";

const options = { linesPerWindow: 2, windowMs: 1_000 };

it("allows a few lines per subject and window, then reports the dropped ones once", () => {
  const throttle = new LogThrottle(options);
  const admit = (nowMs: number) => throttle.admit({ topic: "bad" }, nowMs);
  expect([0, 1, 2, 3, 999].map(admit)).toEqual([0, 0, undefined, undefined, undefined]);
  expect(throttle.admit({ topic: "worse" }, 999)).toBe(0);
  expect(throttle.admit({ topic: "bad", source: "b" }, 999)).toBe(0);
  expect([1_000, 1_001, 1_002].map(admit)).toEqual([3, 0, undefined]);
  expect(throttle.expire(1_999)).toEqual([]);
  expect(throttle.expire(2_000)).toEqual([{ topic: "bad", omitted: 1 }]);
  expect(admit(2_000)).toBe(0);
});

it("counts sources beyond its bound together", () => {
  const throttle = new LogThrottle({ ...options, maxWindows: 3 });
  const results = Array.from({ length: 100 }, (_, i) =>
    throttle.admit({ topic: "bad", source: `peer ${i}` }, 0),
  );
  expect(results.filter((result) => result !== undefined)).toHaveLength(5);
  expect(throttle.expire(1_000)).toEqual([{ topic: "bad", source: "others", omitted: 95 }]);
});
