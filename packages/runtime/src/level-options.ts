// A log level and its duration on a command line, for commander.

import { LOG_LEVELS, type LogLevel } from "@timecoin/protocol/types/log-level";
import { InvalidArgumentError, Option } from "commander";
import { msOfSeconds, secondsOption } from "./duration-option.ts";
import { MAX_LEVEL_DURATION_MS } from "./level-control.ts";

/** The level that `typed` names, in any letter case. */
export const levelNamed = (typed: string): LogLevel | undefined =>
  LOG_LEVELS.find((level) => level === typed.trim().toLowerCase());

export function levelArgument(typed: string): LogLevel {
  const level = levelNamed(typed);
  if (level !== undefined) return level;
  throw new InvalidArgumentError(`expected ${LOG_LEVELS.join(" or ")}.`);
}

const seconds = secondsOption(1, MAX_LEVEL_DURATION_MS / 1_000);

/** `--for`. Its value is in milliseconds. */
export const levelDurationOption = (): Option =>
  new Option(
    "--for <duration>",
    "return to the configured level after this time, such as 10m; at most 168h",
  ).argParser((typed) => msOfSeconds(seconds(typed)));

export const FOR_NEEDS_LEVEL = "--for needs a level";
