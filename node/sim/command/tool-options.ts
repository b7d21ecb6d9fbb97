// What the command lines of the simulator and of the measuring tools share. It loads no module of the product, so
// it may be read before a bug is planted.

import { type ParseArgsConfig, parseArgs } from "node:util";

export interface Console {
  log(line: string): void;
  error(line: string): void;
}

/** @throws RangeError unless the value of option `name` is a whole number of at least `least`. */
export function wholeNumber(name: string, given: string, least: number): number {
  const value = Number(given);
  if (Number.isSafeInteger(value) && value >= least) return value;
  throw new RangeError(`--${name} is a whole number from ${least}, not "${given}"`);
}

/** `parseArgs`, for tools whose work begins at once. A wrong option ends the process with the usage and code 2. */
export function readToolOptions<const T extends NonNullable<ParseArgsConfig["options"]>>(
  options: T,
  usage: string,
): ReturnType<typeof parseArgs<{ options: T }>>["values"] {
  if (process.argv.includes("--help")) {
    console.log(`usage: ${usage}`);
    process.exit(0);
  }
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    console.error(`error: ${(error as Error).message}\nusage: ${usage}`);
    process.exit(2);
  }
}
