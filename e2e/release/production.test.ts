// The production example on kind, with signers, Vault, pruning, backups and stored keys. With
// BENCHMARK_KEEP_CLUSTER=1, a run that fails keeps its cluster, and the next run continues with the stage that failed.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { newAgeIdentity } from "@timecoin/operator/test/age-identity";
import { expect, it } from "vitest";
import { cachePath } from "../../tools/cluster/cache.ts";
import { deleteCluster, ensureCluster } from "../../tools/cluster/cluster.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { ensureOperator } from "../../tools/network/operator-release.ts";
import { nodeImage, operatorImage } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { BENCHMARK_CLUSTERS } from "../bench/on-cluster.ts";
import { KubeGateway } from "../harness/network/kube-gateway.ts";
import { startBucket } from "./production/bucket-pod.ts";
import { Journal } from "./production/journal.ts";
import { MANIFEST_FILE, productionManifest } from "./production/manifest.ts";
import { isTrue, ProductionNetwork } from "./production/production-network.ts";
import {
  addAuthority,
  backUp,
  backUpAndCheck,
  createNetwork,
  drainWorker,
  emptyStoredKeys,
  failOver,
  finishChecklist,
  loseAndRestoreSecret,
  loseKeyInVault,
  loseNamespace,
  replaceValidator,
  restore,
  rotateKey,
  type Scene,
  scaleTo,
  untilPruned,
} from "./production/stages.ts";
import { IDENTITY_FILE } from "./production/status-steps.ts";
import { startVaultCluster } from "./production/vault-cluster.ts";
import { Wallet } from "./production/wallet.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
const CLUSTER = BENCHMARK_CLUSTERS.production;

interface Size {
  readonly workers: number;
  /** At the start. One more joins. */
  readonly validators: number;
  readonly archives: number;
}

/** With fewer workers than validators, the spread constraint can part each signer from its node. No drain is safe then. */
const SIZE: Size =
  SCALE < 1
    ? { workers: 4, validators: 4, archives: 1 }
    : { workers: 7, validators: 7, archives: 2 };

const underPayments = <T>(
  scene: Scene,
  name: string,
  work: (scene: Scene) => Promise<T>,
): Promise<T> => scene.journal.stage(name, () => scene.wallet.payDuring(() => work(scene)));

async function operate(scene: Scene, { validators }: Size): Promise<void> {
  await underPayments(scene, "finish the checklist", finishChecklist);
  await underPayments(scene, "add a certificate authority", addAuthority);
  const pruned = await underPayments(scene, "wait for pruning", untilPruned);
  const evicted = await underPayments(scene, "drain a worker", drainWorker);
  await underPayments(scene, "seal the active Vault server", failOver);
  const isRotated = await underPayments(scene, "rotate a key", () => rotateKey(scene, "val-1"));
  const voting = await underPayments(scene, "add a validator", () =>
    scaleTo(scene, validators + 1),
  );
  const isRestored = await underPayments(scene, "lose a key and restore it", () =>
    loseAndRestoreSecret(scene, "val-2"),
  );
  await underPayments(scene, "delete a key in Vault", () => loseKeyInVault(scene, "val-3"));
  await underPayments(scene, "replace the validator of that key", () =>
    replaceValidator(scene, "val-3"),
  );
  expect
    .soft(pruned, "members that had pruned before the first fault")
    .toBeGreaterThanOrEqual(validators);
  expect.soft(evicted, "pods that the drain evicted").toBeGreaterThan(0);
  expect.soft(isRotated, "the rotated validator signs with a new key").toBe(true);
  expect.soft(voting, "validators that vote after scaling up").toBe(validators + 1);
  expect.soft(isRestored, "a validator signs with its key from the bucket").toBe(true);
}

async function recover(scene: Scene): Promise<void> {
  const { journal, wallet } = scene;
  const wasEmpty = await underPayments(scene, "empty the bucket's keys", emptyStoredKeys);
  await underPayments(scene, "take the next backup", backUp);
  await journal.stage("delete the namespace", () => loseNamespace(scene));
  const height = await journal.stage("restore from the bucket", () => restore(scene));
  const hasBalancesOfBackup = await journal.stage("compare the balances", () => {
    wallet.forgetAbove(height);
    return wallet.hasRightBalances();
  });
  const status = await underPayments(scene, "back up the restored chain", backUpAndCheck);
  expect(wasEmpty, "the bucket had no keys before the last backup").toBe(true);
  expect(hasBalancesOfBackup, "the restored balances are those of the backup").toBe(true);
  expect(status.validators?.active).toBe(scene.network.validators);
  expect(wallet.paid.length).toBeGreaterThanOrEqual(20);
  expect(await wallet.hasRightBalances(), "the final balances match the payments").toBe(true);
  expect(isTrue(status, "Ready"), "the network ends Ready").toBe(true);
  expect(status.backup?.last?.firstHeight).toBe(1);
  expect(status.backup?.last?.height).toBeGreaterThan(height);
}

async function runStages(size: Size): Promise<void> {
  const { workers } = size;
  const progress = new Progress();
  const images = [nodeImage().spec, operatorImage().spec];
  const cluster = await ensureCluster({ name: CLUSTER, workers, yes: true, progress, images });
  const product = await ensureOperator(cluster, progress);
  const kube = new KubeAccess(cluster, "production");
  // A journal is valid only for the cluster on which it was written.
  const clusterId = (await kube.find("namespace", "kube-system"))?.metadata.uid ?? "";
  const journal = new Journal(cachePath(CLUSTER, clusterId), console.error);
  const [vault, bucketSecret] = await Promise.all([
    journal.stage("start Vault", () => startVaultCluster(kube)),
    journal.stage("start the bucket", () => startBucket(cluster)),
  ]);
  const network = new ProductionNetwork(kube, journal.folder, console.error);
  const gateway = await KubeGateway.open(network);
  try {
    const scene = { network, journal, vault, wallet: new Wallet(journal, gateway.rpcUrl) };
    await journal.stage("write the identity and the manifest", async () => {
      const { identity, recipient } = await newAgeIdentity();
      const values = { ...size, image: product, wallet: scene.wallet.address, recipient };
      writeFileSync(join(journal.folder, IDENTITY_FILE), identity);
      writeFileSync(join(journal.folder, MANIFEST_FILE), productionManifest(values));
    });
    await journal.stage("create the network", () => createNetwork(scene, bucketSecret));
    await operate(scene, size);
    await recover(scene);
  } finally {
    gateway.close();
  }
}

async function cleanUp(): Promise<void> {
  await deleteCluster(CLUSTER);
  rmSync(cachePath(CLUSTER), { recursive: true, force: true });
}

it("ends Ready with the right balances and a new backup, following only the status and the guides", async () => {
  const keepsCluster = process.env["BENCHMARK_KEEP_CLUSTER"] === "1";
  await using atEnd = new AsyncDisposableStack();
  if (!keepsCluster) {
    await cleanUp();
    atEnd.defer(cleanUp);
  }
  await runStages(SIZE);
  if (keepsCluster) await cleanUp();
});
