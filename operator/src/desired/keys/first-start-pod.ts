/**
 * The pod that runs `timed init` on a validator's first claim, for a node image before 0.2.0, which cannot be granted
 * its first start while it runs (docs/design/custody.md#first-start). It has no port and no role, so no Service or
 * budget counts it.
 */

import type { Manifest } from "../../api/manifest.ts";
import { ownerOf } from "../../api/network.ts";
import type { BuildContext } from "../context.ts";
import { CONFIG_ANNOTATION } from "../labels.ts";
import { CONFIG_FILE } from "../member/paths.ts";
import { MEMBER_MOUNTS, memberVolumes } from "../member/pod-template.ts";
import { type Member, workloadName } from "../names.ts";
import { memberJobPod } from "../task/one-shot-pod.ts";

export function firstStartPod(
  context: BuildContext,
  member: Member,
  { claimUid, config }: { readonly claimUid: string; readonly config: string },
): Manifest {
  const { network } = context;
  return memberJobPod(context, member, {
    name: `${workloadName(network.name, member.name)}-init`,
    owner: ownerOf(network),
    worksFor: claimUid,
    annotations: { [CONFIG_ANNOTATION]: config },
    // The member has run and recorded its state as lost, which only --signed-up-to overrides.
    args: ["init", "--config", CONFIG_FILE, "--signed-up-to", "0"],
    container: { volumeMounts: MEMBER_MOUNTS },
    spec: { volumes: memberVolumes(network, member) },
  });
}
