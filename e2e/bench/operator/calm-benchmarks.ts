// operator.calm: the requests and log lines for a network that cannot be created, because a Service has its name, and
// the writes for an idle network. operator.starved: how often conditions change while fifty members have too little CPU.

import { setTimeout as delay } from "node:timers/promises";
import { docker } from "../../tools/cluster/docker.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { atLeast, atMost, below, exactly, figure, timed } from "../figure.ts";
import { BENCHMARK_CLUSTERS, onCluster } from "../on-cluster.ts";
import { withStressNetwork } from "./cost-benchmarks.ts";
import { operatorMetrics, sentBetween } from "./operator-metrics.ts";
import { OWN_CLUSTER, operatorOf, SETTLED_MS, workerOf } from "./workers.ts";

const WATCHED_MS = 600_000;
const FLAP_MS = 60_000;
const SAMPLE_MS = 2_000;
const DOCKER = { timeoutMs: 60_000 };
/** One worker only: on a small machine each further kubelet takes CPU that the members need to start. */
const STARVED_CLUSTER = { name: BENCHMARK_CLUSTERS.starved, workers: 1 };

/** One per minute, plus one for the minute in which the observation starts. */
const idleWrites = (writes: number) => timed("writes for an idle network", writes, atMost(11));

async function watchCalm(kube: KubeAccess, product: InstalledProduct, watchedMs: number, say: Say) {
  const sentDuring = async (act: () => Promise<unknown>) => {
    const before = await operatorMetrics(kube);
    await act();
    return sentBetween(before, await operatorMetrics(kube), say);
  };
  const sentWhenSettled = () =>
    delay(watchedMs / 10).then(() => sentDuring(() => delay(watchedMs)));
  const [taken, calm] = [new NetworkHandle(kube, "taken"), new NetworkHandle(kube, "calm")];
  await kube.run(["create", "service", "clusterip", "taken-rpc", "--tcp=80"]);
  await kube.apply(smallNetwork(taken.name, product));
  await taken.waitForCondition("Accepted", "False", SETTLED_MS);
  const refused = await sentWhenSettled();
  const since = `--since=${Math.ceil(watchedMs / 1_000)}s`;
  const log = await operatorOf(kube).run(["logs", "deployment/timecoin-operator", since]);
  const lines = log.stdout.split("\n").filter((line) => line.includes(taken.name));
  await taken.delete();
  const creation = await sentDuring(async () => {
    await kube.apply(smallNetwork(calm.name, product));
    await calm.waitForCondition("Ready", "True", SETTLED_MS);
    await calm.waitForRest(SETTLED_MS);
  });
  return {
    figures: [
      timed("requests for a refused network", refused.reads + refused.writes, below(20)),
      timed("log lines about it", lines.length, below(20)),
      idleWrites((await sentWhenSettled()).writes),
      figure("idle members", (await calm.nodeStatuses()).size, exactly(4)),
    ],
    control: { fault: "a network that is being created", figure: idleWrites(creation.writes) },
  };
}

/** How often a condition changes, and how often within a minute of its previous change. */
async function watchConditions(network: NetworkHandle, watchedMs: number, say: Say) {
  const read = async () =>
    (await network.object())?.status?.["conditions"] as { type: string; status: string }[];
  const endMs = performance.now() + watchedMs;
  const changedAtMs = new Map<string, number>();
  let [changes, flaps] = [0, 0];
  for (let before = await read(); performance.now() < endMs; ) {
    await delay(SAMPLE_MS);
    const now = await read();
    for (const { type, status } of now) {
      if (before.some((one) => one.type === type && one.status === status)) continue;
      say(`${type} is now ${status}`);
      changes++;
      // Each change is seen up to one sample late.
      if (performance.now() - (changedAtMs.get(type) ?? -Infinity) < FLAP_MS - SAMPLE_MS) flaps++;
      changedAtMs.set(type, performance.now());
    }
    before = now;
  }
  return { changes, flaps };
}

/** The periods of 100 ms in which a worker has used up its CPU quota, by the kernel's count. */
async function throttledPeriods(worker: string): Promise<number> {
  const stat = "cat /sys/fs/cgroup/cpu.stat /sys/fs/cgroup/cpu/cpu.stat || true";
  const { stdout } = await docker(["exec", worker, "sh", "-c", stat], DOCKER);
  return Number(/^nr_throttled (\d+)/m.exec(stdout)?.[1]);
}

/** `cpus` is for a member's worker with all its pods, including the operator. */
async function starve(network: NetworkHandle, cpus: number, watchedMs: number, say: Say) {
  const [worker = ""] = (await network.pods()).map(workerOf);
  const limit = (quota: number) =>
    docker(["update", "--cpu-period=100000", `--cpu-quota=${quota}`, worker], DOCKER);
  const before = await throttledPeriods(worker);
  const throttled = async () =>
    figure("periods without enough CPU", (await throttledPeriods(worker)) - before, atLeast(1));
  const control = { fault: "no CPU limit", figure: await throttled() };
  await using limited = new AsyncDisposableStack();
  limited.defer(async () => void (await limit(-1)));
  await limit(100_000 * cpus);
  const seen = await watchConditions(network, watchedMs, say);
  await limited.disposeAsync();
  await network.waitForCondition("Quorate", "True", 6 * SETTLED_MS);
  const figures = [
    await throttled(),
    timed("changes of a condition", seen.changes, below(10)),
    timed("second changes within a minute", seen.flaps, exactly(0)),
  ];
  return { figures, control };
}

const onMembers = (count: number, cluster: object, use: (on: NetworkHandle) => Promise<SmallRun>) =>
  onCluster("starved-figures", (...on) => withStressNetwork(...on, count, use), cluster);

export const CALM_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.calm",
    aliases: ["operator.rest"],
    target:
      "in 10 minutes, under 20 requests and 20 log lines for the first, and at most 11 writes for the second",
    what: "a network that cannot be created, and an idle one; the operator's Lease does not count",
    // On this cluster the operator has no other network.
    measure: (say, scale) =>
      onCluster("calm", (...on) => watchCalm(...on, WATCHED_MS * scale, say), OWN_CLUSTER),
    small: (say) => onCluster("calm", (...on) => watchCalm(...on, 2_000, say)),
  },
  {
    name: "operator.starved",
    target: "under 10 changes of a condition in 10 minutes, and none twice in a minute",
    what: "50 members and the operator on a worker with one CPU",
    measure: (say, scale) =>
      onMembers(Math.max(4, Math.round(50 * scale)), STARVED_CLUSTER, (network) =>
        starve(network, 1, WATCHED_MS * scale, say),
      ),
    small: (say) => onMembers(1, OWN_CLUSTER, (network) => starve(network, 0.01, 5_000, say)),
  },
];
