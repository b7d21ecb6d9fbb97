// Requires exactly one of some fields, both in zod and as a CEL rule for the API server. Pure.

import type * as z from "zod";

export function exactlyOne<Schema extends z.ZodType<Record<string, unknown>>>(
  names: readonly string[],
  schema: Schema,
): Schema {
  const message = `needs exactly one of ${names.join(", ")}`;
  const rule = `${names.map((name) => `(has(self.${name}) ? 1 : 0)`).join(" + ")} == 1`;
  return schema
    .refine((value) => names.filter((name) => value[name] !== undefined).length === 1, message)
    .meta({ "x-kubernetes-validations": [{ rule, message }] });
}
