/**
 * The objects that ship new blocks to the bucket. A Deployment runs the pod, and the pod reaches its sources by name,
 * so shipping outlasts a drain, a dead worker and a member's restart without the operator.
 */

import { type ContinuousSpec, DEFAULT_SHIPPING_INTERVAL } from "../../api/backup-spec.ts";
import type { JsonObject, Manifest } from "../../api/manifest.ts";
import { ownerOf } from "../../api/network.ts";
import { durationMs } from "../../api/quantity.ts";
import { operatorPodsOf, tcp } from "../access/network-policy.ts";
import { HEADLESS, podPort } from "../access/services.ts";
import { type BuildContext, type GenesisFacts, ownedUnless } from "../context.ts";
import { withIntentHash } from "../intent-hash.ts";
import {
  DESTINATION_ANNOTATION,
  MEMBERS_ANNOTATION,
  NOT_BACKED_UP,
  networkLabels,
  SHIPPING_LABEL,
  SOURCES_ANNOTATION,
} from "../labels.ts";
import { listenHostOf } from "../member/member-config.ts";
import { CONFIG_FOLDER } from "../member/paths.ts";
import { hostName } from "../names.ts";
import { portsOf } from "../ports.ts";
import { configMount } from "../task/one-shot-pod.ts";
import { imageOf, pinned } from "../upgrade/member-image.ts";
import { type BucketAccess, bucketArgs, bucketUrlOf } from "./bucket.ts";
import { bucketPod, MEMBERS_FILE, TOKEN_KEY, tokenName } from "./bucket-pods.ts";
import { formatSavedMembers } from "./saved-members.ts";

type Network = BuildContext["network"];

export const SHIPPING_PORT = 24110;

/** By default, a pod stays on a dead worker for five minutes. The first toleration that matches a taint counts. */
const LEAVES_DEAD_WORKER = ["not-ready", "unreachable"].map((taint) => ({
  key: `node.kubernetes.io/${taint}`,
  operator: "Exists",
  effect: "NoExecute",
  tolerationSeconds: 5,
}));

/** The Deployment, its Service and its NetworkPolicy. */
export const shippingName = (network: string): string => `${network}-shipping`;

export const intervalMsOf = ({ interval = DEFAULT_SHIPPING_INTERVAL }: ContinuousSpec): number =>
  durationMs(interval);

/** The bucket and the series. The status of a pod with another destination says nothing about this one. */
export const destinationOf = ({ uid }: Network, bucket: BucketAccess["bucket"]): string =>
  `${bucketUrlOf(bucket)} ${uid}`;

export interface ShippingSource {
  readonly member: string;
  readonly nodeID: string;
}

export const formatSources = (sources: readonly ShippingSource[]): string =>
  sources.map(({ member, nodeID }) => `${nodeID}@${member}`).join();

export const parseSources = (text: string): readonly ShippingSource[] =>
  [...text.matchAll(/([0-9a-f]{40})@([^,]+)/g)].map(([, nodeID = "", member = ""]) => ({
    member,
    nodeID,
  }));

export interface ShippingInput {
  readonly continuous: ContinuousSpec;
  readonly access: BucketAccess;
  readonly genesis: GenesisFacts;
  /** The pod asks the first until that one fails. */
  readonly sources: readonly ShippingSource[];
  /** The list of members names no image. */
  readonly omitsImage?: boolean;
}

/** The address of each member, with the file of its token. A name outlasts the member's restart. */
export function memberArgs(
  { network: { name: network, namespace, spec }, operator }: BuildContext,
  flag: "--from" | "--to",
  members: readonly ShippingSource[],
): readonly string[] {
  const place = { network, namespace, clusterDomain: operator.clusterDomain };
  return members.flatMap(({ member }) => [
    `${flag}=http://${hostName({ ...place, member })}:${portsOf(spec.chain.profile).ops}`,
    `--token-file=${CONFIG_FOLDER}/${TOKEN_KEY}-${member}`,
  ]);
}

/** The files that memberArgs() names. */
export const tokenSources = (
  { name }: Network,
  members: readonly ShippingSource[],
): readonly JsonObject[] =>
  members.map(({ member, nodeID }) => ({
    secret: {
      name: tokenName(name, nodeID),
      items: [{ key: TOKEN_KEY, path: `${TOKEN_KEY}-${member}` }],
    },
  }));

/** Without --keep: only a Backup task knows whether an older backup is still needed. */
function argsOf(context: BuildContext, input: ShippingInput): readonly string[] {
  return [
    ...bucketArgs("ship", input.access, input.genesis.hash),
    ...memberArgs(context, "--from", input.sources),
    `--note-file=${CONFIG_FOLDER}/${MEMBERS_FILE}`,
    `--series=${context.network.uid}`,
    `--interval=${intervalMsOf(input.continuous) / 1_000}`,
    `--status-host=${listenHostOf(context)}`,
    `--status-port=${SHIPPING_PORT}`,
  ];
}

/** The roster is part of the template, so a change takes effect in seconds. A mounted ConfigMap would take a minute. */
export function shippingPod(context: BuildContext, input: ShippingInput): Manifest {
  const { network } = context;
  const { access, genesis, sources } = input;
  const fieldRef = { fieldPath: `metadata.annotations['${MEMBERS_ANNOTATION}']` };
  const tokens = tokenSources(network, sources);
  const { metadata, spec, ...pod } = bucketPod(context, access, {
    name: shippingName(network.name),
    owner: ownerOf(network),
    // During an upgrade this is the old image, so a bad image never stops the shipping.
    image: pinned(network, imageOf(network, "shipping")),
    args: argsOf(context, input),
    annotations: {
      [MEMBERS_ANNOTATION]: formatSavedMembers(genesis, input.omitsImage ? undefined : network),
      [DESTINATION_ANNOTATION]: destinationOf(network, access.bucket),
      [SOURCES_ANNOTATION]: formatSources(sources),
    },
    mounts: [
      configMount(...tokens, { downwardAPI: { items: [{ path: MEMBERS_FILE, fieldRef }] } }),
    ],
  });
  const tolerations = (spec?.["tolerations"] ?? []) as readonly JsonObject[];
  return {
    ...pod,
    metadata: { ...metadata, labels: { ...metadata.labels, [SHIPPING_LABEL]: network.name } },
    spec: {
      ...spec,
      restartPolicy: "Always",
      tolerations: [...LEAVES_DEAD_WORKER, ...tolerations],
    },
  };
}

/** The policy of all bucket pods admits nobody, so another one admits the operator. A service mesh needs the Service. */
export function shippingObjects(context: BuildContext, input: ShippingInput): readonly Manifest[] {
  const { name, namespace } = context.network;
  const metadata = {
    name: shippingName(name),
    namespace,
    // A restored copy would ship into the series of a network that is gone.
    labels: { ...networkLabels(name), ...NOT_BACKED_UP },
    ...ownedUnless(false, context),
  };
  const selector = { [SHIPPING_LABEL]: name };
  const pod = shippingPod(context, input);
  const { labels, annotations } = pod.metadata;
  const template = { metadata: { labels, annotations }, spec: pod.spec } as JsonObject;
  const ingress = [{ from: [operatorPodsOf(context.operator)], ports: tcp(SHIPPING_PORT) }];
  const ports = [podPort("status", SHIPPING_PORT, SHIPPING_PORT)];
  const manifests: readonly Manifest[] = [
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata,
      spec: { podSelector: { matchLabels: selector }, policyTypes: ["Ingress"], ingress },
    },
    { apiVersion: "v1", kind: "Service", metadata, spec: { ...HEADLESS, selector, ports } },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: {
        replicas: 1,
        // A second pod might not fit into a quota, and the old one would then stay.
        strategy: { type: "Recreate" },
        revisionHistoryLimit: 1,
        selector: { matchLabels: selector },
        template,
      },
    },
  ];
  return manifests.map(withIntentHash);
}
