// The loss of the leading operator, and of both. A takeover counts as a user sees it: a deleted disruption budget
// is recreated.

import type { KubeAccess, KubeJson } from "../../../tools/network/kube-access.ts";
import type { NetworkHandle } from "../../../tools/network/network-handle.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { operatorOf, SETTLED_MS, scaleOperator, waitUntil } from "../../bench/operator/workers.ts";
import { killPodProcesses } from "../../harness/network/pod-processes.ts";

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

/** Deletes the budget, and waits until it is there again. */
async function repairBudget(kube: KubeAccess): Promise<void> {
  await kube.run(["delete", "pdb/demo-validators"]);
  const isBack = async () => (await kube.find("pdb", "demo-validators")) !== undefined;
  await waitUntil("the budget is back", isBack);
}

/**
 * Deletes the leader's pod, and waits until the standby has acted. The budget is deleted once the
 * leader has released the Lease, so that it cannot be the one that repairs it.
 */
async function handOver(kube: KubeAccess): Promise<void> {
  const operator = operatorOf(kube);
  await scaleOperator(kube, 2);
  const { name } = (await leaderOf(operator)).metadata;
  const pods = (await operator.list("pods")).map(({ metadata }) => metadata.name);
  await operator.run(["delete", `pod/${name}`, "--wait=false"]);
  await waitUntil("the Lease is released", async () => (await holderOf(operator)) !== name);
  await repairBudget(kube);
  if (!pods.includes(await holderOf(operator))) throw new Error("a new pod leads, not the standby");
}

/** Kills the leader, stops a leader `stops` times, and then runs without any operator. */
export async function loseOperators(network: NetworkHandle, stops: number): Promise<void> {
  const { kube } = network;
  await scaleOperator(kube, 2);
  try {
    await killPodProcesses(operatorOf(kube), await leaderOf(operatorOf(kube)));
    await repairBudget(kube);
    for (let stop = 0; stop < stops; stop++) await handOver(kube);
    // Without any operator, blocks are made and a deleted pod comes back.
    await scaleOperator(kube, 0);
    await kube.run(["delete", "pod/demo-val-1-0"], { timeoutMs: SETTLED_MS });
    await network.waitForSigning("demo-val-1-0", SETTLED_MS);
  } finally {
    await scaleOperator(kube, 1);
  }
}
