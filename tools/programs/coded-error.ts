// The tooling's one error type, with a code from its catalogue, what failed, where, why, and the next step.
// Entry points print it with `formatFailure` and exit with 1.
// A message never contains a secret: `place` is a path, a socket or a resource name.
import { TOOLING_ERRORS, type ToolingErrorCode } from "./tooling-errors.ts";

/** What a reader needs to act on a failure. */
export interface Failure {
  readonly code: ToolingErrorCode;
  /** What failed, e.g. "dockerd". */
  readonly thing: string;
  /** Where: a path, a socket, a cluster. */
  readonly place: string;
  readonly reason: string;
  /** The next step, if it is more specific than the catalogue's. */
  readonly action?: string | undefined;
  /** The last line of a program's standard error. It opens the message, which a summary may cut short. */
  readonly complaint?: string | undefined;
  /** The last lines of the log that belongs to it. */
  readonly logTail?: readonly string[] | undefined;
}

/** An operating error of the tooling. */
export class ToolingError extends Error {
  readonly failure: Failure;

  constructor(failure: Failure, options?: ErrorOptions) {
    const { code, complaint, thing, place, reason } = failure;
    const quoted = complaint === undefined ? "" : `"${complaint}" from `;
    super(`${code}: ${quoted}${thing} at ${place}: ${reason}`, options);
    this.name = "ToolingError";
    this.failure = failure;
  }

  get code(): ToolingErrorCode {
    return this.failure.code;
  }

  /** The reader's next step. */
  get action(): string {
    return this.failure.action ?? TOOLING_ERRORS[this.code].action;
  }
}

/** The message of anything that was thrown. */
export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The text that a terminal shows for a failure; an unknown error is shown with its stack. */
export function formatFailure(error: unknown): string {
  if (!(error instanceof ToolingError)) {
    if (isDiskFull(error)) {
      return `error DISK_FULL: ${reasonOf(error)}\nnext: ${TOOLING_ERRORS.DISK_FULL.action}`;
    }
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return `error TOOLING_UNEXPECTED: ${detail}\nnext: ${TOOLING_ERRORS.TOOLING_UNEXPECTED.action}`;
  }
  const { thing, place, reason, logTail } = error.failure;
  const tail = (logTail ?? []).map((line) => `  | ${line}`);
  // A full disk is the real cause, whichever step failed.
  const { code, action } = isDiskFull(error)
    ? { code: "DISK_FULL", ...TOOLING_ERRORS.DISK_FULL }
    : error;
  return [`error ${code}: ${thing} at ${place}: ${reason}`, ...tail, `next: ${action}`].join("\n");
}

/** Recognizes the messages of Node and of other programs. Callers must not try a fallback then. */
export function isDiskFull(error: unknown): boolean {
  const tail = error instanceof ToolingError ? (error.failure.logTail ?? []) : [];
  return /ENOSPC|no space left on device/i.test([reasonOf(error), ...tail].join("\n"));
}
