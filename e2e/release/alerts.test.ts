// The shipped alerts and dashboards under real causes: networks side by side on a one-node kind cluster, under one
// Prometheus. One gets only planned changes, and the others get the causes of alerts. The causes are proven with
// shortened times; the healthy network must also be silent with the defaults.

import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import { deleteCluster } from "../../tools/cluster/cluster.ts";
import { docker } from "../../tools/cluster/docker.ts";
import { OPERATOR_NAMESPACE } from "../../tools/network/operator-release.ts";
import { onTemporaryCluster } from "../bench/clusters/steps.ts";
import { BENCHMARK_CLUSTERS } from "../bench/on-cluster.ts";
import { rollOut } from "../bench/operator/workers.ts";
import { queryPrometheus } from "../harness/monitoring/prometheus.ts";
import { dashboardQueries, plainRules } from "../harness/monitoring/shipped.ts";
import { startClusterPrometheus } from "./alerts/cluster-prometheus.ts";
import * as injected from "./alerts/injected-causes.ts";
import * as manual from "./alerts/manual-causes.ts";
import { fail, type Stage, WAIT_MS, WatchedNetwork } from "./alerts/watched-network.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
/** The test creates and deletes it, because it replaces its storage and stops its operator. */
const CLUSTER = BENCHMARK_CLUSTERS.alerts;
const QUIET_NAMESPACE = "alerts-quiet";
const { LOADED_NAMESPACE } = injected;

const QUIET_MS = 600_000 * SCALE;

/** The alerts that have fired for a namespace or the operator, with default or with short times. */
async function listFiredAlerts(
  stage: Stage,
  namespace: string,
  fromMs: number,
): Promise<readonly string[]> {
  const range = { fromMs, toMs: Date.now(), stepMs: 3_000 };
  const query = `ALERTS{alertstate="firing", namespace=~"${namespace}|${OPERATOR_NAMESPACE}"}`;
  const fired = await queryPrometheus(stage.prometheus.url, query, range);
  const names = new Set(fired.map(({ labels }) => `${labels["alertname"]} (${labels["times"]})`));
  return [...names];
}

/** From its creation on: a rollout, a scale-up and a suspension, and then rest. */
async function staySilent(network: WatchedNetwork): Promise<void> {
  const fromMs = Date.now();
  await network.start();
  await rollOut(network, "15m");
  await network.untilReady();
  await network.patch({ validators: { replicas: 5 } });
  await network.waitForMembers(5, WAIT_MS);
  await network.untilReady();
  await network.follow("lifecycle", "Suspend");
  await pause(QUIET_MS / 5);
  await network.follow("lifecycle", "Start again");
  await pause(Math.max(QUIET_MS / 10, fromMs + QUIET_MS - Date.now()));
  expect.soft(await listFiredAlerts(network.stage, QUIET_NAMESPACE, fromMs)).toEqual([]);
}

/** A Testnet, so that its four validators on one machine are not taken for intended. */
async function accidents(stage: Stage): Promise<void> {
  const network = new WatchedNetwork(stage, "alerts-accidents");
  const spec = { chain: { id: "demo", profile: "Testnet" } };
  await network.prove({
    alerts: ["FailureDomainTooLarge"],
    cause: () =>
      network.prove({
        alerts: ["KeysNotSaved"],
        cause: () => network.start(spec),
        fix: () => network.follow("guides/kubernetes/keys.md", "Save the keys"),
      }),
    fix: async () => {
      const { deletedKey, missingImage, restoredVolume, divergedState, lostBlock } = manual;
      const causes = [deletedKey, missingImage, restoredVolume, divergedState, lostBlock];
      for (const prove of [...causes, manual.missingCredentials]) {
        await network.untilReady();
        await prove(network);
      }
      // The cluster has no second machine to move validators to.
      await network.delete();
    },
  });
}

/** The metrics that the network with a load lacks, and where they are. */
const OTHER_NAMESPACES = [
  [/operator_(party|network_own_turn)/, manual.PARTY_NAMESPACE],
  [/timecoin_signer_/, manual.SIGNER_NAMESPACE],
] as const;

/** As Grafana would ask for the whole run, about the network that had a load. */
async function checkDashboards({ prometheus }: Stage, fromMs: number): Promise<void> {
  const toMs = Date.now();
  const queries = dashboardQueries({
    namespace: LOADED_NAMESPACE,
    namespaces: LOADED_NAMESPACE,
    network: "demo",
    member: "val-1",
    __rate_interval: "30s",
    __range: `${Math.round((toMs - fromMs) / 1_000)}s`,
  });
  expect(queries).not.toEqual([]);
  for (const { name, expr, isInstant } of queries) {
    // The fleet's dashboard starts with all namespaces.
    const inFleet = expr.replaceAll(`=~"${LOADED_NAMESPACE}"`, '=~".+"');
    const [, other] = OTHER_NAMESPACES.find(([metrics]) => metrics.test(expr)) ?? [];
    const query = other === undefined ? inFleet : expr.replaceAll(LOADED_NAMESPACE, other);
    const time = isInstant ? toMs : { fromMs, toMs, stepMs: 5_000 };
    const samples = await queryPrometheus(prometheus.url, query, time);
    expect
      .soft(
        samples.some(({ value }) => Number.isFinite(value)),
        `${name} has data`,
      )
      .toBe(true);
  }
}

async function proveAlerts(stage: Stage): Promise<void> {
  const fromMs = Date.now();
  // One cause that fails must not end the others.
  const noted = (run: Promise<void>) => run.catch((error: unknown) => fail(stage, String(error)));
  const calm = new WatchedNetwork(stage, QUIET_NAMESPACE);
  const quietThenBroken = async () => {
    await staySilent(calm);
    await Promise.all([noted(manual.refusedStatus(calm)), noted(manual.fillingDisk(calm))]);
  };
  // After the others have started, which takes both cores.
  const mempoolThenSigner = async () => {
    await pause(120_000);
    await injected.fullMempool(stage);
    await manual.stoppedSigner(stage);
  };
  await Promise.all([
    quietThenBroken(),
    noted(injected.crashes(stage)),
    noted(injected.badMachines(stage)),
    noted(mempoolThenSigner()),
    noted(accidents(stage).then(() => manual.absentPartner(stage))),
  ]);
  await checkDashboards(stage, fromMs);
  await noted(manual.stoppedOperator(calm));
  expect.soft(stage.failures).toEqual([]);
  expect(stage.proven.size).toBe(plainRules().length);
}

it("fires and clears each alert under its cause, none for a healthy network, and fills the dashboards", async () => {
  await deleteCluster(CLUSTER);
  await onTemporaryCluster({ name: CLUSTER }, "monitoring", async (kube, product) => {
    const prometheus = await startClusterPrometheus(kube, product);
    console.error(`Prometheus is at ${prometheus.url}`);
    // A small file system for the volumes, so that one can fill up and the machine's own disk raises no alert.
    const mount = `mount --mkdir -t tmpfs -o size=${manual.VOLUMES_MIB}m volumes ${manual.VOLUMES}`;
    await docker(["exec", prometheus.node, ...mount.split(" ")], { timeoutMs: 60_000 });
    await proveAlerts({
      kube,
      product,
      prometheus,
      say: console.error,
      proven: new Set(),
      failures: [],
    });
  });
});
