// The leaves of the configuration schema, each with its path, environment variable, flag, kind and
// description. They are derived from the schema, so variables, flags and the reference page cannot
// drift from it.

import * as z from "zod";
import { NodeConfigSchema } from "./config.ts";

type LeafKind = "string" | "integer" | "number" | "boolean" | "list";

export interface ConfigLeaf {
  /** Dotted, e.g. `rpc.maxBodyBytes`. */
  readonly path: string;
  /** E.g. `TIMECOIN_RPC_MAX_BODY_BYTES`. */
  readonly variable: string;
  /** E.g. `--rpc-max-body-bytes`; the schema may name a shorter one. */
  readonly flag: string;
  /** Whether `--help` lists the flag. The others appear only on the reference page. */
  readonly inHelp: boolean;
  readonly kind: LeafKind;
  readonly description: string;
  readonly required: boolean;
  /** The default; undefined if there is none or it depends on the profile. */
  readonly fallback: unknown;
  /** Allowed values or range, for display; empty if any value of the kind is allowed. */
  readonly bounds: string;
  /** The values of an enum; otherwise empty. */
  readonly choices: readonly string[];
  /** The value names a file or directory. */
  readonly isPath: boolean;
  /** For a deprecated key: the path of the key that it sets. */
  readonly aliasOf?: string;
}

/** Deprecated keys, each with the key that it sets. They are not in the schema: the node renames them. */
const ALIASES: Readonly<Record<string, string>> = { "ops.adminTokenFile": "admin.tokenFile" };

/** The parts of zod's JSON Schema output that are used here. */
interface SchemaNode {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly required?: readonly string[];
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxItems?: number;
  readonly file?: boolean;
  readonly flag?: string;
}

const KINDS: Readonly<Record<string, LeafKind>> = {
  string: "string",
  integer: "integer",
  number: "number",
  boolean: "boolean",
  array: "list",
};

/** `["rpc", "maxBodyBytes"]` with "_" in between, words split: rpc_max_body_bytes. */
const joinWords = (path: readonly string[], separator: string): string =>
  path
    .map((part) => part.replace(/[A-Z]/g, (letter) => separator + letter.toLowerCase()))
    .join(separator);

const namesOf = (path: readonly string[]): Pick<ConfigLeaf, "path" | "variable" | "flag"> => ({
  path: path.join("."),
  variable: `TIMECOIN_${joinWords(path, "_").toUpperCase()}`,
  flag: `--${joinWords(path, "-")}`,
});

function boundsOf(node: SchemaNode): string {
  if (node.enum !== undefined) return node.enum.join(", ");
  if (node.maxItems !== undefined) return `at most ${node.maxItems}`;
  if (node.minimum !== undefined && node.maximum !== undefined) {
    return `${node.minimum} to ${node.maximum}`;
  }
  return "";
}

function* walk(node: SchemaNode, path: readonly string[]): Generator<ConfigLeaf> {
  for (const [name, child] of Object.entries(node.properties ?? {})) {
    const childPath = [...path, name];
    if (child.properties !== undefined) {
      yield* walk(child, childPath);
      continue;
    }
    yield {
      ...namesOf(childPath),
      ...(child.flag === undefined ? {} : { flag: child.flag }),
      inHelp: child.flag !== undefined,
      kind: KINDS[child.type ?? "string"] ?? "string",
      description: child.description ?? "",
      required: node.required?.includes(name) ?? false,
      fallback: child.default,
      bounds: boundsOf(child),
      choices: child.enum ?? [],
      isPath: child.file === true,
    };
  }
}

const SCHEMA_LEAVES = [
  ...walk(z.toJSONSchema(NodeConfigSchema, { io: "input" }) as SchemaNode, []),
];

const aliasesOf = (leaf: ConfigLeaf): ConfigLeaf[] =>
  Object.keys(ALIASES)
    .filter((alias) => ALIASES[alias] === leaf.path)
    .map((alias) => ({
      ...leaf,
      ...namesOf(alias.split(".")),
      inHelp: false,
      description: `Deprecated: use ${leaf.path}, which it sets`,
      aliasOf: leaf.path,
    }));

/** All leaves in the schema's order, then the deprecated ones. */
export const CONFIG_LEAVES: readonly ConfigLeaf[] = [
  ...SCHEMA_LEAVES,
  ...SCHEMA_LEAVES.flatMap(aliasesOf),
];

/** The leaf of a dotted path. */
export const leafAt = (path: string): ConfigLeaf | undefined =>
  CONFIG_LEAVES.find((leaf) => leaf.path === path);
