/** Reads the shipping pod of a network, and asks it for its status. */
import { fetchWith, parseJson } from "@timecoin/sdk/client/http";
import { probe } from "@timecoin/sdk/client/ops-client";
import { ShippingStatus } from "@timecoin/sdk/node/backup";
import { SHIPPING_PORT } from "../../desired/backup/shipping.ts";
import { BUCKET_LABEL, DESTINATION_ANNOTATION } from "../../desired/labels.ts";
import type { KubeObject } from "../../kube/types.ts";
import { urlOf } from "../health/node-probe.ts";
import { podFactsOf } from "../object-facts.ts";
import type { Reflectors } from "../stores.ts";

/** A reconcile waits for the response. */
const BUDGET_MS = 1_000;

/** Undefined without a valid response. */
export async function askShipper(address: string): Promise<ShippingStatus | undefined> {
  const url = urlOf({ address, port: SHIPPING_PORT }, "/status");
  const response = await probe(url, { fetch: fetchWith(false), timeoutMs: BUDGET_MS });
  return ShippingStatus.safeParse(parseJson(response?.text ?? "")).data;
}

/** The newest pod with this destination. An evicted pod stays beside its successor. */
export const shippingPodOf = (
  { Pod }: Reflectors,
  { name, namespace }: { readonly name: string; readonly namespace: string },
  destination: string,
): KubeObject | undefined =>
  Pod.store
    .byLabel(BUCKET_LABEL, name)
    .filter(({ metadata }) => metadata.namespace === namespace && !metadata.deletionTimestamp)
    .filter(({ metadata }) => metadata.annotations?.[DESTINATION_ANNOTATION] === destination)
    .toSorted((a, b) => podFactsOf(b).createdAtMs - podFactsOf(a).createdAtMs)[0];
