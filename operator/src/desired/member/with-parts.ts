/** Adds a group's checked parts to a member's pod. Parts that are unset or empty leave no trace. */
import type { JsonObject } from "../../api/manifest.ts";
import type { AddedContainer, PodParts } from "../../api/pod-parts.ts";
import { withoutEmpty } from "../without-empty.ts";
import { NODE_CONTAINER } from "./pod-part-rules.ts";

/** With it, `kubectl logs` and `kubectl exec` mean the node without a notice. */
export const defaultContainerOf = ({ sidecars = [], initContainers = [] }: PodParts) =>
  sidecars.length + initContainers.length === 0
    ? {}
    : { "kubectl.kubernetes.io/default-container": NODE_CONTAINER };

export type NodeContainer = JsonObject &
  Record<"env" | "volumeMounts", readonly JsonObject[]> & { readonly securityContext: Security };

interface Security {
  readonly capabilities: JsonObject;
}

interface NodeParts {
  readonly container: NodeContainer;
  readonly volumes: readonly JsonObject[];
}

/** The fields of the pod's spec. The node's container stays the first. */
export function withParts({ container, volumes }: NodeParts, parts: PodParts): JsonObject {
  const { serviceAccountName, sidecars = [], initContainers = [] } = parts;
  const { env = [], envFrom, volumeMounts = [] } = parts;
  const restricted = (added: AddedContainer) => securedLike(container.securityContext, added);
  const node = {
    ...container,
    env: [...container.env, ...env.map(withoutEmpty)],
    ...withoutEmpty({ envFrom }),
    volumeMounts: [...container.volumeMounts, ...volumeMounts.map(withoutEmpty)],
  };
  return {
    ...withoutEmpty({ serviceAccountName, initContainers: initContainers.map(restricted) }),
    containers: [node, ...sidecars.map(restricted)],
    // An empty emptyDir names the kind of its volume.
    volumes: [...volumes, ...(parts.volumes ?? [])],
  };
}

/** An added container has the node's restrictions, except for those that it may lift and does. */
function securedLike(
  node: Security,
  { securityContext: own, ...container }: AddedContainer,
): JsonObject {
  const capabilities = { ...own?.capabilities, ...node.capabilities };
  const securityContext = { ...node, ...own, capabilities };
  return withoutEmpty({ ...container, securityContext });
}
