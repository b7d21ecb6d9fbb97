// The catalogue code of an error, whether a node returned it or this process threw it.

import { isOperatingError } from "./node-pool.ts";

/** Undefined for any other error. */
export const codeOf = (error: unknown): string | undefined =>
  isOperatingError(error) ? error.code : undefined;

/** The node does not show the block or transaction. It may exist nevertheless. */
export const isNotShown = (error: unknown): boolean =>
  codeOf(error) === "RPC_NOT_FOUND" || codeOf(error) === "HISTORY_INCOMPLETE";
