/** What a claim shows of its size, and what a transfer claim holds. */

import { QUANTITY_PATTERN, quantityBytes } from "../../api/quantity.ts";
import { GROWN_AT_ANNOTATION, TAKEN_FROM_ANNOTATION } from "../../desired/labels.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { type ClaimFacts, isFullDiskCode, type TransferFacts } from "../../plan/facts.ts";
import type { PodFacts } from "../../plan/pod-facts.ts";
import { isResizing } from "../../plan/storage/growth.ts";
import { claimFactsOf, listIn, objectIn, textIn } from "../object-facts.ts";

function bytesIn(amounts: JsonObject): number | undefined {
  const text = textIn(amounts, "storage");
  return QUANTITY_PATTERN.test(text) ? quantityBytes(text) : undefined;
}

const requestOf = ({ spec }: KubeObject): JsonObject =>
  objectIn(objectIn(spec, "resources"), "requests");

const trueCondition = (claim: KubeObject, wanted: string): JsonObject | undefined =>
  listIn(claim.status, "conditions").find(
    ({ type, status }) => type === wanted && status === "True",
  );

/** Leaves space for the next step in a condition's message. */
const MAX_ERROR_LENGTH = 600;

function resizeErrorOf(claim: KubeObject, awaitsRestart: boolean): string | undefined {
  // After a successful retry, the resizer leaves its earlier error on the PVC until the file system has grown too.
  const failure =
    trueCondition(claim, "NodeResizeError") ??
    (awaitsRestart ? undefined : trueCondition(claim, "ControllerResizeError"));
  if (failure === undefined) return undefined;
  return textIn(failure, "message").slice(0, MAX_ERROR_LENGTH) || textIn(failure, "type");
}

export function sizedClaimFactsOf(claim: KubeObject): ClaimFacts {
  const grownAtMs = Date.parse(claim.metadata.annotations?.[GROWN_AT_ANNOTATION] ?? "");
  const awaitsRestart = trueCondition(claim, "FileSystemResizePending") !== undefined;
  const resizeError = resizeErrorOf(claim, awaitsRestart);
  const className = textIn(claim.spec, "storageClassName");
  return {
    ...claimFactsOf(claim),
    ...(className === "" ? {} : { className }),
    sizeBytes: bytesIn(requestOf(claim)),
    capacityBytes: bytesIn(objectIn(claim.status, "capacity")),
    ...(Number.isNaN(grownAtMs) ? {} : { grownAtMs }),
    ...(awaitsRestart ? { awaitsRestart } : {}),
    ...(resizeError === undefined ? {} : { resizeError }),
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
