/** Reads the Deployments of the faucet and of the shipping. */

import type { KubeObject } from "../api/manifest.ts";
import { listIn, objectIn, textIn } from "./object-facts.ts";

/** Why the Deployment cannot create its pod, or "". */
export function findPodRefusal(deployment: KubeObject | undefined): string {
  const failure = listIn(deployment?.status, "conditions").find(
    (each) => each["type"] === "ReplicaFailure" && each["status"] === "True",
  );
  return textIn(failure, "message");
}

/** An annotation of its pod template, or "". */
export const readPodAnnotation = (deployment: KubeObject | undefined, name: string): string =>
  textIn(
    objectIn(objectIn(objectIn(deployment?.spec, "template"), "metadata"), "annotations"),
    name,
  );
