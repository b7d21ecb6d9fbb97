// What `timed config` prints: the effective configuration as YAML, with each value's source.
// Anything that looks like a key or token is masked, even though the schema only takes file names.

import { valueAt } from "@timecoin/runtime/daemon/config-layer";
import { CONFIG_LEAVES } from "@timecoin/runtime/daemon/config-leaves";
import { stringify } from "yaml";
import type { LoadedConfig } from "./load.ts";

const SECRET_SHAPE = /[0-9a-fA-F]{64,}|eyJ[\w-]{10,}\.[\w-]+\.[\w-]+/g;
/** user:password@ of a URL or address. */
const CREDENTIALS = /\/\/[^/\s:@]+:[^/\s@]+@/g;
/** Its block hash is public, but has the shape of a key. The schema allows only HEIGHT:HASH. */
const UNMASKED = "sync.trust";
const COMMENT_COLUMN = 48;

/** `text` with everything that has the shape of a secret replaced by ******. */
const maskSecrets = (text: string): string =>
  text.replace(SECRET_SHAPE, "******").replace(CREDENTIALS, "//******@");

/** YAML that loads as the same configuration, apart from masked secrets. */
export function describeConfig({ config, sources, warnings }: LoadedConfig): string {
  const lines = warnings.map((warning) => maskSecrets(`# ${warning}`));
  let section = "";
  for (const leaf of CONFIG_LEAVES.filter(({ aliasOf }) => aliasOf === undefined)) {
    const [head = "", tail] = leaf.path.split(".");
    const value = valueAt(config, leaf.path.split("."));
    const name = tail ?? head;
    const indent = tail === undefined ? "" : "  ";
    if (tail !== undefined && head !== section) lines.push(`${head}:`);
    section = tail === undefined ? "" : head;
    const text = value === undefined ? `# ${name}: (not set)` : `${name}: ${flow(value)}`;
    const source = sources.get(leaf.path) ?? "default";
    const line = `${`${indent}${text}`.padEnd(COMMENT_COLUMN)}  # ${source}`;
    lines.push(leaf.path === UNMASKED ? line : maskSecrets(line));
  }
  return `${lines.join("\n")}\n`;
}

/** A scalar or list on one line. */
const flow = (value: unknown): string =>
  stringify(value, { collectionStyle: "flow", lineWidth: 0 }).trimEnd();
