// ops.continuous-backup: a network on kind ships its blocks to a real SeaweedFS under load. After an outage of the
// bucket, it is lost twice, and its keyed jobs run again. It then goes back to an earlier time, and is lost once more.

import { setTimeout as pause } from "node:timers/promises";
import { newAgeIdentity } from "@timecoin/operator/test/age-identity";
import { bridgeAddress } from "../../../tools/cluster/kind/bridge-address.ts";
import { Faucet } from "../../../tools/network/faucet.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { KubeGateway } from "../../harness/network/kube-gateway.ts";
import { RestoreGuide } from "../../harness/network/restore-guide.ts";
import { smallNetwork } from "../../harness/network/small-network.ts";
import { ensureSeaweed, Seaweed } from "../../harness/processes/seaweed.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { atLeast, atMost, below, check, exactly, type Figure, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { type BlockFacts, blockFigures } from "../stress/blocks.ts";
import { Payer, payingNetwork } from "../stress/stress-network.ts";
import { BucketGate } from "./bucket-gate.ts";
import { KeyedJobs } from "./keyed-jobs.ts";
import {
  BUCKET,
  killAndDelete,
  type LossTrial,
  restoreAfter,
  untilShipped,
} from "./lost-namespace.ts";
import { demandKind, untilAllHave, WAIT_MS } from "./steps.ts";

const NAME = "demo";
const VALIDATORS = 4;
/** The load must outlast everything up to the loss. */
const LOAD_SECONDS = 600;
/** The most payments that are pending at once. */
const CHAINS = 20_000;
const SECOND_LOSS_AFTER_MS = 60_000;

interface Size {
  readonly txPerSec: number;
  /** How long the block interval is measured, without shipping and with it. */
  readonly windowMs: number;
  readonly outageMs: number;
}

interface Trial extends Size, LossTrial {
  readonly gate: BucketGate;
  readonly jobs: KeyedJobs;
}

const createBucketSecret = (kube: KubeAccess, { credentials: stringData }: Seaweed) =>
  kube.apply({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "bucket", labels: { "grant.timecoin.dev/demo": "true" } },
    stringData,
  });

const heightOf = ({ gateway }: Trial): Promise<number> => gateway.rpc<number>("getblockcount");

async function measureBlocks(trial: Trial, what: string) {
  const from = await heightOf(trial);
  await pause(trial.windowMs);
  const figures = blockFigures(await trial.gateway.blocksFrom<BlockFacts>(from));
  trial.say(`${what}: ${JSON.stringify(figures)}`);
  return figures;
}

async function beginShipping(trial: Trial): Promise<readonly Figure[]> {
  const { network, txPerSec } = trial;
  const lives = await network.lives();
  const before = await measureBlocks(trial, "without shipping");
  await network.patch({ backup: { continuous: null } });
  await untilShipped(trial);
  await untilShipped(trial);
  const after = await measureBlocks(trial, "with shipping");
  const now = await network.lives();
  const restarted = Object.entries(lives).filter(([pod, life]) => now[pod] !== life).length;
  const change = 100 * Math.abs(after.meanMs / before.meanMs - 1);
  return [
    timed("payments while blocks are shipped", after.txPerSec, atLeast(0.95 * txPerSec), "tx/s"),
    timed("change of the block interval by shipping", change, below(5), "%"),
    figure("members restarted", restarted, exactly(0)),
  ];
}

async function sufferOutage(trial: Trial): Promise<Figure> {
  trial.gate.close();
  await pause(trial.outageMs);
  const openedAtMs = performance.now();
  trial.gate.open();
  await untilShipped(trial);
  const tookS = (performance.now() - openedAtMs) / 1_000;
  return timed("from the end of the outage to a complete bucket", tookS, undefined, "s");
}

async function runUntilLoss(trial: Trial, payer: Payer) {
  const { network, gateway, jobs, txPerSec } = trial;
  const [paying, urls] = [await payingNetwork(network, gateway, payer), [gateway.rpcUrl]];
  const count = txPerSec * LOAD_SECONDS;
  const load = new OfferedLoad(urls, await paymentsOn(paying, urls, Math.min(count, CHAINS)));
  load.prepare(count);
  const offer = { mode: "even", txPerSec, seconds: LOAD_SECONDS, inBatch: txPerSec / 10 } as const;
  const lost = new AbortController();
  lost.signal.onabort = () => load.stop();
  const endsAtMs = Date.now() + 1_000 * LOAD_SECONDS;
  // Its last calls fail with the network.
  const running: Promise<unknown>[] = [
    load.send({ ...offer, drainMs: 0, pollMs: 500 }).catch((error) => trial.say(String(error))),
  ];
  try {
    const figures = await beginShipping(trial);
    running.push(jobs.run(gateway.rpcUrl, lost.signal));
    const recovery = await sufferOutage(trial);
    const killedAtMs = await killAndDelete(trial, () => lost.abort());
    if (killedAtMs > endsAtMs) throw new Error("the load has ended before the loss");
    return { figures: [...figures, recovery], killedAtMs };
  } finally {
    lost.abort();
    await Promise.all(running);
  }
}

async function loseTwice(trial: Trial, killedAtMs: number): Promise<readonly Figure[]> {
  const { network, gateway, jobs } = trial;
  const first = await restoreAfter(trial, killedAtMs);
  await pause(SECOND_LOSS_AFTER_MS);
  const second = await restoreAfter(trial, await killAndDelete(trial));
  await jobs.runAgain(gateway.rpcUrl);
  await untilAllHave(network, VALIDATORS, await network.height());
  const wrongBalances = await jobs.countWrongBalances(gateway.rpcUrl);
  return [
    timed("from the restore command to a final payment", first.tookS, atMost(90), "s"),
    timed("blocks lost", first.lostS, atMost(10), "s"),
    timed("blocks lost by a second loss", second.lostS, atMost(10), "s"),
    figure("keyed jobs", jobs.count, atLeast(10)),
    timed("final jobs that the restore has undone", jobs.countAbove(first.height), atLeast(1)),
    figure("receivers that are not paid exactly once", wrongBalances, exactly(0)),
  ];
}

async function undoPayment(trial: Trial): Promise<readonly Figure[]> {
  const { network, gateway, faucet, guide, say } = trial;
  const [shop, thief] = [Faucet.newAddress(), Faucet.newAddress()];
  await faucet.send(network, shop, "1");
  const { height } = await faucet.send(network, thief, "7");
  await untilShipped(trial);
  const { timeMs } = await gateway.rpc<BlockFacts>("getblock", [height]);
  const amounts = async (): Promise<string> => {
    const balances = [shop, thief].map((to) => gateway.rpc<{ amount: string }>("getbalance", [to]));
    return (await Promise.all(balances)).map(({ amount }) => Number(amount)).join();
  };
  const startedMs = performance.now();
  say(await guide.restoreToTime(new Date(timeMs - 1).toISOString()));
  const restored = await amounts();
  const tookS = (performance.now() - startedMs) / 1_000;
  await faucet.send(network, shop, "1");
  await untilShipped(trial);
  await restoreAfter(trial, await killAndDelete(trial));
  return [
    timed("a running network's restore to a time", tookS, undefined, "s"),
    check("that restore undoes only the chosen payment", restored === "1,0"),
    check("the next restore has a later payment, and not that one", (await amounts()) === "2,0"),
  ];
}

async function onKind(
  kube: KubeAccess,
  product: InstalledProduct,
  parts: Size & Pick<Trial, "store" | "gate" | "say">,
): Promise<Measurement> {
  using jobs = new KeyedJobs();
  using guide = new RestoreGuide(kube);
  const [network, payer] = [new NetworkHandle(kube, NAME), new Payer()];
  const [faucet, { identity, recipient }] = [
    await Faucet.ensure(kube, NAME),
    await newAgeIdentity(),
  ];
  const allocations = [...payer.allocations, ...faucet.allocations("1000"), ...jobs.allocations];
  const create = { allocations, blockInterval: "500ms" };
  const chain = { id: NAME, profile: "Testnet", genesis: { create } };
  const backup = {
    // Only the first backup is taken, so the restore depends on the shipped blocks.
    schedule: "0 0 29 2 *",
    continuous: { enabled: false },
    keys: { recipients: [recipient] },
    bucket: { endpoint: parts.gate.url, name: BUCKET, secretRef: { name: "bucket" } },
  };
  await createBucketSecret(kube, parts.store);
  await kube.apply(smallNetwork(NAME, product, { chain, backup }));
  for (const type of ["Ready", "BackedUp", "KeysSaved"])
    await network.waitForCondition(type, "True", WAIT_MS);
  await network.waitForRest(WAIT_MS);
  const gateway = await KubeGateway.open(network);
  try {
    const atHand = {
      bucket: `s3://${BUCKET}`,
      endpoint: parts.gate.url,
      credentials: parts.store.credentials,
      identity,
      image: `${product.repository}:${product.tag}`,
    };
    const trial = { ...parts, network, gateway, jobs, faucet, guide, atHand };
    const { figures, killedAtMs } = await runUntilLoss(trial, payer);
    const afterLosses = await loseTwice(trial, killedAtMs);
    return { figures: [...figures, ...afterLosses, ...(await undoPayment(trial))] };
  } finally {
    gateway.close();
  }
}

async function measure(say: Say, size: Size): Promise<Measurement> {
  demandKind("ops.continuous-backup stops the kubelets of a kind cluster");
  const weed = await ensureSeaweed(new Progress());
  return await onCluster("shipping", async (kube, product) => {
    await using store = await Seaweed.start({ weed });
    await store.createBucket(BUCKET);
    using gate = await BucketGate.start(store.url, await bridgeAddress(kube.cluster.name));
    return await onKind(kube, product, { ...size, store, gate, say });
  });
}

export const CONTINUOUS_BACKUP: Benchmark = {
  name: "ops.continuous-backup",
  target:
    "one command leads to a final payment within 90 s; at most 10 s of blocks are lost, also by a second loss a minute later; a restore to a time undoes a payment, which no later restore brings back; every receiver is paid exactly once; shipping changes the block interval by under 5 %",
  what: "shipping to SeaweedFS at 50 payments per second, an outage of the bucket for a minute, killed pods and a deleted namespace, and restores from the bucket, its credentials and an age identity",
  measure: (say) => measure(say, { txPerSec: 50, windowMs: 90_000, outageMs: 60_000 }),
};
