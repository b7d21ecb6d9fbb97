/**
 * Kubernetes forbids adding, changing or removing the class of a live LoadBalancer, and a new Service usually gets a
 * new address. So a Service keeps its class and receives every other change, until the user deletes the Service.
 */

import type { Manifest } from "../../api/manifest.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { type Advice, advice, nextStep } from "../../api/next-steps.ts";
import { withIntentHash } from "../../desired/intent-hash.ts";
import { MEMBER_LABEL } from "../../desired/labels.ts";
import { peerServiceName, rpcServiceName } from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import { textIn } from "../../observe/object-facts.ts";
import { childrenOf, type Reflectors } from "../../observe/stores.ts";

const isLoadBalancer = ({ spec }: Manifest | KubeObject): boolean =>
  spec?.["type"] === "LoadBalancer";

/** Empty if the Service has no class. */
const classOf = ({ spec }: Manifest | KubeObject): string => textIn(spec, "loadBalancerClass");

/** Gives the manifest of a LoadBalancer the class of the live Service. Any other manifest is returned unchanged. */
export function withLiveClass(wanted: Manifest, live: KubeObject | undefined): Manifest {
  if (live === undefined || !isLoadBalancer(live) || !isLoadBalancer(wanted)) return wanted;
  const loadBalancerClass = classOf(live);
  if (loadBalancerClass === classOf(wanted)) return wanted;
  const { loadBalancerClass: _, ...rest } = wanted.spec ?? {};
  const spec = loadBalancerClass === "" ? rest : { ...rest, loadBalancerClass };
  return withIntentHash({ ...wanted, spec });
}

function classInSpec({ name, spec }: TimeCoinNetwork, { metadata }: KubeObject) {
  if (metadata.name === rpcServiceName(name)) return spec.expose.rpc.loadBalancerClass;
  const isPeer = metadata.name === peerServiceName(name, metadata.labels?.[MEMBER_LABEL] ?? "");
  return isPeer ? spec.expose.p2p?.loadBalancerClass : undefined;
}

/**
 * Describes the first Service whose class differs from the spec. A spec without a class accepts every class, because
 * some clusters set a default with a webhook.
 */
export function classConflict(
  reflectors: Reflectors,
  network: TimeCoinNetwork,
): Advice | undefined {
  const { rpc, p2p } = network.spec.expose;
  if ((rpc.loadBalancerClass ?? p2p?.loadBalancerClass) === undefined) return undefined;
  const services = [...childrenOf(reflectors, "Service", network)];
  for (const [name, service] of services.toSorted(([a], [b]) => a.localeCompare(b))) {
    if (!isLoadBalancer(service) || service.metadata.deletionTimestamp !== undefined) continue;
    const [wanted, live] = [classInSpec(network, service), classOf(service)];
    if (wanted === undefined || wanted === live) continue;
    const has = live === "" ? "no loadBalancerClass" : `the loadBalancerClass ${live}`;
    return advice(
      `Service ${name} has ${has}, and Kubernetes cannot change that to ${wanted}. The Service keeps its address, and all other changes apply`,
      nextStep(network, "CorrectSpec"),
      nextStep(network, "RecreateService", { object: name }),
    );
  }
  return undefined;
}
