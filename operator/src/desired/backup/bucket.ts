/**
 * What a pod needs to reach the bucket: the flags of `timed backup`, the credentials, and a NetworkPolicy. Credentials
 * are files of a volume, and never an argument or a variable. Only the known keys of their Secret are mounted.
 */

import type { BucketSpec } from "../../api/backup-spec.ts";
import type { Manifest } from "../../api/manifest.ts";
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
const MOUNTED_KEYS = [...CREDENTIAL_KEYS, "AWS_SESSION_TOKEN", CA_KEY];
const CREDENTIALS_FOLDER = "/etc/bucket";

/** A bucket whose Secret is usable. */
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

/** The arguments of `timed backup COMMAND` that name the bucket and the chain. */
export function bucketArgs(
  command: string,
  { bucket, hasCa }: BucketAccess,
  genesisHash: string,
): string[] {
  const { region, addressStyle } = bucket;
  return [
    "backup",
    command,
    `--bucket=s3://${pathOf(bucket)}`,
    `--endpoint=${originOf(bucket)}`,
    ...(region === undefined ? [] : [`--region=${region}`]),
    ...(addressStyle === undefined ? [] : [`--address-style=${addressStyle.toLowerCase()}`]),
    `--credentials-dir=${CREDENTIALS_FOLDER}`,
    ...(hasCa ? [`--ca-file=${CREDENTIALS_FOLDER}/${CA_KEY}`] : []),
    `--genesis-hash=${genesisHash}`,
    `--report-file=${REPORT_FILE}`,
  ];
}

/** It is optional because two of its keys are. The operator checks the others before it creates a pod. */
export const credentialsMount = ({ secretRef }: BucketSpec): Mount => ({
  name: "bucket",
  mountPath: CREDENTIALS_FOLDER,
  readOnly: true,
  source: {
    secret: {
      secretName: secretRef.name,
      defaultMode: 0o440,
      optional: true,
      items: MOUNTED_KEYS.map((key) => ({ key, path: key })),
    },
  },
});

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

function portOf({ endpoint }: BucketSpec): number {
  const [, port = endpoint.startsWith("https:") ? 443 : 80] = /:(\d+)\/?$/.exec(endpoint) ?? [];
  return Number(port);
}

/**
 * Nothing may connect to these pods. If their egress is restricted, they may reach DNS, the members' operations port,
 * and the bucket's port at any address, because a policy cannot name a host. Undefined without a bucket.
 */
export function bucketPolicy(context: BuildContext): Manifest | undefined {
  const { network } = context;
  const { name, namespace, spec } = network;
  const buckets = [spec.backup?.bucket, spec.restore?.bucket].filter((each) => each !== undefined);
  if (buckets.length === 0) return undefined;
  const selector = { [BUCKET_LABEL]: name };
  const { labels: ofJobs } = jobMetadata(spec, spec.template.metadata, NO_SIDECAR);
  const onClaims = { ...ofJobs, ...networkLabels(name), ...selector };
  const isRestricted = [bucketPodMetadata(network).labels, onClaims].some((labels) =>
    needsEgressRules(context, [labels]),
  );
  const members = { podSelector: { matchLabels: networkSelector(name) } };
  const ports = new Set(buckets.map(portOf).filter((port) => port >= 1 && port <= 65_535));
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
