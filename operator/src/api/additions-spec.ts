/**
 * What a template adds to the members: node settings, and parts of their pods (docs/design/operator.md#settings). The
 * CRD keeps their contents as written, and the operator checks them (node-settings.ts, pod-parts.ts). So a refusal can
 * name the field to use instead, and the CRD needs no CEL rule and no copy of Kubernetes' types for each kind of group.
 */
import { z } from "zod";
import { atomic, mapByName } from "./schema-parts.ts";

const AS_WRITTEN = { "x-kubernetes-preserve-unknown-fields": true };

const namedList = (maxItems: number, what: string) =>
  z
    .array(
      z
        .looseObject({ name: z.string().min(1).max(253).describe(`Name of the ${what}`) })
        .meta(AS_WRITTEN),
    )
    .max(maxItems)
    .optional()
    .meta(mapByName);

const plainList = (maxItems: number) =>
  z.array(z.looseObject({}).meta(AS_WRITTEN)).max(maxItems).optional().meta(atomic);

export const ADDITION_FIELDS = {
  settings: z
    .looseObject({})
    .meta(AS_WRITTEN)
    .optional()
    .describe(
      "Keys of the node's configuration file, such as mempool.maxTxs. A group's are merged over those of spec.template. Keys that endanger signing, or that another field sets, are refused",
    ),
  env: namedList(64, "variable").describe(
    "Environment of the node's container, as in a pod spec. Variables that configure the node or load code, such as TIMECOIN_* and NODE_OPTIONS, are refused",
  ),
  envFrom: plainList(16).describe(
    "ConfigMaps and Secrets for the environment of the node's container, as in a pod spec. Each needs a prefix",
  ),
  volumes: namedList(32, "volume").describe(
    "Additional volumes, as in a pod spec. Host paths, and the keys and claims of members, are refused",
  ),
  volumeMounts: plainList(32).describe(
    "Mounts of these volumes in the node's container, as in a pod spec. They cannot cover its data, configuration or program",
  ),
  sidecars: namedList(8, "container").describe(
    "Containers beside the node, as in a pod spec. They cannot mount its keys or data. A member is ready only while they are",
  ),
  initContainers: namedList(8, "container").describe(
    "Containers that run before the node, as in a pod spec. They cannot mount its keys or data",
  ),
  serviceAccountName: z
    .string()
    .max(253)
    .optional()
    .describe(
      "An existing ServiceAccount for the members' pods, with the label grant.timecoin.dev/NETWORK=true. Its token is not mounted. If unset or empty, NETWORK-node, which has no permissions",
    ),
};

export type Additions = z.output<z.ZodObject<typeof ADDITION_FIELDS>>;
