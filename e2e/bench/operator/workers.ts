// A separate cluster for the operator's benchmarks, which drain nodes, stop the operator and delete the CRDs. Four
// validators run on its three workers, each with its data on its own node. `npm run down` removes it.

import { KubeAccess, type KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle, RPC_PORT } from "../../tools/network/network-handle.ts";
import { type InstalledProduct, OPERATOR_NAMESPACE } from "../../tools/network/operator-release.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { onCluster } from "../on-cluster.ts";

export const OWN_CLUSTER = { name: "timecoin-ops", workers: 3 };
export const SETTLED_MS = 300_000;

const VALIDATORS = 4;

/** Runs `measure` in a namespace of its own on that cluster. */
export const onOwnCluster = <T>(
  namespace: string,
  measure: (kube: KubeAccess, product: InstalledProduct) => Promise<T>,
): Promise<T> => onCluster(namespace, measure, OWN_CLUSTER);

export const operatorOf = ({ cluster }: KubeAccess) => new KubeAccess(cluster, OPERATOR_NAMESPACE);

export async function operatorRolledOut(kube: KubeAccess): Promise<void> {
  const status = ["rollout", "status", "deployment/timecoin-operator"];
  await operatorOf(kube).run(status, { timeoutMs: SETTLED_MS });
}

export async function scaleOperator(kube: KubeAccess, replicas: number): Promise<void> {
  await operatorOf(kube).run(["scale", "deployment/timecoin-operator", `--replicas=${replicas}`]);
  await operatorRolledOut(kube);
}

export async function patchSpec({ kube, name }: NetworkHandle, spec: object): Promise<void> {
  await kube.run(["patch", `tcn/${name}`, "--type=merge", "-p", JSON.stringify({ spec })]);
}

/** Starts a rollout by changing the CPU request. */
export async function rollOut(network: NetworkHandle, cpu: string): Promise<void> {
  await patchSpec(network, { template: { resources: { requests: { cpu, memory: "96Mi" } } } });
  await network.waitForCondition("Progressing", "True", SETTLED_MS);
}

/** Reads the times of all blocks from a height on; prints the longest time between two, in ms. */
const LONGEST_INTERVAL = `
const [port, from] = process.argv.slice(1).map(Number);
const ask = async (calls) => {
  const body = JSON.stringify(calls.map(([method, ...params], id) => ({ jsonrpc: "2.0", id, method, params })));
  const response = await fetch("http://127.0.0.1:" + port, { method: "POST", headers: { "content-type": "application/json" }, body });
  return (await response.json()).map(({ result }) => result);
};
const [top] = await ask([["getblockcount"]]);
const times = [];
for (let height = from; height <= top; height += 10) {
  const calls = Array.from({ length: Math.min(10, top - height + 1) }, (_, i) => ["getblock", height + i]);
  times.push(...(await ask(calls)).map(({ timeMs }) => timeMs));
}
console.log(Math.max(0, ...times.slice(1).map((time, i) => time - times[i])));
`;

export class SpreadNetwork extends NetworkHandle {
  /** Applies it, and waits until it is Ready. */
  async start(product: InstalledProduct): Promise<void> {
    const template = {
      resources: { requests: { cpu: "50m", memory: "96Mi" }, limits: { memory: "512Mi" } },
      storage: { size: "1Gi" },
      scheduling: {
        topologySpread: [
          { topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "DoNotSchedule" },
        ],
      },
    };
    await this.kube.apply(smallNetwork(this.name, product, { template }));
    await this.waitUntilHealthy();
  }

  /** Waits until every validator signs and the operator has nothing left to do. */
  async waitUntilHealthy(): Promise<void> {
    await this.waitForCondition("Ready", "True", SETTLED_MS);
    const height = await this.height();
    await waitFor("all validators sign", SETTLED_MS, async () => {
      const statuses = [...(await this.nodeStatuses()).values()];
      const signing = statuses.filter(({ self }) => self.lastSignedHeight > height);
      return signing.length === VALIDATORS
        ? { done: undefined }
        : { waiting: `${signing.length} of ${VALIDATORS} do` };
    });
    await this.waitForCondition("Progressing", "False", SETTLED_MS);
  }

  /** A fingerprint of what cannot be recreated: keys, genesis and the claims' volumes. */
  async fingerprint(): Promise<string> {
    const { stdout } = await this.kube.run(["get", "secret,configmap,pvc", "-o", "json"]);
    const { items } = JSON.parse(stdout) as { items: readonly KubeJson[] };
    const kept = items.map(({ kind, metadata: { name }, data, spec }) => ({
      name,
      data,
      volume: kind === "PersistentVolumeClaim" && spec,
    }));
    return JSON.stringify(kept.filter(({ name }) => /-(keys|genesis|data)$/.test(name)));
  }

  async height(): Promise<number> {
    return Math.max(0, ...[...(await this.nodeStatuses()).values()].map(({ height }) => height));
  }

  /** The longest time without a block since `height`. */
  async longestIntervalMs(height: number): Promise<number> {
    const [pod] = (await this.pods()).filter(isReady);
    const script = ["node", "--input-type=module", "-e", LONGEST_INTERVAL, "--"];
    const args = ["exec", pod?.metadata.name ?? "", "--", ...script, `${RPC_PORT}`, `${height}`];
    const { stdout } = await this.kube.run(args, { timeoutMs: 120_000 });
    return Number(stdout);
  }

  /** The pods of the members by worker. */
  async byWorker(): Promise<ReadonlyMap<string, readonly KubeJson[]>> {
    const workers = new Map<string, readonly KubeJson[]>();
    for (const pod of await this.pods()) {
      const { nodeName = "" } = pod.spec as { readonly nodeName?: string };
      workers.set(nodeName, [...(workers.get(nodeName) ?? []), pod]);
    }
    return workers;
  }

  /** The workers that run exactly this many validators. */
  async workersWith(count: number): Promise<readonly string[]> {
    return [...(await this.byWorker())]
      .filter(([, pods]) => pods.length === count)
      .map(([worker]) => worker);
  }

  /** Whether `kubectl drain` finished in time. */
  async drain(worker: string, limitMs: number): Promise<boolean> {
    const flags = ["--ignore-daemonsets", "--delete-emptydir-data", "--force"];
    const { exitCode } = await this.kube.run(
      ["drain", worker, ...flags, `--timeout=${Math.round(limitMs / 1_000)}s`],
      { timeoutMs: limitMs + 30_000, allowFailure: true },
    );
    return exitCode === 0;
  }

  async uncordon(worker: string): Promise<void> {
    await this.kube.run(["uncordon", worker]);
  }
}

export const isReady = ({ status }: KubeJson): boolean => {
  const conditions = (status?.["conditions"] ?? []) as readonly Readonly<Record<string, string>>[];
  return conditions.some(({ type, status }) => type === "Ready" && status === "True");
};
