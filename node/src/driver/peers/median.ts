// The median of recent measurements, for the responses of a link and for the votes of a validator. RFC 6298 uses
// moving averages instead. With those, one late response in a hundred would stretch every timeout for seconds. A
// median ignores that sample. It follows a change in speed once half of the window shows the change.

/** Samples that count. Odd, so that there is one in the middle. */
const WINDOW = 9;

/** The samples with one more, the newest last. */
export const withSample = (recentMs: readonly number[], ms: number): readonly number[] => [
  ...recentMs.slice(1 - WINDOW),
  ms,
];

/** Of an even number the larger of the two in the middle: waiting too long is the cheaper mistake. */
export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

/** The median of the distances to the middle. */
export const deviationMs = (recentMs: readonly number[], middleMs: number): number =>
  median(recentMs.map((ms) => Math.abs(ms - middleMs)));
