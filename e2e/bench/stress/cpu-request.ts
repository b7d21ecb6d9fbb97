// The CPU request of a stress network's members. A busy machine divides its time by the pods' requests. Fifty members
// with 5m each would together get only as much as the API server, which is busiest just after validators have crashed.

import { quantityValue } from "@timecoin/operator/api/quantity";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { total } from "../comparison/total.ts";

/** A validator of 50 uses about this much under load. */
const MAX_MILLICORES = 40;
/** The rest stays free, because the members do not divide evenly among several nodes. */
const USED_SHARE = 0.9;

export function cpuRequestOf(freeCores: number, members: number): string {
  const share = Math.floor((Math.round(1_000 * freeCores) * USED_SHARE) / members);
  return `${Math.max(1, Math.min(share, MAX_MILLICORES))}m`;
}

/** The cores that no pod has requested, on the nodes without a taint. */
export async function freeCoresOf(kube: KubeAccess): Promise<number> {
  const nodes = (await kube.list("nodes")).filter(({ spec }) => spec?.["taints"] === undefined);
  const free: number[] = [];
  for (const { metadata, status } of nodes) {
    const { stdout } = await kube.run([
      "get",
      "pods",
      "--all-namespaces",
      `--field-selector=spec.nodeName=${metadata.name}`,
      "--output=jsonpath={.items[*].spec.containers[*].resources.requests.cpu}",
    ]);
    const { cpu = "0" } = (status?.["allocatable"] ?? {}) as { cpu?: string };
    free.push(quantityValue(cpu) - total((stdout.match(/\S+/g) ?? []).map(quantityValue)));
  }
  return total(free);
}
