// operator.control-plane: failures of Kubernetes itself. The API server is down, etcd is restored to an older state,
// the operator reaches no pod, two operators lead at once, and the CRDs are deleted during a rollout. The chain, keys,
// claims and genesis must survive.

import { setTimeout as delay } from "node:timers/promises";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { type NetworkHandle, OPS_PORT } from "../../tools/network/network-handle.ts";
import {
  type InstalledProduct,
  installOperator,
  OPERATOR_NAMESPACE,
} from "../../tools/network/operator-release.ts";
import { Progress } from "../../tools/progress.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { onNode, restoreAfter, withoutParts } from "./control-plane-node.ts";
import {
  isReady,
  onOwnCluster,
  operatorRolledOut,
  rollOut,
  SETTLED_MS,
  SpreadNetwork,
} from "./workers.ts";

const AWAY_MS = 600_000;
const INTERVAL_MS = 5_000;

interface Scene {
  readonly network: SpreadNetwork;
  readonly product: InstalledProduct;
  readonly operator: KubeAccess;
  readonly say: Say;
}

/** Changes if a pod is replaced or its container restarts. */
const livesOf = async (network: NetworkHandle): Promise<string> =>
  JSON.stringify(await network.lives());

/** The longest time between two blocks while nobody could reach the API server, and until all was well again. */
async function apiServerAway({ network, say }: Scene, awayMs: number): Promise<number> {
  const [lives, height] = [await livesOf(network), await network.height()];
  const [pod] = await network.pods();
  const { podIP } = (pod?.status ?? {}) as { podIP?: string };
  const askNode = async () => {
    const text = await onNode("curl", "-s", `http://${podIP}:${OPS_PORT}/status`);
    return (JSON.parse(text) as { height: number }).height;
  };
  await withoutParts(network.kube, ["kube-apiserver"], async () => {
    const before = await askNode();
    await delay(awayMs);
    const blocks = (await askNode()) - before;
    say(`without an API server for ${seconds(awayMs)}: ${blocks} blocks`);
  });
  await network.waitUntilHealthy();
  if ((await livesOf(network)) !== lives) throw new Error("a member was stopped without need");
  return await network.longestIntervalMs(height);
}

/** Restores etcd to a state from before the current spec and pods. */
async function olderState({ network, say }: Scene): Promise<void> {
  await restoreAfter(network.kube, async () => {
    await rollOut(network, "52m");
    await network.waitUntilHealthy();
  });
  await network.waitUntilHealthy();
  // An operator that relied on a stale cache would miss this change.
  await rollOut(network, "53m");
  await network.waitUntilHealthy();
  say("etcd had a state from before a rollout again: the network is well, and takes a change");
}

/** An operator that starts and reaches no pod knows nothing of the chain: it stops nobody. */
async function cutOff({ network, operator, say }: Scene): Promise<void> {
  const egress = ["172.16.0.0/12", "10.96.0.0/12"].map((cidr) => ({ to: [{ ipBlock: { cidr } }] }));
  // The chart's policy allows all egress, so a second policy would deny nothing.
  const allow = async (rules: readonly object[]) => {
    const patch = JSON.stringify({ spec: { egress: rules } });
    await operator.run(["patch", "networkpolicy/timecoin-operator", "--type=merge", "-p", patch]);
  };
  await allow(egress);
  try {
    await operator.run(["rollout", "restart", "deployment/timecoin-operator"]);
    await operatorRolledOut(operator);
    const before = await livesOf(network);
    await rollOut(network, "54m");
    const blocked = await network.waitForCondition("DisruptionBlocked", "True", SETTLED_MS);
    if ((await livesOf(network)) !== before)
      throw new Error("a member was stopped by an operator that could not probe it");
    say(`the operator reaches no pod: it stops nobody, and says ${blocked.reason}`);
  } finally {
    await allow([{}]);
  }
  await network.waitUntilHealthy();
}

/** Runs a second operator without leader election during a rollout. Returns the most members that were down at once. */
async function twoOperators({ network, operator, say }: Scene): Promise<number> {
  const deployment = await operator.find("deployment", "timecoin-operator");
  const text = JSON.stringify({ ...deployment, status: undefined })
    .replaceAll(
      '"app.kubernetes.io/instance":"timecoin-operator"',
      '"app.kubernetes.io/instance":"second"',
    )
    .replace('"env":[', '"env":[{"name":"TIMECOIN_OPERATOR_LEADER_ELECT","value":"off"},');
  const second = JSON.parse(text) as Record<string, unknown>;
  await operator.apply({ ...second, metadata: { name: "second" } });
  try {
    await operator.run(["rollout", "status", "deployment/second"], { timeoutMs: SETTLED_MS });
    await rollOut(network, "55m");
    let mostAway = 0;
    await waitFor("the rollout ends", SETTLED_MS, async () => {
      mostAway = Math.max(mostAway, 4 - (await network.pods()).filter(isReady).length);
      const progressing = await network.condition("Progressing");
      return progressing?.status === "False"
        ? { done: undefined }
        : { waiting: progressing?.message ?? "" };
    });
    say(`two operators that both lead: at most ${mostAway} members away during a rollout`);
    return mostAway;
  } finally {
    await operator.run(["delete", "deployment", "second"]);
  }
}

/** Another network's namespace is deleted in the middle of a rollout: all of it goes, and this one is left alone. */
async function namespaceDeleted({ network, product, say }: Scene): Promise<void> {
  const other = new SpreadNetwork(
    new KubeAccess(network.kube.cluster, "control-plane-other"),
    "demo",
  );
  await other.kube.ensureNamespace();
  await other.start(product);
  await rollOut(other, "52m");
  const startedMs = performance.now();
  await other.kube.run(["delete", "namespace", other.kube.namespace], { timeoutMs: SETTLED_MS });
  say(
    `a namespace deleted during a rollout was gone after ${seconds(performance.now() - startedMs)}`,
  );
  await network.waitUntilHealthy();
}

/** All custom resources are gone in the middle of a rollout; then they are installed, and the network applied, again. */
async function definitionsDeleted({ network, product, say }: Scene): Promise<void> {
  const { kube } = network;
  await rollOut(network, "56m");
  const kinds = ["timecoinnetworks.timecoin.dev", "timecoinnodes.timecoin.dev"];
  await kube.run(["delete", "crd", ...kinds], { timeoutMs: SETTLED_MS });
  await installOperator(kube.cluster, new Progress());
  await network.start(product);
  say("the custom resources were deleted during a rollout, and the network applied again: Ready");
}

async function measureControlPlane(say: Say, scale: number): Promise<Measurement> {
  return await onOwnCluster("control-plane-figures", async (kube, product) => {
    const network = new SpreadNetwork(kube, "demo");
    const operator = new KubeAccess(kube.cluster, OPERATOR_NAMESPACE);
    const scene = { network, product, operator, say };
    await network.start(product);
    const before = await network.fingerprint();
    await cutOff(scene);
    const mostAway = await twoOperators(scene);
    await olderState(scene);
    const longestMs = await apiServerAway(scene, AWAY_MS * scale);
    const height = await network.height();
    await namespaceDeleted(scene);
    await definitionsDeleted(scene);
    await network.waitForHeight(height + 1, SETTLED_MS);
    const isKept = (await network.fingerprint()) === before;
    return {
      figure: isKept ? "nothing lost" : "something lost",
      pass: scale === 1 && isKept && longestMs <= INTERVAL_MS && mostAway <= 1,
      detail: `without an API server nobody stopped and the longest interval was ${seconds(longestMs)}, at most ${mostAway} member away with two operators, nobody stopped by an operator that reaches no pod, the same keys, claims and genesis at the end`,
    };
  });
}

export const OPERATOR_CONTROL_PLANE_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.control-plane",
    target: "the chain goes on, at most one member away, no key, claim or genesis lost",
    what: "no API server for 10 minutes, an older etcd, no way to the pods, two leaders, custom resources deleted",
    measure: measureControlPlane,
  },
];
