// The cache outside the checkout: `$TIMECOIN_CACHE`, or `~/.cache/timecoin`. Folders are named by
// content key. Each is filled under a temporary name and then renamed, so an interrupted run leaves
// no partial result that a later run would trust.
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

export function cacheRoot(): string {
  const chosen = process.env["TIMECOIN_CACHE"];
  return chosen === undefined || chosen === "" ? join(homedir(), ".cache", "timecoin") : chosen;
}

/** A path in the cache. Creates `folder` if needed. */
export function cachePath(folder: string, ...rest: readonly string[]): string {
  const directory = join(cacheRoot(), folder);
  mkdirSync(directory, { recursive: true });
  return join(directory, ...rest);
}

/** The log file of one step. */
export function logPath(step: string): string {
  return cachePath("logs", `${step}.log`);
}

/** A new temporary folder on the cache's file system. The caller removes it. */
export function scratchFolder(purpose: string): string {
  return mkdtempSync(cachePath("tmp", `${purpose}-`));
}

/** The same for a `using` declaration, which removes it at the end of its block. */
export const disposableFolder = (purpose: string): Disposable & { readonly path: string } =>
  mkdtempDisposableSync(cachePath("tmp", `${purpose}-`));

/** Returns the path of `<folder>/<name>`. If it is missing, `make` fills it first. */
export async function cachedFolder(
  folder: string,
  name: string,
  make: (directory: string) => Promise<void>,
): Promise<{ readonly path: string }> {
  const path = cachePath(folder, name);
  if (existsSync(path)) return { path };
  const scratch = scratchFolder(name);
  try {
    await make(scratch);
    renameSync(scratch, path);
  } catch (error) {
    // Another process may have filled the folder meanwhile, with the same content.
    if (!existsSync(path)) throw error;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
  return { path };
}

const scratchLifetimeMs = 86_400_000;

/** Removes temporary folders that an interrupted run left more than a day ago. */
export function removeOldScratch(): void {
  const folder = cachePath("tmp");
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    const ageMs = Date.now() - statSync(path).mtimeMs;
    if (ageMs > scratchLifetimeMs) rmSync(path, { recursive: true, force: true });
  }
}
