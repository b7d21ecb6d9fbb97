/**
 * The runner's Job and NetworkPolicy. Both are deleted with the experiment. The pod does not carry the network's label:
 * Services and policies would mistake it for a member.
 */

import { type Assignment, RUNNER_FILES, RUNNER_PORT } from "@timecoin/chaos/plan/runner-protocol";
import { hasUpgrade } from "@timecoin/chaos/plan/upgrade";
import { CHAOS_KIND, type TimeCoinChaos } from "../../api/chaos.ts";
import type { JsonObject, Manifest, ManifestMeta } from "../../api/manifest.ts";
import { API_VERSION } from "../../api/network.ts";
import {
  DNS_RULES,
  needsEgressRules,
  operatorPodsOf,
  tcp,
} from "../../desired/access/network-policy.ts";
import type { BuildContext } from "../../desired/context.ts";
import { GENESIS_KEY } from "../../desired/keys/genesis-config-map.ts";
import {
  EXPERIMENT_LABEL,
  MANAGED_BY,
  MANAGED_BY_LABEL,
  NOT_BACKED_UP,
  networkSelector,
  RUNNER_LABEL,
  RUNS_ON_LABEL,
} from "../../desired/labels.ts";
import { CONFIG_FOLDER } from "../../desired/member/paths.ts";
import { CONTAINER_SECURITY, podBasics } from "../../desired/member/pod-template.ts";
import { chaosSecretName, genesisName } from "../../desired/names.ts";
import { adminPortOf, portsOf } from "../../desired/ports.ts";
import { resourcesBeside } from "../../desired/resources-beside.ts";
import { jobMetadata, NATIVE_SIDECAR } from "../../desired/task/job-metadata.ts";
import { pinnedImageOf } from "../../desired/upgrade/member-image.ts";

const NEEDS = { requests: { cpu: "100m", memory: "256Mi" }, memoryLimit: "1Gi" };
const ASSIGNMENT_ANNOTATION = "timecoin.dev/assignment";

/** Includes part of the UID, so that a recreated experiment does not find the Job of the deleted one. */
export const runnerName = ({ name, uid }: TimeCoinChaos): string => `${name}-${uid.slice(0, 8)}`;

export const ownedBy = ({ name, namespace, uid }: TimeCoinChaos, child: string): ManifestMeta => ({
  name: child,
  namespace,
  labels: { "app.kubernetes.io/part-of": "timecoin", [EXPERIMENT_LABEL]: name },
  ownerReferences: [{ apiVersion: API_VERSION, kind: CHAOS_KIND, name, uid, controller: true }],
});

function podMetadataOf({ network: { name, spec } }: BuildContext, chaos: TimeCoinChaos) {
  const { labels, annotations } = jobMetadata(spec, spec.template.metadata, NATIVE_SIDECAR);
  const own = {
    ...runnerMetadata(chaos).labels,
    [MANAGED_BY_LABEL]: MANAGED_BY,
    [RUNNER_LABEL]: chaos.uid,
    [RUNS_ON_LABEL]: name,
  };
  return { labels: { ...labels, ...own }, annotations };
}

function runnerMetadata(chaos: TimeCoinChaos): ManifestMeta {
  const metadata = ownedBy(chaos, runnerName(chaos));
  return { ...metadata, labels: { ...metadata.labels, ...NOT_BACKED_UP } };
}

/** The port of a Prometheus pod. A policy applies to it, not to the port of the Service in front. */
const PROMETHEUS_PORT = 9090;

/** To pods of any namespace, because a policy cannot name a host. An experiment opens no way out of the cluster. */
function prometheusRules({ spec }: TimeCoinChaos): readonly JsonObject[] {
  if (spec?.alerts === undefined) return [];
  const { port, protocol } = new URL(spec.alerts.prometheus);
  const named = Number(port) || (protocol === "https:" ? 443 : 80);
  return [
    ...DNS_RULES,
    { to: [{ namespaceSelector: {} }], ports: [...new Set([named, PROMETHEUS_PORT])].flatMap(tcp) },
  ];
}

/** The runner gets the addresses of the members from the operator, so it needs DNS only for a Prometheus. */
export function runnerPolicy(context: BuildContext, chaos: TimeCoinChaos): Manifest {
  const { network, operator } = context;
  const { profile } = network.spec.chain;
  const { rpc, ops } = portsOf(profile);
  const toMembers = {
    to: [{ podSelector: { matchLabels: networkSelector(network.name) } }],
    ports: [rpc, ops, adminPortOf(profile)].flatMap(tcp),
  };
  const hasEgress = needsEgressRules(context, [podMetadataOf(context, chaos).labels]);
  const metadata = runnerMetadata(chaos);
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { ...metadata, labels: { ...metadata.labels, [MANAGED_BY_LABEL]: MANAGED_BY } },
    spec: {
      podSelector: { matchLabels: { [RUNNER_LABEL]: chaos.uid } },
      policyTypes: hasEgress ? ["Ingress", "Egress"] : ["Ingress"],
      ingress: [{ from: [operatorPodsOf(operator)], ports: tcp(RUNNER_PORT) }],
      ...(hasEgress ? { egress: [toMembers, ...prometheusRules(chaos)] } : {}),
    },
  };
}

export function runnerJob(
  context: BuildContext,
  chaos: TimeCoinChaos,
  { members, setup, limitMs }: Pick<Assignment, "members" | "setup"> & { readonly limitMs: number },
): Manifest {
  const { name, namespace, writtenSpec: spec } = chaos;
  const metadata = runnerMetadata(chaos);
  const { labels, annotations: given } = podMetadataOf(context, chaos);
  const assignment: Assignment = {
    name,
    namespace,
    network: context.network.name,
    spec,
    members,
    setup,
  };
  const annotations = { ...given, [ASSIGNMENT_ANNOTATION]: JSON.stringify(assignment) };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: Math.ceil(limitMs / 1_000),
      template: { metadata: { labels, annotations }, spec: podSpec(context, chaos) },
    },
  };
}

/**
 * The network's image may be too old to know an Upgrade, and the new one must not judge itself. So the operator's image
 * runs such an experiment (docs/design/experiments.md#upgrades).
 */
function programOf({ network, operator }: BuildContext, { spec }: TimeCoinChaos): JsonObject {
  if (spec !== undefined && hasUpgrade(spec) && operator.image !== undefined) {
    const command = ["node", "/app/runner/runner.mjs", CONFIG_FOLDER];
    return { image: operator.image, imagePullPolicy: "IfNotPresent", command };
  }
  return {
    // No upgrade names the runner, so this is the stable image.
    image: pinnedImageOf(network, "runner"),
    imagePullPolicy: network.spec.image.pullPolicy,
    command: ["node", "/app/dist/time-cli.js", "chaos", "job", CONFIG_FOLDER],
  };
}

function podSpec(context: BuildContext, chaos: TimeCoinChaos): JsonObject {
  const {
    name,
    spec: { template },
  } = context.network;
  const fieldRef = { fieldPath: `metadata.annotations['${ASSIGNMENT_ANNOTATION}']` };
  const sources = [
    // First, because Kubernetes 1.32 wrongly warns of overlapping paths if a source without items follows another.
    { secret: { name: chaosSecretName(name) } },
    { downwardAPI: { items: [{ path: RUNNER_FILES.assignment, fieldRef }] } },
    {
      configMap: {
        name: genesisName(name),
        items: [{ key: GENESIS_KEY, path: RUNNER_FILES.genesis }],
      },
    },
  ];
  return {
    restartPolicy: "Never",
    ...podBasics(context),
    nodeSelector: template.scheduling.nodeSelector,
    tolerations: template.scheduling.tolerations,
    containers: [
      {
        name: "runner",
        ...programOf(context, chaos),
        resources: resourcesBeside({ template }, NEEDS),
        securityContext: CONTAINER_SECURITY,
        volumeMounts: [{ name: "etc", mountPath: CONFIG_FOLDER, readOnly: true }],
      },
    ],
    volumes: [{ name: "etc", projected: { defaultMode: 0o440, sources } }],
  };
}
