// The compiled daemon of the working tree, of a folder or of a commit. A commit is compiled once, with today's
// libraries, and kept in the cache.

import { cpSync, existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { cachedFolder, disposableFolder } from "../../tools/cluster/cache.ts";
import { keyOfFiles } from "../../tools/cluster/content-key.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { run } from "../../tools/run-command.ts";
import { checkOut, commitOf, linkDependencies } from "../earlier-checkout.ts";

export const WORKING_TREE = ".";
const PROGRAM = "timed.js";
const BUILD_MS = 300_000;

async function daemonOfCommit(commit: string): Promise<string> {
  const libraries = keyOfFiles({ lock: fromRoot("package-lock.json") });
  const name = `${commit}-${libraries}-${process.arch}`;
  const { path } = await cachedFolder("daemons", name, async (directory) => {
    using checkout = disposableFolder("daemon");
    await checkOut(checkout.path, commit);
    linkDependencies(checkout.path);
    await run(process.execPath, ["node/build.ts"], { cwd: checkout.path, timeoutMs: BUILD_MS });
    cpSync(join(checkout.path, "node/dist"), directory, { recursive: true });
  });
  return join(path, PROGRAM);
}

/**
 * The path of a daemon's program, or undefined if there is no such build.
 * @param build `WORKING_TREE`, a copy of node/dist, the program in it, or a name that git has for a commit.
 */
export async function builtDaemon(build: string): Promise<string | undefined> {
  if (build === WORKING_TREE) return compiledDaemon();
  const program = /\.[jt]s$/.test(build) ? resolve(build) : resolve(build, PROGRAM);
  if (existsSync(program)) return program;
  const commit = await commitOf(build);
  return commit === undefined ? undefined : await daemonOfCommit(commit);
}
