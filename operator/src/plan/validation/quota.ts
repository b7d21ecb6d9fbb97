/**
 * Whether the ResourceQuotas have capacity for everything that a new network still lacks. A dry run cannot show that,
 * because it sees one object at a time. Injected sidecars and LimitRange defaults are not counted, so the API server may still
 * refuse later. Amounts are in thousandths, so that sums of CPU are exact.
 */
import type { AddedContainer, PodParts } from "../../api/pod-parts.ts";
import { quantityValue } from "../../api/quantity.ts";
import { podPartsOf } from "../../desired/member/additions.ts";
import { templateOf } from "../../desired/member/member-template.ts";
import { signerClaimSize } from "../../desired/signers/signer.ts";
import { SIGNER_RESOURCES } from "../../desired/signers/signer-pod.ts";
import type { Facts, MemberFacts } from "../facts.ts";

type Quantities = Readonly<Record<string, string>>;

export interface Quota {
  readonly name: string;
  readonly hard: Quantities;
  readonly used: Quantities;
}

/** A resource as a quota names it, and how much of it is needed. */
type Need = readonly [string, string];

/** A quota has two names for the count of a core kind. */
const countOf = (plural: string, count = 1): Need[] => [
  [plural, String(count)],
  [`count/${plural}`, String(count)],
];

type Amounts = Readonly<Record<"cpu" | "memory", string>>;

/** As Kubernetes counts a pod: all containers that keep running, or an init container with those started before it. */
function podAmount(
  ofNode: string | undefined,
  { sidecars = [], initContainers = [] }: PodParts,
  amountOf: (container: AddedContainer) => string | undefined,
): string {
  let [running, peak] = [0, 0];
  for (const container of initContainers) {
    const amount = thousandthsOf(amountOf(container) ?? "0");
    peak = Math.max(peak, running + amount);
    if (container.restartPolicy === "Always") running += amount;
  }
  for (const amount of [ofNode, ...sidecars.map(amountOf)]) running += thousandthsOf(amount ?? "0");
  return `${Math.max(peak, running)}m`;
}

function claimNeeds({ className, size }: Readonly<Record<"className" | "size", string>>): Need[] {
  const ofClass = `${className}.storageclass.storage.k8s.io`;
  return [
    ...countOf("persistentvolumeclaims"),
    ["requests.storage", size],
    [`${ofClass}/persistentvolumeclaims`, "1"],
    [`${ofClass}/requests.storage`, size],
  ];
}

const podNeeds = (requests: Amounts, limits: Amounts): Need[] => [
  ...countOf("pods"),
  ["cpu", requests.cpu],
  ["memory", requests.memory],
  ["requests.cpu", requests.cpu],
  ["requests.memory", requests.memory],
  ["limits.cpu", limits.cpu],
  ["limits.memory", limits.memory],
];

function signerNeeds(
  { network: { spec } }: Facts,
  { member, signer }: MemberFacts,
): readonly Need[] {
  if (signer === undefined || spec.validators.signer === undefined) return [];
  const { className } = templateOf(spec, member).storage;
  const limits = {
    cpu: spec.template.resources.limits.cpu ?? "0",
    memory: SIGNER_RESOURCES.memoryLimit,
  };
  return [
    ...(signer.claim === undefined ? claimNeeds({ className, size: signerClaimSize(spec) }) : []),
    ...(signer.pod === undefined ? podNeeds(SIGNER_RESOURCES.requests, limits) : []),
    ...(signer.workload === undefined
      ? [...countOf("statefulsets.apps"), ...countOf("services")]
      : []),
  ];
}

/** Existing objects are skipped: the quota already counts them as used. */
function needsOf({ network }: Facts, subject: MemberFacts): readonly Need[] {
  const { resources, storage } = templateOf(network.spec, subject.member);
  const { parts } = podPartsOf(network.spec, subject.member);
  const ofContainers = (side: "requests" | "limits", name: "cpu" | "memory") =>
    podAmount(
      resources[side][name],
      parts,
      ({ resources: own }) =>
        // A missing request defaults to the limit.
        own?.[side]?.[name] ?? own?.limits?.[name],
    );
  const [requests, limits] = (["requests", "limits"] as const).map((side) => ({
    cpu: ofContainers(side, "cpu"),
    memory: ofContainers(side, "memory"),
  })) as [Amounts, Amounts];
  return [
    ...(subject.claim === undefined ? claimNeeds(storage) : []),
    ...(subject.pod === undefined ? podNeeds(requests, limits) : []),
    ...(subject.workload === undefined ? countOf("statefulsets.apps") : []),
    ...(subject.node === undefined ? countOf("timecoinnodes.timecoin.dev") : []),
  ];
}

/**
 * The first quota that is too small, with its figures; undefined if all suffice. `secrets`: how many are to be created.
 */
export function quotaFault(
  facts: Facts,
  quotas: readonly Quota[],
  secrets: number,
): string | undefined {
  const needs = [
    ...facts.members.flatMap((member) => needsOf(facts, member)),
    ...facts.members.flatMap((member) => signerNeeds(facts, member)),
    ...countOf("secrets", secrets),
    ...countOf("configmaps"), // the genesis
  ];
  for (const { name, hard, used } of quotas) {
    for (const [resource, limit] of Object.entries(hard)) {
      const needed = needs
        .filter(([each]) => each === resource)
        .reduce((sum, [, amount]) => sum + thousandthsOf(amount), 0);
      const taken = used[resource] ?? "0";
      if (needed === 0 || needed <= thousandthsOf(limit) - thousandthsOf(taken)) continue;
      return `exceeded quota: ResourceQuota ${name} allows ${resource}=${limit}, of which ${taken} are used, and this network needs ${textOf(needed / 1_000)} more. Raise the quota, or ask for less in the spec`;
    }
  }
  return undefined;
}

const thousandthsOf = (quantity: string): number => Math.round(quantityValue(quantity) * 1_000);

function textOf(amount: number): string {
  const unit = ["Gi", "Mi"].find((each) => amount % quantityValue(`1${each}`) === 0) ?? "";
  return `${amount / quantityValue(`1${unit}`)}${unit}`;
}
