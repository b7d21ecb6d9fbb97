// Schemas for the durations of an experiment, and their conversion to the form that every runner version reads. Pure.

import {
  DURATION_EXAMPLES,
  DURATION_PATTERN,
  MAX_DURATION_LENGTH,
  parseDuration,
  SIGNED_DURATION_PATTERN,
} from "@timecoin/runtime/pure/duration";
import * as z from "zod";

const durationOf = (pattern: RegExp, message: string) => (what: string) =>
  z
    .string(message)
    .max(MAX_DURATION_LENGTH)
    .regex(pattern, message)
    .transform((text) => parseDuration(text) ?? 0)
    .describe(what);

/** Parses to milliseconds. */
export const duration = durationOf(
  DURATION_PATTERN,
  `must be a duration above 0, such as ${DURATION_EXAMPLES}`,
);

/** A duration that may be negative. */
export const signedDuration = durationOf(
  SIGNED_DURATION_PATTERN,
  "must be a duration such as 2s or -1m30s",
);

/** The only form that the runner in an older node image accepts. */
const PLAIN = /^-?[1-9][0-9]{0,6}(ms|s|m)$/;
const MOST_PLAIN = 9_999_999;

/** Exact up to 2.7 hours. Beyond that, the seven-digit limit forces rounding up to seconds, then to minutes. */
function plainDuration(durationMs: number): string {
  if (durationMs < 0) return `-${plainDuration(-durationMs)}`;
  if (durationMs <= MOST_PLAIN) return `${durationMs}ms`;
  const seconds = Math.ceil(durationMs / 1_000);
  return seconds <= MOST_PLAIN
    ? `${seconds}s`
    : `${Math.min(MOST_PLAIN, Math.ceil(seconds / 60))}m`;
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

/** The spec as written, with durations in the plain form. Any string that was parsed to a number is a duration. */
export function withPlainDurations(written: unknown, parsed: unknown): unknown {
  if (typeof written === "string" && typeof parsed === "number")
    return PLAIN.test(written) ? written : plainDuration(parsed);
  if (!isObject(written) || !isObject(parsed)) return written;
  if (Array.isArray(written))
    return written.map((item, index) => withPlainDurations(item, parsed[index]));
  return Object.fromEntries(
    Object.entries(written).map(([key, value]) => [key, withPlainDurations(value, parsed[key])]),
  );
}
