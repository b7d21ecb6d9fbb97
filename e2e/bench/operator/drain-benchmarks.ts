// operator.drain: one of three workers is drained and uncordoned, as for a kernel update. Then one validator serves but
// does not sign: only its own worker may be drained, because the other validators are needed. Finally a worker is
// switched off, and its validator is moved by following the guide. operator.drain-replace: the same drain with
// `onDrain: Replace` and no manual step.

import { docker } from "../../tools/cluster/docker.ts";
import { followGuide } from "../../tools/network/guides.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { onOwnCluster, SETTLED_MS, SpreadNetwork, scaleOperator } from "./workers.ts";

const INTERVAL_MS = 5_000;
const DRAINED_MS = 120_000;
const REFUSED_MS = 15_000;

const CONFIG = "timecoin.dev/config";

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
    await waitFor("the pod has another configuration", SETTLED_MS, async () => {
      const { exitCode } = await inPod("grep -q validatorKeyFile /etc/timecoin/config.yaml");
      return exitCode === 1 ? { done: undefined } : { waiting: "not yet" };
    });
    await inPod("kill 1");
    await waitFor(`${member} serves without its key`, SETTLED_MS, async () => {
      const status = (await network.nodeStatuses()).get(name);
      return status?.self.publicKey === null ? { done: undefined } : { waiting: "not yet" };
    });
    await configure(config);
  } finally {
    await scaleOperator(kube, 1);
  }
}

/**
 * A worker with two of the four: the first finds no other node, because its volume is that worker's disk, and the
 * second has to stay. The guide describes the way out.
 */
async function emptyCrowded(network: SpreadNetwork, say: Say): Promise<void> {
  const [worker = ""] = await network.workersWith(2);
  if (await network.drain(worker, REFUSED_MS))
    throw new Error("two of four validators were drained");
  const failing = await waitFor("the network says who finds no node", SETTLED_MS, async () => {
    const { message = "" } = (await network.condition("Ready")) ?? {};
    const [, member] = /(val-\d) finds no node/.exec(message) ?? [];
    return member === undefined ? { waiting: message } : { done: { member, message } };
  });
  say(`a worker with two validators is not drained: ${failing.message}`);
  const startedMs = performance.now();
  const drained = network.drain(worker, SETTLED_MS);
  const { member } = failing;
  await followGuide(network.kube, "A drain that does not end", { member, timeoutMs: SETTLED_MS });
  if (!(await drained)) throw new Error("the guide did not end the drain");
  say(`drained ${seconds(performance.now() - startedMs)} after the guide's commands`);
  await network.uncordon(worker);
  await network.waitUntilHealthy();
}

async function loseWorker(network: SpreadNetwork, say: Say): Promise<void> {
  const [worker = ""] = await network.workersWith(1);
  const [pod] = (await network.byWorker()).get(worker) ?? [];
  const member = pod?.metadata.labels?.["timecoin.dev/member"] ?? "";
  await docker(["kill", worker], { timeoutMs: DRAINED_MS });
  try {
    const { message } = await network.waitForCondition("Ready", "False", SETTLED_MS);
    const startedMs = performance.now();
    await followGuide(network.kube, "A worker that is gone", { member, timeoutMs: SETTLED_MS });
    await network.waitUntilHealthy();
    const took = seconds(performance.now() - startedMs);
    say(`a worker is off (${message}): all sign ${took} after the guide's commands began`);
  } finally {
    await docker(["start", worker], { timeoutMs: DRAINED_MS });
  }
  await network.kube.run(["wait", "--for=condition=Ready", `node/${worker}`, "--timeout=120s"], {
    timeoutMs: SETTLED_MS,
  });
}

async function measureDrain(say: Say): Promise<Measurement> {
  const measure = async (kube: KubeAccess, product: Parameters<SpreadNetwork["start"]>[0]) => {
    const network = new SpreadNetwork(kube, "demo");
    await network.start(product);
    const height = await network.height();
    const [worker = "", other = ""] = await network.workersWith(1);
    const faults: string[] = [];
    const expectDrain = async (what: string, node: string, isAllowed: boolean) => {
      const startedMs = performance.now();
      const isDrained = await network.drain(node, isAllowed ? DRAINED_MS : REFUSED_MS);
      const outcome = isDrained ? `after ${seconds(performance.now() - startedMs)}` : "not";
      const soFar = seconds(await network.longestIntervalMs(height));
      say(`${what}: drained ${outcome}; longest interval so far ${soFar}`);
      if (isDrained !== isAllowed) faults.push(`${what}: ${outcome}`);
    };
    await expectDrain("a worker with one validator", worker, true);
    await expectDrain("another one beside it", other, false);
    await network.uncordon(other);
    await network.uncordon(worker);
    await network.waitUntilHealthy();
    const [pod] = (await network.byWorker()).get(worker) ?? [];
    const member = pod?.metadata.labels?.["timecoin.dev/member"] ?? "";
    await silence(network, member);
    await waitFor("the budget leaves out who signs nothing", SETTLED_MS, async () => {
      const budget = JSON.stringify((await kube.find("pdb", "demo-validators"))?.spec);
      return budget.includes(`"${member}"`) ? { done: undefined } : { waiting: budget };
    });
    await expectDrain("a worker beside a validator that signs nothing", other, false);
    await network.uncordon(other);
    await expectDrain("the worker of a validator that signs nothing", worker, true);
    await network.uncordon(worker);
    await network.waitUntilHealthy();
    await emptyCrowded(network, say);
    await loseWorker(network, say);
    const longestMs = await network.longestIntervalMs(height);
    return {
      figure: `longest interval ${seconds(longestMs)}`,
      pass: longestMs <= INTERVAL_MS && faults.length === 0,
      detail:
        faults.length === 0
          ? "each drain evicted only validators that the quorum could spare"
          : faults.join("; "),
    };
  };
  return await onOwnCluster("drain-figures", measure);
}

async function measureReplace(say: Say): Promise<Measurement> {
  const measure = async (kube: KubeAccess, product: Parameters<SpreadNetwork["start"]>[0]) => {
    const network = new SpreadNetwork(kube, "demo");
    await network.start(product);
    const [crowded = ""] = await network.workersWith(2);
    const reported = (type: string, words: string) =>
      waitFor(`${type} says "${words}"`, SETTLED_MS, async () => {
        const { message = "" } = (await network.condition(type)) ?? {};
        return message.includes(words) ? { done: say(message) } : { waiting: message };
      });
    const isOpen = "--for=jsonpath={.status.disruptionsAllowed}=1";
    await kube.run(["wait", "pdb/demo-validators", isOpen, "--timeout=2m"], {
      timeoutMs: SETTLED_MS,
    });
    if (await network.drain(crowded, 7_000)) throw new Error("two of four were drained");
    await reported("DisruptionBlocked", "finds no node");
    await network.uncordon(crowded);
    await network.waitUntilHealthy();
    const guide = { page: "drain", member: "", timeoutMs: SETTLED_MS };
    await followGuide(kube, "Let the operator move the validators", guide);
    const height = await network.height();
    const before = await network.lives();
    const leaving = ((await network.byWorker()).get(crowded) ?? []).map((pod) => pod.metadata.name);
    const startedMs = performance.now();
    const [isDrained] = await Promise.all([
      network.drain(crowded, SETTLED_MS),
      reported("Progressing", "is replaced"),
    ]);
    const took = seconds(performance.now() - startedMs);
    await network.waitForRest(SETTLED_MS);
    await network.uncordon(crowded);
    await network.waitUntilHealthy();
    const after = await network.lives();
    const touched = Object.keys(before).filter((name) => before[name] !== after[name]);
    const longestMs = await network.longestIntervalMs(height);
    return {
      figure: `longest interval ${seconds(longestMs)}`,
      pass: isDrained && longestMs <= INTERVAL_MS && touched.join() === leaving.join(),
      detail: `${isDrained ? "drained" : "not drained"} after ${took}; ${touched.join(", ")} went, and ${Object.keys(after).join(", ")} sign`,
    };
  };
  return await onOwnCluster("drain-replace", measure);
}

export const OPERATOR_DRAIN_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.drain",
    target:
      "no interval over 5 s; a validator that signs nothing does not keep its worker from being drained",
    what: "kubectl drain of one of three workers, then uncordon",
    measure: measureDrain,
  },
  {
    name: "operator.drain-replace",
    target: "the drain ends by itself; no interval over 5 s; no other validator is touched",
    what: "kubectl drain of a worker with two of four validators on its own disks, with onDrain: Replace",
    measure: measureReplace,
  },
];
