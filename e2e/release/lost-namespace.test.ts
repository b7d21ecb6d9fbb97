// One chain loses its namespace twice, and is restored with Velero by docs/incidents/restore.md: first with its volumes,
// then without. e2e/cluster/restore.test.ts has the restore from files.

import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { Faucet } from "../../tools/network/faucet.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { untilAllHave, untilEqual, WAIT_MS } from "../bench/clusters/steps.ts";
import { onCluster } from "../bench/on-cluster.ts";
import { DirectAccess } from "../cluster/direct-access.ts";
import { RestoreGuide } from "../harness/network/restore-guide.ts";
import { smallNetwork } from "../harness/network/small-network.ts";
import { LostNetwork } from "./restore/lost-network.ts";
import { type Signatures, signedTwice } from "./restore/signatures.ts";
import { ensureVeleroPrograms, Velero } from "./restore/velero.ts";

const NAME = "demo";
const VALIDATORS = 4;
/** Keeps the chain short, because the test reads all its certificates. */
const EMPTY_BLOCK_INTERVAL = "5s";
/** A validator that could sign would do so within this time. */
const SILENCE_MS = 15_000;

interface Trial {
  readonly kube: KubeAccess;
  readonly product: InstalledProduct;
  readonly network: LostNetwork;
  readonly guide: RestoreGuide;
  readonly faucet: Faucet;
  readonly receiver: string;
}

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

async function checkAccepted({ network }: Trial, stage: string, reason: string) {
  const accepted = async () => (await network.condition("Accepted"))?.reason;
  await untilEqual(`Accepted reports ${reason}`, accepted, reason);
  const made = await network.kube.list("pods,statefulsets,pvc", `timecoin.dev/network=${NAME}`);
  expect.soft(made.length, `${stage}: it waits with ${reason}, without a pod or claim`).toEqual(0);
}

/** The members run, are connected and stay at `height`, and the status gives the reason. */
async function checkWaits(trial: Trial, stage: string, before: Signatures, height: number) {
  const { network } = trial;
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
  expect.soft([Math.max(...heights), ready?.status], what).toEqual([height, "False"]);
  const lastHeights = await network.lastHeights();
  const signed = [...before.lastHeights.keys()].map((key) => lastHeights.get(key));
  expect
    .soft(signed, `${stage}: the same keys have signed nothing on their new volumes`)
    .toEqual([0, 0, 0, 0]);
}

function checkSignedOnce(stage: string, ...args: Parameters<typeof signedTwice>) {
  const keys = args[0].lastHeights.size;
  expect
    .soft([keys, ...signedTwice(...args)], `${stage}: no key signs twice`)
    .toEqual([VALIDATORS]);
}

const signaturesOf = async (network: LostNetwork): Promise<Signatures> => ({
  ofBlocks: await network.blockSignatures(),
  lastHeights: await network.lastHeights(),
});

/** The chain runs until its pods end. */
async function loseRunning({ network }: Trial): Promise<Signatures> {
  const ofBlocks = await network.blockSignatures();
  expect(ofBlocks).not.toEqual([]);
  return { ofBlocks, lastHeights: await network.loseNamespace() };
}

async function withVolumes(trial: Trial): Promise<void> {
  const { kube, network, guide } = trial;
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
  expect
    .soft(await pay(trial, network), `${stage}: the payment after the backup is kept`)
    .toEqual(balance + 1);
  const after = await signaturesOf(network);
  checkSignedOnce(stage, before, after, undefined);
}

async function withoutVolumes(trial: Trial): Promise<void> {
  const { kube, network, guide } = trial;
  const stage = "Velero without volumes";
  const balance = await pay(trial, network);
  const height = await guide.saveToFiles();
  // Velero would restore the objects of retained volumes, although their disks are gone.
  await network.setReclaimPolicy("Delete");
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
  expect
    .soft(await pay(trial, successor), `${stage}: a successor has the balances`)
    .toEqual(balance + 1);
  const after = {
    ofBlocks: await successor.blockSignatures(),
    lastHeights: await network.lastHeights(),
  };
  checkSignedOnce(stage, before, after, 0);
}

async function loseAndRestore(trial: Trial): Promise<void> {
  const { kube, guide } = trial;
  const manifest = await begin(trial);
  const current = (await kube.list("statefulsets")).filter(
    ({ status: { currentRevision, updateRevision } = {} }) =>
      updateRevision !== undefined && currentRevision === updateRevision,
  );
  expect.soft(current, "StatefulSets at their newest revision").toHaveLength(VALIDATORS);
  await kube.apply(await guide.pinGenesis(manifest));
  await withVolumes(trial);
  // This loss ends the chain.
  await withoutVolumes(trial);
}

it("continues with its balances or waits and reports why, and no key signs twice", async () => {
  const programs = await ensureVeleroPrograms(new Progress());
  await onCluster("lost", async (access, product) => {
    const kube = new DirectAccess(access.cluster, access.namespace);
    await using velero = await Velero.start(kube, programs);
    using guide = new RestoreGuide(kube, velero.command);
    const network = new LostNetwork(kube, NAME);
    const [faucet, receiver] = [await Faucet.ensure(kube, NAME), Faucet.newAddress()];
    await loseAndRestore({ kube, product, network, guide, faucet, receiver });
  });
});
