// The events of cluster.production. The administrator responds only with commands of the guides. A stage that does not
// complete ends the run with an error.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { STATEMENT } from "@timecoin/operator/internal/api/backup-spec";
import type { NetworkStatus } from "@timecoin/operator/internal/api/network-status";
import { writeCertificate } from "../../tools/processes/vault.ts";
import { sealActive } from "../../tools/processes/vault-admin.ts";
import { WAIT_MS } from "../clusters/steps.ts";
import { workerOf } from "../operator/workers.ts";
import type { Journal } from "./journal.ts";
import { VALIDATORS } from "./manifest.ts";
import { isTrue, type ProductionNetwork } from "./production-network.ts";
import { deleteKeyOf, type VaultAccess, withVaultServers } from "./vault-cluster.ts";
import type { Wallet } from "./wallet.ts";

const SAVE_KEYS = "kubectl timecoin save-keys demo --file keys.json";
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
  { network, vault }: Scene,
  bucketSecret: object,
): Promise<void> {
  await network.kube.ensureNamespace();
  for (const object of [bucketSecret, caConfigMap(vault.authority)])
    await network.kube.apply(object);
  await network.shell("kubectl apply -f network.yaml");
  await network.untilHealthy();
}

/** Adds an authority to the ConfigMap, and waits until the running signers have it. */
export async function addAuthority({ network, journal, vault }: Scene): Promise<void> {
  const made = await writeCertificate(join(journal.folder, "authority"), "DNS:next");
  const bundle = vault.authority + readFileSync(made.tls_cert_file, "utf8");
  await network.kube.apply(caConfigMap(bundle));
  for (let index = 0; index < VALIDATORS; index++) {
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
    return bases.length >= VALIDATORS && bases.every((base) => base > 1)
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
  await network.untilSigning(VALIDATORS - 1);
  await network.shell(`kubectl uncordon ${worker}`);
  await network.untilHealthy();
  const remaining = new Set((await list()).map(({ metadata }) => metadata.uid));
  return before.filter(({ metadata }) => !remaining.has(metadata.uid)).length;
}

/** The signers are connected to the active server, which stays sealed until all validators sign again. */
export function failOver({ network, vault }: Scene): Promise<void> {
  return withVaultServers(network.kube.cluster, vault, async (servers) => {
    const sealed = await sealActive(servers);
    await network.untilSigning(VALIDATORS);
    await sealed.unseal();
    await network.untilHealthy();
  });
}

/** Returns whether the validator signs with another key. */
export async function rotateKey(
  { network, journal, wallet }: Scene,
  member: string,
): Promise<boolean> {
  const keyOf = async () => (await network.nodeStatus(`demo-${member}-0`)).self.publicKey;
  const before = await journal.stage("request the rotation", async () => {
    const key = await keyOf();
    await network.shell(`kubectl timecoin rotate-key demo ${member} --no-wait`);
    return key;
  });
  // A Mainnet's treasury is empty, so the task asks for its fee.
  const { task, to } = await journal.stage("read the treasury's address", () =>
    network.until("the rotation names the treasury", async () => {
      const found = (await network.kube.list("tct")).find(
        ({ spec }) => spec?.["action"] === "RotateKey",
      );
      const status = JSON.stringify(found?.status ?? {});
      const address = /TIME1\w{33}/.exec(status)?.[0];
      return found && address
        ? { done: { task: found.metadata.name, to: address } }
        : { waiting: status };
    }),
  );
  wallet.order({ to, amount: TREASURY_PAYMENT });
  await network.shell(`kubectl timecoin task ${task} --follow`);
  await network.untilHealthy();
  await network.shell(SAVE_KEYS);
  return (await keyOf()) !== before;
}

export async function loseKey({ network, vault }: Scene, member: string): Promise<void> {
  await withVaultServers(network.kube.cluster, vault, (servers) => deleteKeyOf(member, servers));
  await network.untilStatus(`the network reports ${member}`, ({ conditions }) =>
    JSON.stringify(conditions).includes(`the signer of ${member} `),
  );
}

/** Follows docs/incidents/lost-key.md, but does not save the new validator's key. */
export async function replaceValidator({ network, journal }: Scene, member: string): Promise<void> {
  await journal.stage(`declare the key of ${member} lost`, async () => {
    await network.shell(`kubectl timecoin declare-lost demo ${member} --yes`);
  });
  await journal.stage(`wait for the removal of ${member}`, async () => {
    await network.untilStatus(`${member} is removed`, ({ conditions }) =>
      JSON.stringify(conditions).includes(`${member} is not a member`),
    );
  });
  const patch = JSON.stringify({ spec: { validators: { members: [] } } });
  await network.shell(`kubectl patch tcn demo --type=merge -p '${patch}'`);
  await network.untilHealthy();
}

/** Returns the validators whose keys `check-keys` does not find in the saved file. */
export async function backUpAndCheckKeys({ network }: Scene): Promise<readonly string[]> {
  await network.shell("kubectl timecoin backup demo");
  const table = await network.shell("! kubectl timecoin check-keys demo --file keys.json --backup");
  return table.match(/^val-\d+(?=.*Missing)/gm) ?? [];
}

export async function loseNamespace({ network: { kube } }: Scene): Promise<void> {
  await kube.run(["delete", "namespace", kube.namespace, "--ignore-not-found"], {
    timeoutMs: WAIT_MS,
  });
}

/** Returns the height of the restored backup. */
export async function restore({ network }: Scene): Promise<number> {
  await network.kube.ensureNamespace();
  // After an interrupted run, the operator has continued the restore.
  if ((await network.object()) === undefined)
    await network.shell(
      `kubectl timecoin restore demo --manifest network.yaml --file keys.json --statement ${STATEMENT}`,
    );
  const status = await network.untilStatus(
    "the chain continues",
    (now) => now.restore?.state === "Restored",
  );
  return status.restore?.backup?.height ?? 0;
}

export async function saveAndBackUp({ network }: Scene): Promise<NetworkStatus> {
  await network.shell(SAVE_KEYS);
  await network.shell("kubectl timecoin backup demo");
  await network.shell("kubectl timecoin check-keys demo --file keys.json --backup");
  await network.untilStatus(
    "the keys and the chain are saved",
    (status) => isTrue(status, "KeysSaved") && isTrue(status, "BackedUp"),
  );
  return await network.untilHealthy();
}
