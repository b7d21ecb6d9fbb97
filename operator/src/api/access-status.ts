/** What the status reports of access to RPC (docs/guides/kubernetes/public-rpc.md). No condition depends on it. */
import { z } from "zod";

const ROUTE_REASONS = ["Accepted", "Pending", "NotAccepted", "NoGatewayAPI", "Refused"] as const;
export type RouteReason = (typeof ROUTE_REASONS)[number];

export const MAX_ACCESS_MESSAGE = 1024;

export const RouteStatusSchema = z
  .object({
    ready: z.boolean().describe("Whether every Gateway has accepted the route"),
    reason: z
      .string()
      .max(64)
      .describe(`Its state: ${ROUTE_REASONS.join(", ")}`),
    message: z.string().max(MAX_ACCESS_MESSAGE).describe("Its state for people, and the next step"),
  })
  .optional()
  .describe("The HTTPRoute, if spec.expose.rpc.httpRoute is set. No condition depends on it");

export type RouteStatus = NonNullable<z.output<typeof RouteStatusSchema>>;

export const SharedAddressSchema = z
  .string()
  .max(MAX_ACCESS_MESSAGE)
  .optional()
  .describe(
    "Set for ten minutes after a member has limited an address that many RPC clients may share. It says what to set",
  );
