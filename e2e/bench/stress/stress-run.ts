// A large network on one cluster, from `kubectl apply` to a report: it starts, holds its blocks under load, and loses
// as many validators at once as it tolerates.

import { setTimeout as delay } from "node:timers/promises";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import { KubeGateway } from "../../tools/network/kube-gateway.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { killAllProcesses } from "../../tools/network/pod-processes.ts";
import { PreparedVolumes } from "../../tools/network/prepared-volumes.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Say, seconds } from "../benchmark.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { onCluster } from "../on-cluster.ts";
import { type BlockFacts, type BlockFigures, blockFigures } from "./blocks.ts";
import { podMemoryMiB } from "./pod-memory.ts";
import { capacityOf, requireCapacity, warningOf } from "./preflight.ts";
import type { Asked, StressReport } from "./report.ts";
import { NAME, Payer, payingNetwork, stressNetwork } from "./stress-network.ts";

const START_MS = 1_200_000;
const BACK_MS = 600_000;
const REPORT_MS = 15_000;
/** At most so many payments are under way at once: those of 40 s, at 50 a second. */
const CHAINS = 2_000;
/** For new blocks, through the API server. */
const POLL_MS = 1_000;
/** The API server passes on ten at the price of one. */
const IN_BATCH = 10;

interface Scene {
  readonly network: NetworkHandle;
  readonly gateway: KubeGateway;
  readonly asked: Asked;
  readonly say: Say;
}

/** Runs all of it in a namespace of its own, which is removed at the end. */
export const stress = (asked: Asked, say: Say): Promise<StressReport> =>
  onCluster(NAME, async (kube, product) => {
    const capacity = await capacityOf(kube);
    requireCapacity(capacity, asked);
    const warning = warningOf(capacity, asked);
    if (warning !== undefined) say(warning);
    say(`if you stop this run, its network goes on until you delete the namespace ${NAME}`);
    if (!kube.cluster.isKind) return await measured(kube, product, { asked, say });
    const volumes = await PreparedVolumes.make(kube, asked.validators + asked.fullNodes);
    try {
      return await measured(kube, product, { asked, say });
    } finally {
      await volumes.remove();
    }
  });

async function measured(
  kube: KubeAccess,
  product: InstalledProduct,
  { asked, say }: Pick<Scene, "asked" | "say">,
): Promise<StressReport> {
  const payer = new Payer();
  const network = new NetworkHandle(kube, NAME);
  const object = stressNetwork(asked, payer, { product, isPrepared: kube.cluster.isKind });
  const start = await started(network, object, say);
  const gateway = await KubeGateway.open(network);
  try {
    const scene = { network, gateway, asked, say };
    const load = await loadFor(scene, payer);
    const sending = load.send({
      mode: "even",
      txPerSec: asked.txPerSec,
      seconds: 86_400,
      inBatch: IN_BATCH,
      pollMs: POLL_MS,
    });
    const held = await holds(scene);
    const loss = await survives(scene);
    load.stop();
    await sending;
    return { ...start, ...held, ...loss };
  } finally {
    gateway.close();
  }
}

/** Applies the network; how long until it decides blocks, and until all members are ready. */
async function started(
  network: NetworkHandle,
  object: object,
  say: Say,
): Promise<Pick<StressReport, "quorateMs" | "readyMs">> {
  const over = new AbortController();
  const startedMs = performance.now();
  await network.kube.apply(object);
  const reporting = reportProgress(network, over.signal, (line) =>
    say(`${seconds(performance.now() - startedMs)}: ${line}`),
  );
  // A watch costs the API server nothing; asking again and again would take from those that start.
  const until = async (condition: string): Promise<number> => {
    const wait = ["wait", `tcn/${network.name}`, `--for=condition=${condition}`];
    await network.kube.run([...wait, `--timeout=${START_MS / 1_000}s`], { timeoutMs: START_MS });
    const afterMs = performance.now() - startedMs;
    say(`${condition} after ${seconds(afterMs)}`);
    return afterMs;
  };
  try {
    const [quorateMs, readyMs] = await Promise.all([until("Quorate"), until("Ready")]);
    return { quorateMs, readyMs };
  } finally {
    over.abort();
    await reporting;
  }
}

async function reportProgress(
  network: NetworkHandle,
  signal: AbortSignal,
  say: Say,
): Promise<void> {
  while (!signal.aborted) {
    await delay(REPORT_MS, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return;
    const { message = "no word of the operator yet" } = (await network.condition("Ready")) ?? {};
    say(message);
  }
}

/** Payments for the whole run, signed beforehand. */
async function loadFor({ network, gateway, asked, say }: Scene, payer: Payer) {
  const seconds = 60 * asked.minutes + BACK_MS / 1_000;
  const from = await payingNetwork(network, gateway, payer);
  const urls = [gateway.rpcUrl];
  const load = new OfferedLoad(urls, await paymentsOn(from, urls, CHAINS));
  load.prepare(asked.txPerSec * seconds);
  say(`${asked.txPerSec} payments a second from now on`);
  return load;
}

/** The blocks from one height to the newest. */
async function blocksSince({ gateway }: Scene, from: number): Promise<BlockFigures> {
  const top = await gateway.rpc<number>("getblockcount");
  const blocks: BlockFacts[] = [];
  for (let height = from; height <= top; height += IN_BATCH) {
    const count = Math.min(IN_BATCH, top - height + 1);
    const calls = Array.from({ length: count }, (_, i) => ["getblock", height + i]);
    blocks.push(...(await gateway.batch<BlockFacts>(calls)));
  }
  return blockFigures(blocks);
}

/** The chain under load for the time that was asked for. */
async function holds(
  scene: Scene,
): Promise<Pick<StressReport, "blocks" | "restarts" | "mostMiB" | "meanMiB">> {
  const { network, gateway, asked, say } = scene;
  const from = await gateway.rpc<number>("getblockcount");
  for (let minute = 1; minute <= asked.minutes; minute++) {
    await delay(60_000);
    const height = await gateway.rpc<number>("getblockcount");
    say(`minute ${minute} of ${asked.minutes}: ${height - from} blocks`);
  }
  const blocks = await blocksSince(scene, from);
  const pods = await network.pods();
  const memory = await podMemoryMiB(network.kube, pods);
  return {
    blocks,
    restarts: pods.reduce((sum, pod) => sum + restartsOf(pod), 0),
    mostMiB: Math.max(...memory),
    meanMiB: memory.reduce((sum, each) => sum + each, 0) / memory.length,
  };
}

function restartsOf({ status }: KubeJson): number {
  const containers = (status?.["containerStatuses"] ?? []) as readonly { restartCount: number }[];
  return containers.reduce((sum, { restartCount }) => sum + restartCount, 0);
}

/** As many validators as the chain tolerates are killed in one moment. */
async function survives(
  scene: Scene,
): Promise<Pick<StressReport, "killed" | "backMs" | "blocksMeanwhile">> {
  const { network, gateway, asked, say } = scene;
  const validators = (await network.pods()).filter(
    ({ metadata }) => metadata.labels?.["timecoin.dev/role"] === "Validator",
  );
  const victims = validators.slice(0, Math.floor((asked.validators - 1) / 3));
  const height = await gateway.rpc<number>("getblockcount");
  const killedMs = performance.now();
  await killAllProcesses(network.kube, victims);
  say(`${victims.length} validators killed at height ${height}`);
  let away = victims.map(({ metadata }) => metadata.name);
  await waitFor(
    "all sign again",
    BACK_MS,
    async () => {
      const statuses = await Promise.all(away.map((name) => gateway.status(name)));
      away = away.filter((_, i) => (statuses[i]?.self.lastSignedHeight ?? 0) <= height + 1);
      return away.length === 0 ? { done: undefined } : { waiting: `${away.length} do not` };
    },
    1_000,
  );
  const backMs = performance.now() - killedMs;
  const blocksMeanwhile = await blocksSince(scene, height);
  say(`all sign again after ${seconds(backMs)}; ${blocksMeanwhile.count - 1} blocks meanwhile`);
  return { killed: victims.length, backMs, blocksMeanwhile };
}
