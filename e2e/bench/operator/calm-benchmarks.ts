// operator.calm: the requests and log lines for a network that cannot be created, because a Service has its name.
// operator.rest: the writes for an idle network. operator.starved: how often conditions change while fifty members have
// too little CPU.

import { setTimeout as delay } from "node:timers/promises";
import { docker } from "../../tools/cluster/docker.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { PreparedVolumes } from "../../tools/network/prepared-volumes.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { onCluster } from "../on-cluster.ts";
import { NAME, Payer, stressNetwork } from "../stress/stress-network.ts";
import { operatorMetrics, type Sent, sentBetween } from "./operator-metrics.ts";
import { onOwnCluster, operatorOf, SETTLED_MS } from "./workers.ts";

const WATCHED_MS = 600_000;
const MEMBERS = 50;
const STARTED_MS = 1_800_000;
const FLAP_MS = 60_000;
const SAMPLE_MS = 2_000;
/** One worker only: on a small machine each further kubelet takes CPU that the members need to start. */
const STARVED_CLUSTER = { name: "timecoin-starved", workers: 1 };
/** CPU time per 100 ms for the worker with all its pods, including the operator. */
const STARVED_MS = 100;

/** One per minute, plus one for the minute in which the observation starts. */
const REST_WRITES = 11;
const REFUSED_REQUESTS = 20;
const REFUSED_LINES = 20;
const CHANGES = 10;

/** What the operator sends beside its Lease, once the first minute is over. */
async function sentIn(
  watchedMs: number,
  { kube, say }: { readonly kube: KubeAccess; readonly say: Say },
): Promise<Sent> {
  await delay(60_000);
  const before = await operatorMetrics(kube);
  await delay(watchedMs);
  return sentBetween(before, await operatorMetrics(kube), say);
}

type Context = Parameters<typeof sentIn>[1];

/** Counts the requests and log lines for a network that cannot be created. */
async function refused(
  context: Context,
  product: InstalledProduct,
  watchedMs: number,
): Promise<{ readonly requests: number; readonly lines: number }> {
  const { kube } = context;
  const metadata = { name: "taken-rpc" };
  await kube.apply({
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: { ports: [{ port: 80 }] },
  });
  await kube.apply(smallNetwork("taken", product));
  const network = new NetworkHandle(kube, "taken");
  await network.waitForCondition("Accepted", "False", SETTLED_MS);
  const { reads, writes } = await sentIn(watchedMs, context);
  const since = `--since=${Math.round(watchedMs / 1_000)}s`;
  const { stdout } = await operatorOf(kube).run(["logs", "deployment/timecoin-operator", since]);
  await network.delete();
  const lines = stdout.split("\n").filter((line) => line.includes("taken")).length;
  return { requests: reads + writes, lines };
}

/** A network of four in which nothing happens. */
async function atRest(
  context: Context,
  product: InstalledProduct,
  watchedMs: number,
): Promise<Sent> {
  await context.kube.apply(smallNetwork("calm", product));
  const network = new NetworkHandle(context.kube, "calm");
  await network.waitForCondition("Ready", "True", SETTLED_MS);
  await network.waitForCondition("Progressing", "False", SETTLED_MS);
  const sent = await sentIn(watchedMs, context);
  await network.delete();
  return sent;
}

/** Limits the worker's CPU; undefined removes the limit. */
async function limitWorker(ofHundredMs: number | undefined): Promise<void> {
  const quota = ofHundredMs === undefined ? -1 : ofHundredMs * 1_000;
  const limits = ["--cpu-period=100000", `--cpu-quota=${quota}`];
  await docker(["update", ...limits, `${STARVED_CLUSTER.name}-worker`], { timeoutMs: 60_000 });
}

const conditionsOf = async (network: NetworkHandle): Promise<ReadonlyMap<string, string>> => {
  const status = (await network.object())?.status as
    | { readonly conditions?: readonly { readonly type: string; readonly status: string }[] }
    | undefined;
  return new Map((status?.conditions ?? []).map(({ type, status }) => [type, status]));
};

/** How often a condition changes, and how often within a minute of its previous change. */
async function starved(
  { kube, say }: { readonly kube: KubeAccess; readonly say: Say },
  product: InstalledProduct,
  { watchedMs, members }: { readonly watchedMs: number; readonly members: number },
): Promise<{ readonly changes: number; readonly flaps: number }> {
  const network = new NetworkHandle(kube, NAME);
  const size = { validators: members, fullNodes: 0 };
  await kube.apply(stressNetwork(size, new Payer(), { product, isPrepared: true }));
  await network.waitForCondition("Ready", "True", STARTED_MS);
  say((await kube.run(["get", "tcn"])).stdout);
  await limitWorker(STARVED_MS);
  try {
    const endMs = performance.now() + watchedMs;
    let [changes, flaps] = [0, 0];
    const turnedAtMs = new Map<string, number>();
    let before = await conditionsOf(network);
    while (performance.now() < endMs) {
      await delay(SAMPLE_MS);
      const now = await conditionsOf(network);
      const turned = [...now].filter(([type, status]) => before.get(type) !== status);
      for (const [type, status] of turned) {
        const heldMs = performance.now() - (turnedAtMs.get(type) ?? -Infinity);
        // Each turn is seen up to one sample late.
        if (heldMs < FLAP_MS - SAMPLE_MS) flaps++;
        say(`${type} turned ${status}${turnedAtMs.has(type) ? ` after ${seconds(heldMs)}` : ""}`);
        turnedAtMs.set(type, performance.now());
      }
      changes += turned.length;
      before = now;
    }
    say((await kube.run(["get", "tcn"])).stdout);
    return { changes, flaps };
  } finally {
    await limitWorker(undefined);
  }
}

async function measureCalm(say: Say, scale: number): Promise<Measurement> {
  return await onOwnCluster("calm-figures", async (kube, product) => {
    const watchedMs = WATCHED_MS * scale;
    const { requests, lines } = await refused({ kube, say }, product, watchedMs);
    return {
      figure: `${requests} requests, ${lines} lines`,
      pass: scale === 1 && requests < REFUSED_REQUESTS && lines < REFUSED_LINES,
      detail: `in ${seconds(watchedMs)}, for a network that cannot be made`,
    };
  });
}

async function measureRest(say: Say, scale: number): Promise<Measurement> {
  return await onOwnCluster("rest-figures", async (kube, product) => {
    const watchedMs = WATCHED_MS * scale;
    const { writes, reads } = await atRest({ kube, say }, product, watchedMs);
    return {
      figure: `${writes} writes`,
      pass: scale === 1 && writes <= REST_WRITES,
      detail: `in ${seconds(watchedMs)}, beside the Lease; and ${reads} reads`,
    };
  });
}

async function measureStarved(say: Say, scale: number): Promise<Measurement> {
  const measure = async (kube: KubeAccess, product: InstalledProduct): Promise<Measurement> => {
    const watchedMs = WATCHED_MS * scale;
    const members = Math.max(4, Math.round(MEMBERS * scale));
    const volumes = await PreparedVolumes.make(kube, members);
    try {
      const { changes, flaps } = await starved({ kube, say }, product, { watchedMs, members });
      say(`${changes} changes; the worker has all CPU again`);
      const fedAtMs = performance.now();
      await new NetworkHandle(kube, NAME).waitForCondition("Quorate", "True", STARTED_MS);
      const back = `Quorate ${seconds(performance.now() - fedAtMs)} after that`;
      return {
        figure: `${changes} changes, ${flaps} within a minute of the last one`,
        pass: scale === 1 && changes < CHANGES && flaps === 0,
        detail: `conditions of ${members} members on a worker with ${STARVED_MS} % of one CPU, in ${seconds(watchedMs)}; ${back}`,
      };
    } finally {
      await volumes.remove();
    }
  };
  return await onCluster("starved-figures", measure, STARVED_CLUSTER);
}

export const OPERATOR_CALM_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.calm",
    target: "in 10 minutes < 20 requests and < 20 log lines",
    what: "a network that cannot be made",
    measure: measureCalm,
  },
  {
    name: "operator.rest",
    target: "in 10 minutes at most 11 writes",
    what: "a network in which nothing happens",
    measure: measureRest,
  },
  {
    name: "operator.starved",
    target: "< 10 condition changes in 10 minutes, and no condition twice in a minute",
    what: "50 members on a worker that has too little CPU for them",
    measure: measureStarved,
  },
];
