// Renames the deprecated keys of one layer, so that an alias keeps that layer's precedence. If a
// layer has both keys, the current one wins.

import {
  type ConfigLayer,
  mergeTrees,
  type Tree,
  treeOf,
  valueAt,
} from "@timecoin/runtime/daemon/config-layer";
import { CONFIG_LEAVES } from "@timecoin/runtime/daemon/config-leaves";

export interface RenamedLayer extends ConfigLayer {
  /** One line for each deprecated key in it. */
  readonly warnings: readonly string[];
}

function without(tree: Tree, [head = "", ...rest]: readonly string[]): Tree {
  const { [head]: inner, ...others } = tree;
  return rest.length === 0 ? others : { ...others, [head]: without(inner as Tree, rest) };
}

function renamed(layer: RenamedLayer, alias: string, key: string): RenamedLayer {
  const aliasPath = alias.split(".");
  const value = valueAt(layer.values, aliasPath);
  if (value === undefined) return layer;
  const place = layer.locate(aliasPath);
  const isIgnored = valueAt(layer.values, key.split(".")) !== undefined;
  const advice = isIgnored ? `it is ignored, because ${key} is set` : `use ${key}`;
  return {
    directory: layer.directory,
    values: mergeTrees(treeOf(key, value), without(layer.values, aliasPath)),
    locate: (path) => layer.locate(path) ?? (path.join(".") === key ? place : undefined),
    warnings: [...layer.warnings, `${alias} (${place}) is deprecated: ${advice}`],
  };
}

export const renameAliases = (layer: ConfigLayer): RenamedLayer =>
  CONFIG_LEAVES.reduce<RenamedLayer>(
    (before, { path, aliasOf }) =>
      aliasOf === undefined ? before : renamed(before, path, aliasOf),
    { ...layer, warnings: [] },
  );
