// Option parsing for the entry points. An invalid option gives a coded error with the usage.
import { type ParseArgsConfig, parseArgs } from "node:util";
import { reasonOf, ToolingError } from "./coded-error.ts";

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
