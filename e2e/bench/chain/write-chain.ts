// Writes a chain into the data directories of a stopped network. parts/made-chain.ts describes the options.

import { resultOf } from "../../tools/run-command.ts";
import type { Say } from "../benchmark.ts";

export const writeChain = (
  directory: string,
  options: readonly string[],
  say: Say,
): Promise<null> => resultOf(["e2e/bench/parts/made-chain.ts", directory, ...options], say);
