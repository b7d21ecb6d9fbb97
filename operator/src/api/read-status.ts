/**
 * Reads a stored status, which another operator version, a restore or a person may have written. An unreadable field is
 * dropped and the rest is kept. Conditions of other controllers are ignored.
 */
import { faultsOf } from "@timecoin/protocol/types/errors";
import { z } from "zod";

const Fields = z.record(z.string(), z.unknown()).catch({});
const Conditions = z.array(z.looseObject({ type: z.string() }));

/** `faults` names the dropped fields, or is "". Every field of `schema` must be optional. */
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
