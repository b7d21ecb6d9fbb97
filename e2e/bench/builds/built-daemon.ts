// The compiled daemon of a commit. It is compiled once, with today's libraries, and kept in the cache.

import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { cachedFolder, disposableFolder } from "../../../tools/cluster/cache.ts";
import { keyOfFiles } from "../../../tools/cluster/content-key.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { run } from "../../../tools/programs/run-command.ts";
import { checkOut, commitOf, linkDependencies } from "../earlier-checkout.ts";

const PROGRAM = "timed.js";
/** Today's, and that of 0.3.0. `npm run build` would begin with `npm ci`, which empties our node_modules through the link. */
const BUILD_SCRIPTS = ["tools/packaging/build-node.ts", "node/build.ts"];
const BUILD_MS = 300_000;

export interface Daemon {
  /** The path of its program. */
  readonly entry: string;
  /** The newest that it knows. */
  readonly rulesVersion: number;
}

async function daemonOfCommit(commit: string): Promise<string> {
  const libraries = keyOfFiles({ lock: fromRoot("package-lock.json") });
  const name = `${commit}-${libraries}-${process.arch}`;
  const { path } = await cachedFolder("daemons", name, async (directory) => {
    using checkout = disposableFolder("daemon");
    await checkOut(checkout.path, commit);
    linkDependencies(checkout.path);
    const script = BUILD_SCRIPTS.find((path) => existsSync(join(checkout.path, path)));
    if (script === undefined)
      throw new Error(`commit ${commit} has no script that builds the node`);
    await run(process.execPath, [script], { cwd: checkout.path, timeoutMs: BUILD_MS });
    cpSync(join(checkout.path, "node/dist"), directory, { recursive: true });
  });
  return join(path, PROGRAM);
}

async function newestRulesOf(commit: string): Promise<number> {
  const args = ["grep", "-h", "export const NEWEST_RULES =", commit, "--", "packages/protocol/src"];
  const { stdout } = await run("git", args, { cwd: fromRoot(), timeoutMs: BUILD_MS });
  return Number.parseInt(stdout.split("=")[1] ?? "", 10);
}

/** `name` is any name that git has for a commit. */
export async function builtDaemon(name: string): Promise<Daemon> {
  const commit = await commitOf(name);
  if (commit === undefined) throw new Error(`this clone has no commit "${name}"`);
  return { entry: await daemonOfCommit(commit), rulesVersion: await newestRulesOf(commit) };
}
