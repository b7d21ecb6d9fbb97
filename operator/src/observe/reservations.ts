/**
 * Finds who holds each validator's key: by its reservation, or by another member's pod that has it (docs/adr/0052).
 * Anyone can put a public key into a pod's labels, so a pod counts only if its member's Secret holds the private key.
 */
import { type ChainKey, type Holder, isSameHolder } from "../api/keys/reservation.ts";
import type { ReconcileOptions } from "../controllers/shared/options.ts";
import {
  KEY_LABEL,
  KEY_NUMBER_ANNOTATION,
  MEMBER_LABEL,
  NETWORK_LABEL,
  NEXT_KEY_ANNOTATION,
  NEXT_KEY_LABEL,
} from "../desired/labels.ts";
import { validatorNamed } from "../desired/names.ts";
import type { KubeObject } from "../kube/types.ts";
import { keyOf } from "./mounted-key.ts";

/** Each pod with false labels costs a request in each reconcile. */
const MAX_PODS = 4;

/** The two places in which a pod may have a key: the label with its hash, and the annotation with its Secret's number. */
const PLACES = [
  [KEY_LABEL, KEY_NUMBER_ANNOTATION],
  [NEXT_KEY_LABEL, NEXT_KEY_ANNOTATION],
] as const;

/** In all namespaces that this operator serves. Undefined if no other member than `self` has a pod with the key. */
export async function rivalOf(
  options: ReconcileOptions,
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
async function fingerprintOf({ custody }: ReconcileOptions, pod: KubeObject, annotation: string) {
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
