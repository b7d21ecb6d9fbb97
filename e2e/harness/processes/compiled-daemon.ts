// The daemon as it is shipped: compiled to JavaScript. From its sources a daemon takes 27 MiB more, because Node then
// loads a TypeScript parser.

import { execFileSync } from "node:child_process";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { type LocalNetwork, type NetworkPlan, withNetwork } from "./local-network.ts";

const START_MS = 300_000;
let isCompiled = false;

/** Compiles, once in a process, and returns the path of the daemon's program. */
export function compiledDaemon(): string {
  const args = ["tools/packaging/build-node.ts"];
  if (!isCompiled)
    execFileSync(process.execPath, args, {
      cwd: fromRoot(),
      stdio: ["ignore", "inherit", "inherit"],
    });
  isCompiled = true;
  return fromRoot("node/dist/timed.js");
}

/** Runs compiled daemons for the duration of `use`, which begins when all have reached `height`. */
export const withRunningDaemons = <T>(
  plan: NetworkPlan,
  height: number,
  use: (network: LocalNetwork) => Promise<T>,
): Promise<T> =>
  withNetwork({ ...plan, entry: compiledDaemon() }, async (network) => {
    await network.startAndReach(height, START_MS);
    return await use(network);
  });
