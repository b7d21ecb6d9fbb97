/**
 * TimeCoinNode: the status of one member, kept separately so that the network's status stays small with 100 members.
 * Only the operator writes it, and recreates it if it is deleted.
 */

import { z } from "zod";
import { ConditionsSchema } from "./condition.ts";
import { conditionsHelp, NODE_CONDITIONS } from "./conditions.ts";
import { readStatus } from "./read-status.ts";
import { DiskStatusSchema } from "./storage-spec.ts";

export const NODE_KIND = "TimeCoinNode";

export const NodeSpecSchema = z.object({
  networkRef: z
    .object({ name: z.string().max(24).describe("Name of the network") })
    .describe("The network, in the same namespace"),
  member: z.string().max(32).describe("Name of the member within the network, e.g. val-0"),
  role: z.enum(["Validator", "FullNode"]).describe("Role of the member"),
});

export const NodeStatusSchema = z.object({
  observedGeneration: z
    .int()
    .min(0)
    .optional()
    .describe("Generation of the spec that this status reflects"),
  publicKey: z.string().max(64).optional().describe("Public validator key. Full nodes have none"),
  keySecret: z.string().max(253).optional().describe("The Secret with the member's keys"),
  signer: z.string().max(600).optional().describe("ID@HOST:PORT of the signer that its pod uses"),
  vaultKey: z
    .string()
    .max(200)
    .optional()
    .describe("Name of the transit key, if the validator key is in Vault"),
  nodeID: z
    .string()
    .max(40)
    .optional()
    .describe("Node id, which identifies the member to its peers"),
  claimUID: z
    .string()
    .max(64)
    .optional()
    .describe("UID of the claim with the chain data and the sign state"),
  podUID: z.string().max(64).optional().describe("UID of the pod"),
  image: z.string().max(400).optional().describe("Image of the running pod"),
  disk: DiskStatusSchema.optional().describe(
    "The member's volume. Updated hourly, and sooner after a larger change",
  ),
  conditions: ConditionsSchema.optional().describe(conditionsHelp(NODE_CONDITIONS)),
});

export type NodeRole = z.output<typeof NodeSpecSchema>["role"];
export type NodeStatus = z.output<typeof NodeStatusSchema>;

const NodeObjectSchema = z.object({
  metadata: z.object({ name: z.string(), generation: z.int().default(1) }),
  status: z.unknown().optional(),
});

/** Unreadable parts count as absent. */
export function parseNode(object: unknown): {
  readonly generation: number;
  readonly status: NodeStatus;
} {
  const parsed = NodeObjectSchema.safeParse(object);
  if (!parsed.success) return { generation: 1, status: {} };
  const { status } = readStatus(NodeStatusSchema, NODE_CONDITIONS, parsed.data.status);
  return { generation: parsed.data.metadata.generation, status };
}
