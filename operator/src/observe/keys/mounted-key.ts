/** Which validator keys a pod has on which chain, as the labels and annotations of the pod or its template say. */
import { type ChainKey, reservationName } from "../../api/reservation.ts";
import {
  GENESIS_HASH_ANNOTATION,
  KEY_LABEL,
  NEXT_KEY_ANNOTATION,
  NEXT_KEY_LABEL,
  ROLE_LABEL,
} from "../../desired/labels.ts";
import type { KubeObject } from "../../kube/types.ts";
import { objectIn, textIn } from "../object-facts.ts";

function podMetadataOf(object: KubeObject | undefined) {
  const pod = object?.spec?.["template"] === undefined ? object : objectIn(object.spec, "template");
  return objectIn(pod, "metadata");
}

/** The key of a pod, or of a StatefulSet's pods. Undefined for a full node, or if the labels are missing. */
export function keyOf(object: KubeObject | undefined, label = KEY_LABEL): ChainKey | undefined {
  const metadata = podMetadataOf(object);
  const labels = objectIn(metadata, "labels");
  const fingerprint = textIn(labels, label);
  const genesisHash = textIn(objectIn(metadata, "annotations"), GENESIS_HASH_ANNOTATION);
  const isKnown = labels[ROLE_LABEL] === "Validator" && fingerprint !== "" && genesisHash !== "";
  return isKnown ? { genesisHash, fingerprint } : undefined;
}

/** Whether the pod or StatefulSet exists and may have the reserved key. Without labels it is assumed to. */
export function mayHave(object: KubeObject | undefined, reservation: string): boolean {
  if (object === undefined) return false;
  const hasTwo = NEXT_KEY_ANNOTATION in objectIn(podMetadataOf(object), "annotations");
  const keys = [keyOf(object), ...(hasTwo ? [keyOf(object, NEXT_KEY_LABEL)] : [])];
  return keys.some((key) => key === undefined || reservationName(key) === reservation);
}
