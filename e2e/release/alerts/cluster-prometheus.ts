// Runs a real Prometheus as a pod of a kind cluster. By default it has the shipped scrape jobs, and evaluates
// the chart's alerts twice: as shipped, and with short times. The label `times` names which.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { docker } from "../../../tools/cluster/docker.ts";
import { type NodeFacts, parseNodes } from "../../../tools/cluster/node-facts.ts";
import { ensureCondaPrograms } from "../../../tools/cluster/packages/conda-programs.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { queryPrometheus } from "../../harness/monitoring/prometheus.ts";
import { chartRules, integrationPath, plainRules } from "../../harness/monitoring/shipped.ts";

const PROGRAM = "/usr/local/bin/prometheus";
const PORT = 9090;
const NODE_PORT = 30_090;
const INTERVAL = "5s";
export const SHORT_WINDOW_SECONDS = 30;
const LABELS = { "app.kubernetes.io/name": "prometheus" };

/** Only times are shortened, never the threshold of a symptom. */
function shortValues(): object {
  const shorter: Readonly<Record<string, object>> = {
    // One burst of slow payments stays in the window for only 30 s.
    TimeCoinFinalitySlow: { for: "15s" },
    // Rounds fail at random, and 30 s of a lossy network have too few of them.
    TimeCoinRoundsFail: { window: "1m" },
    // These thresholds are the time for which the alert fires.
    TimeCoinTaskNeedsAttention: { threshold: 90 },
    TimeCoinExperimentFailed: { threshold: 45 },
    TimeCoinBackupLagging: { threshold: 30 },
  };
  const schemaPath = fromRoot("charts/timecoin-operator/values.schema.json");
  const schema = JSON.parse(readFileSync(schemaPath, "utf8"));
  const settings = schema.properties.alerts.properties.rules.properties;
  const rules = plainRules().map(({ alert, for: wait }) => [
    alert,
    {
      for: wait === "0s" ? wait : "40s",
      ...("window" in settings[alert].properties ? { window: `${SHORT_WINDOW_SECONDS}s` } : {}),
      ...shorter[alert],
    },
  ]);
  return { settle: "45s", rules: Object.fromEntries(rules) };
}

async function filesOf({ cluster }: KubeAccess): Promise<Record<string, string>> {
  const rules = async (times: string, values: object) =>
    stringify(
      await chartRules(cluster.helmPath, {
        watchNamespace: "*",
        alerts: { ...values, alertLabels: { times } },
      }),
    );
  const config = {
    ...(parse(readFileSync(integrationPath("prometheus.yaml"), "utf8")) as object),
    global: { scrape_interval: INTERVAL, evaluation_interval: INTERVAL },
    rule_files: ["default.yaml", "short.yaml"],
  };
  return {
    "prometheus.yaml": stringify(config),
    "default.yaml": await rules("default", {}),
    "short.yaml": await rules("short", shortValues()),
  };
}

function objectsOf(namespace: string, image: string, data: Record<string, string>): object[] {
  const metadata = { name: "prometheus", labels: LABELS };
  const rbac = "rbac.authorization.k8s.io";
  const container = {
    name: "prometheus",
    image,
    command: [PROGRAM, "--config.file=/config/prometheus.yaml", "--storage.tsdb.path=/data"],
    // Without a request it gets no CPU time while the networks start.
    resources: { requests: { cpu: "150m" } },
    volumeMounts: [
      { name: "program", mountPath: PROGRAM },
      { name: "config", mountPath: "/config" },
      { name: "data", mountPath: "/data" },
    ],
  };
  const volumes = [
    { name: "program", hostPath: { path: PROGRAM } },
    { name: "config", configMap: { name: "prometheus" } },
    { name: "data", emptyDir: {} },
  ];
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    {
      apiVersion: `${rbac}/v1`,
      kind: "ClusterRoleBinding",
      metadata,
      roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "view" },
      subjects: [{ kind: "ServiceAccount", name: "prometheus", namespace }],
    },
    { apiVersion: "v1", kind: "ConfigMap", metadata, data },
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata,
      spec: { serviceAccountName: "prometheus", containers: [container], volumes },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { type: "NodePort", selector: LABELS, ports: [{ port: PORT, nodePort: NODE_PORT }] },
    },
  ];
}

export interface ClusterPrometheus {
  /** From this machine. */
  readonly url: string;
  /** From a pod. */
  readonly serviceUrl: string;
  /** The kind node, which is a container of the local engine. */
  readonly node: string;
}

/** `files` replace the default configuration: prometheus.yaml, and the files that it names. */
export async function startClusterPrometheus(
  kube: KubeAccess,
  { repository, tag }: InstalledProduct,
  files?: Record<string, string>,
): Promise<ClusterPrometheus> {
  const folder = await ensureCondaPrograms(new Progress(), {
    packages: { prometheus: versions.condaPrometheus },
    programs: ["prometheus"],
    what: "Prometheus",
  });
  const nodes = parseNodes((await kube.run(["get", "nodes", "-o", "json"])).stdout);
  const [node] = nodes as [NodeFacts];
  for (const { name } of nodes)
    await docker(["cp", join(folder, "prometheus"), `${name}:${PROGRAM}`], {
      timeoutMs: 60_000,
    });
  const items = objectsOf(kube.namespace, `${repository}:${tag}`, files ?? (await filesOf(kube)));
  await kube.apply({ apiVersion: "v1", kind: "List", items });
  const url = `http://${node.address}:${NODE_PORT}`;
  await waitFor("Prometheus scrapes the operator", 180_000, async () => {
    const leaders = await queryPrometheus(url, "timecoin_operator_leader == 1");
    return leaders.length > 0 ? { done: true } : { waiting: "no leader" };
  });
  return { url, serviceUrl: `http://prometheus.${kube.namespace}.svc:${PORT}`, node: node.name };
}
