// The part of gitops.test.ts in which the Prometheus Operator turns the chart's PodMonitors and PrometheusRule into a
// configuration. Its StatefulSet has no replicas, because the images may be out of reach. The caller runs Prometheus.

import { gunzipSync } from "node:zlib";
import { expect } from "vitest";
import { parse, stringify } from "yaml";
import { logPath } from "../../../tools/cluster/cache.ts";
import { helm } from "../../../tools/cluster/helm.ts";
import type { ControllerProgram } from "../../../tools/cluster/packages/controller-programs.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { OPERATOR_NAMESPACE } from "../../../tools/network/operator-release.ts";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { untilEqual, WAIT_MS } from "../../bench/clusters/steps.ts";
import { queryPrometheus } from "../../harness/monitoring/prometheus.ts";
import { plainRules } from "../../harness/monitoring/shipped.ts";
import { startController } from "./controller-process.ts";

const NAME = "generated";
const LOG = "prometheus-operator";

const PROMETHEUS = {
  apiVersion: "monitoring.coreos.com/v1",
  kind: "Prometheus",
  metadata: { name: NAME },
  spec: {
    replicas: 0,
    version: `v${versions.condaPrometheus}`,
    podMonitorSelector: { matchLabels: { release: NAME } },
    podMonitorNamespaceSelector: {},
    ruleSelector: { matchLabels: { release: NAME } },
    ruleNamespaceSelector: {},
  },
};

/** The generated prometheus.yaml and its rule files, by name. They belong in one folder. */
export async function generatePrometheusFiles(
  kube: KubeAccess,
  program: ControllerProgram,
): Promise<Record<string, string>> {
  const args = [
    `--namespaces=${kube.namespace},${OPERATOR_NAMESPACE}`,
    "--web.listen-address=127.0.0.1:0",
  ];
  await using _controller = await startController(kube, { ...program, name: LOG, args });
  // As in the monitoring guide: the chart creates its monitors once the cluster has their CRDs.
  await helm({ cluster: kube.cluster, namespace: OPERATOR_NAMESPACE }, [
    "upgrade",
    "timecoin-operator",
    fromRoot("charts/timecoin-operator"),
    "--reuse-values",
    `--set=podMonitor.labels.release=${NAME}`,
  ]);
  await kube.apply(PROMETHEUS);
  const probe = async () => {
    const packed = (await kube.find("secret", `prometheus-${NAME}`))?.data?.["prometheus.yaml.gz"];
    const rules = (await kube.find("configmap", `prometheus-${NAME}-rulefiles-0`))?.data;
    if (packed === undefined || rules === undefined) return { waiting: "no Secret or no rules" };
    return { done: filesOf(gunzipSync(Buffer.from(packed, "base64")).toString(), rules) };
  };
  return await waitFor(`the generated configuration (log: ${logPath(LOG)})`, WAIT_MS, probe, 2_000);
}

/** Fills in the variables, as the config reloader would, and points to the rule files. Nothing else changes. */
function filesOf(
  generated: string,
  rules: Readonly<Record<string, string>>,
): Record<string, string> {
  const config = parse(
    generated.replaceAll("$(SHARD)", "0").replaceAll("$(POD_NAME)", NAME),
  ) as object;
  return { ...rules, "prometheus.yaml": stringify({ ...config, rule_files: Object.keys(rules) }) };
}

interface RuleState {
  readonly name: string;
  readonly health: "unknown" | "ok" | "err";
}

async function ruleStates(url: string): Promise<readonly RuleState[]> {
  const response = await fetch(`${url}/api/v1/rules`, { signal: AbortSignal.timeout(30_000) });
  const { data } = (await response.json()) as { data: { groups: { rules: RuleState[] }[] } };
  return data.groups.flatMap(({ rules }) => rules);
}

export interface ScrapedNetwork {
  readonly namespace: string;
  readonly name: string;
  readonly validators: number;
}

/** Checks that the Prometheus at `url` has the network's series, with the labels that the alerts select. */
export async function checkScrapes(url: string, network: ScrapedNetwork): Promise<void> {
  const scope = `namespace="${network.namespace}", timecoin_dev_network="${network.name}"`;
  const count = async (query: string) => (await queryPrometheus(url, query)).length;
  await untilEqual(
    "Prometheus scrapes every member",
    () => count(`up{${scope}} == 1`),
    network.validators,
  );
  const series = await queryPrometheus(
    url,
    `timecoin_block_timestamp_seconds{${scope}, timecoin_dev_role!=""} > 0`,
  );
  expect
    .soft(
      series.map(({ labels }) => labels["timecoin_dev_member"] ?? "").toSorted(),
      "Prometheus: each member's series have its labels",
    )
    .toEqual(Array.from({ length: network.validators }, (_, index) => `val-${index}`));
  expect
    .soft(
      await count(`timecoin_operator_network_info{${scope}}`),
      "Prometheus: the operator's series keep the network's namespace",
    )
    .toEqual(1);
  const isEvaluated = async () =>
    (await ruleStates(url)).every(({ health }) => health !== "unknown");
  await untilEqual("Prometheus evaluates the rules", isEvaluated, true);
  expect
    .soft(
      (await ruleStates(url)).map(({ name, health }) => `${name} ${health}`),
      "Prometheus: every alert is loaded and evaluates without an error",
    )
    .toEqual(plainRules().map(({ alert }) => `${alert} ok`));
}
