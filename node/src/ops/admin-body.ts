// Parses the JSON body of an admin request with a schema.

import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import { parseJson } from "@timecoin/sdk/client/http-request";
import type { Request } from "express";
import type { z } from "zod";

/** @throws CodedError ADMIN_REQUEST if the body does not match. */
export function bodyOf<T>(request: Request, schema: z.ZodType<T>): T {
  const text = new TextDecoder().decode(request.body as Buffer | undefined);
  const body = text === "" ? {} : parseJson(text);
  if (body === undefined) throw new CodedError("ADMIN_REQUEST", "the body is not JSON");
  const parsed = schema.safeParse(body);
  if (parsed.success) return parsed.data;
  throw new CodedError("ADMIN_REQUEST", faultsOf(parsed.error));
}
