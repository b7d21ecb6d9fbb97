// The loss of the leading operator, and of both. A takeover is measured as a user sees it: a deleted disruption budget
// is recreated.

import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import type { NetworkHandle } from "../../tools/network/network-handle.ts";
import { killPodProcesses } from "../../tools/network/pod-processes.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { atMost, type Figure, timed } from "../figure.ts";
import { operatorOf, SETTLED_MS, scaleOperator, secondsFor, waitUntil } from "./workers.ts";

/** The name of the pod that holds the Lease; "" for none. */
async function holderOf(operator: KubeAccess): Promise<string> {
  const lease = await operator.find("lease", "timecoin-operator-default");
  const identity = lease?.spec?.["holderIdentity"];
  const [holder = ""] = typeof identity === "string" ? identity.split("_", 1) : [];
  return holder;
}

/** The pod that holds the Lease. */
async function leaderOf(operator: KubeAccess): Promise<KubeJson> {
  return await waitFor("an operator leads", SETTLED_MS, async () => {
    const holder = await holderOf(operator);
    const pod = holder === "" ? undefined : await operator.find("pod", holder);
    return pod === undefined ? { waiting: `the Lease is of "${holder}"` } : { done: pod };
  });
}

/** Seconds from the deletion of the budget until it is there again. */
async function repairBudget(kube: KubeAccess): Promise<number> {
  await kube.run(["delete", "pdb/demo-validators"]);
  const isBack = async () => (await kube.find("pdb", "demo-validators")) !== undefined;
  return await secondsFor(() => waitUntil("the budget is back", isBack));
}

/**
 * Seconds from before the deletion of the leader's pod until the standby has acted. The budget is deleted once the
 * leader has released the Lease, so that it cannot be the one that repairs it.
 */
async function handOver(kube: KubeAccess): Promise<number> {
  const operator = operatorOf(kube);
  await scaleOperator(kube, 2);
  const { name } = (await leaderOf(operator)).metadata;
  const pods = (await operator.list("pods")).map(({ metadata }) => metadata.name);
  const took = await secondsFor(async () => {
    await operator.run(["delete", `pod/${name}`, "--wait=false"]);
    await waitUntil("the Lease is released", async () => (await holderOf(operator)) !== name);
    await repairBudget(kube);
  });
  if (!pods.includes(await holderOf(operator))) throw new Error("a new pod leads, not the standby");
  return took;
}

/** Each stop starts a new pod on the same cores, so times vary. The slowest of `stops` counts. */
export async function loseOperators(network: NetworkHandle, stops: number): Promise<Figure[]> {
  const { kube } = network;
  await scaleOperator(kube, 2);
  try {
    await killPodProcesses(operatorOf(kube), await leaderOf(operatorOf(kube)));
    const killed = await repairBudget(kube);
    const stopped: number[] = [];
    while (stopped.length < stops) stopped.push(await handOver(kube));
    // Without any operator, blocks are made and a deleted pod comes back.
    await scaleOperator(kube, 0);
    await kube.run(["delete", "pod/demo-val-1-0"], { timeoutMs: SETTLED_MS });
    await network.waitForSigning("demo-val-1-0", SETTLED_MS);
    return [
      timed("takeover from a killed operator", killed, atMost(20), "s"),
      timed("slowest takeover from a stopped operator", Math.max(...stopped), atMost(2), "s"),
    ];
  } finally {
    await scaleOperator(kube, 1);
  }
}
