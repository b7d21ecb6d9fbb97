// The next step after an error, for the author of an application. The catalogue's advice names the commands and flags of
// time-cli and timed, which an application does not have.

import { CodedError, type ErrorCode } from "@timecoin/protocol/types/errors";

const RESUBMIT =
  "Do not call send again. Call submit(error.details), which waits for the same payment and cannot pay twice, or cancel({ from, payment: error.details }).";
const RESEND =
  "Call send again with the same idempotencyKey, which waits for the same payment and cannot pay twice, or cancel({ from, idempotencyKey }). Do not pay with another key.";

/** For time-cli too. */
export const IF_UNPROVEN =
  "Do not pay again: the payment may be final. Repeat the call with one of the changes that the message names.";

const ACTIONS: Readonly<Partial<Record<ErrorCode, string>>> = {
  RPC_UNREACHABLE:
    "Check that the node runs, and the URL given to connect(). A node itself serves http://, not https://.",
  CLI_CHAIN_MISMATCH: "Check the URLs given to connect(), and its genesis or genesisHash.",
  GENESIS_INVALID: "Give connect() the contents of the network's genesis.json, not its path.",
  AMOUNT_INVALID: 'Give TIME as a string with at most 8 digits after the point, such as "12.5".',
  CODEC_MALFORMED: "Give submit() the result of prepare(), or the hex of a signed transaction.",
  FUNDS_INSUFFICIENT: 'Check balance(). The amount "all" pays everything less the fee.',
  FUNDS_FRAGMENTED: "Call merge() first, or pay smaller amounts.",
  FEE_TOO_HIGH: "Accept the fee with the option maxFee.",
  COIN_UNPROVEN:
    "Add a node that keeps all blocks to connect(). If the nodes are your own, set trustNode.",
  PAYMENT_PENDING: RESUBMIT,
  PAYMENT_UNKNOWN: RESUBMIT,
  PAYMENT_CONFLICT:
    "Nothing was paid. To pay, call send again, with the same idempotencyKey if it had one.",
  PAYMENT_CANCELLED: "Nothing was paid. To pay after all, call send with a new idempotencyKey.",
  PAYMENT_STORE:
    "Repair the store, and repeat the call with the same idempotencyKey. An earlier call may have paid, so do not use another key.",
  IDEMPOTENCY_MISMATCH:
    "This call paid nothing. A new idempotencyKey would pay every receiver again, so use one only for what the earlier payment does not pay.",
  CURSOR_UNDONE:
    "Take back the recorded payments for whose cursors isUndone() is true, and continue after the newest other one (docs/incidents/applications.md).",
  TRUST_MISMATCH: "Check the trusted height and hash. If they are right, do not use this node.",
  TRUST_OLD: "Pass a newer trusted block, from a source other than this node.",
};

/** A browser reports a response that CORS hides like a node that is down. */
function pageNote(code: ErrorCode): string {
  const origin = (globalThis as { location?: { origin?: string } }).location?.origin;
  return code === "RPC_UNREACHABLE" && origin !== undefined
    ? `. If the node runs, add ${origin} to its rpc.corsOrigins (for a devnet: --cors-origin)`
    : "";
}

function actionOf({ code, details }: CodedError): string | undefined {
  // The advice for a key of another network is the same for every program.
  if (code === "IDEMPOTENCY_MISMATCH" && "genesisHash" in details) return undefined;
  if ("prunedBelow" in details)
    return "Do not pay again. Add an archive, which keeps all blocks, to connect(), and repeat the call.";
  if (details["lastError"] === "CHAIN_UNPROVEN") return IF_UNPROVEN;
  if (details["isCancelling"] === true)
    return "Do not pay again yet. The payment is being cancelled: call cancel(), which waits for the result.";
  if (ACTIONS[code] !== RESUBMIT) return ACTIONS[code];
  if (details["idempotencyKey"] !== undefined) return RESEND;
  // verify() also reports a pending payment, and has no bytes to submit.
  return details["hex"] === undefined ? "Wait until it is final, and try again." : RESUBMIT;
}

/** The same error, with the advice for an application. */
export function advised(error: unknown): unknown {
  if (!(error instanceof CodedError)) return error;
  const { code, message, details, cause } = error;
  const action = actionOf(error);
  if (action === undefined || action === error.action) return error;
  return new CodedError(code, message + pageNote(code), { details, cause, action });
}

export function withAdvice<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw advised(error);
  }
}

export function rethrowAdvised(error: unknown): never {
  throw advised(error);
}
