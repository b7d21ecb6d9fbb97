// operator.api-cost: what fifty real members cost the API server and the operator. operator.thousand-pods: how long a
// reconcile takes with ten networks of a hundred pods on kwok's nodes. No process runs in those pods.

import { setTimeout as delay } from "node:timers/promises";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { PreparedVolumes } from "../../tools/network/prepared-volumes.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { Progress } from "../../tools/progress.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { atLeast, atMost, below, exactly, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { NAME, Payer, stressNetwork } from "../stress/stress-network.ts";
import { KWOK_TEMPLATE, kwokProgram, withKwokNodes } from "./kwok-nodes.ts";
import {
  operatorMetrics,
  reconcilesBetween,
  residentMbOf,
  sentBetween,
} from "./operator-metrics.ts";

const STARTED_MS = 1_800_000;
const WATCHED_MS = 300_000;
const PODS_A_NETWORK = 100;
/** Gives each reconcile a change to process. */
const DELETE_EVERY_MS = 5_000;

/** Creates the network of `npm run stress` on prepared volumes, and runs `use` once it is Ready. */
export async function withStressNetwork<T>(
  kube: KubeAccess,
  product: InstalledProduct,
  validators: number,
  use: (network: NetworkHandle) => Promise<T>,
): Promise<T> {
  const volumes = await PreparedVolumes.make(kube, validators);
  try {
    const network = new NetworkHandle(kube, NAME);
    const size = { validators, fullNodes: 0 };
    await kube.apply(stressNetwork(size, new Payer(), { product, isPrepared: true }));
    await network.waitForCondition("Ready", "True", STARTED_MS);
    return await use(network);
  } finally {
    await volumes.remove();
  }
}

const measureCost = (say: Say, members: number, watchedMs: number): Promise<SmallRun> =>
  onCluster("cost-figures", async (kube, product) => {
    const read = async () => ({ text: await operatorMetrics(kube), atMs: performance.now() });
    const readsFigure = (reads: number, tookMs: number) =>
      timed(
        "reads per member and minute afterwards",
        (60_000 * reads) / members / tookMs,
        below(0.2),
      );
    const before = await read();
    return await withStressNetwork(kube, product, members, async (network) => {
      await network.waitForRest(STARTED_MS);
      const made = await read();
      await delay(watchedMs);
      const rested = await read();
      const { reads, writes } = sentBetween(before.text, made.text, say);
      const mb = Math.max(residentMbOf(made.text), residentMbOf(rested.text));
      return {
        figures: [
          figure("members", (await network.pods()).length, exactly(members)),
          // A slow start has more changes of status to write.
          timed("writes per member until Ready", writes / members, atMost(8)),
          readsFigure(sentBetween(made.text, rested.text, say).reads, rested.atMs - made.atMs),
          timed("memory of the operator", mb, atMost(120), "MB"),
        ],
        control: {
          fault: "a network that is being created",
          figure: readsFigure(reads, made.atMs - before.atMs),
        },
      };
    });
  });

async function runningPods(kube: KubeAccess): Promise<readonly string[]> {
  const running = ["-l", "timecoin.dev/member", "--field-selector=status.phase=Running"];
  // A table: whole pods would take the CPU that the cluster needs.
  const { stdout } = await kube.run(["get", "pods", ...running, "--no-headers"], {
    timeoutMs: 120_000,
  });
  return stdout.match(/^\S+/gm) ?? [];
}

async function measureThousand(say: Say, wanted: number, watchedMs: number): Promise<SmallRun> {
  const program = await kwokProgram(new Progress());
  const networks = Math.ceil(wanted / PODS_A_NETWORK);
  const replicas = Math.max(4, Math.round(wanted / networks));
  const count = networks * replicas;
  const running = (pods: readonly string[]) => figure("running pods", pods.length, exactly(count));
  return await onCluster("thousand-figures", (kube, product) =>
    withKwokNodes(kube, { program, pods: count }, async () => {
      const control = { fault: "no network", figure: running(await runningPods(kube)) };
      // No pod ends on these nodes, and a genesis of version 1 waits for no check of the image.
      const spec = { validators: { replicas }, template: KWOK_TEMPLATE, rules: { version: 1 } };
      for (let i = 0; i < networks; i++) await kube.apply(smallNetwork(`many-${i}`, product, spec));
      const allRun = async () => {
        const found = await runningPods(kube);
        say(`${found.length} of ${count} pods run`);
        return found.length === count ? { done: found } : { waiting: `${found.length} run` };
      };
      const pods = await waitFor(`${count} pods run`, STARTED_MS, allRun, DELETE_EVERY_MS);
      const made = await operatorMetrics(kube);
      const deletions = Math.ceil(watchedMs / DELETE_EVERY_MS);
      for (let i = 0; i < deletions; i++) {
        const pod = `pod/${pods[Math.floor((i * count) / deletions)]}`;
        await Promise.all([kube.run(["delete", pod, "--wait=false"]), delay(DELETE_EVERY_MS)]);
      }
      const watched = await operatorMetrics(kube);
      const { reconciles, p99Ms } = reconcilesBetween(made, watched);
      const { reads, writes } = sentBetween(made, watched, say);
      const figures = [
        running(pods),
        figure("reconciles", reconciles, atLeast(1)),
        timed("99 % of the reconciles end within", p99Ms, atMost(500), "ms"),
        timed("API requests a second", (1_000 * (reads + writes)) / watchedMs),
        timed("memory of the operator", residentMbOf(watched), undefined, "MB"),
      ];
      return { figures, control };
    }),
  );
}

export const COST_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.api-cost",
    target:
      "at most 8 writes per member, under 0.2 reads per member and minute besides watches, at most 120 MB",
    what: "a network of 50 validators is created, and is then idle for 5 minutes",
    measure: (say, scale) =>
      measureCost(say, Math.max(4, Math.round(50 * scale)), WATCHED_MS * scale),
    small: (say) => measureCost(say, 1, 1_000),
  },
  {
    name: "operator.thousand-pods",
    target: "99 % of the reconciles within 500 ms",
    what: "ten networks of 100 pods on nodes that kwok simulates; one pod is deleted every 5 s",
    measure: (say, scale) => measureThousand(say, 1_000 * scale, WATCHED_MS * scale),
    small: (say) => measureThousand(say, 4, DELETE_EVERY_MS),
  },
];
