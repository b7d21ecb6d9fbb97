/**
 * Reads a stored status, to which others may have written: another version of the operator, a restore, a person. A field
 * that cannot be read costs only that field. Conditions of other controllers are not looked at.
 */
import { faultsOf } from "@timecoin/protocol/types/errors";
import { z } from "zod";

const Fields = z.record(z.string(), z.unknown()).catch({});
const Conditions = z.array(z.looseObject({ type: z.string() }));

/** `faults` names the fields that were left out; "" for none. Every field of `schema` must be optional. */
export function readStatus<Status>(
  schema: z.ZodType<Status>,
  ownConditions: object,
  stored: unknown,
): { readonly status: Status; readonly faults: string } {
  const all = Fields.parse(stored);
  const conditions = Conditions.safeParse(all["conditions"]).data?.filter(({ type }) =>
    Object.hasOwn(ownConditions, type),
  );
  const fields = conditions === undefined ? all : { ...all, conditions };
  const parsed = schema.safeParse(fields);
  if (parsed.success) return { status: parsed.data, faults: "" };
  const bad = new Set(parsed.error.issues.map(({ path }) => path[0]));
  const readable = Object.entries(fields).filter(([name]) => !bad.has(name));
  const issues = parsed.error.issues.map((issue) => ({
    ...issue,
    path: ["status", ...issue.path],
  }));
  return { status: schema.parse(Object.fromEntries(readable)), faults: faultsOf({ issues }) };
}
