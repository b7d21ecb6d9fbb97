// Quantiles by nearest rank, so that the result is always one of the samples. Pure.

/** The smallest sample that this share of the samples does not exceed; NaN if there are none. */
export function quantile(samples: readonly number[], share: number): number {
  const sorted = samples.toSorted((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? Number.NaN;
}
