/**
 * The values of the two charts that have any. values.schema.json of each is generated from here, so helm refuses
 * an unknown or a wrong value before anything is sent; charts/*\/values.yaml has the defaults and their reasons.
 */
import { DURATION_PATTERN } from "@timecoin/runtime/pure/duration";
import { z } from "zod";
import { MAX_NETWORK_NAME, NetworkSpecSchema } from "./network-spec.ts";
import type { Schema } from "./structural-schema.ts";

/** What a chart above this one passes to all of its parts. */
const global = z.looseObject({}).optional().describe("Not used");

/** The API server knows the fields, and refuses what is wrong. */
const asInKubernetes = z.looseObject({});

const labels = z.record(z.string(), z.string());

const NetworkValues = z.object({
  global,
  name: z
    .string()
    .max(MAX_NETWORK_NAME)
    .optional()
    .describe("Name of the network. Empty means the name of the release"),
  spec: NetworkSpecSchema.describe("The spec of the TimeCoinNetwork"),
});

const OperatorValues = z.object({
  global,
  replicas: z.int().min(1).max(5).describe("Pods of the operator. One acts, the others wait"),
  image: z.object({
    repository: z.string().min(1),
    tag: z.string().describe("Empty means the version of the chart. It may end in @ and a digest"),
    // Optional, because `helm upgrade --reuse-values` does not add new defaults.
    digest: z
      .string()
      .regex(/^(sha256:[0-9a-f]{64})?$/)
      .optional()
      .describe("If set, the pods run this image whatever the tag says"),
    pullPolicy: z.enum(["IfNotPresent", "Always", "Never"]),
    pullSecrets: z.array(z.object({ name: z.string() })),
  }),
  watchNamespace: z
    .string()
    .regex(/^(\*|[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)?$/)
    .describe("The namespace to serve. Empty means that of the release, * means all"),
  operatorClass: z
    .string()
    .regex(/^[a-z0-9]([a-z0-9-]{0,40}[a-z0-9])?$/)
    .describe("The operator serves networks of this spec.operatorClass"),
  clusterDomain: z.string().min(1).describe("The cluster's DNS domain"),
  logLevel: z.enum(["debug", "info", "warn", "error"]),
  workers: z.int().min(1).max(32).describe("Networks worked on at once"),
  deletionGuard: z
    .boolean()
    .describe("Refuse to delete keys and claims in use, unless an annotation confirms it"),
  chaosMesh: z.boolean().describe("Experiments may have faults made by Chaos Mesh"),
  resources: asInKubernetes.describe("As in the spec of a container"),
  podLabels: labels.optional().describe("Labels of the operator's pods, besides the chart's own"),
  podAnnotations: labels.optional().describe("Annotations of the operator's pods"),
  runAsUser: z
    .int()
    .min(1)
    .max(2 ** 31 - 1)
    .optional()
    .describe("UID and GID of the operator's pods. Without it the platform or the image decides"),
  nodeSelector: labels,
  tolerations: z.array(asInKubernetes),
  affinity: asInKubernetes,
  priorityClassName: z.string(),
  networkPolicy: z.object({
    enabled: z.boolean().describe("Whether only `metricsFrom` may call the operator's pods"),
    metricsFrom: z.array(asInKubernetes).describe("Who may read metrics, as in a NetworkPolicy"),
    egress: z
      .array(asInKubernetes)
      .optional()
      .describe("Egress rules, as in a NetworkPolicy. Empty leaves egress to other policies"),
  }),
  podMonitor: z.object({
    enabled: z
      .boolean()
      .describe("Monitors of operator and nodes, where the cluster knows the kind"),
    labels: labels.describe("Labels by which your Prometheus finds its monitors"),
    // Prometheus also takes 0s, for its default.
    interval: z.string().regex(new RegExp(`^[0-9]+(ms|s|m)$|${DURATION_PATTERN.source}`)),
  }),
});

/** As JSON Schema for helm, which checks the user's values over those of values.yaml. Unknown ones are refused. */
function valuesSchema(type: z.ZodType): Schema {
  return z.toJSONSchema(type, {
    io: "input",
    override: ({ jsonSchema }) => {
      for (const keyword of Object.keys(jsonSchema)) {
        if (keyword.startsWith("x-kubernetes-")) delete jsonSchema[keyword];
      }
      if (jsonSchema.properties !== undefined) jsonSchema.additionalProperties ??= false;
    },
  });
}

/** The values by the name of their chart. */
export const CHART_VALUES = {
  "timecoin-network": NetworkValues,
  "timecoin-operator": OperatorValues,
} as const;

/** The schema files by the name of their chart. */
export const chartSchemas = (): Readonly<Record<string, Schema>> =>
  Object.fromEntries(
    Object.entries(CHART_VALUES).map(([chart, type]) => [chart, valuesSchema(type)]),
  );
