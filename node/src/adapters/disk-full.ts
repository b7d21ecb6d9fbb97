// Gives a full disk one code, whichever file met it. The part that failed may have wrapped the system's error in one of
// its own, and LevelDB reports it only in a text.

import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { isDiskFull } from "./disk.ts";

const MAX_CAUSES = 8;
/** As the C libraries word ENOSPC and EDQUOT. Another quota, such as that of a bucket, is no disk. */
const FULL_TEXT = /no space left on|(dis[ck] |IO error.*)quota exceeded/i;

/** The error among `error` and its causes that reports a full disk or quota. */
function fullDiskIn(error: unknown): Error | undefined {
  let cause = error;
  for (let depth = 0; depth < MAX_CAUSES && cause instanceof Error; depth++) {
    // The message of a CodedError may quote a user's or a peer's text.
    const isInText = !(cause instanceof CodedError) && FULL_TEXT.test(cause.message);
    if (isInText || isDiskFull(cause)) return cause;
    cause = cause.cause;
  }
  return undefined;
}

export const isCausedByFullDisk = (error: unknown): boolean => fullDiskIn(error) !== undefined;

/**
 * STORE_DISK_FULL if a full disk caused `error` and its code does not say so; otherwise `error`. The code that `error`
 * would be reported with is kept in `details.replacedCode`.
 */
export function namingFullDisk<T>(error: T): T | CodedError {
  const found = fullDiskIn(error);
  if (found === undefined) return error;
  if (error instanceof CodedError && error.code.endsWith("_DISK_FULL")) return error;
  const outer = reasonOf(error);
  const message = outer.includes(found.message) ? outer : `${outer}: ${found.message}`;
  const details =
    error instanceof CodedError
      ? { ...error.details, replacedCode: error.code }
      : { replacedCode: "NODE_FATAL" };
  return new CodedError("STORE_DISK_FULL", message, { cause: error, details });
}
