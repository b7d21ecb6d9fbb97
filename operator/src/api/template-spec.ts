/**
 * The template of the members' pods and claims: labels, scheduling, resources, storage. Every field is optional, and an
 * unset field leaves no trace in a pod, so adding a field here restarts only the members that use it.
 */

import { z } from "zod";
import { ADDITION_FIELDS } from "./additions-spec.ts";
import { AffinitySchema } from "./affinity.ts";
import {
  atomic,
  listedQuantity,
  mapByTopologyKey,
  notAbove,
  quantity,
  type Rule,
  rules,
  text,
} from "./schema-parts.ts";
import { STORAGE_FIELDS } from "./storage-spec.ts";

const STORAGE_EXAMPLE = "10Gi or 0.5Ti";
const MEMORY_EXAMPLE = "512Mi, 0.5Gi or 1G";
const CPU_EXAMPLE = '500m, "0.5" or 2';
/**
 * It covers a daemon under normal load, which the benchmark net.memory measures. This is also the default request,
 * which cannot be higher because it must fit under every valid limit.
 */
export const MIN_MEMORY = "256Mi";
/** The write-ahead log of a single height may grow to 192 MiB. */
export const MIN_STORAGE = "512Mi";

/** Kubernetes accepts any string as a topology key, even one that no node label can match. */
const LABEL_NAME: Rule = {
  rule: "self.matches(r'^([a-z0-9.-]+/)?[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$')",
  message: "must be a label key, e.g. kubernetes.io/hostname",
};

export const MetadataSchema = z.object({
  labels: z
    .record(z.string(), z.string().max(63))
    .default({})
    .describe("Additional labels of each pod")
    .meta({
      maxProperties: 32,
      ...rules({
        rule: "self.all(key, !key.startsWith('timecoin.dev/') && !key.startsWith('app.kubernetes.io/'))",
        message: "labels under timecoin.dev/ and app.kubernetes.io/ are reserved for the operator",
      }),
    }),
  annotations: z
    .record(z.string(), z.string().max(8192))
    .default({})
    .describe("Additional annotations of each pod")
    .meta({
      maxProperties: 32,
      ...rules({
        rule: "self.all(key, !key.startsWith('timecoin.dev/'))",
        message: "annotations under timecoin.dev/ are reserved for the operator",
      }),
    }),
});

const TolerationSchema = z.object({
  key: z.string().max(317).optional().describe("Taint key to tolerate. If unset, every taint"),
  operator: z
    .enum(["Exists", "Equal"])
    .optional()
    .describe("Whether the taint's value must match. Defaults to Equal"),
  value: z.string().max(63).optional().describe("Value of the taint, for Equal"),
  effect: z
    .enum(["NoSchedule", "PreferNoSchedule", "NoExecute"])
    .optional()
    .describe("Taint effect to tolerate. If unset, all effects"),
  tolerationSeconds: z
    .int()
    .min(0)
    .optional()
    .describe("How long NoExecute is tolerated. If unset, indefinitely"),
});

const TopologySpreadSchema = z.object({
  maxSkew: z
    .int()
    .min(1)
    .max(100)
    .default(1)
    .describe("Largest allowed difference in the number of members between two topology domains"),
  topologyKey: z
    .string()
    .min(1)
    .max(317)
    .describe("Node label that defines a failure domain, e.g. topology.kubernetes.io/zone")
    .meta(rules(LABEL_NAME)),
  whenUnsatisfiable: z
    .enum(["ScheduleAnyway", "DoNotSchedule"])
    .default("ScheduleAnyway")
    .describe(
      "Whether a pod that would violate the constraint is scheduled anyway, or stays Pending",
    ),
});

const SchedulingSchema = z.object({
  nodeSelector: z
    .record(z.string(), z.string().max(63))
    .default({})
    .describe("Labels that a worker must have")
    .meta({ maxProperties: 32 }),
  affinity: AffinitySchema.optional().describe("Affinity rules, as in a pod spec"),
  tolerations: z
    .array(TolerationSchema)
    .max(32)
    .default([])
    .describe("Taints of workers that the pods tolerate")
    .meta(atomic),
  topologySpread: z
    .array(TopologySpreadSchema)
    .max(8)
    .prefault([{ topologyKey: "kubernetes.io/hostname" }])
    .describe(
      "Topology domains over which the members of one role are spread evenly: nodes, zones, regions",
    )
    .meta(mapByTopologyKey),
  priorityClassName: z
    .string()
    .max(253)
    .default("")
    .describe("PriorityClass of the pods. Empty means the cluster's default"),
});

const resourcesOf = (amount: typeof quantity) =>
  z.object({
    requests: z
      .object({
        cpu: amount(CPU_EXAMPLE).prefault("100m").describe("CPU request of each pod"),
        memory: amount(MEMORY_EXAMPLE).prefault(MIN_MEMORY).describe("Memory request of each pod"),
      })
      .prefault({})
      .describe("What the scheduler reserves for each pod"),
    limits: z
      .object({
        cpu: amount(CPU_EXAMPLE)
          .optional()
          .describe("CPU limit of each pod. If unset, there is no limit"),
        memory: amount(MEMORY_EXAMPLE, MIN_MEMORY)
          .prefault("512Mi")
          .describe("Memory limit of each pod. The node's heap is limited to 70 % of it"),
      })
      .prefault({})
      .describe("What each pod may use at most"),
  });

/** The resources of a group or of one validator. The operator checks their bounds. */
export const ListedResourcesSchema = resourcesOf(listedQuantity);

const ResourcesSchema = resourcesOf(quantity).meta(
  rules(
    {
      rule: notAbove("self.requests.memory", "self.limits.memory"),
      message: "requests.memory must not be above limits.memory",
    },
    {
      rule: `!has(self.limits.cpu) || ${notAbove("self.requests.cpu", "self.limits.cpu")}`,
      message: "requests.cpu must not be above limits.cpu",
    },
  ),
);

const className = (...more: readonly Rule[]) =>
  text(
    253,
    /^([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?$/,
    "must be the name of a StorageClass, e.g. fast",
    ...more,
  );

export const FIXED_CLASS =
  "template.storage.className is immutable: a claim cannot change its class";

const StorageSchema = z.object({
  size: quantity(STORAGE_EXAMPLE, MIN_STORAGE)
    .prefault("10Gi")
    .describe(
      "Size of each member's claim. It can grow if the StorageClass allows expansion, but never shrink",
    ),
  className: className()
    .default("")
    .describe("StorageClass of the claims. Empty means the cluster's default"),
  ...STORAGE_FIELDS,
  deletionPolicy: z
    .enum(["Retain", "Delete"])
    .default("Retain")
    .describe(
      "What happens to the claims and the genesis when the network is deleted, and to the claim of a removed full node",
    ),
});

export const TemplateSchema = z.object({
  metadata: MetadataSchema.prefault({}).describe("Labels and annotations of each pod"),
  scheduling: SchedulingSchema.prefault({}).describe("Which workers the pods run on"),
  resources: ResourcesSchema.prefault({}).describe("CPU and memory of each pod"),
  storage: StorageSchema.prefault({}).describe("The claim of each member"),
  ...ADDITION_FIELDS,
});

/** A group's overrides. Each section that is set replaces that whole section of spec.template. */
export const GroupTemplateSchema = z.object({
  metadata: MetadataSchema.optional().describe("Labels and annotations of the group's pods"),
  scheduling: SchedulingSchema.optional().describe("Which workers the group's pods run on"),
  resources: ListedResourcesSchema.optional().describe("CPU and memory of the group's pods"),
  storage: z
    .object({
      size: listedQuantity().optional().describe("Size of the claims"),
      className: className({ rule: "self == oldSelf", message: FIXED_CLASS })
        .optional()
        .describe("StorageClass of the claims"),
      ...STORAGE_FIELDS,
    })
    .optional()
    .describe("The claims of the group. Unset fields come from spec.template"),
  ...ADDITION_FIELDS,
});
