// OpenRPC's generator with the dependencies of its TypeScript client. Only one test needs these many packages, so they
// have a lock file of their own, and are installed into the cache.

import { cpSync } from "node:fs";
import { join } from "node:path";
import { cachedFolder, logPath } from "../../../tools/cluster/cache.ts";
import { keyOfFiles } from "../../../tools/cluster/content-key.ts";
import { run } from "../../../tools/programs/run-command.ts";

const MANIFESTS = join(import.meta.dirname, "../openrpc-generator");

/** The path of their node_modules. */
export async function ensureOpenRpcGenerator(): Promise<string> {
  const key = keyOfFiles({ lock: join(MANIFESTS, "package-lock.json") });
  const { path } = await cachedFolder("programs", `openrpc-generator-${key}`, async (cwd) => {
    for (const name of ["package.json", "package-lock.json"])
      cpSync(join(MANIFESTS, name), join(cwd, name));
    await run("npm", ["ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"], {
      cwd,
      timeoutMs: 120_000,
      logFile: logPath("openrpc-generator"),
    });
  });
  return join(path, "node_modules");
}
