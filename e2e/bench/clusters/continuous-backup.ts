// ops.continuous-backup: a network on kind ships its blocks to a real SeaweedFS under load. After an outage of the
// bucket, its pods are killed and its namespace is deleted. One command restores it, and its keyed jobs run again.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { STATEMENT } from "@timecoin/operator/api/backup-spec";
import { NetworkStatusSchema } from "@timecoin/operator/api/network-status";
import { newAgeIdentity } from "@timecoin/operator/test/age-identity";
import { disposableFolder } from "../../../tools/cluster/cache.ts";
import { docker } from "../../../tools/cluster/docker.ts";
import { bridgeAddress } from "../../../tools/cluster/kind/bridge-address.ts";
import { Faucet } from "../../../tools/network/faucet.ts";
import { runCommands } from "../../../tools/network/guides.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { KubeGateway } from "../../harness/network/kube-gateway.ts";
import { killAllProcesses } from "../../harness/network/pod-processes.ts";
import { smallNetwork } from "../../harness/network/small-network.ts";
import { ensureSeaweed, Seaweed } from "../../harness/processes/seaweed.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { atLeast, atMost, below, exactly, type Figure, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { type BlockFacts, blockFigures } from "../stress/blocks.ts";
import { Payer, payingNetwork } from "../stress/stress-network.ts";
import { BucketGate } from "./bucket-gate.ts";
import { KeyedJobs } from "./keyed-jobs.ts";
import { demandKind, untilAllHave, WAIT_MS } from "./steps.ts";

const NAME = "demo";
const BUCKET = "backups";
const VALIDATORS = 4;
/** The load must outlast everything up to the loss. */
const LOAD_SECONDS = 600;
/** The most payments that are pending at once. */
const CHAINS = 20_000;
/** With the default interval of 5 s, this is near the worst moment for a loss. */
const LOSS_AFTER_OBJECT_MS = 3_000;

interface Size {
  readonly txPerSec: number;
  /** How long the block interval is measured, without shipping and with it. */
  readonly windowMs: number;
  readonly outageMs: number;
}

interface Trial extends Size {
  readonly network: NetworkHandle;
  readonly gateway: KubeGateway;
  readonly store: Seaweed;
  readonly gate: BucketGate;
  readonly jobs: KeyedJobs;
  readonly faucet: Faucet;
  readonly say: Say;
}

const statusOf = async (network: NetworkHandle) =>
  NetworkStatusSchema.parse((await network.object())?.status ?? {});

const createBucketSecret = (kube: KubeAccess, { credentials: stringData }: Seaweed) =>
  kube.apply({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "bucket", labels: { "grant.timecoin.dev/demo": "true" } },
    stringData,
  });

/** The name of a shipped object begins with its last height. Returns that height, once it is above `height`. */
function untilShippedAbove({ store }: Trial, height: number): Promise<number> {
  return waitFor(`a block above ${height} is shipped`, WAIT_MS, async () => {
    const heights = (await store.keys(BUCKET)).map((key) =>
      Number(/\/shipped\/.*\/(\d{12})-\d{12}-/.exec(key)?.[1] ?? 0),
    );
    const newest = Math.max(0, ...heights);
    return newest > height ? { done: newest } : { waiting: `block ${newest}` };
  });
}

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
  await untilShippedAbove(trial, await untilShippedAbove(trial, await heightOf(trial)));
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
  const height = await heightOf(trial);
  const openedAtMs = performance.now();
  trial.gate.open();
  await untilShippedAbove(trial, height);
  const tookS = (performance.now() - openedAtMs) / 1_000;
  return timed("from the end of the outage to a complete bucket", tookS, undefined, "s");
}

/** The kubelets are stopped meanwhile, or they would restart the containers. Returns the time just after the kill. */
async function killAndDelete(trial: Trial, onKilled: () => void): Promise<number> {
  const { kube } = trial.network;
  const pods = (await kube.list("pods")).filter(({ status }) => status?.["phase"] === "Running");
  const nodes = [...new Set(pods.map(({ spec }) => String(spec?.["nodeName"])))];
  const kubelets = (verb: string) =>
    Promise.all(
      nodes.map((node) =>
        docker(["exec", node, "systemctl", verb, "kubelet"], { timeoutMs: WAIT_MS }),
      ),
    );
  try {
    await kubelets("stop");
    await untilShippedAbove(trial, await untilShippedAbove(trial, 0));
    await pause(LOSS_AFTER_OBJECT_MS);
    await killAllProcesses(kube, pods);
    const killedAtMs = Date.now();
    onKilled();
    await kube.run(["delete", "namespace", kube.namespace, "--wait=false"]);
    await kube.run(["delete", "pods", "--all", "--force", "--grace-period=0", "--wait=false"]);
    return killedAtMs;
  } finally {
    await kubelets("start");
  }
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

/** The user has only the manifest with the genesis hash, the bucket's credentials and the identity. */
async function restore(trial: Trial, manifest: object, identity: string): Promise<Figure> {
  const { network, faucet, store, say } = trial;
  const { kube } = network;
  await kube.run(["delete", "namespace", kube.namespace, "--ignore-not-found"], {
    timeoutMs: WAIT_MS,
  });
  await kube.ensureNamespace();
  await createBucketSecret(kube, store);
  using atHand = disposableFolder("continuous-backup");
  writeFileSync(join(atHand.path, "network.yaml"), JSON.stringify(manifest));
  writeFileSync(join(atHand.path, "identity.txt"), `${identity}\n`, { mode: 0o600 });
  const command = `kubectl timecoin restore ${NAME} --manifest network.yaml --identity identity.txt --statement ${STATEMENT}`;
  const startedMs = performance.now();
  say(await runCommands(kube, command, { member: "", atHand: atHand.path, timeoutMs: WAIT_MS }));
  await heightOf(trial);
  await faucet.send(network, Faucet.newAddress(), "1");
  const tookS = (performance.now() - startedMs) / 1_000;
  return timed("from the restore command to a final payment", tookS, atMost(180), "s");
}

async function checkPayments(trial: Trial, killedAtMs: number): Promise<Measurement> {
  const { network, gateway, jobs } = trial;
  const { height = 0 } = (await statusOf(network)).restore?.backup ?? {};
  const { timeMs } = await gateway.rpc<BlockFacts>("getblock", [height]);
  await jobs.runAgain(gateway.rpcUrl);
  await untilAllHave(network, VALIDATORS, await network.height());
  const wrongBalances = await jobs.countWrongBalances(gateway.rpcUrl);
  const figures = [
    timed("blocks lost", (killedAtMs - timeMs) / 1_000, atMost(10), "s"),
    figure("keyed jobs", jobs.count, atLeast(10)),
    timed("final jobs that the restore has undone", jobs.countAbove(height), atLeast(1)),
    figure("receivers that are not paid exactly once", wrongBalances, exactly(0)),
  ];
  return { figures };
}

async function onKind(
  kube: KubeAccess,
  product: InstalledProduct,
  parts: Size & Pick<Trial, "store" | "gate" | "say">,
): Promise<Measurement> {
  using jobs = new KeyedJobs();
  const [network, payer] = [new NetworkHandle(kube, NAME), new Payer()];
  const [faucet, { identity, recipient }] = [
    await Faucet.ensure(kube, NAME),
    await newAgeIdentity(),
  ];
  const allocations = [...payer.allocations, ...faucet.allocations("1000"), ...jobs.allocations];
  const create = { allocations, blockInterval: "500ms" };
  const chain = { id: NAME, profile: "Testnet", genesis: { create } };
  const backup = {
    // Only the first full backup is taken, so the restore depends on the shipped blocks.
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
  const expectedGenesisHash = (await statusOf(network)).chain?.genesisHash;
  const spec = { chain, expectedGenesisHash, backup: { ...backup, continuous: {} } };
  const gateway = await KubeGateway.open(network);
  try {
    const trial = { ...parts, network, gateway, jobs, faucet };
    const { figures, killedAtMs } = await runUntilLoss(trial, payer);
    const restored = await restore(trial, smallNetwork(NAME, product, spec), identity);
    const checked = await checkPayments(trial, killedAtMs);
    return { ...checked, figures: [...figures, restored, ...checked.figures] };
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
    "one command leads to a final payment within 3 minutes; at most 10 s of blocks are lost; every receiver is paid exactly once; shipping changes the block interval by under 5 %",
  what: "shipping to SeaweedFS at 50 payments per second, an outage of the bucket for a minute, killed pods and a deleted namespace, and a restore from the bucket, the genesis hash and an age identity",
  measure: (say) => measure(say, { txPerSec: 50, windowMs: 90_000, outageMs: 60_000 }),
};
