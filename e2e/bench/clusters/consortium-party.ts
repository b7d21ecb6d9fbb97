// One party of cluster.consortium: its cluster, and a shell there in which it runs the commands of the guides.

import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Cluster } from "../../../tools/cluster/cluster.ts";
import { docker } from "../../../tools/cluster/docker.ts";
import {
  ConsortiumTutorial,
  NETWORK,
  type PublishedValidator,
  type Variables,
} from "../../../tools/network/consortium-tutorial.ts";
import { KubeAccess } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";

const DOCKER = { timeoutMs: 60_000 };
const REPORT_MS = 30_000;

export class Party {
  readonly name: string;
  readonly tutorial: ConsortiumTutorial;
  readonly network: NetworkHandle;
  /** The guides name no namespace, so this kubeconfig selects the party's. */
  readonly #kubeconfig: string;
  /** The container of the cluster's only node. */
  readonly #node: string;

  /** All parties have the same `folder`, in place of the mail that carries their public files. */
  constructor(name: string, cluster: Cluster, folder: string) {
    this.name = name;
    this.#node = `${cluster.name}-control-plane`;
    this.tutorial = new ConsortiumTutorial(cluster, folder, [name]);
    this.network = new NetworkHandle(new KubeAccess(cluster, name), NETWORK);
    const path = join(folder, `${name}.kubeconfig`);
    const context = { cluster: cluster.context, user: cluster.context, namespace: name };
    const selection = { contexts: [{ name, context }], "current-context": name };
    writeFileSync(path, JSON.stringify({ apiVersion: "v1", kind: "Config", ...selection }));
    this.#kubeconfig = [path, cluster.kubeconfigPath].join(delimiter);
  }

  /** Runs commands of a guide, and returns their output. */
  async run(commands: string, variables: Variables = {}): Promise<string> {
    const all = { KUBECONFIG: this.#kubeconfig, PARTY: this.name, SELF: this.name, ...variables };
    return (await this.tutorial.shell(commands, all)).stdout;
  }

  /** Its status and the end of its operator's log. A part that cannot be read is replaced by the error. */
  async report(): Promise<string> {
    const read = async (...args: readonly string[]) =>
      (await this.network.kube.run(args, { timeoutMs: REPORT_MS })).stdout;
    const parts = await Promise.allSettled([
      this.run('kubectl timecoin status "$NETWORK"'),
      read("get", "tcn", NETWORK, "-o", "jsonpath={.spec.votes}{'\\n'}{.status}"),
      read("logs", "-l", "app.kubernetes.io/name=timecoin-operator", "--tail=20"),
    ]);
    const texts = parts.map((part) => ("value" in part ? part.value : String(part.reason)));
    return [`--- ${this.name}`, ...texts].join("\n");
  }

  /** Removes what a run that was killed, or that kept its clusters, has left. */
  async removeLeftovers(): Promise<void> {
    if (await this.network.kube.find("namespace", this.name)) await this.tutorial.cleanUp();
  }

  /** Runs `work` while every process of the party's cluster is frozen. */
  async frozenDuring<T>(work: () => Promise<T>): Promise<T> {
    await docker(["pause", this.#node], DOCKER);
    try {
      return await work();
    } finally {
      await docker(["unpause", this.#node], DOCKER);
    }
  }

  /** Runs `work` while the party's cluster resets every connection to this port: in and out, open and new. */
  async withoutPort<T>(port: string, work: () => Promise<T>): Promise<T> {
    const rule = `FORWARD -p tcp -m conntrack --ctorigdstport ${port} -j REJECT --reject-with tcp-reset`;
    const iptables = (action: string) =>
      docker(["exec", this.#node, "iptables", "-w", action, ...rule.split(" ")], DOCKER);
    await iptables("--insert");
    try {
      return await work();
    } finally {
      await iptables("--delete");
    }
  }

  /** Its validator, as in the entry that it has published. */
  validator(): PublishedValidator {
    return this.tutorial.validatorIn(this.name);
  }

  /** HOST:PORT of its validator, as its status lists it for the partners. */
  async address(): Promise<string> {
    const endpoints = (await this.network.object())?.status?.["endpoints"];
    const [peer = ""] = (endpoints as { peers?: readonly string[] } | undefined)?.peers ?? [];
    return peer.slice(peer.indexOf("@") + 1);
  }
}
