// Lists the fields of a JSON value or of a JSON Schema, with their types. Pure.

/** One line of a snapshot: a path such as "json time-cli send.txid", and a JSON type, an HTTP status or an exit code. */
export type Entry = readonly [name: string, value: string];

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
}

const alternativesOf = (schema: JsonSchema): readonly JsonSchema[] => [
  schema,
  ...(schema.anyOf ?? schema.oneOf ?? []).flatMap(alternativesOf),
];

export function* schemaEntries(
  name: string,
  schema: JsonSchema,
  isRequired = true,
): Generator<Entry> {
  const alternatives = alternativesOf(schema);
  const types = new Set(alternatives.flatMap(({ type }) => type ?? []));
  const type = [...types].toSorted().join(" or ") || "any";
  yield [name, isRequired ? type : `${type}, optional`];
  for (const one of alternatives) {
    for (const value of one.enum ?? (one.const === undefined ? [] : [one.const]))
      yield [name, JSON.stringify(value)];
    for (const [key, child] of Object.entries(one.properties ?? {}))
      yield* schemaEntries(`${name}.${key}`, child, one.required?.includes(key) === true);
    if (one.items !== undefined) yield* schemaEntries(`${name}[]`, one.items);
    if (typeof one.additionalProperties === "object")
      yield* schemaEntries(`${name}.*`, one.additionalProperties);
  }
}

/** The shape of a value that a program returned, down to `depth` levels of fields. */
export function* valueEntries(
  name: string,
  value: unknown,
  depth = Number.POSITIVE_INFINITY,
): Generator<Entry> {
  if (Array.isArray(value)) {
    yield [name, "array"];
    // Whether a list of scalars is empty differs from run to run.
    for (const item of value as readonly unknown[])
      if (typeof item === "object") yield* valueEntries(`${name}[]`, item, depth);
    return;
  }
  yield [name, value === null ? "null" : typeof value];
  if (typeof value !== "object" || value === null || depth === 0) return;
  for (const [key, field] of Object.entries(value))
    yield* valueEntries(`${name}.${key}`, field, depth - 1);
}
