import { describe, expect, it } from "vitest";
import { openSinceMs, type RoundEntry, viewChangesOf } from "./view-changes.ts";

const entry = (node: number, round: number, atMs: number): RoundEntry => ({
  node,
  height: 1,
  round,
  atMs,
});

describe("viewChangesOf", () => {
  it("runs from the first in the failed round to the quorum in the next", () => {
    const entries = [
      entry(0, 0, 100),
      entry(1, 0, 90),
      entry(2, 0, 110),
      entry(0, 1, 400),
      entry(2, 1, 420),
      entry(1, 1, 430),
      entry(1, 1, 900),
    ];
    expect(viewChangesOf(entries, 3)).toEqual([{ height: 1, round: 0, tookMs: 340 }]);
  });

  it("counts who has gone further, and no round that a quorum did not leave", () => {
    const entries = [entry(0, 0, 100), entry(1, 0, 100), entry(0, 1, 300), entry(1, 2, 350)];
    expect(viewChangesOf(entries, 2)).toEqual([{ height: 1, round: 0, tookMs: 250 }]);
    expect(viewChangesOf(entries, 3)).toEqual([]);
  });
});

it("takes a round for open until a quorum has left it", () => {
  const entries = [entry(0, 0, 100), entry(1, 0, 110), entry(0, 1, 300), entry(1, 1, 350)];
  expect([openSinceMs(entries, 3), openSinceMs(entries, 2)]).toEqual([100, 300]);
});
