// operator.failover: of two operators, the leader is killed, then deleted normally, and then both are stopped. The
// takeover is measured as a user sees it: a deleted disruption budget is recreated.

import { KubeAccess, type KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { OPERATOR_NAMESPACE } from "../../tools/network/operator-release.ts";
import { killPodProcesses } from "../../tools/network/pod-processes.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { onOwnCluster, scaleOperator } from "./workers.ts";

const KILLED_MS = 20_000;
const STOPPED_MS = 2_000;
/** Each stop starts a new pod on the same cores, so times vary. The slowest counts. */
const STOPS = 10;
const SETTLED_MS = 180_000;
const BUDGET = "pdb/demo-validators";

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

/** From the deletion of the budget until it is there again. */
async function actsAfterMs(kube: KubeAccess): Promise<number> {
  await kube.run(["delete", BUDGET]);
  const startedMs = performance.now();
  await waitFor("the budget is back", SETTLED_MS, async () => {
    const { stdout } = await kube.run(["get", BUDGET, "--ignore-not-found", "-o", "name"]);
    return stdout.trim() === "" ? { waiting: "it is not" } : { done: undefined };
  });
  return performance.now() - startedMs;
}

/**
 * From before the deletion of the leader's pod until the other has acted. The budget is deleted once the leader has
 * let go of the Lease, so that it cannot be the one that repairs it.
 */
async function handOverMs(operator: KubeAccess, kube: KubeAccess): Promise<number> {
  const { name } = (await leaderOf(operator)).metadata;
  const pods = (await operator.list("pods")).map(({ metadata }) => metadata.name);
  const startedMs = performance.now();
  await operator.run(["delete", `pod/${name}`, "--wait=false"]);
  await waitFor("the leader has let go", SETTLED_MS, async () =>
    (await holderOf(operator)) === name ? { waiting: "it has not" } : { done: undefined },
  );
  await actsAfterMs(kube);
  const tookMs = performance.now() - startedMs;
  if (!pods.includes(await holderOf(operator))) throw new Error("a new pod leads, not the standby");
  return tookMs;
}

/** Whether blocks are made and a deleted pod comes back while no operator runs. */
async function livesAlone(network: NetworkHandle): Promise<void> {
  const heights = [...(await network.nodeStatuses()).values()].map(({ height }) => height);
  await network.kube.run(["delete", "pod/demo-val-1-0"], { timeoutMs: SETTLED_MS });
  await waitFor("the deleted pod signs again", SETTLED_MS, async () => {
    const status = await network.nodeStatus("demo-val-1-0").catch(() => undefined);
    const signed = status?.self.lastSignedHeight ?? 0;
    return signed > Math.max(...heights) ? { done: undefined } : { waiting: `signed ${signed}` };
  });
}

async function measureFailover(say: Say): Promise<Measurement> {
  return await onOwnCluster("failover-figures", async (kube, product) => {
    const operator = new KubeAccess(kube.cluster, OPERATOR_NAMESPACE);
    const network = new NetworkHandle(kube, "demo");
    await kube.apply(smallNetwork("demo", product));
    await network.waitForCondition("Ready", "True", SETTLED_MS);
    await scaleOperator(operator, 2);
    try {
      await killPodProcesses(operator, await leaderOf(operator));
      const killedMs = await actsAfterMs(kube);
      say(`leader killed: acts again after ${seconds(killedMs)}`);
      let stoppedMs = 0;
      for (let stop = 1; stop <= STOPS; stop++) {
        await scaleOperator(operator, 2);
        const ms = await handOverMs(operator, kube);
        say(`leader stopped, ${stop} of ${STOPS}: acts again after ${seconds(ms)}`);
        stoppedMs = Math.max(stoppedMs, ms);
      }
      await scaleOperator(operator, 0);
      await livesAlone(network);
      say("no operator: blocks are made, and a deleted pod came back and signs");
      return {
        figure: `killed ${seconds(killedMs)}, stopped ${seconds(stoppedMs)} (slowest of ${STOPS})`,
        pass: killedMs <= KILLED_MS && stoppedMs <= STOPPED_MS,
        detail: "until a deleted budget is there again; the network went on without any operator",
      };
    } finally {
      await scaleOperator(operator, 1);
    }
  });
}

export const OPERATOR_FAILOVER_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.failover",
    target:
      "leader killed: the other acts within 20 s; stopped: within 2 s; none: the network goes on",
    what: "the loss of the leading operator, and of both",
    measure: measureFailover,
  },
];
