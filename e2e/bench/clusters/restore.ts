// cluster.restore: one chain loses its namespace three times, and is restored by docs/operations/restore.md. Then a
// network of version 0.1.0 gets this operator, and is restored from a backup that has its first pods.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { DirectAccess } from "../../cluster/direct-access.ts";
import { installOperatorOf } from "../../compatibility/other-checkout.ts";
import type { Cluster } from "../../tools/cluster/cluster.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { ToolingError } from "../../tools/coded-error.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { type InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import { RestoreGuide } from "../../tools/network/restore-guide.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { Progress } from "../../tools/progress.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Measurement, Say, Selection } from "../benchmark.ts";
import { RELEASE_WITH_INIT } from "../earlier-checkout.ts";
import { onCluster } from "../on-cluster.ts";
import { patchSpec } from "../operator/workers.ts";
import { type Check, Checklist, differs } from "./checklist.ts";
import { LostNetwork } from "./lost-network.ts";
import { type Signatures, signedTwice } from "./signatures.ts";
import { checkOutRelease } from "./upgrade.ts";
import { ensureVeleroPrograms, type Programs, Velero } from "./velero.ts";

const NAME = "demo";
const VALIDATORS = 4;
const WAIT_MS = 600_000;
/** Long enough to suspend the network between two blocks. */
const EMPTY_BLOCK_INTERVAL = "5s";
/** A validator that could sign would do so within this time. */
const SILENCE_MS = 15_000;
const SUSPEND_TRIES = 8;

interface Trial {
  readonly kube: KubeAccess;
  readonly product: InstalledProduct;
  readonly network: LostNetwork;
  readonly velero: Velero;
  readonly guide: RestoreGuide;
  readonly faucet: Faucet;
  readonly receiver: string;
  readonly check: Check;
}

/** Returns the manifest of the network, which is Ready. */
async function begin({ kube, network, faucet }: Trial, image: InstalledProduct): Promise<object> {
  const create = {
    allocations: faucet.allocations("1000"),
    emptyBlockInterval: EMPTY_BLOCK_INTERVAL,
  };
  const chain = { id: NAME, profile: "Testnet", genesis: { create } };
  const manifest = smallNetwork(NAME, image, { chain });
  await kube.apply(manifest);
  await network.waitForCondition("Ready", "True", WAIT_MS);
  await network.waitForRest(WAIT_MS);
  return manifest;
}

/** Pays 1 TIME, and returns the receiver's balance once every member has the payment. */
async function pay({ faucet, receiver }: Trial, network: LostNetwork): Promise<number> {
  await network.waitForCondition("Quorate", "True", WAIT_MS);
  await waitFor("RPC is served", WAIT_MS, async () => ({
    done: await network.rpc("getblockcount"),
  }));
  const { height } = await faucet.send(network, receiver, "1");
  await untilAllHave(network, height);
  return Number((await network.rpc<{ readonly amount: string }>("getbalance", [receiver])).amount);
}

/** A payment succeeds, and finds `balance`. */
async function paysOnto(trial: Trial, network: LostNetwork, balance: number): Promise<string> {
  return differs(await pay(trial, network), balance + 1);
}

async function untilAllHave(network: LostNetwork, wanted: number): Promise<void> {
  await waitFor(`all members have block ${wanted}`, WAIT_MS, async () => {
    const heights = (await network.waitForMembers(VALIDATORS, WAIT_MS)).map(({ height }) => height);
    return Math.min(...heights) >= wanted ? { done: undefined } : { waiting: heights.join() };
  });
}

async function checkAccepted(
  { network, check }: Trial,
  stage: string,
  reason: string,
): Promise<void> {
  await waitFor(`Accepted reports ${reason}`, WAIT_MS, async () => {
    const accepted = await network.condition("Accepted");
    return accepted?.reason === reason
      ? { done: undefined }
      : { waiting: JSON.stringify(accepted) };
  });
  const made = await network.kube.list("pods,statefulsets,pvc", `timecoin.dev/network=${NAME}`);
  check(`${stage}: it waits with ${reason}, without a pod or claim`, differs(made.length, 0));
}

/** The members run, are connected and stay at `height`, and the status gives the reason. */
async function checkWaits(
  trial: Trial,
  stage: string,
  before: Signatures,
  height: number,
): Promise<void> {
  const { network, check } = trial;
  await untilAllHave(network, height);
  const { reason } = await waitFor("Quorate names the lost sign states", WAIT_MS, async () => {
    const quorate = await network.condition("Quorate");
    const statuses = await network.waitForMembers(VALIDATORS, WAIT_MS);
    const isExplained = quorate?.status === "False" && quorate.message.includes("sign state");
    return isExplained && statuses.every(({ peers }) => peers.connected === VALIDATORS - 1)
      ? { done: quorate }
      : { waiting: JSON.stringify(quorate) };
  });
  await sleep(SILENCE_MS);
  const heights = (await network.waitForMembers(VALIDATORS, WAIT_MS)).map((each) => each.height);
  const ready = await network.condition("Ready");
  check(
    `${stage}: it waits at height ${height} with ${reason}, and names the lost sign states`,
    differs([Math.max(...heights), ready?.status], [height, "False"]),
  );
  const lastHeights = await network.lastHeights();
  check(
    `${stage}: the same keys have signed nothing on their new volumes`,
    differs(
      [...before.lastHeights.keys()].map((key) => lastHeights.get(key)),
      Array.from({ length: VALIDATORS }, () => 0),
    ),
  );
}

function checkSignedOnce(
  { check }: Trial,
  stage: string,
  ...args: Parameters<typeof signedTwice>
): void {
  const [before, after] = args;
  const counts = `${before.ofBlocks.length} signatures before, ${after.ofBlocks.length} after`;
  check(
    `${stage}: no key signs twice (${counts})`,
    differs(before.lastHeights.size, VALIDATORS) || signedTwice(...args).join("; "),
  );
}

const signaturesOf = async (network: LostNetwork): Promise<Signatures> => ({
  ofBlocks: await network.blockSignatures(),
  lastHeights: await network.lastHeights(),
});

/** The chain runs until its pods end. */
async function loseRunning({ network }: Trial): Promise<Signatures> {
  const ofBlocks = await network.blockSignatures();
  return { ofBlocks, lastHeights: await network.loseNamespace() };
}

async function withVolumes(trial: Trial): Promise<void> {
  const { kube, network, guide, check } = trial;
  const stage = "Velero with volumes";
  await guide.keepVolumes();
  await guide.backUpWithVelero();
  const balance = await pay(trial, network);
  const before = await loseRunning(trial);
  await network.forgetVolumes(VALIDATORS / 2);
  await kube.ensureNamespace();
  await guide.applyNetwork();
  await checkAccepted(trial, `${stage}, network first`, "GenesisMismatch");
  await guide.restoreWithVelero();
  await network.waitForCondition("Ready", "True", WAIT_MS);
  check(
    `${stage}: the chain continues, with the payment made after the backup`,
    await paysOnto(trial, network, balance),
  );
  checkSignedOnce(trial, stage, before, await signaturesOf(network), undefined);
}

/** Suspends the network and saves it, until the backup has the last height that any validator has signed. */
async function saveBetweenBlocks({ network, guide }: Trial) {
  for (let tries = 1; tries <= SUSPEND_TRIES; tries += 1) {
    const ofBlocks = await network.blockSignatures();
    await patchSpec(network, { suspend: true });
    await network.waitForRest(WAIT_MS);
    const [height = 0, ...others] = new Set((await network.lastHeights()).values());
    if (others.length === 0 && (await guide.saveToFiles()) === height) return { ofBlocks, height };
    await patchSpec(network, { suspend: false });
    await network.waitForCondition("Ready", "True", WAIT_MS);
  }
  throw new Error(`in ${SUSPEND_TRIES} tries, the network never stopped between two blocks`);
}

async function fromFiles(trial: Trial): Promise<void> {
  const { kube, network, guide, check } = trial;
  const stage = "keys, genesis and backup";
  const balance = await pay(trial, network);
  const { ofBlocks, height } = await saveBetweenBlocks(trial);
  const before = { ofBlocks, lastHeights: await network.loseNamespace() };
  await network.loseVolumes();
  await kube.ensureNamespace();
  await guide.applyNetwork();
  await guide.restoreKeysAndGenesis();
  await checkAccepted(trial, stage, "StateLost");
  await guide.restoreChain();
  await checkWaits(trial, stage, before, height);
  await guide.recoverQuorum();
  check(`${stage}: the chain continues with its balances`, await paysOnto(trial, network, balance));
  await network.waitForCondition("Ready", "True", WAIT_MS);
  checkSignedOnce(trial, stage, before, await signaturesOf(network), height);
}

async function withoutVolumes(trial: Trial): Promise<void> {
  const { kube, network, guide, check } = trial;
  const stage = "Velero without volumes";
  const balance = await pay(trial, network);
  const height = await guide.saveToFiles();
  await guide.backUpWithVelero();
  await pay(trial, network);
  const before = await loseRunning(trial);
  await network.loseVolumes();
  await guide.restoreWithVelero();
  await checkWaits(trial, stage, before, 0);
  await guide.restoreChain();
  await checkWaits(trial, `${stage}, chain restored`, before, height);
  await guide.startSuccessor();
  const successor = new LostNetwork(kube, `${NAME}-next`);
  check(
    `${stage}: a successor has the balances of the backup`,
    await paysOnto(trial, successor, balance),
  );
  const after = {
    ofBlocks: await successor.blockSignatures(),
    lastHeights: await network.lastHeights(),
  };
  checkSignedOnce(trial, stage, before, after, 0);
}

async function ofThisRelease(trial: Trial, losses: readonly Stages[]): Promise<void> {
  const { kube, product, guide, check } = trial;
  const manifest = await begin(trial, product);
  const revisions = (await kube.list("statefulsets")).map(
    ({ status = {} }) =>
      status["updateRevision"] !== undefined &&
      status["currentRevision"] === status["updateRevision"],
  );
  check(
    "a new network: every StatefulSet is at its newest revision",
    differs(revisions, [true, true, true, true]),
  );
  await kube.apply(await guide.pinGenesis(manifest));
  for (const loss of losses) await loss(trial);
}

const podsWithInit = async (network: LostNetwork): Promise<number> =>
  (await network.pods()).filter(({ spec }) => JSON.stringify(spec).includes('"--init"')).length;

/** The backup is restored with its pods, against the guide. */
async function ofEarlierRelease(trial: Trial): Promise<void> {
  const { kube, network, velero, guide, check } = trial;
  const [stage, progress] = ["version 0.1.0", new Progress()];
  const folder = mkdtempSync(join(tmpdir(), "timecoin-release-"));
  let backup: string;
  try {
    await checkOutRelease(folder, RELEASE_WITH_INIT);
    await begin(trial, await installOperatorOf(folder, kube.cluster, progress));
    await pay(trial, network);
    check(`${stage}: its first pods have --init`, differs(await podsWithInit(network), VALIDATORS));
    backup = await guide.backUpWithVelero();
  } finally {
    rmSync(folder, { recursive: true, force: true });
    await installOperator(kube.cluster, progress);
  }
  await waitFor("no pod has --init", WAIT_MS, async () => {
    const left = await podsWithInit(network);
    return left === 0 ? { done: undefined } : { waiting: `${left} have` };
  });
  await network.waitForRest(WAIT_MS);
  check(
    `${stage}, new operator: the first pods are replaced, and the chain continues`,
    differs([await pay(trial, network), await podsWithInit(network)], [2, 0]),
  );
  const before = await loseRunning(trial);
  await network.loseVolumes();
  await velero.run("restore", "create", backup, `--from-backup=${backup}`, "--wait");
  const { stdout } = await velero.run("restore", "describe", backup);
  check(
    `${stage}, its backup: the first pods are refused`,
    differs(
      [stdout.match(/error restoring pods.*denied request/g)?.length, await podsWithInit(network)],
      [VALIDATORS, 0],
    ),
  );
  await checkWaits(trial, `${stage}, its backup`, before, 0);
}

function demandKind(cluster: Cluster): void {
  if (cluster.isKind) return;
  throw new ToolingError({
    code: "BENCHMARK_USAGE",
    thing: "cluster.restore",
    place: cluster.context,
    reason: "it reads the volumes of a kind node",
    action: "Unset KUBE_CONTEXT, then run the same command again.",
  });
}

type Stages = (trial: Trial) => Promise<void>;

/** The loss without volumes ends the chain, so it is the last of this release. */
const PARTS: readonly Stages[] = [withVolumes, fromFiles, withoutVolumes, ofEarlierRelease];

/** Its volumes are removed at the end, also those that are retained. */
async function inNamespace(
  namespace: string,
  programs: Programs,
  check: Check,
  stages: Stages,
): Promise<void> {
  await onCluster(namespace, async ({ cluster }, product) => {
    demandKind(cluster);
    const kube = new DirectAccess(cluster, namespace);
    await using velero = await Velero.start(kube, programs);
    using guide = new RestoreGuide(kube, velero.command);
    const network = new LostNetwork(kube, NAME);
    const [faucet, receiver] = [await Faucet.ensure(kube, NAME), Faucet.newAddress()];
    try {
      await stages({ kube, product, network, velero, guide, faucet, receiver, check });
    } finally {
      await kube.run(["delete", "namespace", namespace, "--ignore-not-found"], {
        timeoutMs: WAIT_MS,
      });
      await network.loseVolumes();
    }
  });
}

async function measure(say: Say, _scale: number, selection?: Selection): Promise<Measurement> {
  const programs = await ensureVeleroPrograms(new Progress());
  const { number = 1, count = 1 } = selection?.part ?? {};
  const list = new Checklist(say);
  const chosen = PARTS.filter((_, i) => Math.floor((i * count) / PARTS.length) === number - 1);
  const losses = chosen.filter((part) => part !== ofEarlierRelease);
  if (losses.length > 0)
    await inNamespace("lost", programs, list.check, (trial) => ofThisRelease(trial, losses));
  if (chosen.includes(ofEarlierRelease))
    await inNamespace("lost-earlier", programs, list.check, ofEarlierRelease);
  const result = list.measurement(`Velero ${versions.velero.server}`);
  return { ...result, pass: result.pass && count === 1 };
}

export const CLUSTER_RESTORE: Benchmark = {
  name: "cluster.restore",
  target: "the chain continues with its balances, or waits and says why; no key signs twice",
  what: "a lost namespace comes back by the guide: from Velero with and without volumes, and from keys, genesis and backup",
  measure,
};
