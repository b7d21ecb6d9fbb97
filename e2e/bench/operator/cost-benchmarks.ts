// operator.api-cost: what fifty real members cost the API server and the operator. operator.thousand-pods: how long a
// reconcile takes with ten networks of a hundred pods on kwok's nodes. No process runs in those pods.

import { setTimeout as delay } from "node:timers/promises";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { PreparedVolumes } from "../../tools/network/prepared-volumes.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { Progress } from "../../tools/progress.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { onCluster } from "../on-cluster.ts";
import { NAME, Payer, stressNetwork } from "../stress/stress-network.ts";
import { KWOK_TEMPLATE, kwokProgram, withKwokNodes } from "./kwok-nodes.ts";
import {
  histogramBetween,
  operatorMetrics,
  reconcilesBetween,
  residentMbOf,
  sentBetween,
} from "./operator-metrics.ts";

const MEMBERS = 50;
const WRITES_A_MEMBER = 8;
const READS_A_MEMBER_MINUTE = 0.2;
const MAX_MB = 120;
const STARTED_MS = 1_800_000;
const WATCHED_MS = 300_000;

async function measureCost(say: Say, scale: number): Promise<Measurement> {
  const members = Math.max(4, Math.round(MEMBERS * scale));
  const watchedMs = WATCHED_MS * scale;
  return await onCluster("cost-figures", async (kube, product) => {
    const volumes = await PreparedVolumes.make(kube, members);
    try {
      const network = new NetworkHandle(kube, NAME);
      const size = { validators: members, fullNodes: 0 };
      const before = await operatorMetrics(kube);
      await kube.apply(stressNetwork(size, new Payer(), { product, isPrepared: true }));
      await network.waitForCondition("Ready", "True", STARTED_MS);
      await network.waitForRest(STARTED_MS);
      const made = await operatorMetrics(kube);
      const madeAtMs = performance.now();
      await delay(watchedMs);
      const rested = await operatorMetrics(kube);
      const minutes = (performance.now() - madeAtMs) / 60_000;
      const writes = sentBetween(before, made, say).writes / members;
      const reads = sentBetween(made, rested, say).reads / members / minutes;
      const mb = Math.max(residentMbOf(made), residentMbOf(rested));
      return {
        figure: `${writes.toFixed(1)} writes a member, ${reads.toFixed(2)} reads a member and minute, ${mb} MB`,
        pass:
          scale === 1 && writes <= WRITES_A_MEMBER && reads < READS_A_MEMBER_MINUTE && mb <= MAX_MB,
        detail: `${members} members; all writes until Ready, with Events and dry runs; reads in the ${seconds(watchedMs)} after that`,
      };
    } finally {
      await volumes.remove();
    }
  });
}

const PODS = 1_000;
const PODS_A_NETWORK = 100;
const RECONCILE_MS = 500;
/** Gives each reconcile a change to process. */
const DELETE_EVERY_MS = 5_000;

async function runningPods(kube: KubeAccess): Promise<readonly string[]> {
  const running = ["-l", "timecoin.dev/member", "--field-selector=status.phase=Running"];
  // A table: whole pods would take the CPU that the cluster needs.
  const { stdout } = await kube.run(["get", "pods", ...running, "--no-headers"], {
    timeoutMs: 120_000,
  });
  return stdout.match(/^\S+/gm) ?? [];
}

/** Waits until so many pods run, and then deletes one after the other. The metrics before and after the deletions. */
async function watchPods(
  kube: KubeAccess,
  count: number,
  { watchedMs, say }: { readonly watchedMs: number; readonly say: Say },
) {
  const startedMs = performance.now();
  const allRun = async () => {
    const running = await runningPods(kube);
    say(`${running.length} of ${count} pods run after ${seconds(performance.now() - startedMs)}`);
    return running.length === count ? { done: running } : { waiting: `${running.length} run` };
  };
  const pods = await waitFor(`${count} pods run`, STARTED_MS, allRun, DELETE_EVERY_MS);
  const made = await operatorMetrics(kube);
  const deletions = Math.ceil(watchedMs / DELETE_EVERY_MS);
  for (let i = 0; i < deletions; i++) {
    const pod = pods[Math.floor((i * count) / deletions)] ?? "";
    await Promise.all([kube.run(["delete", "pod", pod, "--wait=false"]), delay(DELETE_EVERY_MS)]);
  }
  return { made, watched: await operatorMetrics(kube) };
}

async function measureThousand(say: Say, scale: number): Promise<Measurement> {
  const program = await kwokProgram(new Progress());
  const networks = Math.ceil((PODS * scale) / PODS_A_NETWORK);
  const replicas = Math.max(4, Math.round((PODS * scale) / networks));
  const pods = networks * replicas;
  return await onCluster("thousand-figures", (kube, product) =>
    withKwokNodes(kube, { program, pods }, async () => {
      const before = await operatorMetrics(kube);
      // No pod ends on these nodes, and a genesis of version 1 waits for no check of the image.
      const spec = { validators: { replicas }, template: KWOK_TEMPLATE, rules: { version: 1 } };
      for (let i = 0; i < networks; i++) await kube.apply(smallNetwork(`many-${i}`, product, spec));
      const { made, watched } = await watchPods(kube, pods, { watchedMs: WATCHED_MS * scale, say });
      sentBetween(before, made, say);
      sentBetween(made, watched, say);
      say(`reconciles: ${histogramBetween(made, watched)}`);
      const { reconciles, p99Ms } = reconcilesBetween(made, watched);
      return {
        figure: `99 % of ${reconciles} reconciles within ${p99Ms} ms`,
        pass: scale === 1 && p99Ms <= RECONCILE_MS,
        detail: `${pods} pods, one deleted every ${seconds(DELETE_EVERY_MS)}; while they were made, within ${reconcilesBetween(before, made).p99Ms} ms; the operator has ${residentMbOf(watched)} MB`,
      };
    }),
  );
}

export const OPERATOR_COST_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.api-cost",
    target:
      "<= 8 writes a member to create, < 0.2 reads a member and minute beside watches, <= 120 MB",
    what: "a network of 50 validators is made, and rests",
    measure: measureCost,
  },
  {
    name: "operator.thousand-pods",
    target: "99 % of the reconciles within 500 ms",
    what: "ten networks of 100 pods on nodes simulated by kwok",
    measure: measureThousand,
  },
];
