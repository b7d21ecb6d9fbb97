// One run for ops.alerts and ops.dashboards: five networks side by side on a new kind cluster, under one Prometheus.
// Four get the causes of all alerts, and one gets only planned changes.

import { setTimeout as pause } from "node:timers/promises";
import { deleteCluster, ensureCluster } from "../../tools/cluster/cluster.ts";
import { docker } from "../../tools/cluster/docker.ts";
import { queryPrometheus } from "../../tools/monitoring/prometheus.ts";
import { dashboardQueries, plainRules } from "../../tools/monitoring/shipped.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { installOperator, OPERATOR_NAMESPACE } from "../../tools/network/operator-release.ts";
import { nodeImage, operatorImage } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/progress.ts";
import type { Say } from "../benchmark.ts";
import { rollOut } from "../operator/workers.ts";
import { startClusterPrometheus } from "./cluster-prometheus.ts";
import { badMachines, crashes, LOADED_NAMESPACE, tooLittleCpu } from "./injected-causes.ts";
import * as manual from "./manual-causes.ts";
import { type Stage, WAIT_MS, WatchedNetwork } from "./watched-network.ts";

/** It is created and deleted by the run, which replaces its storage and stops its operator. */
const CLUSTER = "timecoin-alerts";
const QUIET_MS = 600_000;
const STEP_MS = 3_000;

export interface MonitoredRun {
  readonly proven: readonly string[];
  readonly unproven: readonly string[];
  readonly failures: readonly string[];
  /** With the label `times` of each. */
  readonly falseAlarms: readonly string[];
  readonly quietMs: number;
  readonly queries: number;
  readonly emptyQueries: readonly string[];
}

/** From its creation on: a rollout, a scale-up and a suspension, and then rest. */
async function quiet(
  network: WatchedNetwork,
): Promise<Pick<MonitoredRun, "falseAlarms" | "quietMs">> {
  const fromMs = Date.now();
  await network.start();
  await rollOut(network, "15m");
  await network.untilReady();
  await network.patch({ validators: { replicas: 5 } });
  await network.waitForMembers(5, WAIT_MS);
  await network.untilReady();
  await network.follow("lifecycle", "Suspend");
  await pause(120_000);
  await network.follow("lifecycle", "Start again");
  await pause(Math.max(60_000, fromMs + QUIET_MS - Date.now()));
  const range = { fromMs, toMs: Date.now(), stepMs: STEP_MS };
  const query = `ALERTS{alertstate="firing", namespace=~"${network.kube.namespace}|${OPERATOR_NAMESPACE}"}`;
  const fired = await queryPrometheus(network.stage.prometheus.url, query, range);
  const names = fired.map(({ labels }) => `${labels["alertname"]} (${labels["times"]} times)`);
  network.stage.say(`the quiet network is done: ${[...new Set(names)].join(", ") || "no alert"}`);
  return { falseAlarms: [...new Set(names)], quietMs: range.toMs - fromMs };
}

/** A Testnet, so that its four validators on one machine are not taken for intended. */
async function accidents(network: WatchedNetwork): Promise<void> {
  const spec = { chain: { id: "demo", profile: "Testnet" } };
  await network.prove({
    alerts: ["FailureDomainTooLarge"],
    cause: () => network.apply(spec),
    fix: async () => {
      const { deletedKey, missingImage, restoredVolume, divergedState, lostBlock } = manual;
      for (const prove of [deletedKey, missingImage, restoredVolume, divergedState, lostBlock]) {
        await network.untilReady();
        await prove(network);
      }
      // The cluster has no second machine to move validators to.
      await network.delete();
    },
  });
}

/** As Grafana would ask for the whole run, about the network that had a load. */
async function checkDashboards({ prometheus }: Stage, fromMs: number) {
  const toMs = Date.now();
  const queries = dashboardQueries({
    namespace: LOADED_NAMESPACE,
    network: "demo",
    member: "val-1",
    __rate_interval: "30s",
    __range: `${Math.round((toMs - fromMs) / 1_000)}s`,
  });
  const emptyQueries: string[] = [];
  for (const { name, expr, isInstant } of queries) {
    // The fleet's dashboard starts with all namespaces.
    const query = expr.replaceAll(`=~"${LOADED_NAMESPACE}"`, '=~".+"');
    const time = isInstant ? toMs : { fromMs, toMs, stepMs: 5_000 };
    const samples = await queryPrometheus(prometheus.url, query, time);
    if (!samples.some(({ value }) => Number.isFinite(value))) emptyQueries.push(name);
  }
  return { queries: queries.length, emptyQueries };
}

async function runOn(stage: Stage): Promise<MonitoredRun> {
  const fromMs = Date.now();
  const noted = (run: Promise<void>) =>
    run.catch((error: unknown) => {
      stage.failures.push(String(error));
      stage.say(`FAILED ${String(error)}`);
    });
  const calm = new WatchedNetwork(stage, "alerts-quiet");
  const quietThenStale = async () => {
    const result = await quiet(calm);
    await noted(
      Promise.all([manual.refusedStatus(calm), manual.fillingDisk(calm)]).then(() => undefined),
    );
    return result;
  };
  const [silence] = await Promise.all([
    quietThenStale(),
    noted(crashes(stage)),
    noted(badMachines(stage)),
    // After the others have started, which takes both cores.
    noted(pause(120_000).then(() => tooLittleCpu(stage))),
    noted(accidents(new WatchedNetwork(stage, "alerts-accidents"))),
  ]);
  const dashboards = await checkDashboards(stage, fromMs);
  await noted(manual.stoppedOperator(calm));
  const all = plainRules().map(({ alert }) => alert);
  const unproven = all.filter((name) => !stage.proven.has(name));
  return {
    ...silence,
    ...dashboards,
    proven: [...stage.proven],
    unproven,
    failures: stage.failures,
  };
}

async function runOnce(say: Say): Promise<MonitoredRun> {
  const progress = new Progress();
  await deleteCluster(CLUSTER, progress);
  try {
    const images = [nodeImage().spec, operatorImage().spec];
    const cluster = await ensureCluster({ name: CLUSTER, yes: true, progress, images });
    const product = await installOperator(cluster, progress);
    const kube = new KubeAccess(cluster, "monitoring");
    await kube.ensureNamespace();
    const prometheus = await startClusterPrometheus(kube, product);
    say(`Prometheus is at ${prometheus.url}`);
    // A small file system for the volumes, so that one can fill up and the machine's own disk raises no alert.
    const mount = [
      "mount",
      "--mkdir",
      "-t",
      "tmpfs",
      "-o",
      `size=${manual.VOLUMES_MIB}m`,
      "volumes",
    ];
    await docker(["exec", prometheus.node, ...mount, manual.VOLUMES], { timeoutMs: 60_000 });
    return await runOn({ kube, product, prometheus, say, proven: new Set(), failures: [] });
  } finally {
    await deleteCluster(CLUSTER, progress);
  }
}

let shared: Promise<MonitoredRun> | undefined;

/** Benchmarks that are named in one command share the run. */
export const monitoredRun = (say: Say): Promise<MonitoredRun> => (shared ??= runOnce(say));
