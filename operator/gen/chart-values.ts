/**
 * Schemas of the charts' values. Each values.schema.json is generated from them, so Helm rejects an unknown or invalid
 * value before it sends anything. The defaults are in each chart's values.yaml.
 */
import { DURATION_PATTERN } from "@timecoin/runtime/pure/duration";
import { z } from "zod";
import { MAX_NETWORK_NAME, NetworkSpecSchema } from "../src/api/network-spec.ts";
import { ALERT_LIST, type Alert } from "./monitoring/alerts.ts";
import type { Schema } from "./structural-schema.ts";

/** Helm passes a parent chart's global values to every subchart. */
const global = z.looseObject({}).optional().describe("Not used");

/** Passed through unchecked: the API server validates these fields. */
const asInKubernetes = z.looseObject({});

const labels = z.record(z.string(), z.string());

/** One value that Prometheus cannot parse would cost all rules of the file. */
const prometheusDuration = z
  .string()
  .min(2)
  .regex(/^([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?$/);
const rangeDuration = prometheusDuration.regex(/[1-9]/);

/** Not the labels that identify or route an alert. */
const alertLabelName = z
  .string()
  .regex(/^[a-zA-Z][a-zA-Z0-9_]*$/)
  .meta({ not: { pattern: "^(alertname|severity|area|namespace|timecoin_dev_.*)$" } });

const thresholdOf = ({ meaning, below }: NonNullable<Alert["threshold"]>) =>
  (below === undefined ? z.number().min(0) : z.number().min(0).lt(below)).describe(meaning);

/** Has only the settings that the alert uses, so that Helm refuses a setting without effect. */
const alertValues = ({ window, threshold }: Alert) =>
  z
    .object({
      enabled: z.boolean(),
      severity: z.enum(["critical", "warning", "info"]),
      for: prometheusDuration,
      ...(window === undefined ? {} : { window: rangeDuration }),
      ...(threshold === undefined ? {} : { threshold: thresholdOf(threshold) }),
    })
    .partial()
    .optional();

const AlertValues = z.object({
  enabled: z
    .boolean()
    .describe("Create a PrometheusRule, if the cluster has that kind. Default: podMonitor.enabled"),
  labels: labels.describe("Labels of the PrometheusRule, in addition to podMonitor.labels"),
  alertLabels: z.record(alertLabelName, z.string()).describe("Labels added to every alert"),
  runbookUrl: z.string().describe("Where a copy of docs/runbooks is served"),
  settle: rangeDuration.describe("How long alerts stay muted after a suspension or an experiment"),
  rules: z
    .object(Object.fromEntries(ALERT_LIST.map(([name, alert]) => [name, alertValues(alert)])))
    .describe("Changes to single alerts"),
});

const DashboardValues = z.object({
  enabled: z.boolean().describe("Create a ConfigMap for each Grafana dashboard"),
  labels: labels.describe("Labels by which Grafana's sidecar finds dashboards"),
  annotations: labels.describe("Annotations of the ConfigMaps"),
  namespace: z.string().describe("Namespace of the ConfigMaps. Empty means the release's"),
});

/** Loose, because this chart has always ignored values that it does not know. */
const CrdValues = z.looseObject({
  global,
  userRoles: z
    .object({
      enabled: z.boolean().describe("Create ClusterRoles for the users of networks and tasks"),
      aggregate: z.boolean().describe("Add them to the built-in roles view, edit and admin"),
    })
    .partial()
    .optional(),
});

const NetworkValues = z.object({
  global,
  name: z
    .string()
    .max(MAX_NETWORK_NAME)
    .optional()
    .describe("Name of the network. Empty means the release name"),
  keepManualChanges: z
    .boolean()
    .optional()
    .describe(
      "Whether an upgrade keeps a field that was changed by hand and not in the values. Defaults to false under Flux, and to true otherwise",
    ),
  spec: NetworkSpecSchema.describe("The spec of the TimeCoinNetwork"),
});

const OperatorValues = z.object({
  global,
  replicas: z
    .int()
    .min(1)
    .max(5)
    .describe("Number of operator pods. One is the leader, and the others are on standby"),
  image: z.object({
    repository: z.string().min(1),
    tag: z.string().describe("Empty means the chart's appVersion. May end in @ and a digest"),
    // Optional, because `helm upgrade --reuse-values` does not add new defaults.
    digest: z
      .string()
      .regex(/^(sha256:[0-9a-f]{64})?$/)
      .optional()
      .describe("If set, pins the image and overrides the tag"),
    pullPolicy: z.enum(["IfNotPresent", "Always", "Never"]),
    pullSecrets: z.array(z.object({ name: z.string() })),
  }),
  watchNamespace: z
    .string()
    .regex(/^(\*|[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)?$/)
    .describe("The namespace to watch. Empty means the release's namespace, and * means all"),
  operatorClass: z
    .string()
    .regex(/^[a-z0-9]([a-z0-9-]{0,40}[a-z0-9])?$/)
    .describe("The operator manages the networks with this spec.operatorClass"),
  clusterDomain: z.string().min(1).describe("The cluster's DNS domain"),
  logLevel: z.enum(["debug", "info", "warn", "error"]),
  workers: z.int().min(1).max(32).describe("Number of networks reconciled concurrently"),
  deletionGuard: z
    .boolean()
    .describe(
      "Deny the deletion of a Mainnet and of keys and claims in use, unless an annotation confirms it, and the restore of pods that would sign from an empty volume",
    ),
  chaosMesh: z.boolean().describe("Allow experiments to inject faults through Chaos Mesh"),
  resources: asInKubernetes.describe("As in a container spec"),
  podLabels: labels.optional().describe("Additional labels of the operator's pods"),
  podAnnotations: labels.optional().describe("Annotations of the operator's pods"),
  runAsUser: z
    .int()
    .min(1)
    .max(2 ** 31 - 1)
    .optional()
    .describe("UID and GID of the operator's pods. If unset, the platform or the image decides"),
  nodeSelector: labels,
  tolerations: z.array(asInKubernetes),
  affinity: asInKubernetes,
  priorityClassName: z.string(),
  networkPolicy: z.object({
    enabled: z.boolean().describe("Allow only `metricsFrom` to connect to the operator's pods"),
    metricsFrom: z.array(asInKubernetes).describe("Who may read metrics, as in a NetworkPolicy"),
    egress: z
      .array(asInKubernetes)
      .optional()
      .describe("Egress rules, as in a NetworkPolicy. Empty leaves egress to other policies"),
  }),
  podMonitor: z.object({
    enabled: z
      .boolean()
      .describe(
        "Create PodMonitors for the operator and the members, if the cluster has that kind",
      ),
    labels: labels.describe("Labels by which your Prometheus selects monitors"),
    // Prometheus also accepts 0s, meaning its default.
    interval: z.string().regex(new RegExp(`^[0-9]+(ms|s|m)$|${DURATION_PATTERN.source}`)),
  }),
  alerts: AlertValues.partial().optional(),
  dashboards: DashboardValues.partial().optional(),
});

/** The JSON Schema that Helm checks the merged values against. It rejects unknown values. */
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

export const CHART_VALUES = {
  "timecoin-crds": CrdValues,
  "timecoin-network": NetworkValues,
  "timecoin-operator": OperatorValues,
} as const;

/** The contents of each values.schema.json, by chart name. */
export const chartSchemas = (): Readonly<Record<string, Schema>> =>
  Object.fromEntries(
    Object.entries(CHART_VALUES).map(([chart, type]) => [chart, valuesSchema(type)]),
  );
