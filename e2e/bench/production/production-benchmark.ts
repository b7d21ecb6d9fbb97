// cluster.production: the production example on kind, with signers, Vault, pruning, backups and stored keys. With
// BENCHMARK_KEEP_CLUSTER=1, a run that fails keeps its cluster, and the next run continues with the stage that failed.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { newAgeIdentity } from "@timecoin/operator/test/age-identity";
import { cachePath } from "../../tools/cluster/cache.ts";
import { deleteCluster, ensureCluster } from "../../tools/cluster/cluster.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { KubeGateway } from "../../tools/network/kube-gateway.ts";
import { ensureOperator } from "../../tools/network/operator-release.ts";
import { nodeImage, operatorImage } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/progress.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { demandKind } from "../clusters/steps.ts";
import { atLeast, check, exactly, type Figure, figure } from "../figure.ts";
import { BENCHMARK_CLUSTERS } from "../on-cluster.ts";
import { startBucket } from "./bucket-pod.ts";
import { Journal } from "./journal.ts";
import { MANIFEST_FILE, productionManifest } from "./manifest.ts";
import { isTrue, ProductionNetwork } from "./production-network.ts";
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
} from "./stages.ts";
import { IDENTITY_FILE } from "./status-steps.ts";
import { startVaultCluster } from "./vault-cluster.ts";
import { Wallet } from "./wallet.ts";

const CLUSTER = BENCHMARK_CLUSTERS.production;

interface Size {
  readonly workers: number;
  /** At the start. One more joins. */
  readonly validators: number;
  readonly archives: number;
}

const underPayments = <T>(
  scene: Scene,
  name: string,
  work: (scene: Scene) => Promise<T>,
): Promise<T> => scene.journal.stage(name, () => scene.wallet.payDuring(() => work(scene)));

async function operate(scene: Scene, { validators }: Size): Promise<readonly Figure[]> {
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
  return [
    figure("members that had pruned before the first fault", pruned, atLeast(validators)),
    figure("pods that the drain evicted", evicted, atLeast(1)),
    check("the rotated validator signs with a new key", isRotated),
    figure("validators that vote after scaling up", voting, exactly(validators + 1)),
    check("a validator whose Secret was lost signs with its key from the bucket", isRestored),
  ];
}

const restoredBalances = (areRight: boolean): Figure =>
  check("the restored balances are those of the backup", areRight);

async function recover(scene: Scene): Promise<SmallRun> {
  const { journal, wallet } = scene;
  const wasEmpty = await underPayments(scene, "empty the bucket's keys", emptyStoredKeys);
  await underPayments(scene, "take the next backup", backUp);
  await journal.stage("delete the namespace", () => loseNamespace(scene));
  const height = await journal.stage("restore from the bucket", () => restore(scene));
  const balances = await journal.stage("compare the balances", async () => {
    wallet.forgetAbove(height);
    const withOneLess = await wallet.hasRightBalances(wallet.paid.slice(0, -1));
    return { withOneLess, atBackup: await wallet.hasRightBalances() };
  });
  const status = await underPayments(scene, "back up the restored chain", backUpAndCheck);
  const backup = status.backup?.last;
  return {
    figures: [
      check("the bucket had no keys before the last backup", wasEmpty),
      figure(
        "validators that vote after the restore",
        status.validators?.active ?? 0,
        exactly(scene.network.validators),
      ),
      restoredBalances(balances.atBackup),
      figure("final payments", wallet.paid.length, atLeast(20)),
      check("the final balances match these payments", await wallet.hasRightBalances()),
      check("the network ends Ready", isTrue(status, "Ready")),
      check("a new backup has every block", backup?.firstHeight === 1 && backup.height > height),
    ],
    control: {
      fault: "the last restored payment left out",
      figure: restoredBalances(balances.withOneLess),
    },
  };
}

async function runStages(say: Say, size: Size): Promise<SmallRun> {
  const { workers } = size;
  const progress = new Progress();
  const images = [nodeImage().spec, operatorImage().spec];
  const cluster = await ensureCluster({ name: CLUSTER, workers, yes: true, progress, images });
  const product = await ensureOperator(cluster, progress);
  const kube = new KubeAccess(cluster, "production");
  // A journal is valid only for the cluster on which it was written.
  const clusterId = (await kube.find("namespace", "kube-system"))?.metadata.uid ?? "";
  const journal = new Journal(cachePath(CLUSTER, clusterId), say);
  const [vault, bucketSecret] = await Promise.all([
    journal.stage("start Vault", () => startVaultCluster(kube)),
    journal.stage("start the bucket", () => startBucket(cluster)),
  ]);
  const network = new ProductionNetwork(kube, journal.folder, say);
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
    const operated = await operate(scene, size);
    const recovered = await recover(scene);
    return { ...recovered, figures: [...operated, ...recovered.figures] };
  } finally {
    gateway.close();
  }
}

async function cleanUp(): Promise<void> {
  await deleteCluster(CLUSTER);
  rmSync(cachePath(CLUSTER), { recursive: true, force: true });
}

async function measure(say: Say, size: Size): Promise<SmallRun> {
  demandKind("cluster.production drains a worker, and needs a kind cluster of its own");
  const keepsCluster = process.env["BENCHMARK_KEEP_CLUSTER"] === "1";
  await using atEnd = new AsyncDisposableStack();
  if (!keepsCluster) {
    await cleanUp();
    atEnd.defer(cleanUp);
  }
  const run = await runStages(say, size);
  if (keepsCluster) await cleanUp();
  return run;
}

export const PRODUCTION_BENCHMARK: Benchmark = {
  name: "cluster.production",
  target:
    "following only the status and the guides, the network ends Ready, with the right balances and a new backup",
  what: "the production example with three Vault servers, pruning, and keys stored in a bucket, under payments: a drain, a Vault failover, a rotation, a new validator, a key restored from the bucket, a key lost permanently, and a namespace lost after the bucket's keys were deleted",
  measure: (say) => measure(say, { workers: 7, validators: 7, archives: 2 }),
  small: (say) => measure(say, { workers: 3, validators: 4, archives: 1 }),
};
