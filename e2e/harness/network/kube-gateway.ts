// One local address for many calls to a network's members, for benchmarks in which a kubectl process per call would
// dominate the result. Any local program can use `kubectl proxy`, so it forwards only RPC and /status.

import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { callBatch, MAX_BATCH, rpcCall } from "@timecoin/sdk/client/rpc-client";
import { type NodeStatus, NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import type { NetworkHandle } from "../../../tools/network/network-handle.ts";
import { ToolingError } from "../../../tools/programs/coded-error.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { endWithThisProcess } from "../child-processes.ts";

const CALL_MS = 30_000;
const RETRY_FOR_MS = 180_000;

export class KubeGateway {
  /** JSON-RPC, balanced over the network's ready members. */
  readonly rpcUrl: string;
  readonly #pods: string;
  readonly #opsPort: number;
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess, address: string, { kube, name, ports }: NetworkHandle) {
    const namespace = `http://${address}/api/v1/namespaces/${kube.namespace}`;
    this.#child = child;
    this.#opsPort = ports.ops;
    this.rpcUrl = `${namespace}/services/${name}-rpc:${ports.rpc}/proxy/`;
    this.#pods = `${namespace}/pods`;
  }

  static async open(network: NetworkHandle): Promise<KubeGateway> {
    const { cluster, namespace } = network.kube;
    const prefix = `^/api/v1/namespaces/${namespace}`;
    const paths = [
      `${prefix}/services/${network.name}-rpc:${network.ports.rpc}/proxy/$`,
      `${prefix}/pods/${network.name}-[a-z0-9-]+:${network.ports.ops}/proxy/status$`,
    ];
    const target = ["--kubeconfig", cluster.kubeconfigPath, "--context", cluster.context];
    const proxy = ["proxy", "--port=0", `--accept-paths=${paths.join(",")}`];
    const child = spawn(cluster.kubectlPath, [...target, ...proxy], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    endWithThisProcess(child);
    for await (const line of createInterface({ input: child.stdout })) {
      const [address] = /127\.0\.0\.1:\d+/.exec(line) ?? [];
      if (address !== undefined) return new KubeGateway(child, address, network);
    }
    throw new ToolingError({
      code: "RUN_FAILED",
      thing: "kubectl proxy",
      place: cluster.context,
      reason: "it exited before printing its address",
    });
  }

  async rpc<T>(method: string, params: readonly unknown[] = []): Promise<T> {
    const [result] = await this.batch<T>([[method, ...params]]);
    return result as T;
  }

  /** Up to ten calls at once: each a method and its parameters. */
  async batch<T>(calls: readonly (readonly unknown[])[]): Promise<readonly T[]> {
    const batch = calls.map(([method, ...params]) => rpcCall(String(method), ...params));
    // A member may be starved or just killed; the next try reaches another one.
    const responses = await waitFor("a response from a member", RETRY_FOR_MS, async () => ({
      done: await callBatch(this.rpcUrl, batch, CALL_MS),
    }));
    return responses.map(({ result, error }, i) => {
      if (error === undefined) return result as T;
      const [thing, reason] = [String(calls[i]?.[0]), (error as Error).message];
      throw new ToolingError({ code: "NETWORK_RPC", thing, place: this.rpcUrl, reason });
    });
  }

  /** The blocks from a height to the newest. */
  async blocksFrom<Block>(height: number): Promise<readonly Block[]> {
    const length = (await this.rpc<number>("getblockcount")) - height + 1;
    const calls = Array.from({ length }, (_, i) => ["getblock", height + i]);
    const blocks: Block[] = [];
    while (calls.length > 0) {
      const some = calls.splice(0, MAX_BATCH);
      // The member that responds may not have the newest block yet.
      const read = async () => ({ done: await this.batch<Block>(some) });
      blocks.push(...(await waitFor("the blocks", CALL_MS, read)));
    }
    return blocks;
  }

  /** The /status of the node in a pod, or undefined if it does not respond. */
  async status(pod: string): Promise<NodeStatus | undefined> {
    try {
      const url = `${this.#pods}/${pod}:${this.#opsPort}/proxy/status`;
      const response = await fetch(url, { signal: AbortSignal.timeout(CALL_MS) });
      return NodeStatusSchema.parse(await response.json());
    } catch {
      return undefined;
    }
  }

  close(): void {
    this.#child.kill();
  }
}
