// Tells a node's rejection of a transaction from an error that leaves its submission unclear.

import { CodedError } from "@timecoin/protocol/types/errors";
import { RemoteError } from "./rpc-client.ts";

/** These errors leave open whether the node accepted the transaction. Any other one is a rejection. */
export const isUnclear = (error: unknown): error is CodedError | RemoteError =>
  error instanceof CodedError ||
  (error instanceof RemoteError && /^RPC (?!-26$)|^RPC_INTERNAL$|^RPC_STOPPING$/.test(error.code));
