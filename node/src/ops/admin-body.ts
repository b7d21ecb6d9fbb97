// Validates the body of an admin request against a schema.

import type { Request } from "express";
import type { z } from "zod";
import { CodedError, faultsOf } from "../types/errors.ts";

/** @throws CodedError ADMIN_REQUEST if the body does not match. */
export function bodyOf<T>(request: Request, schema: z.ZodType<T>): T {
  const parsed = schema.safeParse(request.body ?? {});
  if (parsed.success) return parsed.data;
  throw new CodedError("ADMIN_REQUEST", faultsOf(parsed.error));
}
