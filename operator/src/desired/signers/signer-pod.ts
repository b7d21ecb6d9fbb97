/**
 * The pod of a validator's signer (docs/design/custody.md#signer-pods). It lacks the network's label, so that nothing
 * takes it for a member. It mounts its own identity, the validator's keys that are in Secrets, and the login to Vault.
 */

import { SIGNER_OPS_PORT, SIGNER_PORT } from "@timecoin/runtime/signer/signer-protocol";
import type { JsonObject } from "../../api/manifest.ts";
import type { BuildContext, Identity } from "../context.ts";
import { intentHash } from "../intent-hash.ts";
import { VALIDATOR_KEY_FILE } from "../keys/keys-secret.ts";
import {
  memberSelector,
  NETWORK_LABEL,
  networkLabels,
  SIGNER_ID_ANNOTATION,
  SIGNER_LABEL,
  signerSelector,
  TEMPLATE_ANNOTATION,
} from "../labels.ts";
import { type Liveness, withLiveness } from "../liveness.ts";
import { listenHostOf } from "../member/member-config.ts";
import { templateOf } from "../member/member-template.ts";
import { CONFIG_FOLDER, DATA_FOLDER, KEY_PATH, NEXT_KEY_PATH } from "../member/paths.ts";
import { NODE_CONTAINER } from "../member/pod-part-rules.ts";
import { CONTAINER_SECURITY, podBasics } from "../member/pod-template.ts";
import { type Restarts, restartAnnotations } from "../member/restarts.ts";
import { schedulingOf } from "../member/scheduling.ts";
import { keysName, type Member, signerName, withNextKey } from "../names.ts";
import { resourcesBeside } from "../resources-beside.ts";
import { pinnedImageOf } from "../upgrade/member-image.ts";
import { withoutEmpty } from "../without-empty.ts";

export const SIGNER_IDENTITY_FILE = "identity.json";
export const SIGNER_RESOURCES = { requests: { cpu: "20m", memory: "64Mi" }, memoryLimit: "256Mi" };
const HEAP_MIB = 128;
const TOKEN_SECONDS = 3_600;

/** The public halves of a signer's Secret and of the administrator's, as 40 hex digits. */
export interface SignerIds {
  readonly signer: string;
  readonly admin: string;
  /** The node key of a validator whose keys Secret waits for its key in Vault. */
  readonly firstNode: string;
}

export interface SignerInput {
  readonly member: Member;
  readonly ids: SignerIds;
  /** Undefined until the signer has created the validator's first key. */
  readonly identity?: Identity | undefined;
  /** During a rotation. */
  readonly next?: Identity | undefined;
  /** Those of its node. */
  readonly restarts: Restarts;
  /** The hash of the template that the signer's StatefulSet has now. */
  readonly storedHash?: string | undefined;
}

export const signerLabels = (network: string) => ({
  ...networkLabels(network),
  "app.kubernetes.io/name": "timecoin-signer",
  "app.kubernetes.io/component": "signer",
  [SIGNER_LABEL]: network,
});

export function signerPodLabels({ network }: BuildContext, member: Member) {
  const { [NETWORK_LABEL]: _, ...own } = signerLabels(network.name);
  const { labels } = templateOf(network.spec, member).metadata;
  return { ...labels, ...own, ...signerSelector(network.name, member.name) };
}

const EARLIER_LIVENESS = { periodSeconds: 30, timeoutSeconds: 10, failureThreshold: 3 };

export const signerTemplate = (context: BuildContext, input: SignerInput) =>
  withLiveness(EARLIER_LIVENESS, input.storedHash, (liveness) =>
    templateWith(context, { ...input, liveness }),
  );

type TemplateInput = SignerInput & { readonly liveness: Liveness };

function templateWith(context: BuildContext, input: TemplateInput) {
  const { network } = context;
  const { member, ids, restarts } = input;
  const labels = signerPodLabels(context, member);
  const annotations = {
    ...templateOf(network.spec, member).metadata.annotations,
    ...restartAnnotations(network, restarts),
    [SIGNER_ID_ANNOTATION]: ids.signer,
  };
  const files = filesToMount(context, input);
  const spec = {
    ...podBasics(context),
    serviceAccountName: signerName(network.name, member.name),
    ...placement(context, member),
    containers: [container(context, input, files)],
    volumes: [
      {
        name: "etc",
        projected: { defaultMode: 0o440, sources: files.map(({ source }) => source) },
      },
      {
        name: "state",
        persistentVolumeClaim: { claimName: signerName(network.name, member.name) },
      },
    ],
  };
  const templateHash = intentHash({ labels, annotations, spec });
  const metadata = { labels, annotations: { ...annotations, [TEMPLATE_ANNOTATION]: templateHash } };
  return { template: { metadata, spec }, templateHash };
}

/**
 * On the worker of its node, so that the loss or drain of a worker costs one validator. The scheduler also applies this
 * preference to the node if the signer is there first. The members' pod affinities would keep the two apart.
 */
function placement({ network }: BuildContext, member: Member): JsonObject {
  const { scheduling } = templateOf(network.spec, member);
  const signers = { matchLabels: { [SIGNER_LABEL]: network.name } };
  const podAffinityTerm = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: memberSelector(network.name, member) },
  };
  return {
    ...schedulingOf(network.name, member, { scheduling }, signers),
    affinity: {
      ...withoutEmpty({ nodeAffinity: scheduling.affinity?.nodeAffinity }),
      podAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }],
      },
    },
  };
}

interface MountedFile {
  readonly flag: string;
  readonly path: string;
  readonly source: JsonObject;
}

const mounted = (
  flag: string,
  path: string,
  { name, key }: { readonly name: string; readonly key: string },
  kind: "secret" | "configMap" = "secret",
): MountedFile => ({ flag, path, source: { [kind]: { name, items: [{ key, path }] } } });

const isInSecret = (key: Identity | undefined): boolean =>
  key !== undefined && key.vaultKey === undefined;

function filesToMount(
  { network }: BuildContext,
  { member, identity, next }: SignerInput,
): readonly MountedFile[] {
  const { role, audience, tokenSecretRef, caConfigMapRef } =
    network.spec.validators.signer?.vault ?? {};
  const own = { name: signerName(network.name, member.name), key: SIGNER_IDENTITY_FILE };
  const keyOf = (owner: Member) => ({
    name: keysName(network.name, owner),
    key: VALIDATOR_KEY_FILE,
  });
  const path = "vault-jwt";
  const serviceAccountToken = withoutEmpty({ path, audience, expirationSeconds: TOKEN_SECONDS });
  return [
    mounted("identity", SIGNER_IDENTITY_FILE, own),
    ...(isInSecret(identity) ? [mounted("key", KEY_PATH, keyOf(member))] : []),
    ...(isInSecret(next) ? [mounted("key", NEXT_KEY_PATH, keyOf(withNextKey(member)))] : []),
    ...(tokenSecretRef ? [mounted("vault-token-file", "vault-token", tokenSecretRef)] : []),
    ...(role === undefined
      ? []
      : [{ flag: "vault-jwt-file", path, source: { serviceAccountToken } }]),
    ...(caConfigMapRef
      ? [mounted("vault-ca-file", "vault-ca.crt", caConfigMapRef, "configMap")]
      : []),
  ];
}

function argsOf(
  context: BuildContext,
  { member, ids, identity, next }: SignerInput,
): readonly string[] {
  const { name, namespace, spec } = context.network;
  const { vault } = spec.validators.signer ?? {};
  const node = identity?.nodeID ?? ids.firstNode;
  const flags = {
    "data-dir": DATA_FOLDER,
    node,
    admin: ids.admin,
    host: listenHostOf(context),
    "ops-port": SIGNER_OPS_PORT,
    ...(vault && {
      "vault-address": vault.address,
      "vault-key":
        identity?.vaultKey ??
        next?.vaultKey ??
        `${vault.keyPrefix}.${namespace}.${signerName(name, member.name)}.${node.slice(0, 16)}`,
      "vault-mount": vault.mount,
      "vault-namespace": vault.namespace,
      "vault-role": vault.role,
      "vault-auth-mount": vault.authMount,
    }),
  };
  return Object.entries(flags).flatMap(([flag, value]) =>
    value === undefined ? [] : `--${flag}=${value}`,
  );
}

const probe = (path: string, periodSeconds: number, failureThreshold: number): JsonObject => ({
  httpGet: { path, port: "probes" },
  periodSeconds,
  timeoutSeconds: 10,
  failureThreshold,
});

function container(
  context: BuildContext,
  input: TemplateInput,
  files: readonly MountedFile[],
): JsonObject {
  const { network } = context;
  const paths = files.map(({ flag, path }) => `--${flag}=${CONFIG_FOLDER}/${path}`);
  return {
    name: NODE_CONTAINER,
    image: pinnedImageOf(network, input.member.name),
    imagePullPolicy: network.spec.image.pullPolicy,
    args: ["signer", ...argsOf(context, input), ...paths],
    env: [{ name: "NODE_OPTIONS", value: `--max-old-space-size=${HEAP_MIB}` }],
    ports: [
      { name: "signer", containerPort: SIGNER_PORT },
      { name: "probes", containerPort: SIGNER_OPS_PORT },
    ],
    resources: resourcesBeside(network.spec, SIGNER_RESOURCES),
    securityContext: CONTAINER_SECURITY,
    terminationMessagePolicy: "FallbackToLogsOnError",
    startupProbe: probe("/healthz", 1, 600),
    livenessProbe: { httpGet: { path: "/healthz", port: "probes" }, ...input.liveness },
    // A drain may evict any pod that is not ready, so Vault counts only if the votes depend on it.
    readinessProbe: probe(isInSecret(input.identity) ? "/healthz" : "/readyz", 3, 3),
    volumeMounts: [
      { name: "etc", mountPath: CONFIG_FOLDER, readOnly: true },
      { name: "state", mountPath: DATA_FOLDER },
    ],
  };
}
