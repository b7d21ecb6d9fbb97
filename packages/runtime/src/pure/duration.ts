// The one grammar of durations, for configuration, flags, experiments and custom resources: numbers with the units
// h, m, s and ms, such as 1h, 1m30s, 1.5s or 500 ms. Every duration is a whole number of milliseconds. The patterns
// are also valid RE2, and without its spaces a duration is valid in Go and CEL, so an API server can check it. Pure.

const UNITS_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 } as const;

const FRACTION = String.raw`(\.[0-9]{1,3})?`;
const BELOW_ONE = String.raw`0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9])`;
const FIRST_PART = `([1-9][0-9]{0,9} ?ms|([1-9][0-9]{0,6}${FRACTION}|${BELOW_ONE}) ?[hms])`;
const LATER_PART = ` ?[0-9]{1,4}( ?ms|${FRACTION} ?[ms])`;
const POSITIVE = `(0[hms] ?)*${FIRST_PART}(${LATER_PART})*`;

/** A duration above 0. */
export const DURATION_PATTERN = new RegExp(`^${POSITIVE}$`);
/** The same, with or without a minus. */
export const SIGNED_DURATION_PATTERN = new RegExp(`^-?${POSITIVE}$`);
export const MAX_DURATION_LENGTH = 24;
export const DURATION_EXAMPLES = "500ms, 1.5s, 1m30s or 1h";

const ZERO = /^0 ?(ms|[hms])$/;
const PART = /([0-9.]+) ?(ms|[hms])/g;

/** The milliseconds of a duration, which may be 0 or negative; undefined if the text is not a duration. */
export function parseDuration(text: string): number | undefined {
  if (ZERO.test(text)) return 0;
  if (text.length > MAX_DURATION_LENGTH || !SIGNED_DURATION_PATTERN.test(text)) return undefined;
  let totalMs = 0;
  for (const [, count, unit] of text.matchAll(PART))
    totalMs += Math.round(Number(count) * UNITS_MS[unit as keyof typeof UNITS_MS]);
  return text.startsWith("-") ? -totalMs : totalMs;
}

/** The shortest way to write it with one of the units ms, s and m: 90000 is "90s", 1500 is "1500ms". */
export function formatDuration(durationMs: number): string {
  const whole = Math.round(durationMs);
  if (whole === 0 || whole % UNITS_MS.s !== 0) return `${whole}ms`;
  return whole % UNITS_MS.m === 0 ? `${whole / UNITS_MS.m}m` : `${whole / UNITS_MS.s}s`;
}

/** For a setting whose name ends in Ms: a duration becomes its milliseconds, and all else stays as it is. */
export const settingInMs = (name: string, value: unknown): unknown =>
  name.endsWith("Ms") && typeof value === "string" ? (parseDuration(value) ?? value) : value;
