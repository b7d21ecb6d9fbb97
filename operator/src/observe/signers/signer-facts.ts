/** The facts of a network's signers. A network that has none costs no request. */

import { isDeclaredLost } from "../../api/lifecycle-spec.ts";
import type { JsonObject, KubeObject } from "../../api/manifest.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { MEMBER_LABEL, TEMPLATE_ANNOTATION } from "../../desired/labels.ts";
import { type Member, signerName } from "../../desired/names.ts";
import { eachLimited } from "../../kube/each-limited.ts";
import type { SignerFacts, SignerPodFacts } from "../../plan/facts.ts";
import { toleratesCordon } from "../drain/drain-taints.ts";
import { hasEditedImage, isStray } from "../drift/drift.ts";
import { YOUNG_KEY_MS } from "../keys/key-age.ts";
import {
  nodeContainerIn,
  nodeContainerOf,
  podAddressOf,
  podAnnotationsOf,
  podFactsOf,
  textIn,
  workloadFactsOf,
} from "../object-facts.ts";
import type { LiveObjects, ObserveOptions } from "../observation.ts";
import { sizedClaimFactsOf } from "../storage/claim-facts.ts";

const PARALLEL_READS = 8;
/** A running signer keeps its identity if its Secret is lost, so that need not be noticed soon. */
const RUNNING_KEY_MS = 300_000;

interface Subject {
  readonly network: TimeCoinNetwork;
  readonly members: readonly Member[];
  readonly live: LiveObjects;
}

/** By the name of their validator: those that the spec asks for, and those of which an object is left. */
export async function readSigners(
  { signers, reflectors }: ObserveOptions,
  { network, members, live }: Subject,
  from: "Stores" | "Everything",
): Promise<ReadonlyMap<string, SignerFacts>> {
  const asked = members
    .filter(({ role }) => role === "Validator" && network.spec.validators.signer !== undefined)
    .map(({ name }) => name);
  const left = [...live.signers.values()].flatMap(
    ({ metadata }) => /^(.+)-signer$/.exec(metadata.labels?.[MEMBER_LABEL] ?? "")?.[1] ?? [],
  );
  const found = new Map(
    Array.from(new Set([...asked, ...left]), (name) => [
      name,
      signerFactsOf(network.name, name, live),
    ]),
  );
  await eachLimited([...found], PARALLEL_READS, async ([name, signer]) => {
    const { pod } = signer;
    const maxAgeMs = pod?.running === true ? RUNNING_KEY_MS : YOUNG_KEY_MS;
    const target = { network, member: name, pod };
    // A signer without Vault's settings would list no key of Vault.
    const isDeclared = isDeclaredLost(network.spec, { name }) && pod?.vaultKey !== undefined;
    const known =
      from === "Everything" && asked.includes(name)
        ? {
            ...(await signers.idsOf(network, name, maxAgeMs)),
            vaultProblem: await signers.vaultProblemOf(target),
            ...(isDeclared && { heldKeys: await signers.keysHeldBy(target) }),
          }
        : {};
    const worker = reflectors.Node.store.get(pod?.nodeName ?? "");
    const isCordoned =
      worker !== undefined && !toleratesCordon(live.signers.get(`Pod ${pod?.name}`), worker);
    found.set(name, { ...signer, problem: signers.problemOf(pod), ...known, isCordoned });
  });
  return found;
}

/** What the signer's objects show, without its Secret. */
export function signerFactsOf(
  network: string,
  member: string,
  { signers }: Pick<LiveObjects, "signers">,
): SignerFacts {
  const name = signerName(network, member);
  const statefulSet = signers.get(`StatefulSet ${name}`);
  const claim = signers.get(`PersistentVolumeClaim ${name}`);
  const pod = signers.get(`Pod ${name}-0`);
  // A deleted claim stays until its pod has stopped.
  const holdsClaim =
    claim?.metadata.deletionTimestamp !== undefined && textIn(pod?.spec, "nodeName") !== "";
  const isEdited = pod !== undefined && statefulSet !== undefined && isEditedPod(pod, statefulSet);
  return {
    claim: claim && sizedClaimFactsOf(claim),
    workload: statefulSet && workloadFactsOf(statefulSet),
    wanted: undefined,
    pod: pod && { ...signerPodFacts(pod), ...((holdsClaim || isEdited) && { templateHash: "" }) },
  };
}

/** Whether it differs from its template in a way that its hash does not show. */
const isEditedPod = (pod: KubeObject, statefulSet: KubeObject): boolean =>
  pod.metadata.annotations?.[TEMPLATE_ANNOTATION] ===
    podAnnotationsOf(statefulSet)[TEMPLATE_ANNOTATION] &&
  (isStray(pod, statefulSet) || hasEditedImage(pod, statefulSet));

/** The value of one of the signer's options. */
export function signerFlag(podSpec: JsonObject | undefined, flag: string): string | undefined {
  const args = nodeContainerIn(podSpec)?.["args"];
  const start = `--${flag}=`;
  return (Array.isArray(args) ? args.map(String) : [])
    .find((arg) => arg.startsWith(start))
    ?.slice(start.length);
}

function signerPodFacts(pod: KubeObject): SignerPodFacts {
  const container = nodeContainerOf(pod);
  return {
    ...podFactsOf(pod),
    address: container?.["started"] === false ? undefined : podAddressOf(pod),
    hasKeyFile: signerFlag(pod.spec, "key") !== undefined,
    vaultAddress: signerFlag(pod.spec, "vault-address"),
    vaultKey: signerFlag(pod.spec, "vault-key"),
  };
}
