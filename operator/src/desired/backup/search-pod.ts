/** The pod that looks in the bucket for an earlier chain with the network's chain id. */

import type { Manifest } from "../../api/manifest.ts";
import { ownerOf } from "../../api/network.ts";
import type { BuildContext } from "../context.ts";
import { intentHash } from "../intent-hash.ts";
import { imageName, pinned } from "../upgrade/member-image.ts";
import { type BucketAccess, bucketFlags } from "./bucket.ts";
import { bucketPod } from "./bucket-pods.ts";

type Network = BuildContext["network"];

const prefixOf = ({ name }: Network): string => `${name}-find-chain-`;

/** Another bucket, id or image gets another pod. */
export function searchPodName(network: Network): string {
  const { backup, chain, image } = network.spec;
  const intent = intentHash([network.uid, backup?.bucket, chain.id, imageName(image)]);
  return `${prefixOf(network)}${intent.slice(0, 10)}`;
}

export const isSearchPodName = (network: Network, name: string): boolean =>
  name.startsWith(prefixOf(network));

export function searchPod(context: BuildContext, access: BucketAccess): Manifest {
  const { network } = context;
  const { chain, image } = network.spec;
  return bucketPod(context, access, {
    name: searchPodName(network),
    owner: ownerOf(network),
    image: pinned(network, imageName(image)),
    args: ["backup", "find-chain", ...bucketFlags(access), `--chain-id=${chain.id}`],
  });
}
