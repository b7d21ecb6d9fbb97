// Failures of the operator and of Kubernetes itself. The leading operator is lost, it reaches no
// pod, two operators lead at once, etcd is restored to an older state, the API server is down, and the CRDs are deleted
// during a rollout. The chain, keys, claims and genesis must survive.

import { setTimeout as delay } from "node:timers/promises";
import { expect, it } from "vitest";
import { KubeAccess, type KubeJson } from "../../tools/network/kube-access.ts";
import { OPS_PORT } from "../../tools/network/network-handle.ts";
import { type InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import { Progress } from "../../tools/programs/progress.ts";
import {
  onSpreadNetwork,
  operatorOf,
  operatorRolledOut,
  rollOut,
  SETTLED_MS,
  SpreadNetwork,
  touchedPods,
  waitUntil,
} from "../bench/operator/workers.ts";
import { MAX_GAP_SECONDS } from "../bench/stress/targets.ts";
import { onNode, restoreAfter, withoutParts } from "./operator/control-plane-node.ts";
import { loseOperators } from "./operator/failover.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
async function stopApiServer(network: SpreadNetwork, awayMs: number): Promise<void> {
  const lives = await network.lives();
  const [pod] = await network.pods();
  const url = `http://${String(pod?.status?.["podIP"])}:${OPS_PORT}/status`;
  const height = async () =>
    (JSON.parse(await onNode("curl", "-s", url)) as { height: number }).height;
  let blocks = NaN;
  const gap = await network.gapDuring(() =>
    withoutParts(network.kube, ["kube-apiserver"], async () => {
      const before = await height();
      await delay(awayMs);
      blocks = (await height()) - before;
    }),
  );
  if (touchedPods(lives, await network.lives()).length > 0)
    throw new Error("a member was stopped without need");
  expect.soft(blocks, "blocks without an API server").toBeGreaterThan(0);
  expect.soft(gap).toBeLessThan(MAX_GAP_SECONDS);
}

/** Restores etcd to a state from before the current spec and pods. */
async function restoreEtcd(network: SpreadNetwork): Promise<void> {
  await restoreAfter(network.kube, async () => {
    await rollOut(network, "52m");
    await network.waitUntilHealthy();
  });
  await network.waitUntilHealthy();
  // An operator that relied on a stale cache would miss this change.
  await rollOut(network, "53m");
  await network.waitUntilHealthy();
}

/** An operator that starts and reaches no pod knows nothing of the chain, so it must stop no member. */
async function cutOff(network: SpreadNetwork): Promise<void> {
  const operator = operatorOf(network.kube);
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
    const before = await network.lives();
    await rollOut(network, "54m");
    await network.waitForCondition("DisruptionBlocked", "True", SETTLED_MS);
    if (touchedPods(before, await network.lives()).length > 0)
      throw new Error("a member was stopped by an operator that could not probe it");
  } finally {
    await allow([{}]);
  }
  await network.waitUntilHealthy();
}

function isReady({ status }: KubeJson): boolean {
  const conditions = (status?.["conditions"] ?? []) as readonly Readonly<Record<string, string>>[];
  return conditions.some(({ type, status }) => type === "Ready" && status === "True");
}

/** Runs a second operator without leader election during a rollout. Returns the most members that were down at once. */
async function twoOperators(network: SpreadNetwork): Promise<number> {
  const operator = operatorOf(network.kube);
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
    await waitUntil("the rollout ends", async () => {
      mostAway = Math.max(mostAway, 4 - (await network.pods()).filter(isReady).length);
      return (await network.condition("Progressing"))?.status === "False";
    });
    return mostAway;
  } finally {
    await operator.run(["delete", "deployment", "second"]);
  }
}

/** Another network's namespace is deleted in the middle of a rollout: all of it goes, and this one is left alone. */
async function deleteNamespace(network: SpreadNetwork, product: InstalledProduct): Promise<void> {
  const other = new SpreadNetwork(
    new KubeAccess(network.kube.cluster, "control-plane-other"),
    "demo",
  );
  await other.kube.ensureNamespace();
  await other.start(product);
  await rollOut(other, "52m");
  await other.kube.run(["delete", "namespace", other.kube.namespace], { timeoutMs: SETTLED_MS });
  await network.waitUntilHealthy();
}

/** All custom resources are gone in the middle of a rollout; then they are installed, and the network applied, again. */
async function deleteCrds(network: SpreadNetwork, product: InstalledProduct): Promise<void> {
  const { kube } = network;
  await rollOut(network, "56m");
  const kinds = ["timecoinnetworks.timecoin.dev", "timecoinnodes.timecoin.dev"];
  await kube.run(["delete", "crd", ...kinds], { timeoutMs: SETTLED_MS });
  await installOperator(kube.cluster, new Progress());
  await network.start(product);
}

it("keeps the chain, keys, claims and genesis through failures of the operator and of Kubernetes", () =>
  onSpreadNetwork("control-plane", async (network, product) => {
    const isDataKept = await network.rememberData();
    console.error("losing the leading operator, then both");
    await loseOperators(network, Math.ceil(10 * SCALE));
    await network.waitUntilHealthy();
    console.error("cutting the operator off from the pods, then running two");
    await cutOff(network);
    expect
      .soft(await twoOperators(network), "members down with two leaders")
      .toBeLessThanOrEqual(1);
    console.error("restoring etcd, then stopping the API server");
    await restoreEtcd(network);
    await stopApiServer(network, Math.max(10_000, 600_000 * SCALE));
    console.error("deleting a namespace, then the CRDs");
    const height = await network.height();
    await deleteNamespace(network, product);
    await deleteCrds(network, product);
    await network.waitForHeight(height + 1, SETTLED_MS);
    expect(await isDataKept(), "keys, claims and genesis are unchanged").toBe(true);
  }));
