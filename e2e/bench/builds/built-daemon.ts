// The compiled daemon of a commit. It is compiled once, with today's libraries, and kept in the cache.

import { cpSync } from "node:fs";
import { join } from "node:path";
import { cachedFolder, disposableFolder } from "../../../tools/cluster/cache.ts";
import { keyOfFiles } from "../../../tools/cluster/content-key.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { run } from "../../../tools/programs/run-command.ts";
import { checkOut, commitOf, linkDependencies } from "../earlier-checkout.ts";

const PROGRAM = "timed.js";
const BUILD_MS = 300_000;

async function daemonOfCommit(commit: string): Promise<string> {
  const libraries = keyOfFiles({ lock: fromRoot("package-lock.json") });
  const name = `${commit}-${libraries}-${process.arch}`;
  const { path } = await cachedFolder("daemons", name, async (directory) => {
    using checkout = disposableFolder("daemon");
    await checkOut(checkout.path, commit);
    linkDependencies(checkout.path);
    await run("npm", ["run", "--silent", "build"], { cwd: checkout.path, timeoutMs: BUILD_MS });
    cpSync(join(checkout.path, "node/dist"), directory, { recursive: true });
  });
  return join(path, PROGRAM);
}

/** The path of the daemon's program. `name` is any name that git has for a commit. */
export async function builtDaemon(name: string): Promise<string> {
  const commit = await commitOf(name);
  if (commit === undefined) throw new Error(`this clone has no commit "${name}"`);
  return await daemonOfCommit(commit);
}
