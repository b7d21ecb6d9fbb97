/**
 * The objects of a validator's signer (docs/design/custody.md#signer-pods). The network owns them all, because none is
 * irreplaceable: the validator's keys Secret names its key, and its node has a sign state too.
 */

import { fromHex } from "@timecoin/protocol/codec/hex";
import { formatKeyReference } from "@timecoin/runtime/signer/key-reference";
import { SIGNER_PORT } from "@timecoin/runtime/signer/signer-protocol";
import type { Manifest } from "../../api/manifest.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { DNS_RULES, needsEgressRules, operatorPodsOf, tcp } from "../access/network-policy.ts";
import { podPort } from "../access/services.ts";
import { type BuildContext, type Identity, ownedUnless } from "../context.ts";
import { withIntentHash } from "../intent-hash.ts";
import {
  memberSelector,
  NEXT_REFERENCE_ANNOTATION,
  REFERENCE_ANNOTATION,
  SIGNER_ANNOTATION,
  SIGNER_TEMPLATE_ANNOTATION,
  signerSelector,
} from "../labels.ts";
import { statefulSet } from "../member/stateful-set.ts";
import { type Member, signerName } from "../names.ts";
import { claim, withSize } from "../storage/claim.ts";
import { type SignerInput, signerLabels, signerPodLabels, signerTemplate } from "./signer-pod.ts";

export const SIGNER_ADMIN_FILE = "admin.json";
/** A NetworkPolicy sees the port of Vault's pod, which may differ from that of its Service. */
const VAULT_PORT = 8200;

export interface SignerWorkload {
  readonly statefulSet: Manifest;
  readonly templateHash: string;
  /** For the pod of its node. The hash among them makes every change of the signer a change of its validator. */
  readonly nodeAnnotations: Readonly<Record<string, string>>;
}

function metadataOf(context: BuildContext, name: string, member?: Member): Manifest["metadata"] {
  const { name: network, namespace } = context.network;
  const labels = { ...signerLabels(network), ...(member && signerSelector(network, member.name)) };
  return { name, namespace, labels, ...ownedUnless(false, context) };
}

const ownMetadata = (context: BuildContext, member: Member) =>
  metadataOf(context, signerName(context.network.name, member.name), member);

export function signerWorkload(context: BuildContext, input: SignerInput): SignerWorkload {
  const { network, operator } = context;
  const { member, ids, identity, next } = input;
  const { template, templateHash } = signerTemplate(context, input);
  const metadata = ownMetadata(context, member);
  const ofNode = statefulSet(context, member, template);
  const selector = { matchLabels: signerSelector(network.name, member.name) };
  const spec = { ...ofNode.spec, serviceName: metadata.name, selector };
  const address = `${ids.signer}@${metadata.name}.${network.namespace}.svc.${operator.clusterDomain}.:${SIGNER_PORT}`;
  const referenceTo = ({ publicKey = "" }: Identity) =>
    formatKeyReference(fromHex(publicKey), address);
  return {
    statefulSet: withIntentHash({ ...ofNode, metadata, spec }),
    templateHash,
    nodeAnnotations: {
      [SIGNER_ANNOTATION]: address,
      [SIGNER_TEMPLATE_ANNOTATION]: templateHash,
      ...(identity && { [REFERENCE_ANNOTATION]: referenceTo(identity) }),
      ...(next && { [NEXT_REFERENCE_ANNOTATION]: referenceTo(next) }),
    },
  };
}

/** With a cluster IP, its name resolves before there is a pod, and no DNS cache delays the node after a restart. */
export const signerService = (context: BuildContext, member: Member): Manifest =>
  withIntentHash({
    apiVersion: "v1",
    kind: "Service",
    metadata: ownMetadata(context, member),
    spec: {
      type: "ClusterIP",
      // A signer that is not ready tells its node why.
      publishNotReadyAddresses: true,
      selector: signerSelector(context.network.name, member.name),
      ports: [podPort("signer", SIGNER_PORT)],
    },
  });

/** @param usedVault the address that the running pod has, which it must reach until its turn in a rollout. */
export function signerPolicy(
  context: BuildContext,
  member: Member,
  usedVault: string | undefined,
): Manifest {
  const { name, spec } = context.network;
  const node = { podSelector: { matchLabels: memberSelector(name, member) } };
  const ports = [spec.validators.signer?.vault?.address, usedVault].flatMap(vaultPorts);
  const toVault = ports.length === 0 ? [] : [{ ports: [...new Set(ports)].flatMap(tcp) }];
  return withIntentHash({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: ownMetadata(context, member),
    spec: {
      podSelector: { matchLabels: signerSelector(name, member.name) },
      ingress: [{ from: [node, operatorPodsOf(context.operator)], ports: tcp(SIGNER_PORT) }],
      ...(needsEgressRules(context, [signerPodLabels(context, member)])
        ? { policyTypes: ["Ingress", "Egress"], egress: [...DNS_RULES, ...toVault] }
        : { policyTypes: ["Ingress"] }),
    },
  });
}

function vaultPorts(address: string | undefined): readonly number[] {
  const url = URL.parse(address ?? "");
  if (url === null) return [];
  return [Number(url.port) || (url.protocol === "https:" ? 443 : 80), VAULT_PORT];
}

export const signerClaimSize = ({ validators }: NetworkSpec): string =>
  validators.signer?.storageSize ?? "1Gi";

export const signerClaim = (context: BuildContext, member: Member): Manifest =>
  withIntentHash({
    ...withSize(claim(context, member, ""), signerClaimSize(context.network.spec)),
    metadata: ownMetadata(context, member),
  });

/** It has no permissions in the cluster. Each signer has its own, so a policy in Vault can confine it to its key. */
export const signerAccount = (context: BuildContext, member: Member): Manifest =>
  withIntentHash({
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: ownMetadata(context, member),
    automountServiceAccountToken: false,
  });

/** The Secret of a signer, or of the administrator. `files` are key files: never log them. */
export const signerSecret = (
  context: BuildContext,
  name: string,
  files: readonly (readonly [name: string, text: string])[],
): Manifest => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: metadataOf(context, name),
  immutable: true,
  type: "timecoin.dev/keys",
  data: Object.fromEntries(files.map(([file, text]) => [file, btoa(text)])),
});
