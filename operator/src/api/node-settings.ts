/**
 * Reads `template.settings` with the node's own schema and messages. Keys may be nested as in the node's file, or
 * dotted as in its reference. The result has only keys that setting-owners.ts allows, in the schema's order and types,
 * so the spelling of a setting never restarts a member.
 */
import { shortened } from "@timecoin/protocol/types/user-text";
import { NodeConfigSchema } from "@timecoin/runtime/daemon/config";
import { explainIssues, sourceOf } from "@timecoin/runtime/daemon/config-explain";
import {
  type ConfigLayer,
  mergeTrees,
  type Tree,
  treeOf,
  valueAt,
  withTextsRead,
} from "@timecoin/runtime/daemon/config-layer";
import { CONFIG_LEAVES, leafAt } from "@timecoin/runtime/daemon/config-leaves";
import { LRUCache } from "lru-cache";
import { SETTING_OWNERS } from "./setting-owners.ts";

/** The settings of one template, and the path of that field. */
export interface WrittenSettings {
  readonly path: string;
  readonly value: Readonly<Record<string, unknown>>;
}

/** With a fault, `values` is empty. */
export interface Settings {
  readonly values: Tree;
  readonly fault?: string;
}

export const GRACE_PERIOD_SECONDS = 30;

/** Keys of which a member cannot take every value that a node can. */
export const NARROWER = [
  {
    key: "shutdownTimeoutMs",
    min: 1,
    max: (GRACE_PERIOD_SECONDS - 5) * 1_000,
    because: `the kubelet kills a member after ${GRACE_PERIOD_SECONDS} s`,
  },
  {
    key: "store.snapshotEveryBlocks",
    min: 1,
    max: 1_000,
    because: "new members start from a snapshot, and members that prune keep three",
  },
  {
    key: "consensus.maxTimeoutMs",
    min: 100,
    max: 600_000,
    because: "a chain halts if its timeouts cannot grow to the time that a block takes",
  },
  {
    key: "rpc.maxBatch",
    min: 10,
    max: 1_000,
    because: "the load generator sends batches of 10 calls",
  },
];

/** The keys without a default. The operator sets them. */
const REQUIRED = { dataDir: "/data", genesisFile: "/genesis", keys: { nodeKeyFile: "/key" } };

type Entry = readonly [key: string, value: unknown];

/** A reconcile reads the same settings about ten times. The key is their JSON, and the bound is on its length. */
const known = new LRUCache<string, Settings>({
  maxSize: 100_000,
  sizeCalculation: (_, key) => key.length,
});

/** Later templates override earlier ones, key by key. */
export function readSettings(templates: readonly WrittenSettings[]): Settings {
  const key = JSON.stringify(templates);
  const settings = known.get(key) ?? parseSettings(templates);
  known.set(key, settings);
  return settings;
}

function parseSettings(templates: readonly WrittenSettings[]): Settings {
  const written = templates.map(({ path, value }) => ({ path, entries: entriesOf(value, "") }));
  if (written.every(({ entries }) => entries.length === 0)) return { values: {} };
  const [refusal] = written.flatMap(({ path, entries }) => refusalsOf(path, entries));
  if (refusal !== undefined) return { values: {}, fault: refusal };
  const layers = written.map(({ path, entries }) => layerOf(path, entries));
  const given = layers.map(({ values }) => values).reduce(mergeTrees, {});
  const whole = mergeTrees(REQUIRED, given);
  const parsed = NodeConfigSchema.safeParse(whole);
  const where = templates.at(-1)?.path;
  if (!parsed.success) {
    const lines = explainIssues(parsed.error.issues, whole, layers);
    const located = lines.map((line) => (line.includes(" (spec.") ? line : `${where}: ${line}`));
    return { values: {}, fault: located.join("; ") };
  }
  for (const { key, min, max, because } of NARROWER) {
    const value = Number(valueAt(given, key.split(".")) ?? min);
    if (value >= min && value <= max) continue;
    const source = sourceOf(layers, key.split("."));
    const fault = `${key} (${source}): must be ${min} to ${max}, because ${because}`;
    return { values: {}, fault };
  }
  const values = CONFIG_LEAVES.map(({ path }) => path)
    .filter((key) => valueAt(given, key.split(".")) !== undefined)
    .map((key) => treeOf(key, valueAt(parsed.data, key.split("."))))
    .reduce(mergeTrees, {});
  return { values };
}

const isSection = (key: string): boolean =>
  CONFIG_LEAVES.some(({ path }) => path.startsWith(`${key}.`));

/** A null is an unset key, as in the values of a chart. */
function entriesOf(values: object, prefix: string): readonly Entry[] {
  return Object.entries(values).flatMap(([name, value]: [string, unknown]): readonly Entry[] => {
    const key = `${prefix}${name}`;
    if (value === null || value === undefined) return [];
    const isTree = typeof value === "object" && !Array.isArray(value);
    return isTree && isSection(key) ? entriesOf(value, `${key}.`) : [[key, value]];
  });
}

/** What the node's schema would accept or overlook. */
function refusalsOf(path: string, entries: readonly Entry[]): readonly string[] {
  return entries.flatMap(([key], index) => {
    const why =
      entries.findIndex(([other]) => other === key) < index ? "is set twice" : whyRefused(key);
    return why === undefined ? [] : [`${shortened(key, MAX_KEY_LENGTH)} (${path}): ${why}`];
  });
}

const MAX_KEY_LENGTH = 120;

function whyRefused(key: string): string | undefined {
  if (Object.hasOwn(SETTING_OWNERS, key)) return SETTING_OWNERS[key];
  if (leafAt(key) !== undefined) return "cannot be set in a network";
  if (isSection(key)) return "is a section, and needs keys below it";
  // Other unknown keys are left to the schema, which suggests the key that was meant.
  const parts = key.split(".");
  const isPlain = parts.length <= 2 && parts.every((part) => /^[A-Za-z]/.test(part));
  return isPlain && leafAt(parts[0] ?? "") === undefined ? undefined : "unknown key";
}

function layerOf(path: string, entries: readonly Entry[]): ConfigLayer {
  const trees = entries.map(([key, value]) => treeOf(key, value));
  const values = withTextsRead(trees.reduce(mergeTrees, {}));
  const locate: ConfigLayer["locate"] = (at) =>
    valueAt(values, at) === undefined ? undefined : path;
  return { values, directory: "", locate };
}
