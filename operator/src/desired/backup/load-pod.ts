/** The pod that sends old blocks from the bucket to running members. */

import type { BucketSpec } from "../../api/backup-spec.ts";
import type { Manifest } from "../../api/manifest.ts";
import { ownerOf } from "../../api/network.ts";
import type { BuildContext } from "../context.ts";
import { intentHash } from "../intent-hash.ts";
import { LOAD_ANNOTATION, SOURCES_ANNOTATION } from "../labels.ts";
import { configMount } from "../task/one-shot-pod.ts";
import { imageOf, pinned } from "../upgrade/member-image.ts";
import { type BucketAccess, bucketArgs } from "./bucket.ts";
import { bucketPod } from "./bucket-pods.ts";
import { formatSources, memberArgs, type ShippingSource, tokenSources } from "./shipping.ts";

type Network = BuildContext["network"];

/** There is one name, so the API server admits only one such pod at a time. */
export const loadPodName = (network: string): string => `${network}-load-blocks`;

/** During an upgrade this is the old image, which all members understand. */
const loadImageOf = (network: Network): string => pinned(network, imageOf(network, "load-blocks"));

/** Changes with the settings that may repair a failure. */
export const loadIntentOf = (network: Network, bucket: BucketSpec): string =>
  intentHash([loadImageOf(network), bucket]);

export function loadPod(
  context: BuildContext,
  access: BucketAccess,
  genesisHash: string,
  targets: readonly ShippingSource[],
): Manifest {
  const { network } = context;
  return bucketPod(context, access, {
    name: loadPodName(network.name),
    owner: ownerOf(network),
    image: loadImageOf(network),
    args: [...bucketArgs("load", access, genesisHash), ...memberArgs(context, "--to", targets)],
    annotations: {
      [LOAD_ANNOTATION]: loadIntentOf(network, access.bucket),
      [SOURCES_ANNOTATION]: formatSources(targets),
    },
    mounts: [configMount(...tokenSources(network, targets))],
  });
}
