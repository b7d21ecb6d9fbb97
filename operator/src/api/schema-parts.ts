/**
 * Building blocks of the custom resource schemas. Rules are CEL, evaluated by the API server. Each has a message,
 * because a bare pattern would be shown to the user as a regular expression.
 */
import {
  DURATION_EXAMPLES,
  DURATION_PATTERN,
  MAX_DURATION_LENGTH,
} from "@timecoin/runtime/pure/duration";
import { z } from "zod";
import { QUANTITY_PATTERN } from "./quantity.ts";

export interface Rule {
  readonly rule: string;
  readonly message: string;
  readonly fieldPath?: string;
}

export const rules = (...list: readonly Rule[]) => ({ "x-kubernetes-validations": list });

/** A rule that makes a field immutable, including whether it is set. */
export const unchanged =
  (message: string) =>
  (field: string): Rule => ({
    rule: `has(self.${field}) == has(oldSelf.${field}) && (!has(self.${field}) || self.${field} == oldSelf.${field})`,
    message,
    fieldPath: `.${field}`,
  });

const listMapBy = (key: string) => ({
  "x-kubernetes-list-type": "map",
  "x-kubernetes-list-map-keys": [key],
});
export const mapByName = listMapBy("name");
export const mapByTopologyKey = listMapBy("topologyKey");
export const atomic = { "x-kubernetes-list-type": "atomic" };

export const dateTime = z.string().max(40).meta({ format: "date-time" });

/** A string that matches `pattern`. `message` describes the format with an example; `more` are further rules. */
export function text(
  maxLength: number,
  pattern: RegExp,
  message: string,
  ...more: readonly Rule[]
) {
  const rule = `self.matches(r'${pattern.source}')`;
  return z
    .string()
    .max(maxLength)
    .refine((value) => pattern.test(value), message)
    .meta(rules({ rule, message }, ...more));
}

/** CEL: parses the duration in a field. CEL's parser accepts no spaces. */
export const celDuration = (field: string) => `duration(${field}.replace(' ', ''))`;

const durationBounds = (minimum: string, maximum: string): Rule => ({
  rule: `!self.matches(r'${DURATION_PATTERN.source}') || (${celDuration("self")} >= duration('${minimum}') && ${celDuration("self")} <= duration('${maximum}'))`,
  message: `must be between ${minimum} and ${maximum}`,
});

export const duration = (minimum: string, maximum: string) =>
  text(
    MAX_DURATION_LENGTH,
    DURATION_PATTERN,
    `must be a duration such as ${DURATION_EXAMPLES}`,
    durationBounds(minimum, maximum),
  );

const DAYS_PATTERN = /^[1-9][0-9]{0,3}d$/;

/** A duration, or a number of days such as 30d. CEL's durations have no unit for days, so those are checked apart. */
export const daysOrDuration = (minimum: string, maximumDays: number) =>
  text(
    MAX_DURATION_LENGTH,
    new RegExp(`${DAYS_PATTERN.source}|${DURATION_PATTERN.source}`),
    "must be a number of days such as 30d, or a duration such as 12h",
    durationBounds(minimum, `${24 * maximumDays}h`),
    {
      rule: `!self.matches(r'${DAYS_PATTERN.source}') || int(self.replace('d', '')) <= ${maximumDays}`,
      message: `must be at most ${maximumDays}d`,
    },
  );

const MAX_QUANTITY = 24;

const quantityWith = (keywords: object) =>
  z
    .union([z.int(), z.string().max(MAX_QUANTITY)])
    .transform(String)
    .refine((value) => QUANTITY_PATTERN.test(value), "must be a quantity")
    .meta({ "x-kubernetes-int-or-string": true, maxLength: MAX_QUANTITY, ...keywords });

/**
 * A quantity in any form that Kubernetes accepts, quoted or not; it is parsed to a string. Only the API server enforces
 * `minimum`, so that an object stored before the minimum was raised is still readable.
 */
export function quantity(example: string, minimum = "0") {
  const rule = `isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('${minimum}')) >= 0`;
  const bound = minimum === "0" ? "" : ` of at least ${minimum}`;
  return quantityWith(rules({ rule, message: `must be a quantity${bound}, e.g. ${example}` }));
}

/**
 * A quantity inside a list, where it can have no CEL rule. Kubernetes before 1.34 estimates the cost of a rule on an
 * int-or-string as if the value were 3 MB long, multiplies it by the list's length, and refuses the CRD. So the API
 * server checks the form only, and the operator checks the bounds (plan/validation/spec-checks.ts).
 */
export const listedQuantity = () => quantityWith({ pattern: QUANTITY_PATTERN.source, minimum: 0 });

/** CEL: quantity `a` <= quantity `b`. Also true if one of them is not a quantity, which another rule reports. */
export const notAbove = (a: string, b: string) =>
  `!isQuantity(string(${a})) || !isQuantity(string(${b})) || quantity(string(${a})).compareTo(quantity(string(${b}))) <= 0`;

/** An experiment or a task as the API server returns it. Its spec and its status are parsed afterwards. */
export const StoredObjectSchema = z.object({
  metadata: z.object({
    name: z.string(),
    namespace: z.string(),
    uid: z.string(),
    generation: z.int(),
    creationTimestamp: z.string(),
    deletionTimestamp: z.string().optional(),
  }),
  spec: z.unknown(),
  status: z.looseObject({}).default({}),
});
