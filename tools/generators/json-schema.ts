// Turns a zod schema into fields with type, bounds, default and meaning.

import { z } from "zod";
import type { Field } from "./field-entries.ts";
import { code, sentence } from "./markdown.ts";

interface SchemaNode {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly required?: readonly string[];
  readonly items?: SchemaNode;
  readonly anyOf?: readonly SchemaNode[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly pattern?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
}

/** Selects which side of defaults and transforms is shown. */
type Side = "input" | "output";

function typeOf(node: SchemaNode): string {
  if (node.const !== undefined) return JSON.stringify(node.const);
  if (node.enum !== undefined) return node.enum.map((one) => JSON.stringify(one)).join(" or ");
  if (node.anyOf !== undefined) return [...new Set(node.anyOf.map(typeOf))].join(" or ");
  if (node.type === "array")
    return `list of ${node.items === undefined ? "any" : typeOf(node.items)}`;
  if (node.pattern === "^[0-9a-f]{64}$") return "hash";
  const isSafeBound = node.maximum === undefined || node.maximum === Number.MAX_SAFE_INTEGER;
  const range = isSafeBound ? "" : ` ${node.minimum ?? 0} to ${node.maximum}`;
  return `${[node.type ?? "any"].flat().join(" or ")}${range}`;
}

/** The objects that a value can be, or can have as its items. */
const objectsIn = (node: SchemaNode): SchemaNode[] =>
  node.properties === undefined
    ? (node.items === undefined ? (node.anyOf ?? []) : [node.items]).flatMap(objectsIn)
    : [node];

const isList = (node: SchemaNode): boolean =>
  node.type === "array" || (node.anyOf?.some(isList) ?? false);

/** A list or a union may have its description on its parts. */
function meaningOf({ description, items, anyOf = [] }: SchemaNode): string {
  if (description !== undefined) return description;
  if (items !== undefined) return meaningOf(items);
  const options = anyOf.filter(({ type }) => type !== "null");
  return options
    .filter((one) => meaningOf(one) !== "")
    .map((one) => (options.length === 1 ? meaningOf(one) : `As ${typeOf(one)}: ${meaningOf(one)}`))
    .join(". ");
}

function presenceOf(node: SchemaNode, isRequired: boolean, side: Side): string {
  if (node.default !== undefined) return `default ${code(JSON.stringify(node.default))}`;
  if (!isRequired) return "optional";
  return side === "input" ? "**required**" : "";
}

function fieldOf(name: string, node: SchemaNode, presence: string, side: Side): Field {
  const all = objectsIn(node).flatMap(({ properties = {}, required = [] }) =>
    Object.entries(properties).map(([key, child]) =>
      fieldOf(key, child, presenceOf(child, required.includes(key), side), side),
    ),
  );
  return {
    name,
    isList: isList(node),
    facts: [typeOf(node), presence],
    lines: [sentence(meaningOf(node))],
    subfields: all.filter((one, i) => all.findIndex((other) => other.name === one.name) === i),
  };
}

export function schemaField(name: string, schema: z.ZodType, side: Side): Field {
  const node = z.toJSONSchema(schema, { io: side, unrepresentable: "any" }) as SchemaNode;
  return fieldOf(name, node, "", side);
}
