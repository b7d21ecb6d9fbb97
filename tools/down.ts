// `npm run down`: removes what `npm start` created: the cluster with its network, the engine if it was
// started for it, and with --cache everything that was built. It never touches an engine that somebody
// else started, or a cluster that this cache did not create. With --name it removes only that cluster,
// and leaves the engine and the cache to the others.
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Option } from "commander";
import { cachePath, cacheRoot } from "./cluster/cache.ts";
import { deleteCluster, stopOwnEngine } from "./cluster/cluster.ts";
import { ownEngine } from "./cluster/engine.ts";
import { formatFailure } from "./programs/coded-error.ts";
import { createCommand } from "./programs/command-line.ts";
import { Progress } from "./programs/progress.ts";

async function down(progress: Progress, withCache: boolean): Promise<void> {
  const made = readdirSync(cachePath("clusters"));
  for (const name of made) await deleteCluster(name, progress);
  if (made.length === 0) progress.log("cluster", "this cache has no cluster");
  if (ownEngine() === undefined)
    progress.log("engine", "not started by this tooling; nothing to stop");
  else await stopOwnEngine(progress);
  if (withCache && existsSync(cacheRoot())) {
    await progress.step("cache", `removing ${cacheRoot()}`, async () => {
      for (const name of readdirSync(cacheRoot())) {
        rmSync(join(cacheRoot(), name), { recursive: true, force: true });
      }
      await Promise.resolve();
    });
  }
}

const command = createCommand("npm run down --")
  .description("Removes the clusters of `npm start`, and stops the engine that it started.")
  .option("--name <name>", "remove only this cluster")
  .addOption(new Option("--cache", "also remove everything that was built").conflicts("name"));

try {
  const { name, cache = false } = command.parse().opts<{ name?: string; cache?: true }>();
  const progress = new Progress();
  if (name === undefined) await down(progress, cache);
  else if (!(await deleteCluster(name, progress)))
    progress.log("cluster", `this cache has no cluster ${name}`);
} catch (error) {
  console.error(formatFailure(error));
  process.exitCode = 1;
}
