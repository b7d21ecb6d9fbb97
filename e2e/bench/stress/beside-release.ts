// Compares a run of this checkout with a run of an earlier release. Pure.

import { atLeast, atMost, type Figure, quantityOf, timed } from "../figure.ts";

/**
 * Gives each timed figure the release's value as its target. If the release lacks that value, the figure is not measured.
 * @param higherIsBetter the names of the figures whose lowest value is the worst.
 */
export const besideRelease = (
  ours: readonly Figure[],
  release: readonly Figure[],
  higherIsBetter: readonly string[],
): Figure[] =>
  ours.map((one) => {
    if (!one.isTimed) return one;
    const theirs = release.find(({ name, isMeasured }) => name === one.name && isMeasured);
    if (theirs === undefined) return timed(one.name, Number.NaN);
    const { amount, unit } = quantityOf(theirs);
    const target = higherIsBetter.includes(one.name) ? atLeast(amount) : atMost(amount);
    return timed(one.name, quantityOf(one).amount, target, unit);
  });
