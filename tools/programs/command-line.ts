// Option parsing for the entry points. An invalid option gives a coded error with the usage.
import { Command } from "commander";
import { formatFailure, ToolingError } from "./coded-error.ts";

/** A commander program that throws CLUSTER_USAGE for a wrong command line. `typed` is what starts it in a shell. */
export function createCommand(typed: string): Command {
  return new Command(typed)
    .configureOutput({ outputError: () => undefined })
    .exitOverride(({ code, exitCode, message }) => {
      if (exitCode === 0) return;
      // Without a subcommand, commander has printed the help and has no message.
      const reason = code === "commander.help" ? "a command is missing" : message;
      throw new ToolingError({
        code: "CLUSTER_USAGE",
        thing: "an argument",
        place: "the command line",
        reason: reason.replace(/^error: /, ""),
        action: `Usage: ${typed} [options]; --help lists them`,
      });
    });
}

/** Parses an option whose values are separated by commas. */
export const listOf =
  <T>(parse: (text: string) => T) =>
  (text: string): T[] =>
    text.split(",").map((one) => parse(one));

/** Prints a failure. Returns the exit code: 2 for a wrong command line, and otherwise 1. */
export function reportFailure(error: unknown): number {
  console.error(formatFailure(error));
  return error instanceof ToolingError && error.code.endsWith("_USAGE") ? 2 : 1;
}
