// A duration as the value of a command-line option, for commander. A bare number is in the option's own unit.

import { InvalidArgumentError } from "commander";
import { parseDuration } from "./pure/duration.ts";

/** An error shows the first that the option accepts. */
const EXAMPLES = ["1m30s", "1.5s", "500ms", "1h"];

const durationIn =
  (unit: "s" | "ms", name: string) =>
  (least: number, most: number) =>
  (typed: string): number => {
    const valueOf = (text: string): number => {
      const durationMs = parseDuration(text) ?? parseDuration(`${text}${unit}`) ?? Number.NaN;
      return /^\d{1,15}$/.test(text) ? Number(text) : durationMs / (unit === "s" ? 1_000 : 1);
    };
    const fits = (text: string): boolean => valueOf(text) >= least && valueOf(text) <= most;
    if (fits(typed.trim())) return valueOf(typed.trim());
    const example = EXAMPLES.find(fits) ?? `${least}${unit}`;
    throw new InvalidArgumentError(
      `expected ${least} to ${most} ${name}, as a number or as a duration such as ${example}.`,
    );
  };

/** The value is in seconds, and may have a fraction: `msOfSeconds` converts it. */
export const secondsOption = durationIn("s", "seconds");
export const millisecondsOption = durationIn("ms", "milliseconds");

export const msOfSeconds = (seconds: number): number => Math.round(seconds * 1_000);
