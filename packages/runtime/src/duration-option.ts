// A duration as the value of a command-line option, for commander. A bare number is in the option's own unit.

import { InvalidArgumentError } from "commander";
import { DURATION_EXAMPLES, parseDuration } from "./pure/duration.ts";

const durationIn =
  (unit: "s" | "ms", name: string) =>
  (least: number, most: number) =>
  (typed: string): number => {
    const text = typed.trim();
    const durationMs = parseDuration(text) ?? parseDuration(`${text}${unit}`) ?? Number.NaN;
    const value = /^\d{1,15}$/.test(text) ? Number(text) : durationMs / (unit === "s" ? 1_000 : 1);
    if (value >= least && value <= most) return value;
    throw new InvalidArgumentError(
      `expected ${least} to ${most} ${name}, as a number or as a duration such as ${DURATION_EXAMPLES}.`,
    );
  };

/** The value is in seconds, and may have a fraction: `msOfSeconds` converts it. */
export const secondsOption = durationIn("s", "seconds");
export const millisecondsOption = durationIn("ms", "milliseconds");

export const msOfSeconds = (seconds: number): number => Math.round(seconds * 1_000);
