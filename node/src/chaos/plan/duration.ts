// Durations as the custom resources write them: 250ms, 60s, 15m. Pure.

import * as z from "zod";

const UNITS_MS = { ms: 1, s: 1_000, m: 60_000 } as const;
const PATTERN = /^([1-9][0-9]{0,6})(ms|s|m)$/;
const HOW_TO_WRITE =
  "must be a duration: a whole number above 0 with ms, s or m, such as 1500ms or 60m";

function durationMs(text: string): number {
  const [, count = "", unit = "ms"] = PATTERN.exec(text) ?? [];
  return Number(count) * UNITS_MS[unit as keyof typeof UNITS_MS];
}

/** A duration that is a number of milliseconds once it is read. */
export const duration = (what: string) =>
  z.string(HOW_TO_WRITE).max(10).regex(PATTERN, HOW_TO_WRITE).transform(durationMs).describe(what);

/** A duration that may be negative, such as -2s. */
export const signedDuration = (what: string) =>
  z
    .string()
    .max(10)
    .regex(/^-?[1-9][0-9]{0,6}(ms|s|m)$/, "must be a duration such as 2s or -2s")
    .transform((text) => (text.startsWith("-") ? -durationMs(text.slice(1)) : durationMs(text)))
    .describe(what);

/** The shortest way to write it: 90000 is "90s", 1500 is "1500ms". */
export function formatDuration(durationMs: number): string {
  const whole = Math.round(durationMs);
  if (whole === 0 || whole % UNITS_MS.s !== 0) return `${whole}ms`;
  return whole % UNITS_MS.m === 0 ? `${whole / UNITS_MS.m}m` : `${whole / UNITS_MS.s}s`;
}
