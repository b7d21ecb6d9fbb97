// The commit of a `timed` that runs from a Git checkout. Only an image knows its commit by itself.

import { spawnSync } from "node:child_process";
import { basename, dirname } from "node:path";

const GIT_TIMEOUT_MS = 10_000;

/**
 * Undefined unless Git tracks the program's file: a bundle may be older than its checkout, and an installed package lies
 * in somebody else's repository.
 */
export function sourceCommitOf(entry: string): string | undefined {
  // In a hook, GIT_DIR names the caller's repository.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !name.startsWith("GIT_")),
  );
  const git = (...args: readonly string[]): string | undefined => {
    const all = ["--no-optional-locks", "-C", dirname(entry), ...args];
    const result = spawnSync("git", all, { encoding: "utf8", env, timeout: GIT_TIMEOUT_MS });
    return result.status === 0 ? result.stdout.trim() : undefined;
  };
  if (git("ls-files", "--error-unmatch", "--", basename(entry)) === undefined) return undefined;
  const commit = git("rev-parse", "HEAD");
  const isClean = git("status", "--porcelain", "--untracked-files=no") === "";
  return commit === undefined || isClean ? commit : `${commit}-dirty`;
}
