// Access to one namespace through kubectl: apply, read, and call a node's HTTP ports through the
// API server's proxy, which needs neither a port-forward nor a pod's address.

import { requestOf, resultOf } from "@timecoin/sdk/client/rpc-client";
import type { Cluster } from "../cluster/cluster.ts";
import { clusterStages, STALL_MS } from "../cluster/cluster-stages.ts";
import { type KubectlTarget, kubectl } from "../cluster/kubectl.ts";
import { parseNodes } from "../cluster/node-facts.ts";
import { ToolingError } from "../programs/coded-error.ts";
import { type Probe, type ReadStages, waitWhileProgressing } from "../programs/wait-for.ts";

/** A Kubernetes object as JSON, as far as callers need it. */
export interface KubeJson {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
    readonly generation?: number;
  };
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: Readonly<Record<string, unknown>>;
  readonly data?: Readonly<Record<string, string>>;
  readonly [field: string]: unknown;
}

export class KubeAccess {
  readonly cluster: Cluster;
  readonly namespace: string;
  readonly stages: ReadStages;

  constructor(cluster: Cluster, namespace: string) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.stages = clusterStages(cluster, namespace);
  }

  /** Polls `probe` until it is done. Fails if the namespace makes no progress for `timeoutMs`. */
  async waitFor<T>(what: string, timeoutMs: number, probe: Probe<T>): Promise<T> {
    return await waitWhileProgressing(what, timeoutMs, probe, { stages: this.stages });
  }

  async run(
    args: readonly string[],
    options: { input?: string; timeoutMs?: number; allowFailure?: boolean } = {},
  ) {
    const target: KubectlTarget = this.cluster;
    return await kubectl(target, ["--namespace", this.namespace, ...args], {
      timeoutMs: options.timeoutMs ?? STALL_MS,
      stages: this.stages,
      input: options.input,
      allowFailure: options.allowFailure,
    });
  }

  /** Applies objects as the server validates them; strict: an unknown field is an error. */
  async apply(objects: string | object): Promise<void> {
    const input = typeof objects === "string" ? objects : JSON.stringify(objects);
    await this.run(["apply", "--server-side", "--validate=strict", "-f", "-"], { input });
  }

  /** Creates the namespace, with a policy that lets the API server's proxy reach the members. */
  async ensureNamespace(): Promise<void> {
    await this.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: this.namespace } });
    const nodes = parseNodes((await this.run(["get", "nodes", "-o", "json"])).stdout);
    await this.apply(proxyPolicy(nodes.map(({ address }) => address)));
  }

  /** The object, or undefined if it does not exist. */
  async find(kind: string, name: string): Promise<KubeJson | undefined> {
    const { stdout } = await this.run(["get", kind, name, "--ignore-not-found", "-o", "json"]);
    return stdout.trim() === "" ? undefined : (JSON.parse(stdout) as KubeJson);
  }

  async list(kind: string, selector = ""): Promise<readonly KubeJson[]> {
    const { stdout } = await this.run(["get", kind, "-l", selector, "-o", "json"]);
    return (JSON.parse(stdout) as { items: readonly KubeJson[] }).items;
  }

  /** GET on a port of a pod or service through the API server. Returns the body. */
  async proxyGet(
    target: `${"pods" | "services"}/${string}:${number}`,
    path: string,
  ): Promise<string> {
    const url = `/api/v1/namespaces/${this.namespace}/${target}/proxy${path}`;
    return await this.request(url);
  }

  /** GET on a path of the API server, or POST if there is a body. Returns the body of the response. */
  protected async request(path: string, body?: string): Promise<string> {
    if (body === undefined) return (await this.run(["get", "--raw", path])).stdout;
    const post = ["create", "--raw", path, "-f", "-"];
    return (await this.run(post, { input: body, timeoutMs: 60_000 })).stdout;
  }

  /** JSON-RPC to the network's ready nodes. */
  async rpc<T>(
    network: string,
    rpcPort: number,
    method: string,
    params: readonly unknown[] = [],
  ): Promise<T> {
    const url = `/api/v1/namespaces/${this.namespace}/services/${network}-rpc:${rpcPort}/proxy/`;
    const place = `service ${this.namespace}/${network}-rpc`;
    const text = await this.request(url, JSON.stringify(requestOf(method, params)));
    try {
      return resultOf(text, `http://${network}-rpc`) as T;
    } catch (error) {
      const reason = (error as Error).message;
      throw new ToolingError({ code: "NETWORK_RPC", thing: method, place, reason });
    }
  }
}

/**
 * Allows traffic from the cluster's nodes, in addition to what the operator's policy allows. The API server's
 * proxy connects from the control plane's address, which is otherwise denied on other nodes.
 */
function proxyPolicy(addresses: readonly string[]): object {
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name: "api-server-proxy" },
    spec: {
      podSelector: { matchExpressions: [{ key: "timecoin.dev/network", operator: "Exists" }] },
      policyTypes: ["Ingress"],
      ingress: [
        {
          from: addresses.map((address) => ({
            ipBlock: { cidr: `${address}/${address.includes(":") ? 128 : 32}` },
          })),
        },
      ],
    },
  };
}
