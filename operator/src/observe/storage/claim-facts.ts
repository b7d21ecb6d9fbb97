/** What a claim shows of its size, and what a transfer claim holds. */

import { QUANTITY_PATTERN, quantityBytes } from "../../api/quantity.ts";
import { GROWN_AT_ANNOTATION, TAKEN_FROM_ANNOTATION } from "../../desired/labels.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import {
  type ClaimFacts,
  isFullDiskCode,
  type PodFacts,
  type TransferFacts,
} from "../../plan/facts.ts";
import { isResizing } from "../../plan/storage/growth.ts";
import { claimFactsOf, listIn, objectIn, textIn } from "../object-facts.ts";

function bytesIn(amounts: JsonObject): number | undefined {
  const text = textIn(amounts, "storage");
  return QUANTITY_PATTERN.test(text) ? quantityBytes(text) : undefined;
}

const requestOf = ({ spec }: KubeObject): JsonObject =>
  objectIn(objectIn(spec, "resources"), "requests");

export function sizedClaimFactsOf(claim: KubeObject): ClaimFacts {
  const grownAtMs = Date.parse(claim.metadata.annotations?.[GROWN_AT_ANNOTATION] ?? "");
  const awaitsRestart = listIn(claim.status, "conditions").some(
    ({ type, status }) => type === "FileSystemResizePending" && status === "True",
  );
  return {
    ...claimFactsOf(claim),
    sizeBytes: bytesIn(requestOf(claim)),
    capacityBytes: bytesIn(objectIn(claim.status, "capacity")),
    ...(Number.isNaN(grownAtMs) ? {} : { grownAtMs }),
    ...(awaitsRestart ? { awaitsRestart } : {}),
  };
}

export const transferFactsOf = (claim: KubeObject): TransferFacts => ({
  uid: claim.metadata.uid ?? "",
  deleting: claim.metadata.deletionTimestamp !== undefined,
  size: textIn(requestOf(claim), "storage"),
  takenFrom: claim.metadata.annotations?.[TAKEN_FROM_ANNOTATION],
});

/**
 * Whether the pod is down with a full disk that has been expanded since. A new pod starts at once, and some drivers
 * resize the file system only then.
 */
export function predatesGrowth(pod: PodFacts, claim: ClaimFacts | undefined): boolean {
  if (claim?.grownAtMs === undefined || pod.running || !isFullDiskCode(pod.crash?.cause))
    return false;
  return pod.createdAtMs < claim.grownAtMs && (claim.awaitsRestart === true || !isResizing(claim));
}
