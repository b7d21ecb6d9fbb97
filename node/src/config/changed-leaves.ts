// Which keys differ between two configurations, by their dotted paths. Pure; used where a running node reads
// its configuration again.

import type { NodeConfig } from "@timecoin/sdk/node/config";
import { valueAt } from "./layer.ts";
import { CONFIG_LEAVES } from "./leaves.ts";

const textAt = (config: NodeConfig, path: string): string | undefined =>
  JSON.stringify(valueAt(config, path.split(".")));

export const changedLeaves = (before: NodeConfig, after: NodeConfig): readonly string[] =>
  CONFIG_LEAVES.map(({ path }) => path).filter(
    (path) => textAt(before, path) !== textAt(after, path),
  );
