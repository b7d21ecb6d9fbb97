/**
 * Finds who holds each validator's key: by its reservation, or by another member's pod that has it
 * (docs/design/custody.md#reservations). Anyone can put a public key into a pod's labels, so a pod counts only if its
 * member's Secret holds the private key.
 */

import type { TimeCoinNetwork } from "../../api/network.ts";
import {
  type ChainKey,
  type Holder,
  holderOf,
  isSameHolder,
  reservationName,
} from "../../api/reservation.ts";
import {
  KEY_LABEL,
  KEY_NUMBER_ANNOTATION,
  MEMBER_LABEL,
  NETWORK_LABEL,
  NEXT_KEY_ANNOTATION,
  NEXT_KEY_LABEL,
} from "../../desired/labels.ts";
import { podName, validatorNamed, workloadName } from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { ReservationFacts } from "../../plan/facts.ts";
import { isValidator, usableIdentity } from "../../plan/facts.ts";
import type { Observation, ObserveOptions } from "../observation.ts";
import { keyOf, mayHave } from "./mounted-key.ts";

/** Each pod with false labels costs a request in each reconcile. */
const MAX_PODS = 4;

/** The two places in which a pod may have a key: the label with its hash, and the annotation with its Secret's number. */
const PLACES = [
  [KEY_LABEL, KEY_NUMBER_ANNOTATION],
  [NEXT_KEY_LABEL, NEXT_KEY_ANNOTATION],
] as const;

/** In all namespaces that this operator serves. Undefined if no other member than `self` has a pod with the key. */
export async function rivalOf(
  options: ObserveOptions,
  key: ChainKey,
  self: Holder,
): Promise<Holder | undefined> {
  for (const [label, annotation] of PLACES) {
    const pods = options.reflectors.Pod.store
      .byLabel(label, key.fingerprint)
      .filter((pod) => keyOf(pod, label)?.genesisHash === key.genesisHash)
      .filter((pod) => !isSameHolder(memberOfPod(pod), self));
    for (const pod of pods.slice(0, MAX_PODS))
      if ((await fingerprintOf(options, pod, annotation)) === key.fingerprint)
        return memberOfPod(pod);
  }
  return undefined;
}

const memberOfPod = ({ metadata: { namespace = "", labels = {} } }: KubeObject): Holder => ({
  namespace,
  network: labels[NETWORK_LABEL] ?? "",
  member: labels[MEMBER_LABEL] ?? "",
});

/**
 * The fingerprint of the key in the member's Secret. It is cached by pod UID, because a pod keeps a key whose Secret is
 * deleted.
 */
async function fingerprintOf({ custody }: ObserveOptions, pod: KubeObject, annotation: string) {
  const { namespace, network: name, member } = memberOfPod(pod);
  const { uid = "", annotations = {} } = pod.metadata;
  const number = annotations[annotation];
  const known = await custody.identityOf(
    { namespace, name, uid },
    { ...validatorNamed(member), ...(number === undefined ? {} : { keyNumber: Number(number) }) },
    Number.POSITIVE_INFINITY,
  );
  return known.state === "Present" ? known.identity.keyHash : undefined;
}

/** On a reservation: the network object that has relied on it last. */
export const NETWORK_UID_ANNOTATION = "timecoin.dev/network-uid";

/** By member name. From the caches alone, unless the pod of another member names one of the keys. */
export async function reservationsOf(
  options: ObserveOptions,
  { facts: { network, genesis, members }, live }: Observation,
): Promise<ReadonlyMap<string, ReservationFacts>> {
  const found = new Map<string, ReservationFacts>();
  if (genesis.state !== "Present") return found;
  for (const subject of members.filter(isValidator)) {
    const identity = usableIdentity(genesis.genesis, subject);
    if (identity === undefined) continue;
    const member = subject.member.name;
    const key = { genesisHash: genesis.genesis.hash, fingerprint: identity.keyHash };
    const isInUse =
      live.statefulSets.has(workloadName(network.name, member)) &&
      mayHave(live.pods.get(podName(network.name, member)), reservationName(key));
    found.set(member, { key, isInUse, ...(await stateOf(options, key, { network, member })) });
  }
  return found;
}

async function stateOf(
  options: ObserveOptions,
  key: ChainKey,
  { network, member }: { readonly network: TimeCoinNetwork; readonly member: string },
): Promise<Omit<ReservationFacts, "key" | "isInUse">> {
  const self = { namespace: network.namespace, network: network.name, member };
  const reservation = options.reflectors.TimeCoinKeyReservation.store.get(reservationName(key));
  const holder = reservation && holderOf(reservation);
  if (reservation !== undefined && !isSameHolder(holder, self)) return { state: "Taken", holder };
  // A pod without a reservation has priority: an older operator created it, or someone deleted its reservation.
  const rival = await rivalOf(options, key, self);
  if (rival !== undefined) return { state: "Taken", holder: rival, isUnreserved: true };
  if (reservation === undefined) return { state: "Free" };
  const isOwn = reservation.metadata.annotations?.[NETWORK_UID_ANNOTATION] === network.uid;
  return { state: isOwn ? "Held" : "Inherited" };
}
