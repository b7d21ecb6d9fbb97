// Schemas for the durations of an experiment. Pure.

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
