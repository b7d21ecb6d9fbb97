// The disruptions of operator.races. Each function returns once its cause is gone, and the network must then recover by
// itself.

import { setTimeout as delay } from "node:timers/promises";
import { docker } from "../../tools/cluster/docker.ts";
import { fullImageName } from "../../tools/cluster/images/load-image.ts";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { patchSpec, SETTLED_MS, type SpreadNetwork } from "./workers.ts";

export interface Mishap {
  readonly what: string;
  readonly happens: (network: SpreadNetwork, product: InstalledProduct) => Promise<void>;
}

const FROZEN_MS = 90_000;

/** A worker with one validator, and the pod of that. */
async function loneValidator(network: SpreadNetwork) {
  const [worker = ""] = await network.workersWith(1);
  const [pod] = (await network.byWorker()).get(worker) ?? [];
  if (pod === undefined) throw new Error("no worker has one validator");
  return { worker, pod };
}

/** Waits until the pod has gone; another of its name may be there. */
async function untilGone(kube: KubeAccess, { metadata }: KubeJson): Promise<void> {
  await waitFor(`pod ${metadata.name} is gone`, SETTLED_MS, async () => {
    const now = await kube.find("pod", metadata.name);
    return now?.metadata.uid === metadata.uid ? { waiting: "it is there" } : { done: undefined };
  });
}

async function allAtOnce(network: SpreadNetwork): Promise<void> {
  const [worker = ""] = await network.workersWith(1);
  const before = await network.pods();
  const drained = network.drain(worker, SETTLED_MS);
  const resources = { requests: { cpu: "51m", memory: "96Mi" } };
  await patchSpec(network, { template: { resources }, restartedAt: new Date().toISOString() });
  if (!(await drained)) throw new Error(`${worker} could not be drained`);
  await network.uncordon(worker);
  for (const pod of before) await untilGone(network.kube, pod);
}

async function noExecute(network: SpreadNetwork): Promise<void> {
  const { worker, pod } = await loneValidator(network);
  await network.kube.run(["taint", "node", worker, "figures=now:NoExecute"]);
  try {
    await untilGone(network.kube, pod);
  } finally {
    await network.kube.run(["taint", "node", worker, "figures-"]);
  }
}

const KUBELET_CONFIG = "/var/lib/kubelet/config.yaml";
const LOW_MEMORY = "  memory.available: 99%";

/** A kubelet that wants nearly all memory free sees pressure, and evicts. */
async function nodePressure(network: SpreadNetwork): Promise<void> {
  const { worker, pod } = await loneValidator(network);
  const kubelet = async (change: string) => {
    const edit = `sed -i '${change}' ${KUBELET_CONFIG} && systemctl restart kubelet`;
    await docker(["exec", worker, "sh", "-c", edit], { timeoutMs: 60_000 });
  };
  await kubelet(`/^evictionHard:/a\\${LOW_MEMORY}`);
  try {
    await untilGone(network.kube, pod);
  } finally {
    await kubelet(`/^${LOW_MEMORY}$/d`);
  }
}

async function preemption(network: SpreadNetwork): Promise<void> {
  const { kube } = network;
  const { worker, pod } = await loneValidator(network);
  const cpu = `${await cpuBeside(kube, worker, pod)}m`;
  const names = { priorityClass: "figures-first", pod: "first" };
  await kube.apply({
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name: names.priorityClass },
    value: 1_000_000,
  });
  const image = (pod.spec as { containers: readonly { image: string }[] }).containers[0]?.image;
  const command = ["node", "-e", "setInterval(() => {}, 60_000)"];
  const container = { name: "first", image, command, resources: { requests: { cpu } } };
  await kube.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: names.pod },
    spec: {
      priorityClassName: names.priorityClass,
      nodeSelector: { "kubernetes.io/hostname": worker },
      terminationGracePeriodSeconds: 0,
      containers: [container],
    },
  });
  try {
    await untilGone(kube, pod);
  } finally {
    await kube.run(["delete", `pod/${names.pod}`, `priorityclass/${names.priorityClass}`]);
  }
}

/** All CPU of a worker that no other pod has asked for, in thousandths: it fits only without `pod`. */
async function cpuBeside(kube: KubeAccess, worker: string, pod: KubeJson): Promise<number> {
  const node = await kube.find("node", worker);
  const { cpu = "0" } = (node?.status?.["allocatable"] ?? {}) as { readonly cpu?: string };
  const filter = ["--all-namespaces", "--field-selector", `spec.nodeName=${worker}`];
  const { items } = JSON.parse((await kube.run(["get", "pods", ...filter, "-o", "json"])).stdout);
  const asked = (items as readonly KubeJson[])
    .filter(({ metadata }) => metadata.uid !== pod.metadata.uid)
    .flatMap(({ spec }) => (spec as { containers: readonly Container[] }).containers)
    .map(({ resources }) => milliCpu(resources?.requests?.cpu ?? "0"));
  return milliCpu(cpu) - asked.reduce((sum, each) => sum + each, 0);
}

interface Container {
  readonly resources?: { readonly requests?: { readonly cpu?: string } };
}

const milliCpu = (text: string): number =>
  text.endsWith("m") ? Number(text.slice(0, -1)) : 1_000 * Number(text);

async function frozenWorker(network: SpreadNetwork): Promise<void> {
  const { worker } = await loneValidator(network);
  await docker(["pause", worker], { timeoutMs: 60_000 });
  try {
    await delay(FROZEN_MS);
  } finally {
    await docker(["unpause", worker], { timeoutMs: 60_000 });
  }
}

/** One worker lacks the image, and its member is restarted. */
async function missingImage(network: SpreadNetwork, product: InstalledProduct): Promise<void> {
  const { worker, pod } = await loneValidator(network);
  const image = `${product.repository}:${product.tag}`;
  await docker(["exec", worker, "ctr", "-n", "k8s.io", "images", "rm", fullImageName(image)], {
    timeoutMs: 60_000,
  });
  try {
    await network.kube.run(["delete", `pod/${pod.metadata.name}`, "--wait=false"]);
    await waitFor("the network says which image is missing", SETTLED_MS, async () => {
      const { message = "" } = (await network.condition("Ready")) ?? {};
      return /Image/.test(message) ? { done: undefined } : { waiting: message };
    });
  } finally {
    await network.kube.cluster.loadImage(image);
  }
}

/** The fifth member exceeds the quota. */
async function quota(network: SpreadNetwork): Promise<void> {
  const { kube } = network;
  await kube.run(["create", "quota", "four", "--hard=pods=4"]);
  try {
    await patchSpec(network, { fullNodes: [{ name: "rpc", replicas: 1 }] });
    await waitFor("the network says that the quota refuses a pod", SETTLED_MS, async () => {
      const text = JSON.stringify((await network.object())?.status);
      return text.includes("quota") ? { done: undefined } : { waiting: text };
    });
  } finally {
    await kube.run(["delete", "quota", "four"]);
  }
  await network.waitForCondition("Ready", "True", SETTLED_MS);
  await patchSpec(network, { fullNodes: [] });
  await waitFor("the fifth member is gone", SETTLED_MS, async () => {
    const { length } = await network.pods();
    return length === 4 ? { done: undefined } : { waiting: `${length} pods` };
  });
}

/** Somebody's controller adds a container to a StatefulSet. The member restarts once, and no more. */
async function sidecar(network: SpreadNetwork, product: InstalledProduct): Promise<void> {
  const { kube } = network;
  const { pod } = await loneValidator(network);
  const name = pod.metadata.name;
  const image = `${product.repository}:${product.tag}`;
  const command = ["node", "-e", "setInterval(() => {}, 60_000)"];
  const spec = { template: { spec: { containers: [{ name: "mesh", image, command }] } } };
  const workload = `sts/${name.replace(/-0$/, "")}`;
  await kube.run(["patch", workload, "-p", JSON.stringify({ spec })]);
  await kube.run(["delete", `pod/${name}`], { timeoutMs: SETTLED_MS });
  await network.waitUntilHealthy();
  const before = await kube.find("pod", name);
  if (!JSON.stringify(before?.spec).includes('"mesh"')) throw new Error("the sidecar is gone");
  await delay(30_000);
  const after = await kube.find("pod", name);
  if (after?.metadata.uid !== before?.metadata.uid) throw new Error(`${name} was restarted again`);
}

export const MISHAPS: readonly Mishap[] = [
  { what: "a drain, a rollout and a restart at once", happens: allAtOnce },
  { what: "a NoExecute taint", happens: noExecute },
  { what: "a worker that is low on memory", happens: nodePressure },
  { what: "a pod that is preempted", happens: preemption },
  { what: "a frozen worker", happens: frozenWorker },
  { what: "an image missing on one worker", happens: missingImage },
  { what: "a quota that refuses the fifth pod", happens: quota },
  { what: "an injected sidecar", happens: sidecar },
];
