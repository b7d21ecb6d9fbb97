/**
 * A pod that runs one command of the node's image to completion. It has no port and no role label, so no Service and
 * no disruption budget counts it.
 */

import type { JsonObject, Manifest, OwnerReference } from "../../api/manifest.ts";
import { API_VERSION } from "../../api/network.ts";
import { TASK_KIND } from "../../api/task.ts";
import type { BuildContext } from "../context.ts";
import { NOT_BACKED_UP, networkLabels, TASK_LABEL } from "../labels.ts";
import { templateOf } from "../member/member-template.ts";
import { CONFIG_FOLDER } from "../member/paths.ts";
import { CONTAINER_SECURITY, podBasics } from "../member/pod-template.ts";
import { schedulingOf } from "../member/scheduling.ts";
import type { Member } from "../names.ts";
import { pinnedImageOf } from "../upgrade/member-image.ts";
import { boundToUid } from "./bound-pod.ts";
import { jobMetadata, NO_SIDECAR } from "./job-metadata.ts";

export const CONTAINER_NAME = "timed";
/** The kubelet copies this file into the pod's status. */
export const REPORT_FILE = "/dev/termination-log";
/** Small, so that the pod fits on a worker that the members have filled. */
export const CHECK_REQUESTS = { cpu: "10m", memory: "16Mi" };

/** A volume, and where the container mounts it. */
export interface Mount {
  readonly name: string;
  readonly mountPath: string;
  readonly readOnly?: boolean;
  readonly source: JsonObject;
}

export const configMount = (...sources: readonly JsonObject[]): Mount => ({
  name: "etc",
  mountPath: CONFIG_FOLDER,
  readOnly: true,
  source: { projected: { defaultMode: 0o440, sources } },
});

export const claimMount = (name: string, mountPath: string, claimName: string): Mount => ({
  name,
  mountPath,
  source: { persistentVolumeClaim: { claimName } },
});

export const WORK_MOUNT: Mount = { name: "work", mountPath: "/work", source: { emptyDir: {} } };

export const volumeMountsOf = (mounts: readonly Mount[]) =>
  mounts.map(({ source: _source, ...mount }) => mount);

export const taskOwner = ({ name, uid }: Pick<OwnerReference, "name" | "uid">): OwnerReference => ({
  apiVersion: API_VERSION,
  kind: TASK_KIND,
  name,
  uid,
  controller: true,
});

export interface PodParts {
  readonly name: string;
  readonly owner: OwnerReference;
  readonly image: string;
  readonly resources: JsonObject;
  readonly args: readonly string[];
  readonly mounts?: readonly Mount[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** The pod writes to a member's claim, so no copy of the pod may run. */
  readonly isBound?: boolean;
  /** The name and arguments of an init container with the same image. */
  readonly init?: JsonObject;
  /** Further fields of the container, and of the pod's spec. */
  readonly container?: JsonObject;
  readonly spec?: JsonObject;
}

export function oneShotPod(context: BuildContext, parts: PodParts): Manifest {
  const { namespace, spec } = context.network;
  const { name, owner, args, mounts = [], labels = {}, annotations = {} } = parts;
  const container = {
    image: parts.image,
    imagePullPolicy: spec.image.pullPolicy,
    resources: parts.resources,
    securityContext: CONTAINER_SECURITY,
    terminationMessagePolicy: "FallbackToLogsOnError",
  };
  const volumeMounts = volumeMountsOf(mounts);
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels, annotations, ownerReferences: [owner] },
    spec: {
      ...podBasics(context),
      restartPolicy: "Never",
      ...(parts.init && { initContainers: [{ ...container, ...parts.init }] }),
      ...(parts.isBound === true && boundToUid(container)),
      containers: [{ name: CONTAINER_NAME, ...container, args, volumeMounts, ...parts.container }],
      volumes: mounts.map((mount) => ({ name: mount.name, ...mount.source })),
      ...parts.spec,
    },
  };
}

export interface MemberPodParts extends Omit<PodParts, "image" | "resources"> {
  /** Defaults to the member's image. */
  readonly image?: string;
  /** The UID of the task. */
  readonly worksFor: string;
  /** The pod runs beside the member. */
  readonly isCheck?: boolean;
}

/** A pod with the settings of a member. A new volume may be bound to its node, so the member must fit there too. */
export function memberJobPod(
  context: BuildContext,
  member: Member,
  parts: MemberPodParts,
): Manifest {
  const { network } = context;
  const { isCheck = false, worksFor } = parts;
  const template = templateOf(network.spec, member);
  const { labels, annotations } = jobMetadata(network.spec, template.metadata, NO_SIDECAR);
  const own = { ...networkLabels(network.name), ...NOT_BACKED_UP, [TASK_LABEL]: worksFor };
  const scheduling = schedulingOf(network.name, member, template);
  // Anti-affinity rules could leave no node for a pod beside the member.
  const { affinity: _, topologySpreadConstraints: __, ...anywhere } = scheduling;
  return oneShotPod(context, {
    image: pinnedImageOf(network, member.name),
    resources: { ...template.resources, ...(isCheck && { requests: CHECK_REQUESTS }) },
    isBound: !isCheck,
    ...parts,
    labels: { ...labels, ...own, ...parts.labels },
    annotations: { ...annotations, ...parts.annotations },
    spec: { ...(isCheck ? anywhere : scheduling), ...parts.spec },
  });
}
