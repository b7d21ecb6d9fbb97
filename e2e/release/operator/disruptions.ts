// The disruptions of disruptions.test.ts. Each function returns once its cause is gone, and the network must then recover by
// itself.

import { setTimeout as delay } from "node:timers/promises";
import { docker } from "../../../tools/cluster/docker.ts";
import { fullImageName } from "../../../tools/cluster/images/load-image.ts";
import type { KubeAccess, KubeJson } from "../../../tools/network/kube-access.ts";
import type { InstalledProduct } from "../../../tools/network/operator-release.ts";
import { SETTLED_MS, type SpreadNetwork, waitUntil } from "../../bench/operator/workers.ts";

type Disruption = (network: SpreadNetwork, product: InstalledProduct) => Promise<void>;

const IDLE_COMMAND = ["node", "-e", "setInterval(() => {}, 60_000)"];

/** Waits until the pod has gone; another of its name may be there. */
const untilGone = (kube: KubeAccess, { metadata: { name, uid } }: KubeJson): Promise<void> =>
  waitUntil(`${name} is gone`, async () => (await kube.find("pod", name))?.metadata.uid !== uid);

async function allAtOnce(network: SpreadNetwork): Promise<void> {
  const [{ worker }] = await network.workersWith(1);
  const before = await network.pods();
  const drained = network.drain(worker, SETTLED_MS);
  const resources = { requests: { cpu: "51m", memory: "96Mi" } };
  await network.patch({ template: { resources }, restartedAt: new Date().toISOString() });
  if (!(await drained)) throw new Error(`${worker} could not be drained`);
  await network.uncordon(worker);
  for (const pod of before) await untilGone(network.kube, pod);
}

async function noExecute(network: SpreadNetwork): Promise<void> {
  const [{ worker, pod }] = await network.workersWith(1);
  await network.kube.run(["taint", "node", worker, "figures=now:NoExecute"]);
  try {
    await untilGone(network.kube, pod);
  } finally {
    await network.kube.run(["taint", "node", worker, "figures-"]);
  }
}

const KUBELET_CONFIG = "/var/lib/kubelet/config.yaml";
/** A worker may use under 1 % of a large machine's memory, and the kubelet ignores a threshold of 100 %. */
const LOW_MEMORY = "  memory.available: 99.99%";

/** A kubelet that wants nearly all memory free sees pressure, and evicts. */
async function nodePressure(network: SpreadNetwork): Promise<void> {
  const [{ worker, pod }] = await network.workersWith(1);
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

async function preemption(network: SpreadNetwork, product: InstalledProduct): Promise<void> {
  const { kube } = network;
  const [{ worker, pod }] = await network.workersWith(1);
  const cpu = `${await cpuBeside(kube, worker, pod)}m`;
  await kube.run(["delete", "priorityclass/figures-first", "--ignore-not-found"]);
  await kube.run(["create", "priorityclass", "figures-first", "--value=1000000"]);
  const image = `${product.repository}:${product.tag}`;
  const container = {
    name: "first",
    image,
    command: IDLE_COMMAND,
    resources: { requests: { cpu } },
  };
  await kube.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "first" },
    spec: {
      priorityClassName: "figures-first",
      nodeSelector: { "kubernetes.io/hostname": worker },
      terminationGracePeriodSeconds: 0,
      containers: [container],
    },
  });
  try {
    await untilGone(kube, pod);
  } finally {
    await kube.run(["delete", "pod/first", "priorityclass/figures-first"]);
  }
}

/** All CPU of a worker that no other pod has requested, in thousandths: it fits only without `pod`. */
async function cpuBeside(kube: KubeAccess, worker: string, pod: KubeJson): Promise<number> {
  const sum = async (args: readonly string[], path: string): Promise<number> => {
    const { stdout } = await kube.run(["get", ...args, "-o", `jsonpath=${path}`]);
    const milli = (text: string) =>
      text.endsWith("m") ? parseInt(text, 10) : 1_000 * Number(text);
    return stdout.split(" ").reduce((total, text) => total + milli(text), 0);
  };
  const others = `--field-selector=spec.nodeName=${worker},metadata.name!=${pod.metadata.name}`;
  const requested = await sum(
    ["pods", "-A", others],
    "{.items[*].spec.containers[*]..requests.cpu}",
  );
  return (await sum(["node", worker], "{.status.allocatable.cpu}")) - requested;
}

/** Freezes a worker that has this many validators. */
export async function freeze(network: SpreadNetwork, count: number, forMs: number): Promise<void> {
  const [{ worker }] = await network.workersWith(count);
  await docker(["pause", worker], { timeoutMs: 60_000 });
  await delay(forMs);
  await docker(["unpause", worker], { timeoutMs: 60_000 });
}

/** One worker lacks the image, and its member is restarted. */
async function missingImage(network: SpreadNetwork, product: InstalledProduct): Promise<void> {
  const [{ worker, pod }] = await network.workersWith(1);
  const image = `${product.repository}:${product.tag}`;
  await docker(["exec", worker, "ctr", "-n", "k8s.io", "images", "rm", fullImageName(image)], {
    timeoutMs: 60_000,
  });
  try {
    await network.kube.run(["delete", `pod/${pod.metadata.name}`, "--wait=false"]);
    await network.waitForReport("Ready", /Image/);
  } finally {
    await network.kube.cluster.loadImage(image);
  }
}

/** The fifth member exceeds the quota. */
async function quota(network: SpreadNetwork): Promise<void> {
  const { kube } = network;
  await kube.run(["create", "quota", "four", "--hard=pods=4"]);
  try {
    await network.patch({ fullNodes: [{ name: "rpc", replicas: 1 }] });
    await waitUntil("the network reports the quota", async () =>
      JSON.stringify((await network.object())?.status).includes("quota"),
    );
  } finally {
    await kube.run(["delete", "quota", "four"]);
  }
  await network.waitForCondition("Ready", "True", SETTLED_MS);
  await network.patch({ fullNodes: [] });
  await waitUntil("the fifth member is gone", async () => (await network.pods()).length === 4);
}

/** Another controller adds a container to a StatefulSet. The member restarts once, and no more. */
async function sidecar(
  network: SpreadNetwork,
  product: InstalledProduct,
  watchedMs: number,
): Promise<void> {
  const { kube } = network;
  const [{ pod }] = await network.workersWith(1);
  const name = pod.metadata.name;
  const image = `${product.repository}:${product.tag}`;
  const spec = {
    template: { spec: { containers: [{ name: "mesh", image, command: IDLE_COMMAND }] } },
  };
  const workload = `sts/${name.replace(/-0$/, "")}`;
  await kube.run(["patch", workload, "-p", JSON.stringify({ spec })]);
  await kube.run(["delete", `pod/${name}`], { timeoutMs: SETTLED_MS });
  await network.waitUntilHealthy();
  const before = await kube.find("pod", name);
  if (!JSON.stringify(before?.spec).includes('"mesh"')) throw new Error("the sidecar is gone");
  await delay(watchedMs);
  const after = await kube.find("pod", name);
  if (after?.metadata.uid !== before?.metadata.uid) throw new Error(`${name} was restarted again`);
}

/** `share` shortens the fixed times. */
export const disruptions = (share: number): Readonly<Record<string, Disruption>> => ({
  "a drain, a rollout and a restart at once": allAtOnce,
  "a NoExecute taint": noExecute,
  "a worker that is low on memory": nodePressure,
  "a pod that is preempted": preemption,
  "a frozen worker": (network) => freeze(network, 1, 90_000 * share),
  "an image missing on one worker": missingImage,
  "a quota that refuses the fifth pod": quota,
  "an injected sidecar": (network, product) => sidecar(network, product, 30_000 * share),
});
