// An operating error is a Result or a CodedError with a code of the catalogue. A broken invariant throws
// InvariantError, which is never caught and ends the process; the write-ahead log makes that safe.

import { findAction } from "./errors/action.ts";
import type { ErrorCode } from "./errors/catalogue.ts";
import { shortened } from "./user-text.ts";

export { ERRORS, type ErrorCode } from "./errors/catalogue.ts";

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
    return this.#action ?? findAction(this.code);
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
