// JSON-RPC error numbers: the specification's, and the application numbers known from the original
// node and Bitcoin wallets (-5 not found, -8 invalid, -11 timeout, -26 rejected). The catalogue's
// stable code is sent in `data`.

import { CodedError, ERRORS, type ErrorCode } from "@timecoin/protocol/types/errors";

const NUMBERS: Readonly<Partial<Record<ErrorCode, number>>> = {
  RPC_PARSE: -32700,
  RPC_INVALID_REQUEST: -32600,
  RPC_BODY_TOO_LARGE: -32600,
  RPC_BATCH_TOO_LARGE: -32600,
  RPC_ANSWER_TOO_LARGE: -32600,
  RPC_METHOD_UNKNOWN: -32601,
  RPC_INVALID_PARAMS: -32602,
  RPC_INTERNAL: -32603,
  RPC_NOT_FOUND: -5,
  HISTORY_OFF: -5,
  HISTORY_INCOMPLETE: -5,
  SUBSCRIPTION_LIMIT: -12,
  RPC_ORIGIN_REFUSED: -32600,
  ADDRESS_CHECKSUM: -8,
  ADDRESS_REFERENCE: -8,
  ADDRESS_LENGTH: -8,
  ADDRESS_NETWORK: -8,
  ADDRESS_PREFIX: -8,
  CURSOR_NETWORK: -8,
  CURSOR_UNDONE: -8,
  CODEC_MALFORMED: -8,
  CODEC_TOO_LARGE: -8,
  AMOUNT_INVALID: -8,
  WALLET_UNUSABLE: -4,
  WALLET_PAYMENTS_OFF: -4,
  WALLET_RECORD: -4,
  PAYMENT_REPEATED: -4,
  NODE_PAYMENT_UNKNOWN: -4,
  PAYMENT_CONFLICT: -4,
  PAYMENT_CANCELLED: -4,
  PAYMENT_NOT_STARTED: -4,
  RULES_TOO_OLD: -4,
  KEY_NOT_OWNER: -4,
  KEY_IN_SIGNER: -4,
  NOTHING_TO_MERGE: -6,
  VALIDATOR_NODE_ABSENT: -4,
  VALIDATOR_KEY_WAITS: -4,
  VALIDATOR_NEEDED: -4,
  VALIDATOR_UNAPPROVED: -4,
  FUNDS_INSUFFICIENT: -6,
  FUNDS_FRAGMENTED: -6,
  FEE_TOO_HIGH: -6,
  NODE_BEHIND: -10,
  WALLET_NEEDS_TOKEN: -13,
  ADMIN_UNAUTHORIZED: -13,
  RPC_TIMEOUT: -11,
  RPC_BUSY: -12,
  RPC_STOPPING: -28,
};

const REJECTED = -26;

export interface RpcErrorObject {
  readonly code: number;
  readonly message: string;
  readonly data: {
    readonly code: ErrorCode;
    readonly action: string;
    /** Set if a payment or a whole request was refused with RPC_BUSY. */
    readonly retryAfterMs?: number;
    readonly details?:
      | { readonly replacedCode: ErrorCode }
      | { readonly preciseCode: ErrorCode }
      /** The pending transaction of NODE_PAYMENT_UNKNOWN. */
      | { readonly txid: string };
  };
}

/** The number of a code; every rejected transaction is -26. */
const numberOf = (code: ErrorCode): number =>
  NUMBERS[code] ?? (/^(TX|MEMPOOL)_/.test(code) ? REJECTED : -32603);

export const errorObject = (code: ErrorCode, message: string): RpcErrorObject => ({
  code: numberOf(code),
  message,
  data: { code, action: ERRORS[code].action },
});

/** A code without a number of its own, such as STORE_DISK_FULL, takes the number of the code that it replaces. */
export function errorObjectOf({ code, message, details }: CodedError): RpcErrorObject {
  const error = errorObject(code, message);
  const preciseCode = details["preciseCode"] as ErrorCode | undefined;
  if (preciseCode !== undefined) {
    const { action } = ERRORS[preciseCode];
    return { ...error, data: { code, action, details: { preciseCode } } };
  }
  const { txid } = details;
  if (code === "NODE_PAYMENT_UNKNOWN" && typeof txid === "string")
    return { ...error, data: { ...error.data, details: { txid } } };
  const replacedCode = details["replacedCode"] as ErrorCode | undefined;
  if (replacedCode === undefined) return error;
  const data = { ...error.data, details: { replacedCode } };
  return { code: NUMBERS[code] ?? numberOf(replacedCode), message, data };
}

export function busyError(message: string, retryAfterMs: number): RpcErrorObject {
  const error = errorObject("RPC_BUSY", message);
  return { ...error, data: { ...error.data, retryAfterMs } };
}

/** All numbers with the codes that have them, for the reference. */
export function numberTable(): ReadonlyMap<number, readonly ErrorCode[]> {
  const table = new Map<number, ErrorCode[]>();
  for (const code of Object.keys(ERRORS) as ErrorCode[]) {
    const number = numberOf(code);
    const isOfRpc = NUMBERS[code] !== undefined || number === REJECTED;
    if (isOfRpc) table.set(number, [...(table.get(number) ?? []), code]);
  }
  return table;
}

export const notFound = (what: string): CodedError => new CodedError("RPC_NOT_FOUND", what);
