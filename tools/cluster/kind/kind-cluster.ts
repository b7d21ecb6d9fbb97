// A kind cluster with its own kubeconfig. It is created if missing, restarted if its containers have
// stopped, and recreated if its recipe has changed and it holds no keys. A cluster of the same name that
// this cache did not create is refused, never deleted. The caller must hold the cache's lock.
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import pWaitFor from "p-wait-for";
import { reasonOf, ToolingError } from "../../programs/coded-error.ts";
import type { Progress } from "../../programs/progress.ts";
import { lastLines, run } from "../../programs/run-command.ts";
import { cachePath, logPath } from "../cache.ts";
import { clusterStages, STALL_MS } from "../cluster-stages.ts";
import { contentKey } from "../content-key.ts";
import { docker, hasCgroupV1 } from "../docker.ts";
import { type KubectlTarget, kubectl } from "../kubectl.ts";
import { type NodeFacts, parseNodes } from "../node-facts.ts";
import { applyPodNetwork } from "../packages/pod-network.ts";
import { kindConfig } from "./kind-config.ts";
import { haveHeartbeats } from "./node-heartbeats.ts";

const createTimeoutMs = 600_000;
const restartTimeoutMs = 90_000;
const heartbeatTimeoutMs = 120_000;
const readyTimeoutMs = 240_000;
const pollMs = 500;

export interface KindRequest {
  readonly name: string;
  readonly workers: number;
  readonly isIpv6: boolean;
  readonly nodeImage: string;
  /** Use the pod network of pod-network.ts, because kind's own needs an image from a registry. */
  readonly ownPodNetwork: boolean;
  /** How to call kind and kubectl. */
  readonly tools: { readonly kind: string; readonly kubectl: string };
  /** Loads images and installs software on a new cluster, while DNS and storage are starting. */
  readonly prepare: (cluster: KindCluster) => Promise<void>;
}

export interface KindCluster {
  readonly target: KubectlTarget;
  /** Names of the node containers. */
  readonly nodes: readonly string[];
  readonly wasReused: boolean;
}

const folderOf = (name: string) => cachePath("clusters", name);
const recordOf = (name: string) => cachePath("clusters", name, "content-key");
/** This file's modification time is when the cluster was last seen ready. */
const settledOf = (name: string) => cachePath("clusters", name, "settled");

/**
 * The cluster of the request, ready for pods. Errors: CLUSTER_NAME_TAKEN, CLUSTER_PORT_TAKEN, CLUSTER_UNREACHABLE,
 * CLUSTER_CREATE, CLUSTER_NOT_READY.
 */
export async function ensureKindCluster(
  progress: Progress,
  request: KindRequest,
): Promise<KindCluster> {
  const config = kindConfig({
    workers: request.workers,
    isIpv6: request.isIpv6,
    usesCgroupfs: await hasCgroupV1(),
  });
  const key = contentKey({ config, image: request.nodeImage });
  const target = {
    kubectlPath: request.tools.kubectl,
    kubeconfigPath: cachePath("clusters", request.name, "kubeconfig"),
    context: `kind-${request.name}`,
  };
  const containers = await nodeContainers(request.name);
  if (containers.length > 0 && !wasMadeHere(request.name)) throw nameTaken(request.name);
  const wasReady = containers.length > 0 && existsSync(settledOf(request.name));
  if (wasReady) {
    // The cluster may hold the only copy of some keys, so only `npm run down` may remove it then.
    const wasRestarted = await revive(progress, request.name, containers, target);
    const isCurrent = readFileSync(recordOf(request.name), "utf8") === key;
    if (isCurrent || (await holdsKeys(target))) {
      if (!isCurrent) {
        progress.log(
          "cluster",
          `${request.name} was created by another version of this tooling. It is kept, because it holds keys of networks. \`npm run down\` removes the cluster and the keys`,
        );
      }
      const shape = { ...request, workers: containers.length - 1 };
      await settle(progress, shape, target, wasRestarted);
      return { target, nodes: containers.map(({ name }) => name), wasReused: true };
    }
  }
  if (containers.length > 0) await deleteKindCluster(progress, request.name);
  mkdirSync(folderOf(request.name), { recursive: true });
  // Record first, so that the remains of an interrupted run are recognized as ours.
  writeFileSync(recordOf(request.name), key);
  await create(progress, request, { config, target });
  const nodes = (await nodeContainers(request.name)).map(({ name }) => name);
  const cluster = { target, nodes, wasReused: false };
  await Promise.all([settle(progress, request, target, false), request.prepare(cluster)]);
  return cluster;
}

/** Whether this cache created the cluster and has not deleted it since. */
export const wasMadeHere = (name: string): boolean => existsSync(recordOf(name));

/**
 * Deletes a cluster that this cache created. This needs only the engine: a kind cluster is its node
 * containers with their volumes, and the kubeconfig is our own.
 */
export async function deleteKindCluster(progress: Progress, name: string): Promise<void> {
  await progress.step("cluster", `deleting ${name}`, async () => {
    const containers = (await nodeContainers(name)).map((container) => container.name);
    const options = { timeoutMs: 180_000, logFile: logPath("kind") };
    if (containers.length > 0) await docker(["rm", "-f", "-v", ...containers], options);
    rmSync(folderOf(name), { recursive: true, force: true });
  });
}

/**
 * Whether the cluster holds keys of a network, which outlive the network. Throws if the cluster does not respond.
 * Selects Secrets by type, which is immutable, whereas labels can be removed.
 */
export async function holdsKeys(target: KubectlTarget): Promise<boolean> {
  const ofKeys = "--field-selector=type=timecoin.dev/keys";
  const args = ["get", "secrets", "--all-namespaces", ofKeys, "-o", "name"];
  const { stdout } = await kubectl(target, args, { timeoutMs: 30_000 });
  return stdout.trim() !== "";
}

interface NodeContainer {
  readonly name: string;
  readonly isRunning: boolean;
}

/** The node containers of a cluster, running or not, sorted by name. */
export async function nodeContainers(cluster: string): Promise<NodeContainer[]> {
  const filter = `label=io.x-k8s.kind.cluster=${cluster}`;
  const result = await docker(
    ["ps", "-a", "--filter", filter, "--format", "{{.Names}} {{.State}}"],
    { timeoutMs: 30_000 },
  );
  return lastLines(result.stdout, 200)
    .map((line) => line.split(" "))
    .map(([name = "", state = ""]) => ({ name, isRunning: state === "running" }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Starts stopped containers and waits for the API server. Returns whether a container has started since the cluster
 * was last ready, and if so also waits for every kubelet. A restarted engine restarts the nodes by itself, so a
 * running container may still have restarted. Errors: CLUSTER_PORT_TAKEN, CLUSTER_UNREACHABLE.
 */
async function revive(
  progress: Progress,
  cluster: string,
  containers: readonly NodeContainer[],
  target: KubectlTarget,
): Promise<boolean> {
  const stopped = containers.filter(({ isRunning }) => !isRunning).map(({ name }) => name);
  const awake = async (): Promise<boolean> => {
    const message = unreachable(cluster, target);
    const timeout = { milliseconds: restartTimeoutMs, message };
    await pWaitFor(() => isApiReady(target), { interval: pollMs, timeout });
    const started = await latestStart(containers);
    if (started.getTime() <= statSync(settledOf(cluster)).mtimeMs) return false;
    await pWaitFor(() => haveHeartbeats(target, started, containers.length), {
      interval: pollMs,
      timeout: { milliseconds: heartbeatTimeoutMs, message },
    });
    return true;
  };
  if (stopped.length === 0) return await awake();
  return await progress.step("cluster", "restarting the nodes", async () => {
    const options = { timeoutMs: 60_000, allowFailure: true };
    const { stderr } = await docker(["start", ...stopped], options);
    const taken = takenAddress(stderr);
    if (taken !== undefined) throw portTaken(cluster, taken);
    return await awake();
  });
}

/** When the last of the containers was started. */
async function latestStart(containers: readonly NodeContainer[]): Promise<Date> {
  const names = containers.map(({ name }) => name);
  const result = await docker(["inspect", "--format", "{{.State.StartedAt}}", ...names], {
    timeoutMs: 30_000,
  });
  const times = lastLines(result.stdout, names.length).map((line) => Date.parse(line));
  return new Date(Math.max(0, ...times));
}

async function isApiReady(target: KubectlTarget): Promise<boolean> {
  try {
    const options = { timeoutMs: 15_000, allowFailure: true };
    return (await kubectl(target, ["get", "--raw", "/readyz"], options)).stdout === "ok";
  } catch (error) {
    if (error instanceof ToolingError && error.code === "RUN_TIMEOUT") return false;
    throw error;
  }
}

interface Creation {
  readonly config: string;
  readonly target: KubectlTarget;
}

async function create(
  progress: Progress,
  request: KindRequest,
  { config, target }: Creation,
): Promise<void> {
  const shape =
    request.workers === 0 ? "1 node" : `control plane and ${request.workers} more nodes`;
  const args = ["create", "cluster", "--name", request.name, "--image", request.nodeImage];
  await progress.step("cluster", `creating ${request.name} (${shape})`, async () => {
    await run(
      request.tools.kind,
      [...args, "--kubeconfig", target.kubeconfigPath, "--config", "-", "--wait", "0s"],
      {
        timeoutMs: createTimeoutMs,
        input: config,
        logFile: logPath("kind"),
        // All other steps use docker, but kind may be configured for another provider.
        env: { KIND_EXPERIMENTAL_PROVIDER: "docker" },
        failure: {
          code: "CLUSTER_CREATE" as const,
          action: `Read ${logPath("kind")}; \`npm run down\` removes what is left, then start again.`,
        },
      },
    );
  });
}

/**
 * Applies the pod network and waits until nodes, DNS and storage are ready. After a restart, DNS and
 * the provisioner start before the pod network and go into back-off, while their stale status still
 * shows ready. So their pods are replaced.
 */
async function settle(
  progress: Progress,
  request: KindRequest,
  target: KubectlTarget,
  wasRestarted: boolean,
): Promise<void> {
  await progress.step("cluster", "waiting for nodes, DNS and storage", async () => {
    if (request.ownPodNetwork) await applyPodNetwork(await nodesWithSubnets(request, target));
    const wait = "--timeout=1h";
    const options = {
      timeoutMs: STALL_MS,
      stages: clusterStages(target),
      logFile: logPath("kind"),
      failure: {
        code: "CLUSTER_NOT_READY" as const,
        action: `\`kubectl --kubeconfig ${target.kubeconfigPath} get pods -A\` shows what is missing; \`npm run down\`, then start again.`,
      },
    };
    await kubectl(target, ["wait", "--for=condition=Ready", "nodes", "--all", wait], options);
    const rollouts = [
      ["kube-system", "deployment/coredns"],
      ["local-path-storage", "deployment/local-path-provisioner"],
    ] as const;
    for (const [namespace, name] of wasRestarted ? rollouts : []) {
      await kubectl(target, ["-n", namespace, "rollout", "restart", name], options);
    }
    await Promise.all(
      rollouts.map(([namespace, name]) =>
        kubectl(target, ["-n", namespace, "rollout", "status", name, wait], options),
      ),
    );
    writeFileSync(settledOf(request.name), "");
  });
}

/** Waits until every node has its address and pod subnet. */
async function nodesWithSubnets(request: KindRequest, target: KubectlTarget): Promise<NodeFacts[]> {
  const readNodes = async () => {
    const result = await kubectl(target, ["get", "nodes", "-o", "json"], {
      timeoutMs: 30_000,
      allowFailure: true,
    });
    const nodes = result.exitCode === 0 ? parseNodes(result.stdout) : [];
    const complete = nodes.every(({ address, podCidr }) => address !== "" && podCidr !== "");
    return complete && nodes.length === request.workers + 1 && pWaitFor.resolveWith(nodes);
  };
  const message = new ToolingError({
    code: "CLUSTER_NOT_READY",
    thing: "the pod subnets of the nodes",
    place: `cluster ${request.name}`,
    reason: `not all assigned after ${readyTimeoutMs / 1000} s`,
  });
  return await pWaitFor(readNodes, {
    interval: pollMs,
    timeout: { milliseconds: readyTimeoutMs, message },
  });
}

const unreachable = (name: string, { kubeconfigPath }: KubectlTarget): ToolingError =>
  new ToolingError({
    code: "CLUSTER_UNREACHABLE",
    thing: `the kind cluster ${name}`,
    place: kubeconfigPath,
    reason: "it was ready earlier, but does not respond now",
    action:
      "Run the same command again when the machine is less busy. `npm run down` removes the cluster and everything in it.",
  });

function nameTaken(name: string): ToolingError {
  return new ToolingError({
    code: "CLUSTER_NAME_TAKEN",
    thing: `the kind cluster ${name}`,
    place: "the container engine",
    reason: "it exists, but this cache did not create it",
    action: `Choose another name with --name, or remove it yourself: kind delete cluster --name ${name}`,
  });
}

/**
 * The host address that the engine failed to bind, if that is what `stderr` reports. A stopped cluster keeps the
 * port number of its API server, so it cannot restart if another program has taken that port meanwhile.
 */
export function takenAddress(stderr: string): string | undefined {
  if (!/already in use|already allocated/.test(stderr)) return undefined;
  return /\b((?:\d{1,3}\.){3}\d{1,3}:\d{1,5})\b/.exec(stderr)?.[1];
}

export function portTaken(cluster: string, address: string): ToolingError {
  const port = address.slice(address.lastIndexOf(":") + 1);
  return new ToolingError({
    code: "CLUSTER_PORT_TAKEN",
    thing: `port ${address}`,
    place: `the kind cluster ${cluster}`,
    reason: "the cluster's API server needs this port, but another program is using it",
    action: `Stop that program (\`ss -ltnp 'sport = :${port}'\` names it), then run the same command again. Or remove the cluster and everything in it with \`npm run down\`; a new cluster gets another port.`,
  });
}

const watchLimits: Readonly<Record<string, number>> = {
  "/proc/sys/fs/inotify/max_user_instances": 1024,
  "/proc/sys/fs/inotify/max_user_watches": 1_048_576,
};

/**
 * Raises the machine's inotify limits until the next boot, or reports that it may not. All kind nodes share them,
 * and the usual 128 instances run out at a few nodes. systemd, kubelet and containerd then fail in obscure ways.
 */
export function raiseWatchLimits(progress: Progress): void {
  for (const [path, limit] of Object.entries(watchLimits)) {
    if (!existsSync(path) || Number(readFileSync(path, "utf8")) >= limit) continue;
    const name = path.slice("/proc/sys/".length).replaceAll("/", ".");
    try {
      writeFileSync(path, String(limit));
      progress.log("cluster", `${name} raised to ${limit} until the next boot`);
    } catch (error) {
      progress.log(
        "cluster",
        `${name} is below ${limit} (${reasonOf(error)}); for many nodes: sudo sysctl ${name}=${limit}`,
      );
    }
  }
}
