import { existsSync } from "node:fs";
import { expect, it } from "vitest";
import { fromRoot } from "../../tools/network/product-images.ts";
import { ALL_BENCHMARKS } from "../all-benchmarks.ts";
import { atMost, figure, timed } from "../figure.ts";
import { readRecord } from "../record/record.ts";
import { blocksRelease, RELEASE_CHECKS } from "./plan.ts";

it("names only benchmarks, and every benchmark that has no whole run on record", () => {
  const recorded = readRecord().flatMap(({ benchmark, isWhole }) => (isWhole ? benchmark : []));
  const benchmarks = RELEASE_CHECKS.filter(({ program }) => program === undefined);
  expect(new Set([...recorded, ...benchmarks.map(({ name }) => name)])).toEqual(
    new Set(ALL_BENCHMARKS.map(({ name }) => name)),
  );
});

it("names only guides that exist", () => {
  const pages = RELEASE_CHECKS.flatMap(({ guides = [] }) => guides);
  expect(pages.filter((page) => !existsSync(fromRoot("docs", page)))).toEqual([]);
});

it.each([
  ["test", "a met target", false, timed("gap", 1, atMost(3))],
  ["test", "a missed duration", true, timed("gap", 9, atMost(3))],
  ["test", "a known miss", false, timed("scrape", 9, atMost(3))],
  ["measurement", "a missed duration", false, timed("gap", 9, atMost(3))],
  ["measurement", "an unmeasured duration", true, timed("gap", Number.NaN)],
  ["measurement", "a lost payment", true, figure("lost", 1, atMost(0))],
] as const)("in a %s, %s blocks the release: %s", (kind, _what, blocks, one) => {
  expect(blocksRelease({ name: "a", kind, minutes: 1, knownMisses: ["scrape"] }, one)).toBe(blocks);
});
