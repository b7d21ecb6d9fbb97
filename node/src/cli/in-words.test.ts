import { expect, it } from "vitest";
import { inWords } from "./in-words.ts";

it("adds the date to a time in a nested list, and leaves heights and durations alone", () => {
  const bond = { freeAt: 120_990, freeAfterMs: Date.UTC(2027, 0, 11), pingMs: 12 };
  expect(inWords({ bonds: [bond] })).toEqual({
    bonds: [{ ...bond, freeAfterMs: "1799625600000 (2027-01-11T00:00:00.000Z)" }],
  });
});

it.each([Number.MAX_SAFE_INTEGER, null, "soon"])(
  "keeps the time %s, which is no date",
  (untilMs) => {
    expect(inWords({ untilMs })).toEqual({ untilMs });
  },
);
