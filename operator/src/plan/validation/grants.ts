/**
 * The objects that a spec names, and which of them its network may use (docs/guides/production/hardening.md#grants). The author
 * of a spec may have no right to these objects, and the operator has all rights. So an object must agree to its use, by
 * a label that only someone who may change the object can set.
 *
 * A genesis or last state needs no grant: the spec pins its content with a hash. The claim of a task has its own label.
 */
import type { Additions } from "../../api/additions-spec.ts";
import type { BucketSpec } from "../../api/backup-spec.ts";
import type { KubeObject } from "../../api/manifest.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { type Advice, nextStep } from "../../api/next-steps.ts";
import { PodPartsSchema } from "../../api/pod-parts.ts";
import { grantLabel, NETWORK_LABEL } from "../../desired/labels.ts";
import { type GroupRef, podPartsOf } from "../../desired/member/additions.ts";
import { referencesIn } from "../../desired/member/pod-references.ts";
import { treasuryName } from "../../desired/names.ts";
import { groupsOf } from "./addition-checks.ts";

export interface SpecReference {
  readonly kind: "Secret" | "ConfigMap" | "PersistentVolumeClaim" | "ServiceAccount";
  readonly name: string;
  /** Such as spec.template.volumes[0]. */
  readonly field: string;
  readonly use: "PodPart" | "Pull" | "Vault" | "Tls" | "Treasury" | "Bucket";
}

type Named = Pick<SpecReference, "name"> & { readonly kind: string };

export type Grantee = Pick<TimeCoinNetwork, "name" | "namespace" | "spec"> &
  Partial<Pick<TimeCoinNetwork, "status" | "grants">>;

/** As kubectl names an object. */
export const referenceId = ({ kind, name }: Named): string => `${kind.toLowerCase()}/${name}`;

export const isObjectName = (name: string): boolean => /^[a-z0-9][a-z0-9.-]{0,252}$/.test(name);

const reference = (
  use: SpecReference["use"],
  kind: SpecReference["kind"],
  field: string,
  name = "",
): readonly SpecReference[] => (name === "" ? [] : [{ use, kind, field, name }]);

/** A validator whose group has left the spec gets spec.template alone. */
const WITHOUT_GROUP: GroupRef = { role: "Validator", group: "" };

export function referencesOf(spec: NetworkSpec): readonly SpecReference[] {
  const { image, validators, expose, backup, chain } = spec;
  const { tokenSecretRef: token, caConfigMapRef: ca } = validators.signer?.vault ?? {};
  const treasury = validators.membership.treasurySecretRef?.name;
  const certificate = expose.rpc.ingress?.tlsSecretName;
  const vault = "spec.validators.signer.vault";
  return [
    ...[...groupsOf(spec), WITHOUT_GROUP].flatMap((group) => referencesOfPod(spec, group)),
    ...image.pullSecrets.flatMap(({ name }, i) =>
      reference("Pull", "Secret", `spec.image.pullSecrets[${i}]`, name),
    ),
    ...reference("Vault", "Secret", `${vault}.tokenSecretRef`, token?.name),
    ...reference("Vault", "ConfigMap", `${vault}.caConfigMapRef`, ca?.name),
    ...reference("Tls", "Secret", "spec.expose.rpc.ingress.tlsSecretName", certificate),
    ...reference("Treasury", "Secret", "spec.validators.membership.treasurySecretRef", treasury),
    ...referencesOfBucket("spec.backup.bucket", backup?.bucket),
    ...referencesOfBucket(
      "spec.chain.genesis.create.copyOf.bucket",
      chain.genesis.create.copyOf?.bucket,
    ),
  ];
}

function referencesOfPod(spec: NetworkSpec, group: GroupRef): readonly SpecReference[] {
  const { parts, fieldOf } = podPartsOf(spec, group);
  const account = fieldOf(["serviceAccountName"]);
  return [
    ...reference("PodPart", "ServiceAccount", account, parts.serviceAccountName),
    ...referencesIn(parts).flatMap(({ kind, at, name }) =>
      reference("PodPart", kind, fieldOf(at), name),
    ),
  ];
}

function referencesOfBucket(field: string, bucket: BucketSpec | undefined): SpecReference[] {
  const account = bucket?.webIdentity?.serviceAccountName;
  return [
    ...reference("Bucket", "Secret", `${field}.secretRef`, bucket?.secretRef?.name),
    ...reference("Bucket", "ServiceAccount", `${field}.webIdentity.serviceAccountName`, account),
  ];
}

/**
 * The objects that need no label, because the spec named them before an operator that asks for labels took over. Such
 * an operator writes the list with every `observedAt`, and editors of a network cannot write its status.
 */
export function exemptReferencesOf({ spec, status = {}, grants }: Grantee): readonly string[] {
  if (grants !== undefined) return grants.exempt;
  const { exemptReferences: recorded, observedAt } = status;
  if (recorded === undefined ? observedAt === undefined : recorded.length === 0) return [];
  const named = new Set(
    referencesOf(spec)
      .filter(({ name }) => isObjectName(name))
      .map(referenceId),
  );
  return recorded?.filter((id) => named.has(id)) ?? [...named];
}

/** No label makes this account usable: its token reads the Secrets of every namespace that the operator watches. */
export const isOperatorAccount = ({ kind, metadata }: KubeObject): boolean =>
  kind === "ServiceAccount" && metadata.labels?.["app.kubernetes.io/name"] === "timecoin-operator";

export function isGranted(network: Grantee, object: KubeObject): boolean {
  const { kind, metadata } = object;
  const { name = "", labels = {} } = metadata;
  if (isOperatorAccount(object)) return false;
  return (
    labels[grantLabel(network.name)] === "true" ||
    labels[NETWORK_LABEL] === network.name ||
    (kind === "Secret" && name === treasuryName(network.name)) ||
    exemptReferencesOf(network).includes(referenceId({ kind, name }))
  );
}

/** For an object that a user creates for this network. */
export function withGrant(network: string, object: KubeObject): KubeObject {
  const { labels } = object.metadata;
  if (labels?.[NETWORK_LABEL] === network) return object;
  const granted = { ...labels, [grantLabel(network)]: "true" };
  return { ...object, metadata: { ...object.metadata, labels: granted } };
}

export function grantCommand(network: Grantee, objects: readonly Named[]): string {
  const ids = [...new Set(objects.map(referenceId))].join(" ");
  return `kubectl label --overwrite -n ${network.namespace} ${ids} ${grantLabel(network.name)}=true`;
}

/** The end of a sentence that begins with the object's kind and name. Undefined if the network may use the object. */
export function whyNotGranted(network: Grantee, object: KubeObject): string | undefined {
  if (isOperatorAccount(object)) return "belongs to the operator. Name another one";
  if (isGranted(network, object)) return undefined;
  const command = grantCommand(network, [{ kind: object.kind, name: object.metadata.name ?? "" }]);
  return `is not granted to this network. To grant it, run: ${command}`;
}

/** Undefined if the network may use all that its spec names. Otherwise a new pod would lack the refused objects. */
export function missingGrants(network: Grantee): Advice | undefined {
  // The message ends with a command, which no sentence must follow.
  const { refusal: message } = network.grants ?? {};
  if (message === undefined) return undefined;
  return { message, nextSteps: [nextStep(network, "GrantObjects")] };
}

function withoutParts<Template extends Additions>(template: Template): Template {
  const sections = PodPartsSchema.keyof().options.map((section) => [section, undefined]);
  return { ...template, ...Object.fromEntries(sections) };
}

const withoutGroupParts = <Group extends { readonly template?: Additions | undefined }>(
  group: Group,
): Group => ({ ...group, template: group.template && withoutParts(group.template) });

/**
 * The spec from which manifests are built. A suspension or a repair writes workloads even while the spec is refused,
 * and those must not name a refused object. The treasury and the buckets are checked whenever they are read.
 * @param servedCertificate The Secret of the existing Ingress, "" if that has no TLS, and undefined without an Ingress.
 */
export function withoutRefused(
  spec: NetworkSpec,
  refused: readonly SpecReference[],
  servedCertificate: string | undefined,
): NetworkSpec {
  const uses = new Set(refused.map(({ use }) => use));
  const result = structuredClone(spec);
  const { validators, image, expose } = result;
  if (uses.has("PodPart")) {
    result.template = withoutParts(spec.template);
    result.fullNodes = spec.fullNodes.map(withoutGroupParts);
    validators.groups &&= validators.groups.map(withoutGroupParts);
  }
  image.pullSecrets = image.pullSecrets.filter(
    ({ name }) => !refused.some((each) => each.use === "Pull" && each.name === name),
  );
  if (uses.has("Vault") && validators.signer?.vault !== undefined) {
    validators.signer.vault.tokenSecretRef = undefined;
    validators.signer.vault.caConfigMapRef = undefined;
  }
  if (uses.has("Tls"))
    expose.rpc.ingress &&=
      servedCertificate === undefined
        ? undefined
        : { ...expose.rpc.ingress, tlsSecretName: servedCertificate };
  return result;
}
