/**
 * The objects of a network's faucet. Its pod mounts the faucet's own key and nothing else. The pod lacks the network's
 * label, so that the members' Services, policy and budgets do not select it.
 */

import { FAUCET_PORT } from "@timecoin/runtime/daemon/faucet-settings";
import { originOf } from "@timecoin/runtime/pure/cors";
import { DEFAULT_TOTAL_LIMIT, type FaucetSpec } from "../../api/faucet-spec.ts";
import type { JsonObject, Manifest } from "../../api/manifest.ts";
import { DNS_RULES, needsEgressRules, tcp } from "../access/network-policy.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { intentHash, withIntentHash } from "../intent-hash.ts";
import { accountSecret } from "../keys/treasury-secret.ts";
import {
  FAUCET_ADDRESS_ANNOTATION,
  FAUCET_LABEL,
  NETWORK_LABEL,
  networkLabels,
  networkSelector,
  TEMPLATE_ANNOTATION,
} from "../labels.ts";
import { LIVENESS } from "../liveness.ts";
import { listenHostOf } from "../member/member-config.ts";
import { CONFIG_FOLDER } from "../member/paths.ts";
import { CONTAINER_SECURITY, podBasics } from "../member/pod-template.ts";
import { faucetKeyName, faucetName, rpcServiceName } from "../names.ts";
import { portsOf } from "../ports.ts";
import { resourcesBeside } from "../resources-beside.ts";
import { imageOf, pinned } from "../upgrade/member-image.ts";
import { withoutEmpty } from "../without-empty.ts";

export const FAUCET_KEY_FILE = "faucet.json";

/** The faucet waits this long for a member before it exits, and Kubernetes waits a little longer. */
const CONNECT_SECONDS = 600;
const REQUESTS = { cpu: "10m", memory: "96Mi" };
const MEMORY_LIMIT = "256Mi";
const HEAP_MIB = 128;

export interface FaucetInput {
  readonly faucet: FaucetSpec;
  readonly genesisHash: string;
  /** Of its key. */
  readonly address: string;
}

export interface FaucetObjects {
  /** The policy comes first, so that the pod is never without it. */
  readonly manifests: readonly Manifest[];
  /** Also an annotation of the pod. */
  readonly templateHash: string;
}

/** It is kept or deleted as the treasury is. */
export const faucetSecret = (context: BuildContext, file: string, isShared: boolean): Manifest =>
  accountSecret(context, {
    name: faucetKeyName(context.network.name),
    key: FAUCET_KEY_FILE,
    file,
    isShared,
  });

export const faucetUrlOf = ({ name, namespace }: BuildContext["network"]): string =>
  `http://${faucetName(name)}.${namespace}.svc:${FAUCET_PORT}`;

/** The image that the members run. During an upgrade it is the old one, so a bad image never reaches the faucet. */
export const faucetImageOf = (network: BuildContext["network"]): string =>
  pinned(network, imageOf(network, "faucet"));

export function faucetObjects(context: BuildContext, input: FaucetInput): FaucetObjects {
  const { network } = context;
  const metadata = {
    name: faucetName(network.name),
    namespace: network.namespace,
    labels: { ...networkLabels(network.name), ...NAME_LABELS },
    ...ownedUnless(false, context),
  };
  const selector = { [FAUCET_LABEL]: network.name };
  const { [NETWORK_LABEL]: _, ...own } = metadata.labels;
  const { labels: added, annotations: noted } = network.spec.template.metadata;
  const labels = { ...added, ...own, ...selector };
  const annotations = { ...noted, [FAUCET_ADDRESS_ANNOTATION]: input.address };
  const spec = podSpec(context, input);
  const templateHash = intentHash({ labels, annotations, spec });
  const template = {
    metadata: { labels, annotations: { ...annotations, [TEMPLATE_ANNOTATION]: templateHash } },
    spec,
  };
  const ports = [{ name: "http", port: FAUCET_PORT, targetPort: "http", protocol: "TCP" }];
  const manifests: readonly Manifest[] = [
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata,
      spec: { podSelector: { matchLabels: selector }, ...policyRules(context, input, labels) },
    },
    { apiVersion: "v1", kind: "Service", metadata, spec: { type: "ClusterIP", selector, ports } },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: {
        replicas: network.spec.suspend ? 0 : 1,
        // Each pod counts the limits in its own memory, and two would choose the same coins.
        strategy: { type: "Recreate" },
        revisionHistoryLimit: 1,
        selector: { matchLabels: selector },
        template,
      },
    },
  ];
  return { manifests: manifests.map(withIntentHash), templateHash };
}

const NAME_LABELS = {
  "app.kubernetes.io/name": "timecoin-faucet",
  "app.kubernetes.io/component": "faucet",
};

function policyRules(
  context: BuildContext,
  { faucet }: FaucetInput,
  labels: Readonly<Record<string, string>>,
): JsonObject {
  const { name, spec } = context.network;
  const from = [{ podSelector: {} }, ...(faucet.from ?? []).map(withoutEmpty)];
  const ingress = [{ from, ports: tcp(FAUCET_PORT) }];
  if (!needsEgressRules(context, [labels])) return { policyTypes: ["Ingress"], ingress };
  const members = { podSelector: { matchLabels: networkSelector(name) } };
  const egress = [{ to: [members], ports: tcp(portsOf(spec.chain.profile).rpc) }, ...DNS_RULES];
  return { policyTypes: ["Ingress", "Egress"], ingress, egress };
}

function argsOf(context: BuildContext, { faucet, genesisHash }: FaucetInput): readonly string[] {
  const { name, namespace, spec } = context.network;
  const host = `${rpcServiceName(name)}.${namespace}.svc.${context.operator.clusterDomain}`;
  const flags = {
    key: `${CONFIG_FOLDER}/${FAUCET_KEY_FILE}`,
    "rpc-url": `http://${host}:${portsOf(spec.chain.profile).rpc}`,
    "genesis-hash": genesisHash,
    "connect-timeout": CONNECT_SECONDS,
    host: listenHostOf(context),
    amount: faucet.amount,
    "max-amount": faucet.maxAmount,
    "address-limit": faucet.addressLimit,
    "client-limit": faucet.clientLimit,
    "total-limit": faucet.totalLimit ?? DEFAULT_TOTAL_LIMIT,
    period: faucet.period,
    "idle-timeout": faucet.idleTimeout,
  };
  return [
    "faucet",
    ...Object.entries(flags).flatMap(([flag, value]) =>
      value === undefined ? [] : `--${flag}=${value}`,
    ),
    ...(faucet.corsOrigins ?? []).map((origin) => `--cors-origin=${originOf(origin) ?? origin}`),
    ...(faucet.trustedProxies ?? []).map((range) => `--trusted-proxy=${range.trim()}`),
  ];
}

const HEALTH = { path: "/health", port: "http" };

const probe = (periodSeconds: number, failureThreshold: number): JsonObject => ({
  httpGet: HEALTH,
  periodSeconds,
  timeoutSeconds: 10,
  failureThreshold,
});

function podSpec(context: BuildContext, input: FaucetInput): JsonObject {
  const { network } = context;
  const { scheduling } = network.spec.template;
  const { nodeSelector, tolerations, affinity } = scheduling;
  const secret = { secretName: faucetKeyName(network.name), defaultMode: 0o440 };
  return {
    ...podBasics(context),
    // It runs where the members may run. Their spread and their pod affinities do not concern it.
    ...withoutEmpty({
      nodeSelector,
      tolerations,
      affinity: { nodeAffinity: affinity?.nodeAffinity },
    }),
    containers: [
      {
        name: "timed",
        image: faucetImageOf(network),
        imagePullPolicy: network.spec.image.pullPolicy,
        args: argsOf(context, input),
        env: [{ name: "NODE_OPTIONS", value: `--max-old-space-size=${HEAP_MIB}` }],
        ports: [{ name: "http", containerPort: FAUCET_PORT }],
        resources: resourcesBeside(network.spec, { requests: REQUESTS, memoryLimit: MEMORY_LIMIT }),
        securityContext: CONTAINER_SECURITY,
        startupProbe: probe(1, CONNECT_SECONDS + 60),
        livenessProbe: { httpGet: HEALTH, ...LIVENESS },
        readinessProbe: probe(10, 3),
        volumeMounts: [{ name: "key", mountPath: CONFIG_FOLDER, readOnly: true }],
      },
    ],
    volumes: [{ name: "key", secret }],
  };
}
