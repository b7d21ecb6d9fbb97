// The processes of a devnet that `timed devnet` runs.

import { devnetPaths } from "@timecoin/node/devnet/devnet-plan";
import { run } from "../../../tools/programs/run-command.ts";

/** Finds the node by the path of its configuration, which no other process has. */
export async function pidOfNode(directory: string, name: string): Promise<number> {
  const { stdout } = await run("ps", ["-axww", "-o", "pid=,args="], { timeoutMs: 20_000 });
  const line = stdout
    .split("\n")
    .find((each) => each.endsWith(` --config ${devnetPaths(directory).config(name)}`));
  if (line === undefined) throw new Error(`${name} of ${directory} does not run`);
  return Number.parseInt(line, 10);
}
