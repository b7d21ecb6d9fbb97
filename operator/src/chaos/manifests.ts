/**
 * The runner's Job and NetworkPolicy. Both are deleted with the experiment. The pod does not carry the network's label:
 * Services and policies would take it for a member.
 */
import { type Assignment, RUNNER_FILES, RUNNER_PORT } from "@timecoin/node/chaos-runner";
import { CHAOS_KIND, type TimeCoinChaos } from "../api/chaos.ts";
import type { JsonMap, Manifest, ManifestMeta } from "../api/manifest.ts";
import { API_VERSION } from "../api/network.ts";
import { operatorPodsOf } from "../desired/access/network-policy.ts";
import type { BuildContext } from "../desired/context.ts";
import { GENESIS_KEY } from "../desired/genesis-config-map.ts";
import {
  EXPERIMENT_LABEL,
  MANAGED_BY,
  MANAGED_BY_LABEL,
  RUNNER_LABEL,
  RUNS_ON_LABEL,
} from "../desired/labels.ts";
import { pinnedImageOf } from "../desired/member-image.ts";
import { chaosSecretName, genesisName } from "../desired/names.ts";
import { CONFIG_FOLDER } from "../desired/paths.ts";
import { CONTAINER_SECURITY, podBasics } from "../desired/pod-template.ts";

const ASSIGNMENT_ANNOTATION = "timecoin.dev/assignment";

/** With a part of the UID: an experiment that is applied again must not meet the Job of the deleted one. */
export const runnerName = ({ name, uid }: TimeCoinChaos): string => `${name}-${uid.slice(0, 8)}`;

export const ownedBy = ({ name, namespace, uid }: TimeCoinChaos, child: string): ManifestMeta => ({
  name: child,
  namespace,
  labels: { "app.kubernetes.io/part-of": "timecoin", [EXPERIMENT_LABEL]: name },
  ownerReferences: [{ apiVersion: API_VERSION, kind: CHAOS_KIND, name, uid, controller: true }],
});

export function runnerPolicy({ operator }: BuildContext, chaos: TimeCoinChaos): Manifest {
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: ownedBy(chaos, runnerName(chaos)),
    spec: {
      podSelector: { matchLabels: { [RUNNER_LABEL]: chaos.uid } },
      policyTypes: ["Ingress"],
      ingress: [
        { from: [operatorPodsOf(operator)], ports: [{ protocol: "TCP", port: RUNNER_PORT }] },
      ],
    },
  };
}

export function runnerJob(
  context: BuildContext,
  chaos: TimeCoinChaos,
  { members, limitMs }: Pick<Assignment, "members"> & { readonly limitMs: number },
): Manifest {
  const { name, namespace, uid, writtenSpec: spec } = chaos;
  const metadata = ownedBy(chaos, runnerName(chaos));
  const labels = {
    ...metadata.labels,
    [MANAGED_BY_LABEL]: MANAGED_BY,
    [RUNNER_LABEL]: uid,
    [RUNS_ON_LABEL]: context.network.name,
  };
  const assignment: Assignment = { name, namespace, spec, members };
  const annotations = { [ASSIGNMENT_ANNOTATION]: JSON.stringify(assignment) };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: Math.ceil(limitMs / 1_000),
      template: { metadata: { labels, annotations }, spec: podSpec(context) },
    },
  };
}

function podSpec(context: BuildContext): JsonMap {
  const {
    name,
    spec: { image, template },
  } = context.network;
  const fieldRef = { fieldPath: `metadata.annotations['${ASSIGNMENT_ANNOTATION}']` };
  const sources = [
    { downwardAPI: { items: [{ path: RUNNER_FILES.assignment, fieldRef }] } },
    {
      configMap: {
        name: genesisName(name),
        items: [{ key: GENESIS_KEY, path: RUNNER_FILES.genesis }],
      },
    },
    { secret: { name: chaosSecretName(name) } },
  ];
  return {
    restartPolicy: "Never",
    ...podBasics(context),
    nodeSelector: template.scheduling.nodeSelector,
    tolerations: template.scheduling.tolerations,
    containers: [
      {
        name: "runner",
        // No upgrade names the runner, so this is the stable image.
        image: pinnedImageOf(context.network, "runner"),
        imagePullPolicy: image.pullPolicy,
        command: ["node", "/app/dist/time-cli.js", "chaos", "job", CONFIG_FOLDER],
        resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { memory: "1Gi" } },
        securityContext: CONTAINER_SECURITY,
        volumeMounts: [{ name: "etc", mountPath: CONFIG_FOLDER, readOnly: true }],
      },
    ],
    volumes: [{ name: "etc", projected: { defaultMode: 0o440, sources } }],
  };
}
