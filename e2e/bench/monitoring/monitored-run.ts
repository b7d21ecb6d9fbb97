// The run of ops.alerts: networks side by side on a one-node kind cluster, under one Prometheus. One gets only planned
// changes, and the others get the causes of alerts.

import { setTimeout as pause } from "node:timers/promises";
import { deleteCluster } from "../../tools/cluster/cluster.ts";
import { docker } from "../../tools/cluster/docker.ts";
import { queryPrometheus } from "../../tools/monitoring/prometheus.ts";
import { dashboardQueries, plainRules } from "../../tools/monitoring/shipped.ts";
import { OPERATOR_NAMESPACE } from "../../tools/network/operator-release.ts";
import type { Say, SmallRun } from "../benchmark.ts";
import { atLeast, exactly, type Figure, figure } from "../figure.ts";
import { BENCHMARK_CLUSTERS, onCluster } from "../on-cluster.ts";
import { rollOut } from "../operator/workers.ts";
import { startClusterPrometheus } from "./cluster-prometheus.ts";
import * as injected from "./injected-causes.ts";
import * as manual from "./manual-causes.ts";
import { fail, type Stage, WAIT_MS, WatchedNetwork } from "./watched-network.ts";

/** It is created and deleted by a whole run, which replaces its storage and stops its operator. */
const CLUSTER = BENCHMARK_CLUSTERS.alerts;
const QUIET_NAMESPACE = "alerts-quiet";
const { LOADED_NAMESPACE } = injected;

interface Plan {
  readonly quietMs: number;
  /** Side by side, each on a network of its own. */
  readonly causes: readonly ((stage: Stage) => Promise<void>)[];
  /** Side by side on the quiet network, once its time is over. */
  readonly laterCauses: readonly ((network: WatchedNetwork) => Promise<void>)[];
  /** After all others. */
  readonly lastCause?: (network: WatchedNetwork) => Promise<void>;
  /** How many alerts these causes prove. */
  readonly alerts: number;
  /** How many dashboard queries they give data to; by default all. */
  readonly queries?: number;
}

/** The alerts that have fired for a namespace or the operator, with default or with short times. */
async function alertsSince(stage: Stage, namespace: string, fromMs: number): Promise<Figure> {
  const range = { fromMs, toMs: Date.now(), stepMs: 3_000 };
  const query = `ALERTS{alertstate="firing", namespace=~"${namespace}|${OPERATOR_NAMESPACE}"}`;
  const fired = await queryPrometheus(stage.prometheus.url, query, range);
  const names = new Set(fired.map(({ labels }) => `${labels["alertname"]} (${labels["times"]})`));
  stage.say(`alerts of ${namespace}: ${[...names].join(", ") || "none"}`);
  return figure("alerts for the healthy network", names.size, exactly(0));
}

/** From its creation on: a rollout, a scale-up and a suspension, and then rest. */
async function quiet(network: WatchedNetwork, quietMs: number): Promise<Figure> {
  const fromMs = Date.now();
  await network.start();
  await rollOut(network, "15m");
  await network.untilReady();
  await network.patch({ validators: { replicas: 5 } });
  await network.waitForMembers(5, WAIT_MS);
  await network.untilReady();
  await network.follow("lifecycle", "Suspend");
  await pause(quietMs / 5);
  await network.follow("lifecycle", "Start again");
  await pause(Math.max(quietMs / 10, fromMs + quietMs - Date.now()));
  return await alertsSince(network.stage, QUIET_NAMESPACE, fromMs);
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
async function checkDashboards({ prometheus, say }: Stage, fromMs: number, plan: Plan) {
  const toMs = Date.now();
  const queries = dashboardQueries({
    namespace: LOADED_NAMESPACE,
    namespaces: LOADED_NAMESPACE,
    network: "demo",
    member: "val-1",
    __rate_interval: "30s",
    __range: `${Math.round((toMs - fromMs) / 1_000)}s`,
  });
  let withData = 0;
  for (const { name, expr, isInstant } of queries) {
    // The fleet's dashboard starts with all namespaces.
    const inFleet = expr.replaceAll(`=~"${LOADED_NAMESPACE}"`, '=~".+"');
    const [, other] = OTHER_NAMESPACES.find(([metrics]) => metrics.test(expr)) ?? [];
    const query = other === undefined ? inFleet : expr.replaceAll(LOADED_NAMESPACE, other);
    const time = isInstant ? toMs : { fromMs, toMs, stepMs: 5_000 };
    const samples = await queryPrometheus(prometheus.url, query, time);
    if (samples.some(({ value }) => Number.isFinite(value))) withData++;
    else say(`no data for ${name}`);
  }
  return figure("dashboard queries with data", withData, atLeast(plan.queries ?? queries.length));
}

async function runPlan(stage: Stage, plan: Plan): Promise<SmallRun> {
  const fromMs = Date.now();
  const noted = (run?: Promise<void>) => run?.catch((error: unknown) => fail(stage, String(error)));
  const calm = new WatchedNetwork(stage, QUIET_NAMESPACE);
  const quietThenBroken = async () => {
    const alerts = await quiet(calm, plan.quietMs);
    await Promise.all(plan.laterCauses.map(async (cause) => await noted(cause(calm))));
    return alerts;
  };
  const causes = plan.causes.map(async (cause) => await noted(cause(stage)));
  const [falseAlerts] = await Promise.all([quietThenBroken(), ...causes]);
  const dashboards = await checkDashboards(stage, fromMs, plan);
  const broken = await alertsSince(stage, LOADED_NAMESPACE, fromMs);
  await noted(plan.lastCause?.(calm));
  return {
    figures: [
      figure("alerts that fired and cleared", stage.proven.size, exactly(plan.alerts)),
      figure("failed causes, runbooks and fixes", stage.failures.length, exactly(0)),
      falseAlerts,
      dashboards,
    ],
    detail: stage.failures.join("; "),
    control: { fault: "a network with faults", figure: broken },
  };
}

const onStage = (say: Say, run: (stage: Stage) => Promise<SmallRun>, cluster = {}) =>
  onCluster(
    "monitoring",
    async (kube, product) => {
      const prometheus = await startClusterPrometheus(kube, product);
      say(`Prometheus is at ${prometheus.url}`);
      return await run({ kube, product, prometheus, say, proven: new Set(), failures: [] });
    },
    cluster,
  );

export async function proveAllAlerts(say: Say): Promise<SmallRun> {
  // After the others have started, which takes both cores.
  const mempoolThenSigner = async (stage: Stage) => {
    await pause(120_000);
    await injected.fullMempool(stage);
    await manual.stoppedSigner(stage);
  };
  const accidentsThenParty = (stage: Stage) =>
    accidents(stage).then(() => manual.absentPartner(stage));
  const run = async (stage: Stage) => {
    // A small file system for the volumes, so that one can fill up and the machine's own disk raises no alert.
    const mount = `mount --mkdir -t tmpfs -o size=${manual.VOLUMES_MIB}m volumes ${manual.VOLUMES}`;
    await docker(["exec", stage.prometheus.node, ...mount.split(" ")], { timeoutMs: 60_000 });
    return await runPlan(stage, {
      quietMs: 600_000,
      causes: [injected.crashes, injected.badMachines, mempoolThenSigner, accidentsThenParty],
      laterCauses: [manual.refusedStatus, manual.fillingDisk],
      lastCause: manual.stoppedOperator,
      alerts: plainRules().length,
    });
  };
  await deleteCluster(CLUSTER);
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(async () => void (await deleteCluster(CLUSTER)));
  return await onStage(say, run, { name: CLUSTER });
}

/** On the shared cluster: one cause that an experiment injects, and one that is a mistake. */
export const proveTwoAlerts = (say: Say): Promise<SmallRun> =>
  onStage(say, async (stage) => {
    const causes = { causes: [injected.oneCause], laterCauses: [manual.deletedKey] };
    const remove = ["delete", "ns", QUIET_NAMESPACE, LOADED_NAMESPACE, "--ignore-not-found"];
    await using cleanUp = new AsyncDisposableStack();
    cleanUp.defer(async () => void (await stage.kube.run(remove, { timeoutMs: WAIT_MS })));
    return await runPlan(stage, { ...causes, quietMs: 0, alerts: 2, queries: 1 });
  });
