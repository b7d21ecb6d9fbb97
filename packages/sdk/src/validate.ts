// Schemas for the modules that a payment needs. Those use zod/mini, which is a third of zod in a page's bundle
// (pay.test.ts). Either kind of schema may contain the other.

import { en } from "zod/locales";
import * as z from "zod/mini";

export type Schema<T = unknown> = z.core.$ZodType<T>;

const IN_ENGLISH = { error: en().localeError };

/** Like `schema.safeParse`, with which zod/mini describes every issue as "Invalid input". */
export const validate = <T>(schema: Schema<T>, value: unknown): z.util.SafeParseResult<T> =>
  z.safeParse(schema, value, IN_ENGLISH);

/** An invalid value counts as absent. z.catch() would do that too, but adds 9 kB to a bundle. */
export const orAbsent = <T>(schema: Schema<T>) =>
  z.optional(z.transform((value: unknown) => z.safeParse(schema, value).data));

export const HashText = z.string().check(z.regex(/^[0-9a-f]{64}$/));

export const WholeNumber = z.int().check(z.gte(0));
