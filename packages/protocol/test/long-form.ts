// Some tests have a long form, which `npm run benchmarks -- NAME` runs (e2e/bench/long-tests.ts).

const SCALE = Number(process.env["TEST_LONG_FORM"] ?? 0);

export const IS_LONG_FORM = SCALE > 0;

/** How many seeds or cases a test runs: `usual` in CI, and `long` times `--scale` in its long form. */
export const longFormCount = (usual: number, long: number): number =>
  Math.max(usual, Math.round(long * SCALE));
