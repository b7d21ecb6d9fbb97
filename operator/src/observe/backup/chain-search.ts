/** Reads how far the search of plan/backup/chain-search.ts is. */
import { searchPodName } from "../../desired/backup/search-pod.ts";
import type { ChainSearch } from "../../plan/backup/facts.ts";
import type { Facts } from "../../plan/facts.ts";
import { mayRepeatChain } from "../../plan/keys/custody.ts";
import type { ObserveOptions } from "../observation.ts";
import { bucketPodsOf } from "./bucket-pods.ts";
import { accessTo } from "./bucket-secret.ts";

/** Undefined if the network needs no search. */
export async function chainSearchOf(
  { http, reflectors }: ObserveOptions,
  facts: Facts,
): Promise<ChainSearch | undefined> {
  const { network } = facts;
  const { bucket } = network.spec.backup ?? {};
  if (bucket === undefined || !mayRepeatChain(facts)) return undefined;
  const pod = bucketPodsOf(reflectors, network).find(({ name }) => name === searchPodName(network));
  return pod === undefined ? { access: await accessTo(http, network, bucket) } : { pod };
}
