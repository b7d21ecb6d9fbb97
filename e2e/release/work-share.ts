// How much of its work a test of this folder does. The release tier has four hours, so it runs only a share of the long
// searches. A file that is run by itself does the whole.

import { relative } from "node:path";
import { fromRoot } from "../../tools/network/product-images.ts";
import { RELEASE_BUDGET } from "../../tools/test-runner/release-budget.ts";

/** 1 is the whole work. TEST_SCALE sets another amount, which may be above 1. */
export function workShare(testFile: string): number {
  const { TEST_SCALE, TEST_TIER } = process.env;
  if (TEST_SCALE !== undefined) {
    if (Number(TEST_SCALE) > 0) return Number(TEST_SCALE);
    throw new RangeError(`TEST_SCALE must be a number above 0, not "${TEST_SCALE}"`);
  }
  return TEST_TIER === "release" ? (RELEASE_BUDGET[relative(fromRoot(), testFile)]?.share ?? 1) : 1;
}

/** The first items, and at least one. */
export function takeShare<T>(items: readonly T[], share: number): T[] {
  if (items.length === 0) throw new RangeError("there is nothing to test");
  return items.slice(0, Math.ceil(items.length * share));
}
