// Entries of the surface from a JSON Schema, from a JSON value, and from a program's metrics. Pure.

import { isDeepStrictEqual } from "node:util";
import type { NamedEntry } from "./surface.ts";

export interface JsonSchema {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly required?: readonly string[];
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly "x-kubernetes-int-or-string"?: boolean;
  readonly "x-kubernetes-list-type"?: string;
}

/** Whether users write the value or read it. */
export type Direction = "input" | "output";

const alternativesOf = (schema: JsonSchema): readonly JsonSchema[] => [
  schema,
  ...(schema.anyOf ?? schema.oneOf ?? []).flatMap(alternativesOf),
];

function typesOf(schema: JsonSchema): readonly string[] {
  if (schema["x-kubernetes-int-or-string"] === true) return ["integer", "string"];
  const merging = schema["x-kubernetes-list-type"] ?? "atomic";
  return merging === "atomic" ? [schema.type ?? []].flat() : [`array (${merging})`];
}

const isObject = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** The default of an object without what only repeats the defaults of its fields, which have entries of their own. */
function ownDefault({ default: value, properties = {} }: JsonSchema): unknown {
  if (!isObject(value)) return value;
  const own = Object.entries(value).filter(
    ([key, field]) => !isDeepStrictEqual(field, properties[key]?.default),
  );
  return Object.fromEntries(own);
}

export const typeText = (types: readonly string[]): string =>
  [...new Set(types)].toSorted().join(" or ") || "any";

export const enumEntry = (name: string, value: unknown): NamedEntry => [
  `${name} = ${String(value)}`,
  {},
];

export function* schemaEntries(
  name: string,
  schema: JsonSchema,
  direction: Direction,
  isRequired?: boolean,
): Generator<NamedEntry> {
  const alternatives = alternativesOf(schema);
  const mustBeGiven = direction === "input" && isRequired === true && schema.default === undefined;
  yield [
    name,
    {
      type: typeText(alternatives.flatMap(typesOf)),
      default: ownDefault(schema),
      required: mustBeGiven || undefined,
      optional: (direction === "output" && isRequired === false) || undefined,
    },
  ];
  for (const one of alternatives) {
    for (const value of one.enum ?? (one.const === undefined ? [] : [one.const]))
      yield enumEntry(name, value);
    for (const [key, child] of Object.entries(one.properties ?? {}))
      yield* schemaEntries(
        `${name}.${key}`,
        child,
        direction,
        one.required?.includes(key) === true,
      );
    if (one.items !== undefined) yield* schemaEntries(`${name}[]`, one.items, direction);
    if (typeof one.additionalProperties === "object")
      yield* schemaEntries(`${name}.*`, one.additionalProperties, direction);
  }
}

/** The shape of a value that a program returned, down to `depth` levels of fields. */
export function* valueEntries(
  name: string,
  value: unknown,
  depth = Number.POSITIVE_INFINITY,
): Generator<NamedEntry> {
  if (Array.isArray(value)) {
    yield [name, { type: "array" }];
    // Whether a list of scalars is empty differs from run to run.
    for (const item of value as readonly unknown[])
      if (typeof item === "object") yield* valueEntries(`${name}[]`, item, depth);
    return;
  }
  yield [name, { type: value === null ? undefined : typeof value }];
  if (typeof value !== "object" || value === null || depth === 0) return;
  for (const [key, field] of Object.entries(value))
    yield* valueEntries(`${name}.${key}`, field, depth - 1);
}

/** The leaves of a document of defaults, such as a chart's values. */
export function* defaultEntries(name: string, value: unknown): Generator<NamedEntry> {
  if (!isObject(value)) yield [name, { default: value }];
  else
    for (const [key, field] of Object.entries(value))
      yield* defaultEntries(`${name}.${key}`, field);
}

/** Their series come and go with the runtime's activity, and prom-client names their labels. */
const RUNTIME_METRIC = /^(nodejs|process)_/;
/** prom-client reads these from /proc, which only Linux has. */
const LINUX_METRIC = /^process_(virtual_memory_bytes|heap_bytes|open_fds|max_fds)$/;

/** Each metric of an exposition with its type, and with the labels of its series. */
export function* metricEntries(program: string, exposition: string): Generator<NamedEntry> {
  for (const [, metric = "", type] of exposition.matchAll(/^# TYPE (\S+) (\w+)$/gm)) {
    if (LINUX_METRIC.test(metric)) continue;
    // Prometheus stores an untyped metric as it stores a gauge.
    yield [`metrics ${program} ${metric}`, { type: type === "untyped" ? "gauge" : type }];
    if (RUNTIME_METRIC.test(metric)) continue;
    const [, labels = ""] =
      new RegExp(`^${metric}(?:_count)?\\{(.*)\\}`, "m").exec(exposition) ?? [];
    for (const [, label] of labels.matchAll(/(\w+)="(?:[^"\\]|\\.)*"/g))
      yield [`metrics ${program} ${metric} label ${label}`, {}];
  }
}
