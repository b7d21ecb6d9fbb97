// Validates the body of an admin request against a schema.

import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import type { Request } from "express";
import type { z } from "zod";

/** @throws CodedError ADMIN_REQUEST if the body does not match. */
export function bodyOf<T>(request: Request, schema: z.ZodType<T>): T {
  const parsed = schema.safeParse(request.body ?? {});
  if (parsed.success) return parsed.data;
  throw new CodedError("ADMIN_REQUEST", faultsOf(parsed.error));
}
