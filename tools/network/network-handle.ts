// A handle on one TimeCoinNetwork: wait for conditions, and read its pods and each node's /status.
// The timeout of each wait is the longest time without progress.

import { type NodeStatus, NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { type ReadStages, waitWhileProgressing } from "../programs/wait-for.ts";
import { type KubeAccess, type KubeJson } from "./kube-access.ts";

/** Operations and RPC ports of testnets and devnets. */
export const OPS_PORT = 24103;
export const RPC_PORT = 24101;

interface Condition {
  readonly observedGeneration?: number;
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

function conditionIn(object: KubeJson | undefined, type: string): Condition | undefined {
  const conditions = object?.status?.["conditions"] as readonly Condition[] | undefined;
  return conditions?.find((condition) => condition.type === type);
}

export class NetworkHandle {
  readonly kube: KubeAccess;
  readonly name: string;
  readonly ports: { readonly rpc: number; readonly ops: number };

  constructor(kube: KubeAccess, name: string, ports = { rpc: RPC_PORT, ops: OPS_PORT }) {
    this.ports = ports;
    this.kube = kube;
    this.name = name;
  }

  async object(): Promise<KubeJson | undefined> {
    return await this.kube.find("timecoinnetworks", this.name);
  }

  async condition(type: string): Promise<Condition | undefined> {
    return conditionIn(await this.object(), type);
  }

  /** Waits until a condition has the wanted status for the current generation of the spec. */
  async waitForCondition(type: string, wanted: string, timeoutMs: number): Promise<Condition> {
    return await this.kube.waitFor(`${this.name}: ${type}=${wanted}`, timeoutMs, async () => {
      const object = await this.object();
      const condition = conditionIn(object, type);
      if (condition === undefined) return { waiting: "no such condition" };
      if (condition.observedGeneration !== object?.metadata.generation)
        return { waiting: "the condition is for an earlier generation" };
      return condition.status === wanted
        ? { done: condition }
        : { waiting: `${condition.reason}: ${condition.message}` };
    });
  }

  /** Merges these fields into the spec. */
  async patch(spec: object): Promise<void> {
    const patch = JSON.stringify({ spec });
    await this.kube.run(["patch", `tcn/${this.name}`, "--type=merge", "-p", patch]);
  }

  /** Why the operator refuses the current spec. Undefined if it accepts it, or has not seen it yet. */
  async refusal(): Promise<string | undefined> {
    const { generation } = ((await this.object())?.metadata ?? {}) as { generation?: number };
    const accepted = await this.condition("Accepted");
    const isCurrent = accepted?.observedGeneration === generation;
    return isCurrent && accepted?.status === "False" ? accepted.message : undefined;
  }

  /** The members' pods. */
  async pods(): Promise<readonly KubeJson[]> {
    return await this.kube.list("pods", `timecoin.dev/network=${this.name},timecoin.dev/member`);
  }

  /** UID and restarts of each member's pod: they stay the same while nothing touches it. */
  async lives(): Promise<Record<string, string>> {
    const entries = (await this.pods()).map(({ metadata, status = {} }) => {
      const containers = (status["containerStatuses"] ?? []) as readonly { restartCount: number }[];
      const restarts = containers.reduce((sum, { restartCount }) => sum + restartCount, 0);
      return [metadata.name, `${metadata.uid}/${restarts}`] as const;
    });
    return Object.fromEntries(entries);
  }

  /** Waits for Progressing=False on the current spec. */
  async waitForRest(timeoutMs: number): Promise<Condition> {
    const wait = ["wait", `tcn/${this.name}`, "--for=condition=Progressing=False"];
    await this.kube.run([...wait, "--timeout=1h"], { timeoutMs });
    return await this.waitForCondition("Progressing", "False", timeoutMs);
  }

  /** The /status of the node in a pod. */
  async nodeStatus(pod: string): Promise<NodeStatus> {
    return NodeStatusSchema.parse(
      JSON.parse(await this.kube.proxyGet(`pods/${pod}:${this.ports.ops}`, "/status")),
    );
  }

  /** The status of every pod that responds. */
  async nodeStatuses(): Promise<ReadonlyMap<string, NodeStatus>> {
    const statuses = new Map<string, NodeStatus>();
    for (const pod of await this.pods()) {
      const status = await this.nodeStatus(pod.metadata.name).catch(() => undefined);
      if (status !== undefined) statuses.set(pod.metadata.name, status);
    }
    return statuses;
  }

  /** Waits until there are exactly `count` pods, and each responds. A pod that is stopping still counts. */
  async waitForMembers(count: number, timeoutMs: number): Promise<readonly NodeStatus[]> {
    return await this.kube.waitFor(
      `${this.name}: ${count} members respond`,
      timeoutMs,
      async () => {
        const names = (await this.pods()).map(({ metadata }) => metadata.name);
        if (names.length !== count) return { waiting: `the pods are ${names.join()}` };
        return { done: await Promise.all(names.map((name) => this.nodeStatus(name))) };
      },
    );
  }

  /** Waits until the node in a pod signs above the current height, and returns its status. */
  async waitForSigning(pod: string, timeoutMs: number): Promise<NodeStatus> {
    const top = await this.waitForHeight(1, timeoutMs);
    let synced = 0;
    const probe = async () => {
      const status = await this.nodeStatus(pod);
      synced = Math.min(status.height, top);
      const signed = status.self.lastSignedHeight;
      return signed > top ? { done: status } : { waiting: `signed ${signed}` };
    };
    const stages = this.#stagesWith(() => synced);
    return await waitWhileProgressing(`${pod} signs above ${top}`, timeoutMs, probe, { stages });
  }

  /** The highest of the nodes that respond. */
  async height(): Promise<number> {
    return Math.max(0, ...[...(await this.nodeStatuses()).values()].map(({ height }) => height));
  }

  /** Waits until some node has committed `height`, and returns the highest height. */
  async waitForHeight(height: number, timeoutMs: number): Promise<number> {
    let top = 0;
    const probe = async () => {
      top = await this.height();
      return top >= height ? { done: top } : { waiting: `height ${top}` };
    };
    const stages = this.#stagesWith(() => top);
    return await waitWhileProgressing(`${this.name}: height ${height}`, timeoutMs, probe, {
      stages,
    });
  }

  /** The stages of the namespace, and a height. */
  #stagesWith(height: () => number): ReadStages {
    return async () => [...(await this.kube.stages()), `height ${height()}`];
  }

  async rpc<T>(method: string, params: readonly unknown[] = []): Promise<T> {
    return await this.kube.rpc<T>(this.name, this.ports.rpc, method, params);
  }

  async delete(): Promise<void> {
    await this.kube.run(
      ["delete", "timecoinnetworks", this.name, "--wait=true", "--ignore-not-found"],
      {
        timeoutMs: 120_000,
      },
    );
    await this.kube.waitFor(`${this.name}: its pods are gone`, 120_000, async () => {
      const pods = await this.pods();
      return pods.length === 0 ? { done: undefined } : { waiting: `${pods.length} pods left` };
    });
  }
}
