// Loads the configuration: defaults < YAML file < environment < flags, validated by the schema. An
// invalid configuration is rejected as a whole, with every problem and its location.

import { dirname, resolve } from "node:path";
import { fail, ok, type Result, reasonOf } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import {
  isHomePath,
  isKeyLike,
  type NodeConfig,
  NodeConfigSchema,
} from "@timecoin/runtime/daemon/config";
import { explainIssues, sourceOf } from "@timecoin/runtime/daemon/config-explain";
import {
  type ConfigLayer,
  mergeTrees,
  type Tree,
  textLayer,
  treeOf,
  valueAt,
} from "@timecoin/runtime/daemon/config-layer";
import { CONFIG_LEAVES, type ConfigLeaf } from "@timecoin/runtime/daemon/config-leaves";
import { renameAliases } from "./aliases.ts";
import { CONFIG_FILE_VARIABLE, environmentLayer } from "./environment-layer.ts";
import { MAX_CONFIG_FILE_BYTES, yamlLayer } from "./yaml-layer.ts";

export type ConfigErrorCode = "CONFIG_INVALID" | "CONFIG_UNREADABLE";

export interface ConfigRequest {
  /** Path of the YAML file. Defaults to TIMECOIN_CONFIG, or no file. */
  readonly file?: string | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Texts by leaf, from configFlags. */
  readonly flags?: ReadonlyMap<ConfigLeaf, string>;
  /** Base directory of relative paths in variables, flags and `file` itself. */
  readonly directory: string;
}

export interface LoadedConfig {
  readonly config: NodeConfig;
  /** Where each leaf that is not a default was written, by dotted path. */
  readonly sources: ReadonlyMap<string, string>;
  /** One line for each deprecated key that was used. */
  readonly warnings: readonly string[];
}

function readLayer(file: string, directory: string): Result<ConfigLayer, ConfigErrorCode> {
  const path = resolve(directory, file);
  let text: string;
  try {
    text = decodeText(readPlainFile(path, MAX_CONFIG_FILE_BYTES));
  } catch (cause) {
    return fail("CONFIG_UNREADABLE", `${path}: ${reasonOf(cause)}`);
  }
  return yamlLayer(text, path, dirname(path));
}

/** Makes the paths of one layer absolute, so that the layers can be merged. */
function resolvePaths(layer: ConfigLayer): Tree {
  let values = layer.values;
  for (const { path } of CONFIG_LEAVES.filter(({ isPath }) => isPath)) {
    const value = valueAt(values, path.split("."));
    // Leave invalid values unresolved, so that the schema still rejects them and no path reveals a
    // key.
    if (typeof value !== "string" || value === "" || isKeyLike(value) || isHomePath(value))
      continue;
    values = mergeTrees(values, treeOf(path, resolve(layer.directory, value)));
  }
  return values;
}

/** The effective configuration, or all of its problems, one per line. */
export function loadConfig(request: ConfigRequest): Result<LoadedConfig, ConfigErrorCode> {
  const { env, directory } = request;
  const written: ConfigLayer[] = [];
  const file = request.file ?? (env[CONFIG_FILE_VARIABLE] || undefined);
  if (file !== undefined) {
    const layer = readLayer(file, directory);
    if (!layer.ok) return layer;
    written.push(layer.value);
  }
  const environment = environmentLayer(env, directory);
  if (!environment.ok) return environment;
  const flags = textLayer(request.flags ?? new Map(), directory, ({ flag }) => `flag ${flag}`);
  const layers = [...written, environment.value, flags].map(renameAliases);

  const values = layers.map(resolvePaths).reduce(mergeTrees, {});
  const parsed = NodeConfigSchema.safeParse(values);
  if (!parsed.success) {
    const lines = explainIssues(parsed.error.issues, values, layers);
    return fail("CONFIG_INVALID", lines.join("\n"));
  }
  const sources = new Map<string, string>();
  for (const { path } of CONFIG_LEAVES) {
    const source = sourceOf(layers, path.split("."));
    if (source !== undefined) sources.set(path, source);
  }
  return ok({ config: parsed.data, sources, warnings: layers.flatMap(({ warnings }) => warnings) });
}
