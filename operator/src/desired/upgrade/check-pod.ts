/**
 * The pod that pulls the spec's image on one worker and has it parse a member's configuration. It has no key, data or
 * port. It has no role label either, so no disruption budget counts it. An image with rule changes reports its newest
 * version as the termination message.
 */

import { stringify } from "yaml";
import type { Manifest } from "../../api/manifest.ts";
import { ownerOf } from "../../api/network.ts";
import type { BuildContext } from "../context.ts";
import { intentHash } from "../intent-hash.ts";
import { CHECK_LABEL, CONFIG_ANNOTATION, networkLabels } from "../labels.ts";
import { templateOf } from "../member/member-template.ts";
import {
  CONFIG_FILE,
  CONFIG_FOLDER,
  DATA_FOLDER,
  GENESIS_FILE,
  NODE_KEY,
} from "../member/paths.ts";
import { CONFIG_SOURCE } from "../member/pod-template.ts";
import type { Member } from "../names.ts";
import { jobMetadata, NO_SIDECAR } from "../task/job-metadata.ts";
import { CHECK_REQUESTS, oneShotPod } from "../task/one-shot-pod.ts";
import { imageName, pinned } from "./member-image.ts";

export interface Check {
  /** Represents all members of its group on that worker. */
  readonly member: Member;
  /** "" leaves the choice to the scheduler. */
  readonly worker: string;
  /** The member's image override, checked instead of the spec's image. */
  readonly image?: string;
  /** The member has no configuration for this image yet, so the image parses FIRST_CONFIG. */
  readonly isFirst?: true;
  /** The hash of the settings that it checks, if it is not the image that is new. */
  readonly settings?: string;
}

/** A different image or different pull secrets give a different check. */
export function checkName({ name, spec }: BuildContext["network"], check: Check): string {
  const { member, worker, image, settings } = check;
  const pulled = image === undefined ? spec.image : [image, spec.image.pullSecrets];
  const hash = intentHash([
    pulled,
    member.group,
    worker,
    ...(settings === undefined ? [] : [settings]),
  ]);
  return `${name}-check-${hash.slice(0, 10)}`;
}

/** The least that a node accepts. */
export const FIRST_CONFIG = stringify({
  dataDir: DATA_FOLDER,
  genesisFile: GENESIS_FILE,
  keys: { nodeKeyFile: NODE_KEY },
});

export function checkPod(context: BuildContext, check: Check, config: string): Manifest {
  const { network } = context;
  const { image } = network.spec;
  const { metadata: ofMember, resources, scheduling } = templateOf(network.spec, check.member);
  const metadata = jobMetadata(network.spec, ofMember, NO_SIDECAR);
  const { nodeSelector, tolerations } = scheduling;
  return oneShotPod(context, {
    name: checkName(network, check),
    owner: ownerOf(network),
    labels: { ...metadata.labels, ...networkLabels(network.name), [CHECK_LABEL]: "image" },
    annotations: { ...metadata.annotations, [CONFIG_ANNOTATION]: config },
    image: check.image ?? pinned(network, imageName(image)),
    resources: { requests: CHECK_REQUESTS, limits: resources.limits },
    args: ["config", "--config", CONFIG_FILE],
    mounts: [{ name: "etc", mountPath: CONFIG_FOLDER, readOnly: true, source: CONFIG_SOURCE }],
    spec: {
      ...(check.worker === "" ? { nodeSelector } : { nodeName: check.worker }),
      tolerations,
      activeDeadlineSeconds: 600,
    },
  });
}
