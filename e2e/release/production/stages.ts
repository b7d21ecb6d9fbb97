// The events of cluster.production. The administrator responds only with commands of the guides and of the status. A stage that does not
// complete ends the run with an error.

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { STATEMENT } from "@timecoin/operator/api/backup-spec";
import type { NetworkStatus } from "@timecoin/operator/api/network-status";
import { WAIT_MS } from "../../bench/clusters/steps.ts";
import { workerOf } from "../../bench/operator/workers.ts";
import { writeCertificate } from "../../harness/processes/vault.ts";
import { sealActive } from "../../harness/processes/vault-admin.ts";
import { type BucketSecret, deleteStoredKeys } from "./bucket-pod.ts";
import type { Journal } from "./journal.ts";
import { MANIFEST_FILE } from "./manifest.ts";
import { isTrue, type ProductionNetwork } from "./production-network.ts";
import { IDENTITY_FILE } from "./status-steps.ts";
import { deleteKeyOf, type VaultAccess, withVaultServers } from "./vault-cluster.ts";
import type { Wallet } from "./wallet.ts";

const CHECK_KEYS = `kubectl timecoin check-keys demo --identity ${IDENTITY_FILE}`;
const CREDENTIALS_FOLDER = "credentials";
/** In TIME: the bonds of two new validators, and all fees. */
const TREASURY_PAYMENT = "2500";

export interface Scene {
  readonly network: ProductionNetwork;
  readonly wallet: Wallet;
  readonly journal: Journal;
  readonly vault: VaultAccess;
}

const caConfigMap = (pem: string): object => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "vault", labels: { "grant.timecoin.dev/demo": "true" } },
  data: { "ca.crt": pem },
});

export async function createNetwork(
  { network, vault, journal }: Scene,
  bucketSecret: BucketSecret,
): Promise<void> {
  mkdirSync(join(journal.folder, CREDENTIALS_FOLDER), { recursive: true });
  for (const [name, text] of Object.entries(bucketSecret.stringData))
    writeFileSync(join(journal.folder, CREDENTIALS_FOLDER, name), text);
  await network.kube.ensureNamespace();
  for (const object of [bucketSecret, caConfigMap(vault.authority)])
    await network.kube.apply(object);
  await network.shell(`kubectl apply -f ${MANIFEST_FILE}`);
  await network.untilHealthy();
}

const untilSaved = ({ network }: Scene): Promise<NetworkStatus> =>
  network.untilStatus(
    "the keys and the chain are saved",
    (status) => isTrue(status, "KeysSaved") && isTrue(status, "BackedUp"),
  );

/** The steps of docs/start/production-checklist.md that follow the creation. */
export async function finishChecklist(scene: Scene): Promise<void> {
  const { network, wallet } = scene;
  const { chain } = await untilSaved(scene);
  await network.shell(CHECK_KEYS);
  await network.change("expectedGenesisHash", chain?.genesisHash ?? "");
  const shown = await network.shell(
    "kubectl get secret demo-treasury -o jsonpath='{.data.treasury\\.json}' | base64 -d | time-cli keys show /dev/stdin --field mainnetAddress",
  );
  wallet.order({ to: shown.trim(), amount: TREASURY_PAYMENT });
}

/** Adds an authority to the ConfigMap, and waits until the running signers have it. */
export async function addAuthority({ network, journal, vault }: Scene): Promise<void> {
  const made = await writeCertificate(join(journal.folder, "authority"), "DNS:next");
  const bundle = vault.authority + readFileSync(made.tls_cert_file, "utf8");
  await network.kube.apply(caConfigMap(bundle));
  for (let index = 0; index < network.validators; index++) {
    const pod = `demo-val-${index}-signer-0`;
    await network.until(`${pod} has the new CA file`, async () => {
      const { stdout } = await network.kube.run([
        "exec",
        pod,
        "--",
        "cat",
        "/etc/timecoin/vault-ca.crt",
      ]);
      return stdout.trim() === bundle.trim() ? { done: true } : { waiting: "it has the old file" };
    });
  }
}

/** Returns the number of members that have deleted block 1. */
export function untilPruned({ network }: Scene): Promise<number> {
  return network.until("all members but the archives have pruned", async () => {
    const members = [...(await network.nodeStatuses())].filter(([pod]) => !pod.includes("archive"));
    const bases = members.map(([, { store }]) => store?.baseHeight ?? 1);
    return bases.length >= network.validators && bases.every((base) => base > 1)
      ? { done: bases.length }
      : { waiting: `the lowest blocks are ${bases.join()}` };
  });
}

/** Drains a worker that has the pods of only one validator. Returns how many of the network's pods were evicted. */
export async function drainWorker({ network }: Scene): Promise<number> {
  const list = () => network.kube.list("pods", "timecoin.dev/member");
  const before = await list();
  const [worker] =
    [...Map.groupBy(before, workerOf)]
      .toSorted(([, a], [, b]) => a.length - b.length)
      .find(
        ([, pods]) =>
          new Set(pods.flatMap(({ metadata }) => metadata.name.match(/val-\d+/) ?? [])).size === 1,
      ) ?? [];
  if (worker === undefined) throw new Error("no worker has the pods of exactly one validator");
  await network.shell(`kubectl drain ${worker} --ignore-daemonsets`);
  await network.untilSigning(network.validators - 1);
  await network.shell(`kubectl uncordon ${worker}`);
  await network.untilHealthy();
  const remaining = new Set((await list()).map(({ metadata }) => metadata.uid));
  return before.filter(({ metadata }) => !remaining.has(metadata.uid)).length;
}

/** The signers are connected to the active server, which stays sealed until all validators sign again. */
export function failOver({ network, vault }: Scene): Promise<void> {
  return withVaultServers(network.kube.cluster, vault, async (servers) => {
    const sealed = await sealActive(servers);
    await network.untilSigning(network.validators);
    await sealed.unseal();
    await network.untilHealthy();
  });
}

/** Returns whether the validator signs with another key. */
export async function rotateKey({ network, journal }: Scene, member: string): Promise<boolean> {
  const keyOf = async () => (await network.nodeStatus(`demo-${member}-0`)).self.publicKey;
  const before = await journal.stage("read the key before its rotation", keyOf);
  await network.shell(`kubectl timecoin rotate-key demo ${member}`);
  await network.untilHealthy();
  return (await keyOf()) !== before;
}

/** Returns how many validators vote afterwards. */
export async function scaleTo({ network }: Scene, replicas: number): Promise<number> {
  await network.change("validators.replicas", replicas);
  return (await network.untilHealthy()).validators?.active ?? 0;
}

/** The pod goes too, because the key could be copied from it. Returns whether the same node signs again. */
export async function loseAndRestoreSecret(
  { network, journal }: Scene,
  member: string,
): Promise<boolean> {
  const [secret, pod] = [`demo-${member}-keys`, `demo-${member}-0`];
  const keyOf = async () => (await network.nodeStatus(pod)).self.publicKey;
  const before = await journal.stage(`delete the Secret of ${member}`, async () => {
    const key = await keyOf();
    await network.shell(
      `kubectl annotate --overwrite secret ${secret} timecoin.dev/confirm-deletion=true`,
    );
    await network.shell(`kubectl delete secret ${secret} && kubectl delete pod ${pod}`);
    return key;
  });
  await journal.stage(`restore the Secret of ${member}`, () => network.follow("RestoreKeys"));
  await network.untilHealthy();
  return (await keyOf()) === before;
}

/** The bucket has only the name of a key in Vault, so no copy is left. */
export const loseKeyInVault = ({ network, vault }: Scene, member: string): Promise<void> =>
  withVaultServers(network.kube.cluster, vault, (servers) => deleteKeyOf(member, servers));

export async function replaceValidator({ network, journal }: Scene, member: string): Promise<void> {
  await journal.stage(`declare the key of ${member} lost`, () => network.follow("DeclareKeyLost"));
  await journal.stage(`wait for the removal of ${member}`, async () => {
    await network.untilStatus(`${member} is removed`, ({ conditions }) =>
      JSON.stringify(conditions).includes(`${member} is not a member`),
    );
  });
  const patch = JSON.stringify({ spec: { validators: { members: [] } } });
  await network.shell(`kubectl patch tcn demo --type=merge -p '${patch}'`);
  await network.untilHealthy();
}

/** Returns whether the bucket then has no key. */
export async function emptyStoredKeys(scene: Scene): Promise<boolean> {
  const { network } = scene;
  const { chain } = await untilSaved(scene);
  await deleteStoredKeys(network.kube.cluster, chain?.genesisHash ?? "");
  return (await network.shell(`${CHECK_KEYS} 2>&1 || true`)).includes("the bucket has no keys");
}

/** Returns once the status reports both the backup and the keys as saved. */
export async function backUp(scene: Scene): Promise<void> {
  await scene.network.shell("kubectl timecoin backup demo");
  await untilSaved(scene);
}

export async function loseNamespace({ network: { kube } }: Scene): Promise<void> {
  await kube.run(["delete", "namespace", kube.namespace, "--ignore-not-found"], {
    timeoutMs: WAIT_MS,
  });
}

/** Returns the height of the last restored block. */
export async function restore({ network }: Scene): Promise<number> {
  await network.kube.ensureNamespace();
  // After an interrupted run, the operator has continued the restore.
  if ((await network.object()) === undefined)
    await network.shell(
      `kubectl timecoin restore demo --manifest ${MANIFEST_FILE} --identity ${IDENTITY_FILE} --credentials-dir ${CREDENTIALS_FOLDER} --statement ${STATEMENT}`,
    );
  const status = await network.untilStatus(
    "the chain continues",
    (now) => now.restore?.state === "Restored",
  );
  return status.restore?.backup?.height ?? 0;
}

export async function backUpAndCheck(scene: Scene): Promise<NetworkStatus> {
  await scene.network.untilHealthy();
  await backUp(scene);
  await scene.network.shell(`${CHECK_KEYS} --backup`);
  return await scene.network.untilHealthy();
}
