/**
 * What a pod needs to reach the bucket: the flags of `timed backup`, the credentials, and a NetworkPolicy. Credentials
 * are files of a volume, and never an argument or a variable. Only the known keys of their Secret are mounted.
 */

import type { BucketSpec } from "../../api/backup-spec.ts";
import { DEFAULT_AUDIENCE } from "../../api/bucket-spec.ts";
import { inheritsState } from "../../api/copy-spec.ts";
import type { JsonObject, Manifest } from "../../api/manifest.ts";
import { DNS_RULES, needsEgressRules, tcp } from "../access/network-policy.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { withIntentHash } from "../intent-hash.ts";
import { BUCKET_LABEL, NETWORK_LABEL, networkLabels, networkSelector } from "../labels.ts";
import { portsOf } from "../ports.ts";
import { jobMetadata, NATIVE_SIDECAR, NO_SIDECAR } from "../task/job-metadata.ts";
import { type Mount, REPORT_FILE } from "../task/one-shot-pod.ts";

type Network = BuildContext["network"];

export const CREDENTIAL_KEYS = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"] as const;
export const CA_KEY = "ca.crt";
export const PROXY_KEYS = ["PROXY_USERNAME", "PROXY_PASSWORD"];
const CREDENTIALS_FOLDER = "/etc/bucket";
const TOKEN_FILE = "web-identity-token";
/** The kubelet replaces the token after four fifths of this time. */
const TOKEN_SECONDS = 3_600;

/** A bucket whose Secret is usable, and whose ServiceAccount allows the use of its token. */
export interface BucketAccess {
  readonly bucket: BucketSpec;
  /** The Secret has a certificate authority. */
  readonly hasCa: boolean;
}

/** The bucket that a whole network is restored from. */
export const restoreBucketOf = ({ spec }: Network): BucketSpec | undefined =>
  spec.restore?.bucket ?? spec.backup?.bucket;

const pathOf = ({ name, prefix }: BucketSpec): string =>
  prefix === undefined ? name : `${name}/${prefix.replace(/\/$/, "")}`;

const originOf = ({ endpoint }: BucketSpec): string => endpoint.replace(/\/$/, "");

/** Identifies the place of the backups, whatever the credentials are. */
export const bucketUrlOf = (bucket: BucketSpec): string => `${originOf(bucket)}/${pathOf(bucket)}`;

function storeArgs({ webIdentity, proxy, serverSideEncryption }: BucketSpec): string[] {
  const flags = {
    "sts-endpoint": webIdentity?.stsEndpoint,
    "role-arn": webIdentity?.roleArn,
    "web-identity-token-file": webIdentity && `${CREDENTIALS_FOLDER}/${TOKEN_FILE}`,
    proxy,
    sse: serverSideEncryption?.algorithm,
    "sse-kms-key-id": serverSideEncryption?.kmsKeyId,
  };
  return Object.entries(flags).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag}=${value}`],
  );
}

/** The arguments of `timed backup COMMAND` that name the bucket and the chain. */
export function bucketArgs(command: string, access: BucketAccess, genesisHash: string): string[] {
  return ["backup", command, ...bucketFlags(access, genesisHash)];
}

export function bucketFlags({ bucket, hasCa }: BucketAccess, genesisHash?: string): string[] {
  const { region, addressStyle } = bucket;
  return [
    `--bucket=s3://${pathOf(bucket)}`,
    `--endpoint=${originOf(bucket)}`,
    ...(region === undefined ? [] : [`--region=${region}`]),
    ...(addressStyle === undefined ? [] : [`--address-style=${addressStyle.toLowerCase()}`]),
    `--credentials-dir=${CREDENTIALS_FOLDER}`,
    ...(hasCa ? [`--ca-file=${CREDENTIALS_FOLDER}/${CA_KEY}`] : []),
    ...storeArgs(bucket),
    ...(genesisHash === undefined ? [] : [`--genesis-hash=${genesisHash}`]),
    `--report-file=${REPORT_FILE}`,
  ];
}

/** The Secret is optional because some of its keys are. The operator checks the others before it creates a pod. */
function credentialsSource({ secretRef, webIdentity, proxy }: BucketSpec): JsonObject {
  const items = [
    ...(webIdentity === undefined ? [...CREDENTIAL_KEYS, "AWS_SESSION_TOKEN"] : []),
    CA_KEY,
    ...(proxy === undefined ? [] : PROXY_KEYS),
  ].map((key) => ({ key, path: key }));
  const defaultMode = 0o440;
  if (webIdentity === undefined)
    return { secret: { secretName: secretRef?.name ?? "", defaultMode, optional: true, items } };
  // Without an audience, the token would be valid for the Kubernetes API.
  const { audience = DEFAULT_AUDIENCE } = webIdentity;
  const sources = [
    { serviceAccountToken: { path: TOKEN_FILE, audience, expirationSeconds: TOKEN_SECONDS } },
    ...(secretRef === undefined ? [] : [{ secret: { ...secretRef, optional: true, items } }]),
  ];
  return { projected: { defaultMode, sources } };
}

/** A pod with this mount also needs bucketAccount() in its spec. */
export const credentialsMount = (bucket: BucketSpec): Mount => ({
  name: "bucket",
  mountPath: CREDENTIALS_FOLDER,
  readOnly: true,
  source: credentialsSource(bucket),
});

/** The field of a pod's spec that says whose token the pod gets. Empty for a bucket with an access key. */
export const bucketAccount = ({ webIdentity }: BucketSpec): JsonObject =>
  webIdentity === undefined ? {} : { serviceAccountName: webIdentity.serviceAccountName };

/**
 * The labels and annotations of a pod that uses the bucket and no claim. It lacks the network's label, so the members'
 * Services, budgets and plan do not see it.
 */
export function bucketPodMetadata({ name, spec }: Network) {
  const { labels, annotations } = jobMetadata(spec, spec.template.metadata, NATIVE_SIDECAR);
  const { [NETWORK_LABEL]: _, ...own } = networkLabels(name);
  const named = { "app.kubernetes.io/name": "timecoin-backup", [BUCKET_LABEL]: name };
  return { labels: { ...labels, ...own, ...named }, annotations };
}

export const bucketPolicyName = (network: string): string => `${network}-bucket`;

function portOf(url: string): number {
  const [, port = url.startsWith("https:") ? 443 : 80] = /:(\d+)(?:\/|$)/.exec(url) ?? [];
  return Number(port);
}

/** The servers that a pod connects to. */
function serversOf({ endpoint, webIdentity, proxy }: BucketSpec): string[] {
  if (proxy !== undefined) return [proxy];
  return webIdentity === undefined ? [endpoint] : [endpoint, webIdentity.stsEndpoint];
}

/**
 * Nothing may connect to these pods. If their egress is restricted, they may reach DNS, the members' operations port,
 * and the ports of the bucket and of STS, or else of the proxy. Those are allowed at any address, because a policy
 * cannot name a host. Undefined if the network has no such pod.
 */
export function bucketPolicy(context: BuildContext): Manifest | undefined {
  const { network } = context;
  const { name, namespace, spec } = network;
  const sources = [spec.backup, spec.restore, spec.chain.genesis.create.copyOf];
  const buckets = sources.flatMap((each) => each?.bucket ?? []);
  if (buckets.length === 0 && !inheritsState(spec)) return undefined;
  const selector = { [BUCKET_LABEL]: name };
  const { labels: ofJobs } = jobMetadata(spec, spec.template.metadata, NO_SIDECAR);
  const onClaims = { ...ofJobs, ...networkLabels(name), ...selector };
  const isRestricted = [bucketPodMetadata(network).labels, onClaims].some((labels) =>
    needsEgressRules(context, [labels]),
  );
  const members = { podSelector: { matchLabels: networkSelector(name) } };
  const ports = new Set(
    buckets
      .flatMap(serversOf)
      .map(portOf)
      .filter((port) => port >= 1 && port <= 65_535),
  );
  const egress = [
    { to: [members], ports: tcp(portsOf(spec.chain.profile).ops) },
    ...DNS_RULES,
    ...[...ports].map((port) => ({ ports: tcp(port) })),
  ];
  return withIntentHash({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: {
      name: bucketPolicyName(name),
      namespace,
      labels: networkLabels(name),
      ...ownedUnless(false, context),
    },
    spec: {
      podSelector: { matchLabels: selector },
      policyTypes: isRestricted ? ["Ingress", "Egress"] : ["Ingress"],
      ...(isRestricted ? { egress } : {}),
    },
  });
}
