/**
 * What the pods and claims of members look like: labels, placement, resources, storage. Everything is optional,
 * and what is not given leaves no trace in a pod: a field added here restarts nobody who does not use it.
 */
import { z } from "zod";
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

const STORAGE_EXAMPLE = "10Gi or 0.5Ti";
const MEMORY_EXAMPLE = "512Mi, 0.5Gi or 1G";
const CPU_EXAMPLE = '500m, "0.5" or 2';
/**
 * The daemon takes 140 MiB at rest, 217 under load and up to 290 under attack (docs/benchmarks/node.md#memory). This is
 * also the default request, which can be no higher: it must fit below every valid limit.
 */
export const LEAST_MEMORY = "256Mi";
/** The log of one height alone may grow to 192 MiB. */
export const LEAST_STORAGE = "512Mi";

/** The API server takes any text there, and then no node has that label. */
const LABEL_NAME: Rule = {
  rule: "self.matches(r'^([a-z0-9.-]+/)?[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$')",
  message: "must be the name of a label, e.g. kubernetes.io/hostname",
};

export const MetadataSchema = z.object({
  labels: z
    .record(z.string(), z.string().max(63))
    .default({})
    .describe("Labels of each pod, besides the operator's own")
    .meta({
      maxProperties: 32,
      ...rules({
        rule: "self.all(key, !key.startsWith('timecoin.dev/') && !key.startsWith('app.kubernetes.io/'))",
        message: "labels of timecoin.dev/ and app.kubernetes.io/ are the operator's own",
      }),
    }),
  annotations: z
    .record(z.string(), z.string().max(8192))
    .default({})
    .describe("Annotations of each pod, besides the operator's own")
    .meta({
      maxProperties: 32,
      ...rules({
        rule: "self.all(key, !key.startsWith('timecoin.dev/'))",
        message: "annotations of timecoin.dev/ are the operator's own",
      }),
    }),
});

const TolerationSchema = z.object({
  key: z.string().max(317).optional().describe("Taint that is tolerated. Without it: every taint"),
  operator: z
    .enum(["Exists", "Equal"])
    .optional()
    .describe("Whether the taint's value matters. Without it: Equal"),
  value: z.string().max(63).optional().describe("Value of the taint, for Equal"),
  effect: z
    .enum(["NoSchedule", "PreferNoSchedule", "NoExecute"])
    .optional()
    .describe("Effect that is tolerated. Without it: all"),
  tolerationSeconds: z
    .int()
    .min(0)
    .optional()
    .describe("How long NoExecute is tolerated. Without it: for ever"),
});

const TopologySpreadSchema = z.object({
  maxSkew: z
    .int()
    .min(1)
    .max(100)
    .default(1)
    .describe("By how many members the fullest place may be ahead of the emptiest"),
  topologyKey: z
    .string()
    .min(1)
    .max(317)
    .describe("Label of nodes that says what may fail at once, e.g. topology.kubernetes.io/zone")
    .meta(rules(LABEL_NAME)),
  whenUnsatisfiable: z
    .enum(["ScheduleAnyway", "DoNotSchedule"])
    .default("ScheduleAnyway")
    .describe("Whether a pod that would break it is placed anyway, or waits"),
});

const SchedulingSchema = z.object({
  nodeSelector: z
    .record(z.string(), z.string().max(63))
    .default({})
    .describe("Labels that a node must have")
    .meta({ maxProperties: 32 }),
  affinity: AffinitySchema.optional().describe(
    "Nodes and pods to be near to or away from, as in the spec of a pod",
  ),
  tolerations: z
    .array(TolerationSchema)
    .max(32)
    .default([])
    .describe("Taints of nodes that the pods put up with")
    .meta(atomic),
  topologySpread: z
    .array(TopologySpreadSchema)
    .max(8)
    .prefault([{ topologyKey: "kubernetes.io/hostname" }])
    .describe("Over what the members of one role are spread evenly: nodes, zones, regions")
    .meta(mapByTopologyKey),
  priorityClassName: z
    .string()
    .max(253)
    .default("")
    .describe("PriorityClass of the pods. Empty means the default of the cluster"),
});

const resourcesOf = (amount: typeof quantity) =>
  z.object({
    requests: z
      .object({
        cpu: amount(CPU_EXAMPLE).prefault("100m").describe("CPU that a pod is promised"),
        memory: amount(MEMORY_EXAMPLE)
          .prefault(LEAST_MEMORY)
          .describe("Memory that a pod is promised"),
      })
      .prefault({})
      .describe("What the scheduler reserves for each pod"),
    limits: z
      .object({
        cpu: amount(CPU_EXAMPLE)
          .optional()
          .describe("CPU that a pod may use at most. Without it there is no limit"),
        memory: amount(MEMORY_EXAMPLE, LEAST_MEMORY)
          .prefault("512Mi")
          .describe(
            "Memory that a pod may use at most. The heap of the node is held to 70 % of it",
          ),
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
  "template.storage.className must stay as it is: a claim cannot change its class";

const StorageSchema = z.object({
  size: quantity(STORAGE_EXAMPLE, LEAST_STORAGE)
    .prefault("10Gi")
    .describe(
      "Size of each member's claim. It can grow where the StorageClass allows it, and never shrink",
    ),
  className: className()
    .default("")
    .describe("StorageClass of the claims. Empty means the default of the cluster"),
  deletionPolicy: z
    .enum(["Retain", "Delete"])
    .default("Retain")
    .describe(
      "What happens to claims and genesis when the network is deleted, and to the claim of a full node that is removed",
    ),
});

export const TemplateSchema = z.object({
  metadata: MetadataSchema.prefault({}).describe("Labels and annotations of each pod"),
  scheduling: SchedulingSchema.prefault({}).describe("Which nodes the pods run on"),
  resources: ResourcesSchema.prefault({}).describe("CPU and memory of each pod"),
  storage: StorageSchema.prefault({}).describe("The claim of each member"),
});

/** What one group has for itself. Each part that is given takes the place of the whole part in spec.template. */
export const GroupTemplateSchema = z.object({
  metadata: MetadataSchema.optional().describe("Labels and annotations of the group's pods"),
  scheduling: SchedulingSchema.optional().describe("Which nodes the group's pods run on"),
  resources: ListedResourcesSchema.optional().describe("CPU and memory of the group's pods"),
  storage: z
    .object({
      size: listedQuantity().optional().describe("Size of the claims"),
      className: className({ rule: "self == oldSelf", message: FIXED_CLASS })
        .optional()
        .describe("StorageClass of the claims"),
    })
    .optional()
    .describe("The claims of the group. What is not given is as in spec.template"),
});
