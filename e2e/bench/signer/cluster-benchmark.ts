// signer.cluster: the life of a network whose keys are in Vault, on kind. A step that does not complete ends the run
// with an error. Three planted seeds show that the final search reaches Secrets, volumes and the logs of deleted pods.

import { randomBytes } from "node:crypto";
import { toHex } from "@timecoin/protocol/codec/hex";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { followGuide } from "../../tools/network/guides.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle, OPS_PORT } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { killPodProcesses } from "../../tools/network/pod-processes.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { until } from "../chaos/networks.ts";
import { demandKind, untilEqual, WAIT_MS } from "../clusters/steps.ts";
import { total } from "../comparison/total.ts";
import { atLeast, exactly, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { ClusterVault, VAULT_SPEC } from "./cluster-vault.ts";
import { SECOND_NODE, startSecondNode } from "./second-node.ts";
import { SeedSearch } from "./seed-search.ts";

const MEMBERS = ["val-0", "val-1", "val-2", "val-3", "val-4"];
const ROTATED = "val-2";
/** Blocks for which two nodes run with one identity. */
const CONTESTED_BLOCKS = 40;
const POLL_MS = 1_000;

interface Scene {
  readonly network: NetworkHandle;
  readonly vault: ClusterVault;
  readonly say: Say;
}

const podOf = (member: string): string => `demo-${member}-0`;
const signerOf = (member: string): string => `demo-${member}-signer-0`;

const statusesOf = async (network: NetworkHandle) => [...(await network.nodeStatuses()).values()];

const metricOf = async (
  { kube }: NetworkHandle,
  pod: string,
  name: string,
  labels = {},
): Promise<number> =>
  metricSum(await kube.proxyGet(`pods/${pod}:${OPS_PORT}`, "/metrics"), `timecoin_${name}`, labels);

const failuresOf = (network: NetworkHandle, pod: string, code: string): Promise<number> =>
  metricOf(network, pod, "signer_failures_total", { code });

/** Returns the seconds until each has signed a height that had not begun. */
async function untilAllSign(network: NetworkHandle, startMs = performance.now()): Promise<number> {
  const begun = (await network.height()) + 1;
  const signing = async () =>
    (await statusesOf(network)).filter(({ self }) => self.lastSignedHeight > begun).length;
  await untilEqual(`all validators sign above ${begun}`, signing, MEMBERS.length);
  return (performance.now() - startMs) / 1_000;
}

/** Returns their public keys. The rotation deletes the pod that has logged one. */
async function plantSeeds(kube: KubeAccess): Promise<readonly string[]> {
  const [inSecret, onVolume, inLog] = [randomBytes(32), randomBytes(32), randomBytes(32)];
  const stringData = { key: formatSeed(inSecret) };
  await kube.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "planted" }, stringData });
  const write = (pod: string, path: string, input: string) =>
    kube.run(["exec", "-i", pod, "--", "tee", path], { input });
  await write(signerOf(ROTATED), "/var/lib/timecoin/planted", onVolume.toString("base64"));
  await write(podOf(ROTATED), "/proc/1/fd/1", `${toHex(inLog)}\n`);
  return [inSecret, onVolume, inLog].map((seed) => toHex(publicKeyOf(seed)));
}

/** Returns every key that has signed. */
async function growRotateAndVote({ network, say }: Scene): Promise<readonly string[]> {
  const settledKeys = async (): Promise<readonly string[]> => {
    await network.waitForRest(WAIT_MS);
    await untilAllSign(network);
    return (await statusesOf(network)).flatMap(({ self }) => self.publicKey ?? []);
  };
  say("a fifth validator joins");
  await network.patch({ validators: { replicas: MEMBERS.length } });
  const before = await settledKeys();
  say(`${ROTATED} rotates its key`);
  await followGuide(network.kube, "Rotate a validator's key", {
    page: "guides/kubernetes/keys.md",
    member: ROTATED,
    timeoutMs: WAIT_MS,
  });
  const nextKey = async () => (await network.nodeStatus(podOf(ROTATED))).self.nextPublicKey;
  await untilEqual(`${ROTATED} drops its old key`, nextKey, null);
  say("the validators vote on a rule");
  await network.patch({ rules: { version: 2, parameters: { setChangesPerEpoch: 3 } } });
  await untilEqual("the new rule applies", () => underNewRule(network), MEMBERS.length);
  return [...new Set([...before, ...(await settledKeys())])];
}

const underNewRule = async (network: NetworkHandle): Promise<number> =>
  (await statusesOf(network)).filter(({ rules }) => (rules?.since ?? 0) > 0).length;

/** Ends when the kubelet has started it again. */
async function killSigner({ kube }: NetworkHandle, member: string): Promise<void> {
  const name = signerOf(member);
  const pod = await kube.find("pod", name);
  if (pod === undefined) throw new Error(`${member} has no signer`);
  const fields = "-o=jsonpath={.status.containerStatuses[0]['restartCount','started']}";
  const state = async () => (await kube.run(["get", "pod", name, fields])).stdout.trim();
  const restarts = Number.parseInt(await state(), 10);
  await killPodProcesses(kube, pod);
  await untilEqual(`${name} runs again`, state, `${restarts + 1} true`);
}

async function killAndSeal({ network, vault, say }: Scene) {
  const before = await network.lives();
  say("a signer is killed");
  const killedAtMs = performance.now();
  await killSigner(network, ROTATED);
  const afterKill = await untilAllSign(network, killedAtMs);
  say("Vault is sealed");
  await vault.seal();
  const reporting = async () =>
    (await statusesOf(network)).filter(({ self }) =>
      self.signer?.problem?.reason.includes("sealed"),
    ).length;
  await untilEqual("all nodes report the seal", reporting, MEMBERS.length);
  await until(network.kube, "tcn/demo", "Quorate=False", WAIT_MS);
  await vault.unseal();
  const afterSeal = await untilAllSign(network);
  const after = await network.lives();
  const restarted = Object.keys(before).filter((pod) => after[pod] !== before[pod]);
  return [
    timed("all sign again after a signer is killed", afterKill, undefined, "s"),
    timed("all sign again after Vault is unsealed", afterSeal, undefined, "s"),
    figure("nodes that these faults restarted", restarted.length, exactly(0)),
  ];
}

/** Halts the chain. Returns a validator that keeps requesting a signature. */
async function haltAtSignature({ network, vault }: Scene): Promise<string> {
  const refusals = () =>
    Promise.all(MEMBERS.map((member) => failuresOf(network, podOf(member), "SIGNER_BACKEND")));
  await vault.allowSigning(false);
  const before = await refusals();
  const probe = async () => {
    const member =
      MEMBERS[(await refusals()).findIndex((count, at) => count > (before[at] ?? 0) + 5)];
    return member === undefined ? { waiting: "none does" } : { done: member };
  };
  return await waitFor("a validator repeats its request", WAIT_MS, probe, POLL_MS);
}

/**
 * A node that sees a signature of its key that it has not made stops signing by itself. So the copy starts on a halted
 * chain, where only the signer can tell the two apart.
 */
async function runSecondNode(scene: Scene, blocks: number) {
  const { network, vault, say } = scene;
  const member = await haltAtSignature(scene);
  say(`a second node has the identity of ${member}`);
  await startSecondNode(network.kube, podOf(member));
  const turnedAway = () => failuresOf(network, SECOND_NODE, "SIGNER_BUSY");
  await untilEqual(
    "the signer refuses the second node",
    async () => (await turnedAway()) > 0,
    true,
  );
  // The restarted signer serves whichever asks first.
  await killSigner(network, member);
  await vault.allowSigning(true);
  const goal = (await network.height()) + blocks;
  await untilEqual(`height ${goal}`, async () => (await network.height()) >= goal, true);
  const refused = await turnedAway();
  await network.kube.run(["delete", "pod", SECOND_NODE], { timeoutMs: WAIT_MS });
  const seen = await Promise.all(
    MEMBERS.map((one) => metricOf(network, podOf(one), "evidence_total")),
  );
  const ejected = (await statusesOf(network)).map(({ validators }) => validators.ejected.length);
  const evidence = total([...seen, ...ejected]);
  if (evidence === 0) await untilAllSign(network);
  return [
    figure("refused requests of the second node", refused, atLeast(1)),
    figure("evidence of double signatures", evidence, exactly(0)),
  ];
}

async function live(
  kube: KubeAccess,
  product: InstalledProduct,
  say: Say,
  scale: number,
): Promise<SmallRun> {
  await using search = await SeedSearch.begin(kube);
  await using vault = await ClusterVault.start(kube);
  const scene = { network: new NetworkHandle(kube, "demo"), vault, say };
  say("four validators are founded");
  const chain = {
    id: "demo",
    profile: "Testnet",
    genesis: { create: { emptyBlockInterval: "500ms" } },
  };
  const validators = { replicas: 4, signer: { vault: VAULT_SPEC } };
  await kube.apply(smallNetwork("demo", product, { chain, validators }));
  await until(kube, "tcn/demo", "Ready", WAIT_MS);
  const planted = await plantSeeds(kube);
  const used = await growRotateAndVote(scene);
  const faults = [
    ...(await killAndSeal(scene)),
    ...(await runSecondNode(scene, Math.ceil(CONTESTED_BLOCKS * scale))),
  ];
  say("searching for seeds");
  const [inVault, exposed] = [await vault.publicKeys(), await search.exposedKeys()];
  const countExposed = (keys: readonly string[]): number =>
    new Set(keys.filter((key) => exposed.has(key))).size;
  const seedsFigure = (keys: readonly string[]) =>
    figure("validator seeds in Secrets, volumes and logs", countExposed(keys), exactly(0));
  return {
    figures: [
      figure(
        "keys in Vault that have signed",
        used.filter((key) => inVault.includes(key)).length,
        exactly(MEMBERS.length + 1),
      ),
      figure(
        "validators under the new rule",
        await underNewRule(scene.network),
        exactly(MEMBERS.length),
      ),
      seedsFigure([...used, ...inVault]),
      figure("planted seeds found", countExposed(planted), exactly(planted.length)),
      ...faults,
    ],
    detail: `${exposed.size} possible seeds were tried`,
    control: { fault: "local keys in their place", figure: seedsFigure(planted) },
  };
}

function measure(say: Say, scale: number): Promise<SmallRun> {
  demandKind("this benchmark kills processes and reads volumes on the nodes of kind");
  return onCluster("signer", (kube, product) => live(kube, product, say, scale));
}

export const SIGNER_CLUSTER_BENCHMARK: Benchmark = {
  name: "signer.cluster",
  target:
    "no Secret, volume or log holds a validator's seed; a killed signer and a sealed Vault recover by themselves; a second node with the same identity produces no evidence",
  what: "on kind with Vault, four validators are founded, become five, rotate a key and vote on a rule",
  measure,
  small: (say) => measure(say, 0.1),
};
