// cluster.restore: one chain loses its namespace three times, and is restored by docs/incidents/restore.md. Then a
// network of version 0.1.0 gets this operator, and is restored from a backup that has its first pods. The small form
// has the first loss and that network; e2e/cluster/restore.test.ts restores from files.

import { setTimeout as sleep } from "node:timers/promises";
import { DirectAccess } from "../../cluster/direct-access.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { type InstalledProduct, installOperator } from "../../tools/network/operator-release.ts";
import { RestoreGuide } from "../../tools/network/restore-guide.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { Progress } from "../../tools/progress.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Benchmark, Say, Selection, SmallRun } from "../benchmark.ts";
import { type Check, Checklist } from "../checklist.ts";
import { RELEASE_WITH_INIT } from "../earlier-checkout.ts";
import { exactly, figure } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { LostNetwork } from "./lost-network.ts";
import { onRelease } from "./on-release.ts";
import { type Signatures, signedTwice } from "./signatures.ts";
import { demandKind, untilAllHave, untilEqual, WAIT_MS } from "./steps.ts";
import { ensureVeleroPrograms, Velero } from "./velero.ts";

const NAME = "demo";
const VALIDATORS = 4;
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
  readonly list: Checklist;
  /** For each restore, the signatures that were read before it. */
  readonly compared: number[];
}

type Stage = (trial: Trial) => Promise<void>;

/** Returns the manifest of the network, which is Ready. */
async function begin({ kube, product, network, faucet }: Trial): Promise<object> {
  const create = {
    allocations: faucet.allocations("1000"),
    emptyBlockInterval: EMPTY_BLOCK_INTERVAL,
  };
  const chain = { id: NAME, profile: "Testnet", genesis: { create } };
  const manifest = smallNetwork(NAME, product, { chain });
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
  await untilAllHave(network, VALIDATORS, height);
  return Number((await network.rpc<{ readonly amount: string }>("getbalance", [receiver])).amount);
}

async function checkAccepted({ network, list }: Trial, stage: string, reason: string) {
  const accepted = async () => (await network.condition("Accepted"))?.reason;
  await untilEqual(`Accepted reports ${reason}`, accepted, reason);
  const made = await network.kube.list("pods,statefulsets,pvc", `timecoin.dev/network=${NAME}`);
  list.check(`${stage}: it waits with ${reason}, without a pod or claim`, made.length, 0);
}

/** The members run, are connected and stay at `height`, and the status gives the reason. */
async function checkWaits(trial: Trial, stage: string, before: Signatures, height: number) {
  const {
    network,
    list: { check },
  } = trial;
  await untilAllHave(network, VALIDATORS, height);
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
  const what = `${stage}: it waits at height ${height} with ${reason}, and names the lost sign states`;
  check(what, [Math.max(...heights), ready?.status], [height, "False"]);
  const lastHeights = await network.lastHeights();
  const signed = [...before.lastHeights.keys()].map((key) => lastHeights.get(key));
  check(`${stage}: the same keys have signed nothing on their new volumes`, signed, [0, 0, 0, 0]);
}

function checkSignedOnce(check: Check, stage: string, ...args: Parameters<typeof signedTwice>) {
  const keys = args[0].lastHeights.size;
  check(`${stage}: no key signs twice`, [keys, ...signedTwice(...args)], [VALIDATORS]);
}

const signaturesOf = async (network: LostNetwork): Promise<Signatures> => ({
  ofBlocks: await network.blockSignatures(),
  lastHeights: await network.lastHeights(),
});

/** The chain runs until its pods end. */
async function loseRunning({ network, compared }: Trial): Promise<Signatures> {
  const ofBlocks = await network.blockSignatures();
  compared.push(ofBlocks.length);
  return { ofBlocks, lastHeights: await network.loseNamespace() };
}

async function withVolumes(trial: Trial): Promise<void> {
  const { kube, network, guide, list } = trial;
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
  list.check(
    `${stage}: the payment after the backup is kept`,
    await pay(trial, network),
    balance + 1,
  );
  const after = await signaturesOf(network);
  checkSignedOnce(list.check, stage, before, after, undefined);
  await list.control("sign states that count as lost", (check) =>
    checkSignedOnce(check, stage, before, after, 0),
  );
}

/** Suspends the network and saves it, until the backup has the last height that any validator has signed. */
async function saveBetweenBlocks({ network, guide }: Trial) {
  for (let tries = 1; tries <= SUSPEND_TRIES; tries += 1) {
    const ofBlocks = await network.blockSignatures();
    await network.patch({ suspend: true });
    await network.waitForRest(WAIT_MS);
    const [height = 0, ...others] = new Set((await network.lastHeights()).values());
    if (others.length === 0 && (await guide.saveToFiles()) === height) return { ofBlocks, height };
    await network.patch({ suspend: false });
    await network.waitForCondition("Ready", "True", WAIT_MS);
  }
  throw new Error(`in ${SUSPEND_TRIES} tries, the network never stopped between two blocks`);
}

async function fromFiles(trial: Trial): Promise<void> {
  const { kube, network, guide, list } = trial;
  const stage = "keys, genesis and backup";
  const balance = await pay(trial, network);
  const { ofBlocks, height } = await saveBetweenBlocks(trial);
  const before = { ofBlocks, lastHeights: await network.loseNamespace() };
  trial.compared.push(ofBlocks.length);
  await network.loseVolumes();
  await kube.ensureNamespace();
  await guide.applyNetwork();
  await guide.restoreKeysAndGenesis();
  await checkAccepted(trial, stage, "StateLost");
  await guide.restoreChain();
  await checkWaits(trial, stage, before, height);
  await guide.recoverQuorum();
  list.check(`${stage}: the balances are kept`, await pay(trial, network), balance + 1);
  await network.waitForCondition("Ready", "True", WAIT_MS);
  checkSignedOnce(list.check, stage, before, await signaturesOf(network), height);
}

async function withoutVolumes(trial: Trial): Promise<void> {
  const { kube, network, guide, list } = trial;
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
  list.check(`${stage}: a successor has the balances`, await pay(trial, successor), balance + 1);
  const after = {
    ofBlocks: await successor.blockSignatures(),
    lastHeights: await network.lastHeights(),
  };
  checkSignedOnce(list.check, stage, before, after, 0);
}

async function ofThisRelease(trial: Trial, losses: readonly Stage[]): Promise<void> {
  const { kube, guide, list } = trial;
  const manifest = await begin(trial);
  const current = (await kube.list("statefulsets")).filter(
    ({ status: { currentRevision, updateRevision } = {} }) =>
      updateRevision !== undefined && currentRevision === updateRevision,
  );
  list.check(
    "a new network: every StatefulSet is at its newest revision",
    current.length,
    VALIDATORS,
  );
  await kube.apply(await guide.pinGenesis(manifest));
  for (const loss of losses) await loss(trial);
}

const podsWithInit = async (network: LostNetwork): Promise<number> =>
  (await network.pods()).filter(({ spec }) => JSON.stringify(spec).includes('"--init"')).length;

/** The backup is restored with its pods, against the guide. */
async function ofEarlierRelease(trial: Trial): Promise<void> {
  const { kube, network, velero, guide, list } = trial;
  const stage = "version 0.1.0";
  await begin(trial);
  await pay(trial, network);
  list.check(`${stage}: its first pods have --init`, await podsWithInit(network), VALIDATORS);
  const backup = await guide.backUpWithVelero();
  await installOperator(kube.cluster, new Progress());
  await untilEqual("no pod has --init", () => podsWithInit(network), 0);
  await network.waitForRest(WAIT_MS);
  const upgraded = [await pay(trial, network), await podsWithInit(network)];
  list.check(`${stage}, new operator: the chain continues on new pods`, upgraded, [2, 0]);
  const before = await loseRunning(trial);
  await network.loseVolumes();
  await velero.run("restore", "create", backup, `--from-backup=${backup}`, "--wait");
  const { stdout } = await velero.run("restore", "describe", backup);
  const refused = stdout.match(/error restoring pods.*denied request/g)?.length;
  const restored = [refused, await podsWithInit(network)];
  list.check(`${stage}, its backup: the first pods are refused`, restored, [VALIDATORS, 0]);
  await checkWaits(trial, `${stage}, its backup`, before, 0);
}

/** The loss without volumes ends the chain, so it is the last of this release. */
const STAGES: readonly Stage[] = [withVolumes, fromFiles, withoutVolumes, ofEarlierRelease];

function stagesOf({ part: { number, count } = { number: 1, count: 1 } }: Selection = {}) {
  return STAGES.filter((_, i) => Math.floor((i * count) / STAGES.length) === number - 1);
}

async function measure(say: Say, stages: readonly Stage[]): Promise<SmallRun> {
  demandKind("cluster.restore reads the volumes of a kind node");
  const programs = await ensureVeleroPrograms(new Progress());
  const [list, compared]: [Checklist, number[]] = [new Checklist(say), []];
  // The volumes are removed at the end, also those that are retained.
  const trialOf = (stage: Stage) => async (access: KubeAccess, product: InstalledProduct) => {
    const kube = new DirectAccess(access.cluster, access.namespace);
    await using velero = await Velero.start(kube, programs);
    using guide = new RestoreGuide(kube, velero.command);
    const network = new LostNetwork(kube, NAME);
    const [faucet, receiver] = [await Faucet.ensure(kube, NAME), Faucet.newAddress()];
    try {
      await stage({ kube, product, network, velero, guide, faucet, receiver, list, compared });
    } finally {
      const remove = ["delete", "namespace", kube.namespace, "--ignore-not-found"];
      await kube.run(remove, { timeoutMs: WAIT_MS });
      await network.loseVolumes();
    }
  };
  const losses = stages.filter((stage) => stage !== ofEarlierRelease);
  if (losses.length > 0)
    await onCluster(
      "lost",
      trialOf((trial) => ofThisRelease(trial, losses)),
    );
  if (stages.includes(ofEarlierRelease))
    await onRelease(RELEASE_WITH_INIT, "lost-earlier", trialOf(ofEarlierRelease));
  const restores = compared.filter((signatures) => signatures > 0).length;
  const ofChains = figure("namespaces lost and restored", restores, exactly(stages.length));
  return list.result([ofChains], [`Velero ${versions.velero.server}`]);
}

export const CLUSTER_RESTORE: Benchmark = {
  name: "cluster.restore",
  target: "the chain continues with its balances, or waits and reports why; no key signs twice",
  what: "a lost namespace is restored by the guide: from Velero with and without volumes, and from files",
  measure: (say, _scale, selection) => measure(say, stagesOf(selection)),
  small: (say) => measure(say, [withVolumes, ofEarlierRelease]),
};
