/**
 * The pod that runs `timed init` on a validator's first claim, for a node image before 0.2.0, which cannot be granted
 * its first start while it runs (docs/design/custody.md#first-start). It has no port and no role, so no Service or
 * budget counts it.
 */

import type { Manifest } from "../../api/manifest.ts";
import { type BuildContext, ownedUnless } from "../context.ts";
import { CONFIG_ANNOTATION, NOT_BACKED_UP, networkLabels, TASK_LABEL } from "../labels.ts";
import { templateOf } from "../member/member-template.ts";
import { CONFIG_FILE } from "../member/paths.ts";
import {
  CONTAINER_SECURITY,
  MEMBER_MOUNTS,
  memberVolumes,
  podBasics,
} from "../member/pod-template.ts";
import { schedulingOf } from "../member/scheduling.ts";
import { type Member, workloadName } from "../names.ts";
import { boundToUid } from "../task/bound-pod.ts";
import { jobMetadata, NO_SIDECAR } from "../task/job-metadata.ts";
import { pinnedImageOf } from "../upgrade/member-image.ts";

export function firstStartPod(
  context: BuildContext,
  member: Member,
  { claimUid, config }: { readonly claimUid: string; readonly config: string },
): Manifest {
  const { network } = context;
  const template = templateOf(network.spec, member);
  const metadata = jobMetadata(network.spec, template.metadata, NO_SIDECAR);
  const container = {
    image: pinnedImageOf(network, member.name),
    imagePullPolicy: network.spec.image.pullPolicy,
    resources: template.resources,
    securityContext: CONTAINER_SECURITY,
    terminationMessagePolicy: "FallbackToLogsOnError",
  };
  // The member has run and recorded its state as lost, which only --signed-up-to overrides.
  const args = ["init", "--config", CONFIG_FILE, "--signed-up-to", "0"];
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: `${workloadName(network.name, member.name)}-init`,
      namespace: network.namespace,
      labels: {
        ...metadata.labels,
        ...networkLabels(network.name),
        ...NOT_BACKED_UP,
        [TASK_LABEL]: claimUid,
      },
      annotations: { ...metadata.annotations, [CONFIG_ANNOTATION]: config },
      ...ownedUnless(false, context),
    },
    spec: {
      ...podBasics(context),
      ...schedulingOf(network.name, member, template),
      ...boundToUid(container),
      restartPolicy: "Never",
      containers: [{ ...container, name: "timed", args, volumeMounts: MEMBER_MOUNTS }],
      volumes: memberVolumes(network, member),
    },
  };
}
