import { expect, it } from "vitest";
import { findParts, judgeLinks } from "./links.ts";

it("shows a round trip only while the link's pings get responses", () => {
  const result = [
    { id: "working", pingMs: 1.23, pingWaitMs: 0 },
    { id: "cut", pingMs: 1, pingWaitMs: 4_000 },
    { id: "slow", pingMs: 2_000, pingWaitMs: 4_000 },
    { id: "new", pingWaitMs: 20 },
    { id: "of an older release", pingMs: 1 },
  ];
  const ids = [...result.map(({ id }) => id), "closed"];
  expect(judgeLinks({ result }, ids)).toEqual([1.2, "silent", 2_000, "unknown", "unknown", null]);
  expect(judgeLinks(undefined, ids)).toBeNull();
});

it("joins members through others, but not by a link that one end misses", () => {
  const rows = [
    [null, 1, null, 1, 1],
    [1, null, "unknown", "silent", 1],
    [null, 1, null, null, 1],
    ["silent", 1, null, null, 1],
    null,
  ] as const;
  expect(findParts({ names: ["a", "b", "c", "d", "e"], rows })).toEqual([["a", "b", "c"], ["d"]]);
});
