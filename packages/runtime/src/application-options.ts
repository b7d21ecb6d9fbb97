// The part of a command line that names the user's application for an experiment, for commander:
// `[--command-timeout 1m] -- COMMAND [ARG…]`.

import type { Command } from "commander";
import { msOfSeconds, secondsOption } from "./duration-option.ts";

const DEFAULT_TIMEOUT_SECONDS = 60;
const MAX_TIMEOUT_SECONDS = 3_600;

export interface ApplicationCommand {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** How long it may go on after the faults. */
  readonly timeoutMs: number;
}

/** Call it after the command has its first argument, which must be its only other one. */
export const addApplicationOptions = (command: Command): Command =>
  command
    .argument(
      "[command...]",
      "after --: your application, which runs on this machine during the faults; its exit code is a check",
    )
    .option(
      "--command-timeout <duration>",
      "how long your application may go on after the faults",
      secondsOption(1, MAX_TIMEOUT_SECONDS),
      DEFAULT_TIMEOUT_SECONDS,
    );

const rootOf = (command: Command): Command => (command.parent ? rootOf(command.parent) : command);

/** Only words after `--` count, so that a pattern such as `*.ts` never runs its second file as a program. */
export function applicationCommandOf(command: Command): ApplicationCommand | undefined {
  const words = command.args.slice(1);
  if (words.length === 0) return undefined;
  const typed: readonly string[] = Reflect.get(rootOf(command), "rawArgs");
  if (typed.at(-words.length - 1) !== "--")
    command.error(
      `error: too many arguments for '${command.name()}'. To run your application, put -- before its command`,
      { code: "commander.excessArguments" },
    );
  const { commandTimeout } = command.opts<{ commandTimeout: number }>();
  return { words, timeoutMs: msOfSeconds(commandTimeout) };
}
