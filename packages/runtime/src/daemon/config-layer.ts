// One layer of configuration: a tree of values, and where each was set. Layers are merged in order
// (file < environment < flags): objects are merged, and everything else is replaced.

import { settingInMs } from "../pure/duration.ts";
import { CONFIG_LEAVES, type ConfigLeaf } from "./config-leaves.ts";

export type Path = readonly PropertyKey[];
export type Tree = { [key: string]: unknown };

export interface ConfigLayer {
  readonly values: Tree;
  /** Base directory of the layer's relative paths. */
  readonly directory: string;
  /** Where the value at `path` was set, or undefined if this layer does not set it. */
  locate(path: Path): string | undefined;
}

const isTree = (value: unknown): value is Tree =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** The value at `path`, or undefined. */
export function valueAt(values: unknown, path: Path): unknown {
  let value = values;
  for (const key of path) {
    if (Array.isArray(value)) value = (value as readonly unknown[])[Number(key)];
    else if (isTree(value) && Object.hasOwn(value, key)) value = value[String(key)];
    else return undefined;
  }
  return value;
}

/** A tree of one value, at a dotted path. */
export const treeOf = (path: string, value: unknown): Tree =>
  path.split(".").reduceRight((inner, key) => ({ [key]: inner }), value) as Tree;

/** Merges `over` into a copy of `base`. `__proto__` is treated as an ordinary key. */
export function mergeTrees(base: Tree, over: Tree): Tree {
  const merged = Object.assign(Object.create(null) as Tree, base);
  for (const [key, value] of Object.entries(over)) {
    const below = merged[key];
    merged[key] = isTree(value) ? mergeTrees(isTree(below) ? below : {}, value) : value;
  }
  return merged;
}

const BOOLEANS = new Map([
  ...["true", "1", "yes", "on"].map((word) => [word, true] as const),
  ...["false", "0", "no", "off"].map((word) => [word, false] as const),
]);

/** Parses text as the leaf's kind. Text that does not parse, and paths, are returned unchanged. */
function valueOfText(leaf: ConfigLeaf, typed: string): unknown {
  if (leaf.isPath) return typed;
  const text = typed.trim();
  switch (leaf.kind) {
    case "integer":
    case "number":
      return /^-?\d{1,15}(\.\d{1,15})?$/.test(text) ? Number(text) : settingInMs(leaf.path, text);
    case "boolean":
      return BOOLEANS.get(text.toLowerCase()) ?? text;
    case "list":
      return text === "" ? [] : text.split(",").map((item) => item.trim());
    case "string":
    default:
      return leaf.choices.find((choice) => choice.toLowerCase() === text.toLowerCase()) ?? text;
  }
}

/** Parses a file's string values the same way as variables and flags. */
export function withTextsRead(values: Tree): Tree {
  return CONFIG_LEAVES.reduce((tree, leaf) => {
    const value = valueAt(values, leaf.path.split("."));
    if (typeof value !== "string") return tree;
    return mergeTrees(tree, treeOf(leaf.path, valueOfText(leaf, value)));
  }, values);
}

/** A layer of texts by leaf; `label` names the source of a leaf. */
export function textLayer(
  texts: ReadonlyMap<ConfigLeaf, string>,
  directory: string,
  label: (leaf: ConfigLeaf) => string,
): ConfigLayer {
  let values: Tree = {};
  const labels = new Map<string, string>();
  for (const [leaf, text] of texts) {
    values = mergeTrees(values, treeOf(leaf.path, valueOfText(leaf, text)));
    labels.set(leaf.path, label(leaf));
  }
  return {
    values,
    directory,
    // A list's element was written where the list was.
    locate: (path) => {
      for (let length = path.length; length > 0; length--) {
        const found = labels.get(path.slice(0, length).join("."));
        if (found !== undefined) return found;
      }
      return undefined;
    },
  };
}
