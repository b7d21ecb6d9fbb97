// A large network on one cluster, from `kubectl apply` to a report: it starts, holds its blocks under load, and loses
// as many validators at once as it tolerates.

import { setTimeout as delay } from "node:timers/promises";
import { parseGenesis } from "@timecoin/protocol/genesis";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { KubeGateway } from "../../harness/network/kube-gateway.ts";
import { killAllProcesses } from "../../harness/network/pod-processes.ts";
import { PreparedVolumes } from "../../harness/network/prepared-volumes.ts";
import { type Measurement, type Say, seconds } from "../benchmark.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { LIFETIME_MS } from "../comparison/signed-payments.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { total } from "../comparison/total.ts";
import { atLeast, atMost, exactly, type Figure, figure, type Target, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { type BlockFacts, type BlockFigures, blockFigures, type Gap, longGaps } from "./blocks.ts";
import { cpuRequestOf, freeCoresOf } from "./cpu-request.ts";
import { podMemoryMiB } from "./pod-memory.ts";
import { capacityOf, requireCapacity, warningOf } from "./preflight.ts";
import { saveLogs } from "./saved-logs.ts";
import { NAME, Payer, payingNetwork, stressNetwork } from "./stress-network.ts";
import { MAX_GAP_SECONDS, type Members, targetsOf } from "./targets.ts";

const START_MS = 1_200_000;
const BACK_MS = 600_000;
const REPORT_MS = 15_000;
/** The most payments that are pending at once: those of 40 s, at 50 a second. */
const CHAINS = 2_000;
/** For new blocks, through the API server. */
const POLL_MS = 1_000;
/** A batch costs the API server no more than one call. */
const IN_BATCH = 10;
const FIRST_ROUNDS = "heights decided in their first round";
const RATE = "payments final each second";

export const HIGHER_IS_BETTER: readonly string[] = [FIRST_ROUNDS, RATE];

export interface StressRequest extends Members {
  readonly minutes: number;
  readonly txPerSec: number;
}

interface Trial {
  readonly network: NetworkHandle;
  readonly gateway: KubeGateway;
  readonly request: StressRequest;
  readonly say: Say;
}

/** Runs in a namespace of its own, which is removed at the end. */
export const stress = (request: StressRequest, say: Say): Promise<Measurement> =>
  onCluster(NAME, (kube, product) => stressOn(kube, product, { request, say }));

async function stressOn(
  kube: KubeAccess,
  product: InstalledProduct,
  { request, say }: Pick<Trial, "request" | "say">,
): Promise<Measurement> {
  const capacity = await capacityOf(kube);
  requireCapacity(capacity, request);
  const warning = warningOf(capacity, request);
  if (warning !== undefined) say(warning);
  say(`if you stop this run, its network goes on until you delete the namespace ${NAME}`);
  const members = request.validators + request.fullNodes;
  await using cleanUp = new AsyncDisposableStack();
  if (kube.cluster.isKind)
    cleanUp.adopt(await PreparedVolumes.make(kube, members), (volumes) => volumes.remove());
  const cpu = cpuRequestOf(await freeCoresOf(kube), members);
  say(`each member requests ${cpu} of CPU`);
  return await measure(kube, { product, cpu }, { request, say });
}

async function measure(
  kube: KubeAccess,
  pods: { readonly product: InstalledProduct; readonly cpu: string },
  { request, say }: Pick<Trial, "request" | "say">,
): Promise<Measurement> {
  const { validators, fullNodes, minutes, txPerSec } = request;
  const payer = new Payer();
  const network = new NetworkHandle(kube, NAME);
  const object = stressNetwork(request, payer, { ...pods, isPrepared: kube.cluster.isKind });
  const ofStart = await start(network, object, say, targetsOf(request).quorate);
  const gateway = await KubeGateway.open(network);
  // A failure to save the logs must not hide the result.
  const reportLogs = async (gaps: readonly Gap[]) =>
    say(await saveLogs(network, gaps).catch(String));
  try {
    const trial = { network, gateway, request, say };
    const urls = [gateway.rpcUrl];
    const paying = await payingNetwork(network, gateway, payer);
    const expiry = (): number => Date.now() + 60_000 * minutes + LIFETIME_MS;
    const load = new OfferedLoad(urls, await paymentsOn(paying, urls, CHAINS, { expiry }));
    load.prepare(txPerSec * (60 * minutes + BACK_MS / 1_000));
    const offer = { txPerSec, seconds: 86_400, inBatch: IN_BATCH, pollMs: POLL_MS };
    const sending = load.send({ mode: "even", ...offer });
    using running = new DisposableStack();
    running.defer(() => load.stop());
    const underLoad = await watchBlocks(trial);
    const blocks = blockFigures(underLoad);
    const { minBlockMs } = orThrow(parseGenesis(paying.genesisText)).parameters;
    const ofLoad = await loadFigures(trial, blocks, minBlockMs);
    const ofKill = await killTolerated(trial);
    // From the last block above, so that no gap falls between the two measurements.
    const later = await blocksSince(trial, underLoad.at(-1)?.height ?? 0);
    const gapSeconds = blockFigures(later).longestMs / 1_000;
    ofKill.push(
      timed("longest gap after the kills", gapSeconds, targetsOf(request).gapAfterKills, "s"),
    );
    running.dispose();
    await sending;
    const gaps = longGaps([...underLoad, ...later.slice(1)], 1_000 * MAX_GAP_SECONDS);
    await reportLogs(gaps);
    return {
      figures: [...ofStart, ...ofLoad, ...ofKill],
      detail: `${validators} validators, ${fullNodes} full nodes; ${blocks.count} blocks in ${minutes} minutes with ${txPerSec} payments a second; interval p99 ${seconds(blocks.p99Ms)}`,
    };
  } catch (error) {
    await reportLogs([]);
    throw error;
  } finally {
    gateway.close();
  }
}

/** Applies the network, and times how long it takes to decide blocks and to be ready. */
async function start(
  network: NetworkHandle,
  object: object,
  say: Say,
  quorate?: Target,
): Promise<Figure[]> {
  const startedMs = performance.now();
  await network.kube.apply(object);
  const report = async (): Promise<void> => {
    const { message = "no status yet" } = (await network.condition("Ready")) ?? {};
    say(`${seconds(performance.now() - startedMs)}: ${message}`);
  };
  const reporting = setInterval(() => void report().catch((error) => say(`${error}`)), REPORT_MS);
  // Polling would take CPU time from the members that start.
  const until = async (condition: string, target?: Target): Promise<Figure> => {
    const wait = ["wait", `tcn/${network.name}`, `--for=condition=${condition}`];
    await network.kube.run([...wait, `--timeout=${START_MS / 1_000}s`], { timeoutMs: START_MS });
    return timed(`apply to ${condition}`, (performance.now() - startedMs) / 1_000, target, "s");
  };
  const figures = [until("Quorate", quorate), until("Ready")];
  return await Promise.all(figures).finally(() => clearInterval(reporting));
}

/** The blocks of the requested minutes. */
async function watchBlocks(trial: Trial): Promise<readonly BlockFacts[]> {
  const { gateway, request, say } = trial;
  const from = await gateway.rpc<number>("getblockcount");
  for (let left = request.minutes; left > 0; left--) {
    say(`${request.txPerSec} payments a second; minutes left: ${left}`);
    await delay(60_000 * Math.min(1, left));
  }
  return await blocksSince(trial, from);
}

/** Includes the next block, so that a halt at the end counts as a gap. */
async function blocksSince({ gateway }: Trial, from: number): Promise<readonly BlockFacts[]> {
  const last = await gateway.rpc<number>("getblockcount");
  const poll = async () =>
    (await gateway.rpc<number>("getblockcount")) > last
      ? { done: undefined }
      : { waiting: `height ${last}` };
  await waitFor("one more block", BACK_MS, poll, POLL_MS);
  return await gateway.blocksFrom<BlockFacts>(from);
}

async function countRestarts(network: NetworkHandle): Promise<number> {
  const counts = Object.values(await network.lives()).map((life) => Number(life.split("/")[1]));
  return total(counts);
}

async function loadFigures(
  { network, gateway, request }: Trial,
  blocks: BlockFigures,
  minBlockMs: number,
): Promise<Figure[]> {
  const { interval } = targetsOf(request);
  const { validators } = await gateway.rpc<{ validators: unknown[] }>("getconsensusinfo");
  const memory = await podMemoryMiB(network.kube, await network.pods());
  return [
    figure("validators", validators.length, exactly(request.validators)),
    timed("mean time between blocks", blocks.meanMs / 1_000, interval(minBlockMs), "s"),
    timed("longest gap under load", blocks.longestMs / 1_000, atMost(MAX_GAP_SECONDS), "s"),
    timed(FIRST_ROUNDS, 100 * blocks.inFirstRound, undefined, "%"),
    timed(RATE, blocks.txPerSec, atLeast(0.95 * request.txPerSec)),
    figure("restarts under load", await countRestarts(network), exactly(0)),
    timed("mean memory of a pod", total(memory) / memory.length, undefined, "MiB"),
    timed("largest memory of a pod", Math.max(...memory), undefined, "MiB"),
  ];
}

/** Kills as many validators at once as the chain tolerates. */
async function killTolerated(trial: Trial): Promise<Figure[]> {
  const { network, gateway, request, say } = trial;
  const { recovery } = targetsOf(request);
  const tolerated = Math.floor((request.validators - 1) / 3);
  const validators = (await network.pods()).filter(
    ({ metadata }) => metadata.labels?.["timecoin.dev/role"] === "Validator",
  );
  const victims = validators.slice(0, tolerated);
  const expectedRestarts = (await countRestarts(network)) + victims.length;
  const killedMs = performance.now();
  await killAllProcesses(network.kube, victims);
  // Read afterwards, because the victims still sign while their processes are searched for.
  const height = await gateway.rpc<number>("getblockcount");
  say(`${victims.length} validators killed at height ${height}`);
  // One at a time, because each request takes CPU time from a node that restarts.
  for (const { metadata } of victims) {
    const poll = async () => {
      const signed = (await gateway.status(metadata.name))?.self.lastSignedHeight ?? 0;
      return signed > height + 1 ? { done: undefined } : { waiting: `height ${signed}` };
    };
    await waitFor(`${metadata.name} signs again`, BACK_MS, poll, POLL_MS);
  }
  const backMs = performance.now() - killedMs;
  return [
    figure("validators killed at once", victims.length, exactly(tolerated)),
    timed("until all of them sign again", backMs / 1_000, recovery, "s"),
    figure("further restarts", (await countRestarts(network)) - expectedRestarts, exactly(0)),
  ];
}
