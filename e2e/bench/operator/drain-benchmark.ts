// operator.drain: one of three workers is drained and uncordoned, as for a kernel update. Then one validator serves but
// does not sign: only its own worker may be drained, because the other validators are needed. The guides then empty a
// worker with two validators, and move the validator of a worker that is switched off. On a second network, a worker
// with two validators is drained with `onDrain: Replace` and no manual step.

import { docker } from "../../tools/cluster/docker.ts";
import { followGuide } from "../../tools/network/guides.ts";
import type { KubeJson } from "../../tools/network/kube-access.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { check, exactly, figure } from "../figure.ts";
import { freeze } from "./disruptions.ts";
import {
  gapFigure,
  onSpreadNetwork,
  SETTLED_MS,
  type SpreadNetwork,
  scaleOperator,
  touchedPods,
  waitUntil,
  workerOf,
} from "./workers.ts";

const GAP_S = 5;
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

/** Whether each of four drains ended if the quorum could spare its validator, and was refused if not. */
async function drainSingles(network: SpreadNetwork, refusedMs: number): Promise<boolean[]> {
  const [{ worker, pod }, { worker: other } = { worker: "" }] = await network.workersWith(1);
  const isRefused = async () => {
    const isDrained = await network.drain(other, refusedMs);
    await network.uncordon(other);
    return !isDrained;
  };
  const outcomes = [await network.drain(worker, DRAINED_MS), await isRefused()];
  await network.uncordon(worker);
  await network.waitUntilHealthy();
  await silence(network, memberIn(pod));
  await waitUntil("the budget leaves out the validator that signs nothing", async () => {
    const budget = await network.kube.find("pdb", "demo-validators");
    return JSON.stringify(budget?.spec).includes(`"${memberIn(pod)}"`);
  });
  outcomes.push(await isRefused(), await network.drain(worker, DRAINED_MS));
  await network.uncordon(worker);
  await network.waitUntilHealthy();
  return outcomes;
}

/** The first of the two finds no other node, because its volume is that worker's disk, so the second has to stay. */
async function drainPair(network: SpreadNetwork, refusedMs: number): Promise<boolean[]> {
  const [{ worker }] = await network.workersWith(2);
  if (await network.drain(worker, refusedMs)) throw new Error("two of four were drained");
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
  return [isDrained];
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

async function drainByReplacing(network: SpreadNetwork) {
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
  const touched = touchedPods(before, await network.lives()).join();
  return { gap, isDrained, isExact: touched === leaving.map((pod) => pod.metadata.name).join() };
}

/** A drain counts as refused if it has not ended after `refusedMs`. */
async function measure(say: Say, refusedMs: number): Promise<SmallRun> {
  const outcomes: boolean[] = [];
  const [gap, frozenGap] = await onSpreadNetwork("drain-figures", async (network) => {
    const frozen = await network.gapDuring(() => freeze(network, 2, 1_000 * (GAP_S + 2)));
    const drained = await network.gapDuring(async () => {
      outcomes.push(...(await drainSingles(network, refusedMs)));
      say(`drains of one validator as expected: ${outcomes.join(", ")}`);
      outcomes.push(...(await drainPair(network, refusedMs)));
      say("switching a worker off");
      await loseWorker(network);
    });
    return [drained, frozen] as const;
  });
  const replaced = await onSpreadNetwork("drain-replace", drainByReplacing);
  const right = [...outcomes, replaced.isDrained].filter(Boolean).length;
  return {
    figures: [
      figure("drains that ended or were refused correctly", right, exactly(6)),
      check("only the drained validators were replaced", replaced.isExact),
      gapFigure(GAP_S, gap, replaced.gap),
    ],
    control: { fault: "two of four validators frozen", figure: gapFigure(GAP_S, frozenGap) },
  };
}

export const DRAIN_BENCHMARK: Benchmark = {
  name: "operator.drain",
  aliases: ["operator.drain-replace"],
  target: "a drain evicts only validators that the quorum can spare; no gap over 5 s",
  what: "kubectl drain of three workers with four validators on local disks, also with onDrain: Replace",
  measure: (say) => measure(say, 15_000),
  small: (say) => measure(say, 6_000),
};
