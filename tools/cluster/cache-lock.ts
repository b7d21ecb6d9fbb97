// Only one command at a time may change the engine, images and clusters of a cache. The lock is a file
// that names its owner. If the owner has exited, the next process takes the lock over.
import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { ToolingError } from "../programs/coded-error.ts";
import type { Progress } from "../programs/progress.ts";
import { cachePath } from "./cache.ts";
import { isSameProcess, type ProcessIdentity, processIdentity } from "./process-identity.ts";

const waitLimitMs = 1_800_000;
const pollMs = 500;

/** Runs `body` while this process holds the lock. Errors: CLUSTER_LOCKED after half an hour. */
export async function withCacheLock<T>(
  progress: Progress,
  body: () => Promise<T>,
  name = "lock",
): Promise<T> {
  const path = cachePath("", name);
  const deadlineMs = performance.now() + waitLimitMs;
  let hasLogged = false;
  while (!tryTake(path)) {
    const owner = readOwner(path);
    if (owner === undefined || !isSameProcess(owner)) {
      discardStale(path, owner);
      continue;
    }
    if (!hasLogged) progress.log("cache", `waiting for process ${owner.pid}, which holds the lock`);
    hasLogged = true;
    if (performance.now() > deadlineMs) throw locked(path, owner);
    await delay(pollMs);
  }
  try {
    return await body();
  } finally {
    rmSync(path, { force: true });
  }
}

/** Creating a hard link is atomic, so no reader sees a lock file without its owner. */
function tryTake(path: string): boolean {
  const mine = `${path}.${process.pid}`;
  try {
    writeFileSync(mine, JSON.stringify(processIdentity(process.pid)));
    linkSync(mine, path);
    return true;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "EEXIST") return false;
    throw error;
  } finally {
    rmSync(mine, { force: true });
  }
}

/** Removes a dead owner's lock. If another process has taken the lock meanwhile, its file is put back. */
function discardStale(path: string, owner: ProcessIdentity | undefined): void {
  const aside = `${path}.stale.${process.pid}`;
  try {
    renameSync(path, aside);
    if (JSON.stringify(readOwner(aside)) !== JSON.stringify(owner)) linkSync(aside, path);
  } catch (error) {
    // Already removed or taken again. The caller retries.
    if (!(error instanceof Error && "code" in error)) throw error;
  } finally {
    rmSync(aside, { force: true });
  }
}

function readOwner(path: string): ProcessIdentity | undefined {
  try {
    return JSON.parse(readFileSync(path, "utf8")) as ProcessIdentity;
  } catch (error) {
    // The file was removed meanwhile, or its writer exited before writing it.
    if (error instanceof SyntaxError || (error instanceof Error && "code" in error))
      return undefined;
    throw error;
  }
}

function locked(path: string, owner: ProcessIdentity): ToolingError {
  return new ToolingError({
    code: "CLUSTER_LOCKED",
    thing: "the cache",
    place: path,
    reason: `process ${owner.pid} has held it for over ${waitLimitMs / 60_000} minutes`,
    action: `Check what process ${owner.pid} is doing. Stop it if it hangs, then run the same command again.`,
  });
}
