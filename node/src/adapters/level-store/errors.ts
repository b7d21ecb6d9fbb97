// Maps database failures to the node's error codes. LevelDB distinguishes a full disk, a lock and
// corruption only by the codes and texts of nested causes.

import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { CodedError } from "@timecoin/protocol/types/errors";
import { isCausedByFullDisk } from "../disk-full.ts";

interface LevelError {
  readonly code?: string;
  readonly message: string;
  readonly cause?: unknown;
}

/** The innermost cause, which has LevelDB's or the system's code. */
function rootOf(error: unknown): LevelError {
  let current = error as LevelError;
  for (let depth = 0; depth < 4 && current.cause instanceof Error; depth++) {
    current = current.cause;
  }
  return current;
}

/** Any error of the database in `directory` as a CodedError with a STORE_ code. */
export function storeError(error: unknown, directory: string): CodedError {
  if (error instanceof CodedError) return error;
  const { code, message } = rootOf(error);
  const at = `chain database ${directory}`;
  if (code === "LEVEL_LOCKED") {
    return new CodedError("STORE_LOCKED", `${at}: held by ${lockHolder(directory)}`, {
      cause: error,
    });
  }
  if (isCausedByFullDisk(error)) {
    const details = { replacedCode: "STORE_IO" };
    return new CodedError("STORE_DISK_FULL", `${at}: ${message}`, { cause: error, details });
  }
  // LevelDB's "no such file" means that a database file is missing. ENOENT is about the directory,
  // which may be on a disk that is not mounted.
  const isMissingFile = code !== "ENOENT" && /no such file/i.test(message);
  if (code === "LEVEL_CORRUPTION" || isMissingFile || /corrupt/i.test(message)) {
    return new CodedError("STORE_CORRUPT", `${at}: ${message}`, { cause: error });
  }
  return new CodedError("STORE_IO", `${at}: ${message}`, { cause: error });
}

/**
 * "process 42 (node)" if the system reveals who holds the lock file, otherwise "another process".
 */
export function lockHolder(directory: string): string {
  try {
    const { ino } = statSync(join(directory, "LOCK"), { bigint: true });
    const line = readFileSync("/proc/locks", "utf8")
      .split("\n")
      .find((entry) => new RegExp(`^\\d+: POSIX .*:${ino} `).test(entry));
    const pid = line?.trim().split(/\s+/)[4];
    if (pid === undefined) return "another process";
    const name = readFileSync(`/proc/${pid}/comm`, "utf8").trim();
    return `process ${pid} (${name})`;
  } catch {
    // Not Linux, or the holder is in another container.
    return "another process";
  }
}
