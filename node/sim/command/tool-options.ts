// What the command lines of the simulator and of the measuring tools share. It loads no module in which a bug can be
// planted, so it may be loaded first.

import { wholeNumber } from "@timecoin/runtime/whole-number";
import { Command, CommanderError, InvalidArgumentError } from "commander";

export interface Console {
  log(line: string): void;
  error(line: string): void;
}

type Parser<T> = (given: string) => T;

export const wholeFrom = (least: number): Parser<number> =>
  wholeNumber(least, Number.MAX_SAFE_INTEGER);

export const numberFrom =
  (least: number): Parser<number> =>
  (given) => {
    const value = Number(given);
    if (Number.isFinite(value) && value >= least) return value;
    throw new InvalidArgumentError(`expected a number from ${least}.`);
  };

export const oneOf =
  <const T extends string>(words: readonly T[]): Parser<T> =>
  (given) => {
    const word = words.find((known) => known === given);
    if (word !== undefined) return word;
    throw new InvalidArgumentError(`expected one of: ${words.join(", ")}.`);
  };

/** Values between commas. */
export const listOf =
  <T>(parse: Parser<T>): Parser<readonly T[]> =>
  (given) =>
    given.split(",").map((item) => parse(item));

/** Undefined if the options are valid. Otherwise the exit code: 0 after printing the help, and 2 after an error. */
export function parseOptions(
  command: Command,
  args: readonly string[],
  out: Console,
): 0 | 2 | undefined {
  command.exitOverride().configureOutput({
    writeOut: (text) => out.log(text.trimEnd()),
    writeErr: (text) => out.error(text.trimEnd()),
  });
  try {
    command.parse(args, { from: "user" });
    return undefined;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return error.exitCode === 0 ? 0 : 2;
  }
}

/** For a tool whose work begins at once. A wrong option ends the process with code 2. */
export const createToolCommand = (name: string): Command =>
  new Command(name).exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));
