/**
 * A pod that changes a member's claim runs only under the UID that the operator released
 * (docs/design/custody.md#first-start). It is created with a scheduling gate. The release removes the gate and writes
 * the pod's UID into an annotation, and an init container compares the two. A restored copy has another UID, so it
 * stays gated or fails before its command starts. The check needs only `node`, so it works with every node image.
 */

import type { JsonObject } from "../../api/manifest.ts";
import { RELEASED_ANNOTATION } from "../labels.ts";

export const RELEASE_GATE = "timecoin.dev/unreleased";

const UID_CHECK = `if (process.env.POD_UID !== process.env.RELEASED_UID) {
  console.error("this pod is a copy of one that the operator started, and does nothing");
  process.exit(1);
}`;

const fromField = (name: string, fieldPath: string): JsonObject => ({
  name,
  valueFrom: { fieldRef: { fieldPath } },
});

/** The fields of a pod's spec that bind it to its UID. `container` has the image, resources and security context. */
export const boundToUid = (container: JsonObject): JsonObject => ({
  schedulingGates: [{ name: RELEASE_GATE }],
  initContainers: [
    {
      ...container,
      name: "check-uid",
      command: ["node", "-e", UID_CHECK],
      env: [
        fromField("POD_UID", "metadata.uid"),
        fromField("RELEASED_UID", `metadata.annotations['${RELEASED_ANNOTATION}']`),
      ],
    },
  ],
});

/** The merge patch that releases the pod with this UID, and no other. Gates that others have added stay. */
export function releaseOf(uid: string, gates: readonly JsonObject[]): JsonObject {
  const others = gates.filter(({ name }) => name !== RELEASE_GATE);
  return {
    metadata: { uid, annotations: { [RELEASED_ANNOTATION]: uid } },
    spec: { schedulingGates: others.length === 0 ? null : others },
  };
}
