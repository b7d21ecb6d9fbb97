// The node's error catalogue: every code, its meaning and the next step. The entries are grouped by
// area, and docs/reference/errors.md is generated from them.
//
// An operating error is a Result or a CodedError with one of these codes. A broken invariant throws
// InvariantError, which is never caught and ends the process; the write-ahead log makes that safe.

import { API_ERRORS } from "./errors/api-errors.ts";
import { BACKUP_ERRORS } from "./errors/backup-errors.ts";
import { CHAIN_ERRORS } from "./errors/chain-errors.ts";
import { CHAOS_ERRORS } from "./errors/chaos-errors.ts";
import { CONSOLE_ERRORS } from "./errors/console-errors.ts";
import type { ErrorEntry } from "./errors/error-entry.ts";
import { FAUCET_ERRORS } from "./errors/faucet-errors.ts";
import { HISTORY_ERRORS } from "./errors/history-errors.ts";
import { LINK_ERRORS } from "./errors/link-errors.ts";
import { PAYMENT_ERRORS } from "./errors/payment-errors.ts";
import { SIGNER_ERRORS } from "./errors/signer-errors.ts";
import { WALLET_ERRORS } from "./errors/wallet-errors.ts";
import { shortened } from "./user-text.ts";

export const ERRORS = {
  ...CHAIN_ERRORS,
  ...API_ERRORS,
  ...HISTORY_ERRORS,
  ...PAYMENT_ERRORS,
  ...WALLET_ERRORS,
  ...FAUCET_ERRORS,
  ...CONSOLE_ERRORS,
  ...LINK_ERRORS,
  ...SIGNER_ERRORS,
  ...BACKUP_ERRORS,
  ...CHAOS_ERRORS,
} as const satisfies Record<string, ErrorEntry>;

export type ErrorCode = keyof typeof ERRORS;

/** An operating error: a catalogue code, and a message that says what failed, where and why. */
export class CodedError extends Error {
  readonly code: ErrorCode;
  readonly details: Readonly<Record<string, string | number | boolean>>;
  readonly #action: string | undefined;

  constructor(
    code: ErrorCode,
    message: string,
    options: {
      cause?: unknown;
      details?: Record<string, string | number | boolean>;
      action?: string;
    } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = "CodedError";
    this.code = code;
    this.details = options.details ?? {};
    this.#action = options.action;
  }

  /** The next step: the catalogue's, unless the error was given another. */
  get action(): string {
    return this.#action ?? ERRORS[this.code].action;
  }
}

/** A bug in the program itself: the process must exit. */
export class InvariantError extends Error {
  constructor(message: string) {
    super(`invariant broken: ${message}`);
    this.name = "InvariantError";
  }
}

/** Throws InvariantError unless `condition` holds. */
export function invariant(condition: unknown, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}

/** The message of a thrown value, which need not be an Error. */
export const reasonOf = (cause: unknown): string =>
  cause instanceof Error ? cause.message : String(cause);

const MAX_FAULTS_SHOWN = 10;
const MAX_FAULT_LENGTH = 400;

/** The first entries of a possibly huge list of problems, followed by a count of the rest. */
export function firstFaults(faults: readonly string[]): readonly string[] {
  const first = faults.slice(0, MAX_FAULTS_SHOWN).map((one) => shortened(one, MAX_FAULT_LENGTH));
  const more = faults.length - first.length;
  return more === 0 ? first : [...first, `and ${more} more`];
}

/** The issues of a failed schema validation, each with its path. */
export const faultsOf = (error: {
  readonly issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];
}): string =>
  firstFaults(
    error.issues.map(({ path, message }) =>
      path.length === 0 ? message : `${path.join(".")}: ${message}`,
    ),
  ).join("; ");

/** The outcome of an operation that may fail for a reason the caller handles. */
export type Result<T, C extends string = ErrorCode> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly code: C; readonly reason: string };

export const ok = <T>(value: T): { readonly ok: true; readonly value: T } => ({ ok: true, value });

export const fail = <C extends string>(
  code: C,
  reason: string,
): { readonly ok: false; readonly code: C; readonly reason: string } => ({
  ok: false,
  code,
  reason,
});

/**
 * Unwraps a Result.
 * @throws CodedError with the failure's code, and its reason prefixed by `before`.
 */
export function orThrow<T>(result: Result<T>, before = ""): T {
  if (result.ok) return result.value;
  throw new CodedError(result.code, `${before}${result.reason}`);
}
