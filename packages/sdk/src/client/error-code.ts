// The catalogue code of an error, whether a node returned it or this process threw it.

import { CodedError } from "@timecoin/protocol/types/errors";
import { isOperatingError } from "./node-pool.ts";
import { RemoteError } from "./rpc-client.ts";

/** Undefined for any other error. */
export const codeOf = (error: unknown): string | undefined =>
  isOperatingError(error) ? error.code : undefined;

/** The node does not show the block or transaction. It may exist nevertheless. */
export const isNotShown = (error: unknown): boolean =>
  codeOf(error) === "RPC_NOT_FOUND" || codeOf(error) === "HISTORY_INCOMPLETE";

/** These errors leave open whether the node accepted the transaction. Any other one is a rejection. */
export const isUnclear = (error: unknown): error is CodedError | RemoteError =>
  error instanceof CodedError ||
  (error instanceof RemoteError && /^RPC (?!-26$)|^RPC_INTERNAL$|^RPC_STOPPING$/.test(error.code));

/** The node's release lacks the method, or its proxy does not pass it on. */
export const isUnknownMethod = (error: unknown): boolean =>
  codeOf(error) === "RPC_METHOD_UNKNOWN" || codeOf(error) === "RPC -32601";
