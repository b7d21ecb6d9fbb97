/**
 * The Kubernetes affinity and label selector types, spelled out so that `kubectl explain` and the API server know every
 * field.
 */
import { z } from "zod";
import { atomic } from "./schema-parts.ts";

const MAX_TERMS = 16;

const values = z
  .array(z.string().max(253))
  .max(64)
  .optional()
  .describe("Values for In, NotIn, Gt and Lt")
  .meta(atomic);

export const LabelRequirement = z.object({
  key: z.string().min(1).max(317).describe("Label key"),
  operator: z
    .enum(["In", "NotIn", "Exists", "DoesNotExist"])
    .describe("How the label is compared with the values"),
  values,
});

const matchLabels = z
  .record(z.string(), z.string().max(63))
  .optional()
  .describe("Labels that must match exactly")
  .meta({ maxProperties: MAX_TERMS });

/** metav1.LabelSelector. An empty one selects everything. */
export const LabelSelector = z.object({
  matchLabels,
  matchExpressions: z
    .array(LabelRequirement)
    .max(MAX_TERMS)
    .optional()
    .describe("Requirements that must all be met")
    .meta(atomic),
});

const NodeRequirement = z.object({
  key: z.string().min(1).max(317).describe("Label key or field name"),
  operator: z
    .enum(["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"])
    .describe("How it is compared with the values"),
  values,
});

const nodeRequirements = (what: string) =>
  z.array(NodeRequirement).max(MAX_TERMS).optional().describe(what).meta(atomic);

const NodeSelectorTerm = z.object({
  matchExpressions: nodeRequirements("Requirements on the node's labels. All must be met"),
  matchFields: nodeRequirements("Requirements on the node's fields. All must be met"),
});

const PodAffinityTerm = z.object({
  topologyKey: z.string().min(1).max(317).describe("Node label that defines the topology domain"),
  labelSelector: LabelSelector.optional().describe("Selects the pods"),
  namespaces: z
    .array(z.string().max(63))
    .max(MAX_TERMS)
    .optional()
    .describe("Namespaces of the pods. Defaults to the network's")
    .meta(atomic),
  namespaceSelector: LabelSelector.optional().describe(
    "Selects the namespaces of the pods by label",
  ),
});

const weight = z.int().min(1).max(100).describe("Weight of the term, from 1 to 100");

/** The shape that podAffinity and podAntiAffinity share. */
const podTerms = (what: string) =>
  z
    .object({
      requiredDuringSchedulingIgnoredDuringExecution: z
        .array(PodAffinityTerm)
        .max(MAX_TERMS)
        .optional()
        .describe("A pod stays Pending unless all of these terms are met")
        .meta(atomic),
      preferredDuringSchedulingIgnoredDuringExecution: z
        .array(
          z.object({
            weight,
            podAffinityTerm: PodAffinityTerm.describe("The pods and the topology domain"),
          }),
        )
        .max(MAX_TERMS)
        .optional()
        .describe("The scheduler prefers nodes that meet these terms")
        .meta(atomic),
    })
    .optional()
    .describe(what);

export const AffinitySchema = z.object({
  nodeAffinity: z
    .object({
      requiredDuringSchedulingIgnoredDuringExecution: z
        .object({
          nodeSelectorTerms: z
            .array(NodeSelectorTerm)
            .min(1)
            .max(MAX_TERMS)
            .describe("At least one term must be met")
            .meta(atomic),
        })
        .optional()
        .describe("A pod stays Pending unless a node matches"),
      preferredDuringSchedulingIgnoredDuringExecution: z
        .array(z.object({ weight, preference: NodeSelectorTerm.describe("The preferred nodes") }))
        .max(MAX_TERMS)
        .optional()
        .describe("The scheduler prefers nodes that meet these terms")
        .meta(atomic),
    })
    .optional()
    .describe("Which nodes to schedule the pods on"),
  podAffinity: podTerms("Which pods to schedule them near"),
  podAntiAffinity: podTerms("Which pods to schedule them away from"),
});
