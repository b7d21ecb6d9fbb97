// Option parsing for the entry points. An invalid option gives a coded error with the usage.
import { type ParseArgsConfig, parseArgs } from "node:util";
import { formatFailure, reasonOf, ToolingError } from "./coded-error.ts";

export function usageFailure(reason: string, usage: string): ToolingError {
  return new ToolingError({
    code: "CLUSTER_USAGE",
    thing: "an argument",
    place: "the command line",
    reason,
    action: `Usage: ${usage}`,
  });
}

/** `parseArgs`, with CLUSTER_USAGE for invalid options. */
export function parseOptions<T extends ParseArgsConfig>(
  config: T,
  usage: string,
): ReturnType<typeof parseArgs<T>> {
  try {
    return parseArgs(config);
  } catch (error) {
    throw usageFailure(reasonOf(error), usage);
  }
}

export function wholeNumber(option: string, text: string, usage: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw usageFailure(`${option} takes whole numbers above 0, not "${text}"`, usage);
}

/** Prints a failure. Returns the exit code: 2 for a wrong command line, and otherwise 1. */
export function reportFailure(error: unknown): number {
  console.error(formatFailure(error));
  return error instanceof ToolingError && error.code.endsWith("_USAGE") ? 2 : 1;
}
