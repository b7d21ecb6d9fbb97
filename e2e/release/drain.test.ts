// One of three workers is drained and uncordoned, as for a kernel update. Then one validator serves but
// does not sign: only its own worker may be drained, because the other validators are needed. The guides then empty a
// worker with two validators, and move the validator of a worker that is switched off. On a second network, a worker
// with two validators is drained with `onDrain: Replace` and no manual step.

import { expect, it } from "vitest";
import { docker } from "../../tools/cluster/docker.ts";
import { followGuide } from "../../tools/network/guides.ts";
import type { KubeJson } from "../../tools/network/kube-access.ts";
import {
  onSpreadNetwork,
  SETTLED_MS,
  type SpreadNetwork,
  scaleOperator,
  touchedPods,
  waitUntil,
  workerOf,
} from "../bench/operator/workers.ts";
import { MAX_GAP_SECONDS } from "../bench/stress/targets.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
/** A drain counts as refused if it has not ended after this time. */
const REFUSED_MS = Math.max(6_000, 15_000 * SCALE);
const DRAINED_MS = 120_000;
const CONFIG = "timecoin.dev/config";

const memberIn = ({ metadata }: KubeJson): string => metadata.labels?.["timecoin.dev/member"] ?? "";

/**
 * Restarts the container of a member without its validator key. The operator is stopped meanwhile, or it would fix
 * that first. Afterwards all objects are as before, so nothing but the member's own status shows that it signs nothing.
 */
async function silence(network: SpreadNetwork, member: string): Promise<void> {
  const { kube } = network;
  const name = `demo-${member}-0`;
  const inPod = async (command: string) =>
    await kube.run(["exec", name, "--", "sh", "-c", command], { allowFailure: true });
  const configure = async (config: string) =>
    await kube.run(["annotate", `pod/${name}`, "--overwrite", `${CONFIG}=${config}`]);
  await scaleOperator(kube, 0);
  try {
    const config = (await kube.find("pod", name))?.metadata.annotations?.[CONFIG] ?? "";
    await configure(config.replace(/^ *validatorKeyFile:.*\n/m, ""));
    await waitUntil("the pod has another configuration", async () => {
      const { exitCode } = await inPod("grep -q validatorKeyFile /etc/timecoin/config.yaml");
      return exitCode === 1;
    });
    await inPod("kill 1");
    await waitUntil(`${member} serves without its key`, async () => {
      return (await network.nodeStatus(name)).self.publicKey === null;
    });
    await configure(config);
  } finally {
    await scaleOperator(kube, 1);
  }
}

/** A drain must end if the quorum can spare its validator, and must be refused if not. */
async function drainSingles(network: SpreadNetwork): Promise<void> {
  const [{ worker, pod }, { worker: other } = { worker: "" }] = await network.workersWith(1);
  const isRefused = async () => {
    const isDrained = await network.drain(other, REFUSED_MS);
    await network.uncordon(other);
    return !isDrained;
  };
  expect(await network.drain(worker, DRAINED_MS), "the first drain ends").toBe(true);
  expect(await isRefused(), "a second drain is refused").toBe(true);
  await network.uncordon(worker);
  await network.waitUntilHealthy();
  await silence(network, memberIn(pod));
  await waitUntil("the budget leaves out the validator that signs nothing", async () => {
    const budget = await network.kube.find("pdb", "demo-validators");
    return JSON.stringify(budget?.spec).includes(`"${memberIn(pod)}"`);
  });
  expect(await isRefused(), "a drain of a needed validator is refused").toBe(true);
  expect(await network.drain(worker, DRAINED_MS), "a drain of the silent one ends").toBe(true);
  await network.uncordon(worker);
  await network.waitUntilHealthy();
}

/** The first of the two finds no other node, because its volume is that worker's disk, so the second has to stay. */
async function drainPair(network: SpreadNetwork): Promise<void> {
  const [{ worker }] = await network.workersWith(2);
  if (await network.drain(worker, REFUSED_MS)) throw new Error("two of four were drained");
  const [, member = ""] = await network.waitForReport("Ready", /(val-\d) finds no node/);
  const [isDrained] = await Promise.all([
    network.drain(worker, SETTLED_MS),
    followGuide(network.kube, "Finish a drain that does not end", {
      page: "incidents/workers.md",
      member,
      timeoutMs: SETTLED_MS,
    }),
  ]);
  await network.uncordon(worker);
  await network.waitUntilHealthy();
  expect(isDrained).toBe(true);
}

async function loseWorker(network: SpreadNetwork): Promise<void> {
  const [{ worker, pod }] = await network.workersWith(1);
  await docker(["kill", worker], { timeoutMs: DRAINED_MS });
  try {
    await network.waitForReport("Ready", new RegExp(`on worker ${worker}, which does not report`));
    const guide = { member: memberIn(pod), timeoutMs: SETTLED_MS };
    await followGuide(network.kube, "With local disks", { ...guide, page: "incidents/workers.md" });
    await network.waitUntilHealthy();
  } finally {
    await docker(["start", worker], { timeoutMs: DRAINED_MS });
  }
  await network.kube.run(["wait", "--for=condition=Ready", `node/${worker}`, "--timeout=120s"], {
    timeoutMs: SETTLED_MS,
  });
}

async function drainByReplacing(network: SpreadNetwork): Promise<void> {
  const [{ worker }] = await network.workersWith(2);
  const isOpen = "--for=jsonpath={.status.disruptionsAllowed}=1";
  await network.kube.run(["wait", "pdb/demo-validators", isOpen, "--timeout=2m"], {
    timeoutMs: SETTLED_MS,
  });
  if (await network.drain(worker, 7_000)) throw new Error("two of four were drained");
  await network.waitForReport("DisruptionBlocked", /finds no node/);
  await network.uncordon(worker);
  await network.waitUntilHealthy();
  const guide = { page: "drain", member: "", timeoutMs: SETTLED_MS };
  await followGuide(network.kube, "Let the operator move the validators", guide);
  const before = await network.lives();
  const leaving = (await network.pods()).filter((pod) => workerOf(pod) === worker);
  let isDrained = false;
  const gap = await network.gapDuring(async () => {
    const reported = network.waitForReport("Progressing", /is replaced/);
    [isDrained] = await Promise.all([network.drain(worker, SETTLED_MS), reported]);
    await network.waitForRest(SETTLED_MS);
    await network.uncordon(worker);
  });
  expect(isDrained).toBe(true);
  expect(touchedPods(before, await network.lives())).toEqual(
    leaving.map((pod) => pod.metadata.name),
  );
  expect(gap).toBeLessThan(MAX_GAP_SECONDS);
}

it("evicts only validators that the quorum can spare, and the guides move the others", () =>
  onSpreadNetwork("drain", async (network) => {
    const gap = await network.gapDuring(async () => {
      await drainSingles(network);
      await drainPair(network);
      await loseWorker(network);
    });
    expect(gap).toBeLessThan(MAX_GAP_SECONDS);
  }));

it("replaces only the drained validators with onDrain: Replace", () =>
  onSpreadNetwork("drain-replace", drainByReplacing));
