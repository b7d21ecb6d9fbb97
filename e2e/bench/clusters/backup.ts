// ops.backup: a network on kind writes a backup each minute to a real SeaweedFS while it receives payments. It then
// loses its namespace, and comes back by docs/incidents/restore.md#restore-a-lost-network-from-a-bucket. backup-growth.ts measures a chain of ten times the age.

import { NetworkStatusSchema } from "@timecoin/operator/api/network-status";
import { bridgeAddress } from "../../../tools/cluster/kind/bridge-address.ts";
import { Faucet } from "../../../tools/network/faucet.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { RestoreGuide } from "../../harness/network/restore-guide.ts";
import { smallNetwork } from "../../harness/network/small-network.ts";
import { ensureSeaweed, Seaweed } from "../../harness/processes/seaweed.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { atLeast, atMost, check, exactly, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { changeUnderLoad } from "../operator/under-load.ts";
import { Payer } from "../stress/stress-network.ts";
import { type GrowthSize, measureGrowth } from "./backup-growth.ts";
import { demandKind, untilAllHave, WAIT_MS } from "./steps.ts";

const NAME = "demo";
const BUCKET = "backups";
const VALIDATORS = 4;
const KEEP = 2;

interface Size {
  /** Scheduled backups under load. */
  readonly backups: number;
  readonly txPerSec: number;
  readonly growth: GrowthSize;
}

interface Trial {
  readonly network: NetworkHandle;
  readonly guide: RestoreGuide;
  readonly store: Seaweed;
  readonly faucet: Faucet;
  readonly receiver: string;
  readonly say: Say;
}

const statusOf = async (network: NetworkHandle) =>
  NetworkStatusSchema.parse((await network.object())?.status ?? {});

/** The ids of the backups in the bucket, in any state. */
async function idsIn(store: Seaweed): Promise<string[]> {
  const folders = (await store.keys(BUCKET)).map((key) => key.split("/")[1] ?? "");
  return [...new Set(folders)].filter((folder) => /^\d/.test(folder));
}

/** Returns how many have been verified, and how many the bucket has right after the last. */
async function untilBackups({ network, store, say }: Trial, count: number) {
  const seen = new Set<string>();
  const probe = async () => {
    const { last, failure } = (await statusOf(network)).backup ?? {};
    if (last !== undefined && !seen.has(last.id)) say(`verified ${JSON.stringify(last)}`);
    if (last !== undefined) seen.add(last.id);
    if (seen.size < count) return { waiting: `${seen.size} backups. ${failure?.message ?? ""}` };
    return { done: { verified: seen.size, remaining: (await idsIn(store)).length } };
  };
  return await waitFor(`${count} backups are verified`, WAIT_MS, probe, 2_000);
}

async function balanceOf({ network, receiver }: Trial): Promise<number> {
  const read = async () => ({
    done: await network.rpc<{ amount: string }>("getbalance", [receiver]),
  });
  return Number((await waitFor("RPC is served", WAIT_MS, read)).amount);
}

/** Pays 1 TIME, and returns the height at which every member has it. */
async function pay({ network, faucet, receiver }: Trial): Promise<number> {
  const { height } = await faucet.send(network, receiver, "1");
  await untilAllHave(network, VALIDATORS, height);
  return height;
}

async function underLoad(trial: Trial, payer: Payer, { backups, txPerSec }: Size) {
  const { network, store } = trial;
  const lives = await network.lives();
  const bucket = { endpoint: store.url, name: BUCKET, secretRef: { name: `${NAME}-bucket` } };
  const backup = { schedule: "* * * * *", keep: KEEP, continuous: { enabled: false }, bucket };
  let counts = { verified: 0, remaining: 0 };
  const load = await changeUnderLoad(network, { payer, txPerSec }, async () => {
    await network.patch({ backup });
    counts = await untilBackups(trial, backups);
  });
  const now = await network.lives();
  const restarted = Object.entries(lives).filter(([pod, life]) => now[pod] !== life).length;
  const figures = [
    figure("scheduled backups under load", counts.verified, atLeast(backups)),
    figure("backups that remain", counts.remaining, exactly(KEEP)),
    timed("longest gap between blocks", load.longestIntervalMs / 1_000, atMost(3), "s"),
    figure("lost payments", load.lost, exactly(0)),
    figure("members restarted", restarted, exactly(0)),
  ];
  return { backup, figures };
}

/** One payment is in the last backup. The schedule ends before a second one, which is therefore lost. */
async function loseAndRestore(trial: Trial, manifest: object): Promise<Measurement> {
  const { network, guide, store, faucet, receiver } = trial;
  await network.patch({ backup: { schedule: "Never" } });
  await pay(trial);
  await guide.backUpNow();
  const idle = async () => {
    const tasks = await network.kube.list("tct");
    const isBusy = tasks.some(({ status }) => status?.["completionTime"] === undefined);
    return isBusy ? { waiting: "a task runs" } : { done: undefined };
  };
  await waitFor("no backup runs", WAIT_MS, idle);
  const [inBackup, origins] = [await balanceOf(trial), await idsIn(store)];
  const checkKeys = () => guide.saveKeys().then(() => guide.checkKeysAgainstBackup());
  const [listed] = await Promise.all([guide.listBackups(), checkKeys(), pay(trial)]);
  if (!listed.includes("Verified")) throw new Error(`no verified backup is listed: ${listed}`);
  const pinned = await guide.pinGenesis(manifest);
  await network.kube.run(["delete", "namespace", network.kube.namespace], { timeoutMs: WAIT_MS });
  await network.kube.ensureNamespace();

  const startedMs = performance.now();
  await guide.restoreFromBucket(pinned);
  const restored = await balanceOf(trial);
  await faucet.send(network, receiver, "1");
  const tookS = (performance.now() - startedMs) / 1_000;
  await network.waitForCondition("BackedUp", "True", WAIT_MS);
  const kept = await idsIn(store);
  return {
    figures: [
      timed("from keys and bucket to a final payment", tookS, atMost(300), "s"),
      check("the balance is that of the backup's last block", restored === inBackup),
      check(
        "the restored network keeps the backups that it came from",
        origins.every((id) => kept.includes(id)),
      ),
    ],
  };
}

async function onKind(
  kube: KubeAccess,
  product: InstalledProduct,
  parts: Pick<Trial, "store" | "say">,
  size: Size,
): Promise<Measurement> {
  using guide = new RestoreGuide(kube);
  const [network, payer] = [new NetworkHandle(kube, NAME), new Payer()];
  const [faucet, receiver] = [await Faucet.ensure(kube, NAME), Faucet.newAddress()];
  const trial = { ...parts, network, guide, faucet, receiver };
  const allocations = [...payer.allocations, ...faucet.allocations("1000")];
  const chain = {
    id: NAME,
    profile: "Testnet",
    genesis: { create: { allocations, blockInterval: "500ms" } },
  };
  await guide.createBucketSecret(parts.store.credentials);
  await kube.apply(smallNetwork(NAME, product, { chain }));
  await network.waitForCondition("Ready", "True", WAIT_MS);
  await network.waitForRest(WAIT_MS);
  const { backup, figures } = await underLoad(trial, payer, size);
  const restore = await loseAndRestore(trial, smallNetwork(NAME, product, { chain, backup }));
  return { ...restore, figures: [...figures, ...restore.figures] };
}

async function measure(say: Say, size: Size): Promise<Measurement> {
  demandKind("ops.backup serves its bucket on the bridge of a kind cluster");
  const weed = await ensureSeaweed(new Progress());
  const run = await onCluster("backed-up", async (kube, product) => {
    await using store = await Seaweed.start({ weed, host: await bridgeAddress(kube.cluster.name) });
    await store.createBucket(BUCKET);
    return await onKind(kube, product, { store, say }, size);
  });
  return { ...run, figures: [...run.figures, ...(await measureGrowth(weed, size.growth, say))] };
}

export const BACKUP_BENCHMARK: Benchmark = {
  name: "ops.backup",
  target:
    "no gap over 3 s, and exactly two backups remain; restored within 5 minutes with the backup's balances; at ten times the age, a backup moves at most 1.5 times the bytes, and a validator's restore takes at most 1.5 times as long; an archive restores twice as fast as with 0.3.0, in under 500 MB",
  what: "a backup each minute to SeaweedFS at 50 payments per second, a lost namespace, and chains of 5,000 and 50,000 blocks with seven validators, ten payments in a block and equal state",
  measure: (say) =>
    measure(say, { backups: 5, txPerSec: 50, growth: { blocks: 5_000, payments: 10 } }),
};
