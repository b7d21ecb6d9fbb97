// The part of a command line that names the user's application for an experiment, for commander:
// `[--command-timeout 1m] [--allow-early-exit] -- COMMAND [ARG…]`.

import type { Command } from "commander";
import { msOfSeconds, secondsOption } from "./duration-option.ts";

const DEFAULT_TIMEOUT_SECONDS = 60;
const MAX_TIMEOUT_SECONDS = 3_600;

export interface ApplicationCommand {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** How long it may go on after the faults. */
  readonly timeoutMs: number;
  /** It can pass although it exits before the faults are over. */
  readonly allowsEarlyExit: boolean;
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
      "seconds for which your application may continue after the faults",
      secondsOption(1, MAX_TIMEOUT_SECONDS),
      DEFAULT_TIMEOUT_SECONDS,
    )
    .option(
      "--allow-early-exit",
      "let your application pass although it exits before the faults are over",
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
  const { commandTimeout, allowEarlyExit = false } = command.opts<{
    commandTimeout: number;
    allowEarlyExit?: true;
  }>();
  return { words, timeoutMs: msOfSeconds(commandTimeout), allowsEarlyExit: allowEarlyExit };
}
