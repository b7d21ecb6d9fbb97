// A separate cluster for the tests that drain nodes, stop the operator and delete the CRDs. Four
// validators run on its three workers, each with its data on its own node. `npm run down` removes it.

import { KubeAccess, type KubeJson } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import {
  type InstalledProduct,
  OPERATOR_NAMESPACE,
} from "../../../tools/network/operator-release.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { KubeGateway } from "../../harness/network/kube-gateway.ts";
import { SMALL_TEMPLATE, smallNetwork } from "../../harness/network/small-network.ts";
import { BENCHMARK_CLUSTERS, onCluster } from "../on-cluster.ts";
import { type BlockFacts, blockFigures } from "../stress/blocks.ts";

export const OWN_CLUSTER = { name: BENCHMARK_CLUSTERS.workers, workers: 3 };
export const SETTLED_MS = 300_000;

export const waitUntil = (what: string, holds: () => Promise<boolean>): Promise<void> =>
  waitFor(what, SETTLED_MS, async () =>
    (await holds()) ? { done: undefined } : { waiting: "no" },
  );

/** Starts the network `demo` in a namespace of its own on that cluster, and runs `measure`. */
export function onSpreadNetwork<T>(
  namespace: string,
  measure: (network: SpreadNetwork, product: InstalledProduct) => Promise<T>,
): Promise<T> {
  const run = async (kube: KubeAccess, product: InstalledProduct) => {
    const network = new SpreadNetwork(kube, "demo");
    await network.start(product);
    return await measure(network, product);
  };
  return onCluster(namespace, run, OWN_CLUSTER);
}

export const operatorOf = ({ cluster }: KubeAccess) => new KubeAccess(cluster, OPERATOR_NAMESPACE);

export async function operatorRolledOut(kube: KubeAccess): Promise<void> {
  const status = ["rollout", "status", "deployment/timecoin-operator"];
  await operatorOf(kube).run(status, { timeoutMs: SETTLED_MS });
}

export async function scaleOperator(kube: KubeAccess, replicas: number): Promise<void> {
  await operatorOf(kube).run(["scale", "deployment/timecoin-operator", `--replicas=${replicas}`]);
  await operatorRolledOut(kube);
  if (replicas > 0) return;
  // A rollout ignores a terminating pod, whose operator may still revert a change.
  const pods = () => operatorOf(kube).list("pods", "app.kubernetes.io/name=timecoin-operator");
  await waitUntil("the operator's pod is gone", async () => (await pods()).length === 0);
}

/** Starts a rollout by changing the CPU request. */
export async function rollOut(network: NetworkHandle, cpu: string): Promise<void> {
  await network.patch({ template: { resources: { requests: { cpu, memory: "96Mi" } } } });
  await network.waitForCondition("Progressing", "True", SETTLED_MS);
}

interface Placement {
  readonly worker: string;
  readonly pod: KubeJson;
}

export const workerOf = ({ spec }: KubeJson): string => String(spec?.["nodeName"]);

/** The pods of `before` that have been replaced, restarted or removed since. Both are results of `lives()`. */
export const touchedPods = (
  before: Readonly<Record<string, string>>,
  after: Readonly<Record<string, string>>,
): readonly string[] => Object.keys(before).filter((name) => before[name] !== after[name]);

export class SpreadNetwork extends NetworkHandle {
  /** Applies it, and waits until it is Ready. */
  async start(product: InstalledProduct): Promise<void> {
    const spread = { topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "DoNotSchedule" };
    const template = { ...SMALL_TEMPLATE, scheduling: { topologySpread: [spread] } };
    await this.kube.apply(smallNetwork(this.name, product, { template }));
    await this.waitUntilHealthy();
  }

  /** Waits until every validator signs and the operator has nothing left to do. */
  async waitUntilHealthy(): Promise<void> {
    await this.waitForCondition("Ready", "True", SETTLED_MS);
    const height = await this.height();
    await waitUntil("all validators sign", async () => {
      const statuses = [...(await this.nodeStatuses()).values()];
      const signing = statuses.filter(({ self }) => self.lastSignedHeight > height);
      const { validators } = (await this.object())?.spec ?? {};
      return signing.length === (validators as { replicas: number }).replicas;
    });
    await this.waitForCondition("Progressing", "False", SETTLED_MS);
  }

  /** Waits until "REASON: MESSAGE" of a condition matches. */
  async waitForReport(type: string, pattern: RegExp): Promise<RegExpExecArray> {
    return await waitFor(`${type} reports ${pattern}`, SETTLED_MS, async () => {
      const { reason, message } = (await this.condition(type)) ?? {};
      const match = pattern.exec(`${reason}: ${message}`);
      return match === null ? { waiting: `${reason}: ${message}` } : { done: match };
    });
  }

  /** Remembers what cannot be recreated: keys, genesis and the claims' volumes. The result says whether they are unchanged. */
  async rememberData(): Promise<() => Promise<boolean>> {
    const read = async () => {
      const objects = await this.kube.list("secret,configmap,pvc");
      const kept = objects.filter(({ metadata }) => /-(keys|genesis|data)$/.test(metadata.name));
      return kept.map(({ metadata, data, spec }) => JSON.stringify([metadata.name, data, spec]));
    };
    const before = await read();
    return async () => {
      // A member that was added meanwhile leaves objects of its own.
      const after = await read();
      return before.length > 0 && before.every((one) => after.includes(one));
    };
  }

  /** The longest time between two blocks, in seconds, from the start of `act` until the network is healthy after it. */
  async gapDuring(act: () => Promise<unknown>): Promise<number> {
    const height = await this.waitForHeight(1, SETTLED_MS);
    await act();
    await this.waitUntilHealthy();
    // A gap shows only in the time of a block that was proposed after it.
    await this.waitForHeight((await this.height()) + 2, SETTLED_MS);
    const gateway = await KubeGateway.open(this);
    const blocks = await gateway.blocksFrom<BlockFacts>(height).finally(() => gateway.close());
    return blockFigures(blocks).longestMs / 1_000;
  }

  /** The workers that run exactly this many validators, each with the first of those pods. */
  async workersWith(count: number): Promise<readonly [Placement, ...Placement[]]> {
    const [first, ...rest] = [...Map.groupBy(await this.pods(), workerOf)].flatMap(
      ([worker, [pod, ...others]]) => (pod && others.length === count - 1 ? { worker, pod } : []),
    );
    if (first === undefined) throw new Error(`no worker has ${count} validators`);
    return [first, ...rest];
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
