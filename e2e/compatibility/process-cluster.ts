// The operator of a checkout on that checkout's fake API server, with its real `timed` in place of the pods. The members,
// the shipping pod and the pods of tasks run as processes on loopback. It serves one network, `demo`, without full nodes.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { devnetPaths, type NodePlan, opsUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { choosePorts } from "@timecoin/node/devnet/devnet-ports";
import type { KubeObject } from "@timecoin/operator/api/manifest";
import type * as Task from "@timecoin/operator/controllers/task/task";
import { BUCKET_LABEL, TASK_LABEL } from "@timecoin/operator/desired/labels";
import type * as Collector from "@timecoin/operator/observe/health/collector";
import { objectIn, textIn } from "@timecoin/operator/observe/object-facts";
import { NAMESPACE } from "@timecoin/operator/test/kube-harness";
import type * as Bench from "@timecoin/operator/test/operator-bench";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { readKeyFile } from "@timecoin/runtime/local-files";
import type { ShippingStatus } from "@timecoin/sdk/node/backup";
import { freePort } from "../harness/processes/free-port.ts";
import { LocalNode } from "../harness/processes/local-network.ts";
import { LoggedProgram } from "../harness/processes/logged-program.ts";
import { mountSecret, mountVolumes, runPod } from "./bucket-pods.ts";
import { importFrom } from "./other-checkout.ts";
import { addressFlags } from "./stored-devnet.ts";

const SHIPPING_POD = "demo-shipping-0";
const PROBE_MS = 30_000;

interface ProcessClusterOptions {
  readonly checkout: string;
  /** For the claims and the pods' files. */
  readonly folder: string;
  readonly validators: number;
}

/** The operator's own probe, with the ports of a process in place of a pod's address. */
function probeOfProcesses(probe: Collector.NodeProbe, planAt: (address: string) => NodePlan) {
  const local = ({ address }: { readonly address: string }) => {
    const { host, opsPort, rpcPort } = planAt(address);
    return { address: host, port: opsPort, rpcPort };
  };
  return {
    status: (target) => probe.status(local(target), PROBE_MS),
    safety: (target) => probe.safety(local(target), PROBE_MS),
    finality: (target) => probe.finality(local(target), PROBE_MS),
    firstStart: (target, token) => probe.firstStart(local(target), token, PROBE_MS),
    rpc: (target) => probe.rpc({ ...target, ...local(target) }),
  } satisfies Collector.NodeProbe;
}

export class ProcessCluster implements AsyncDisposable {
  readonly bench: Bench.OperatorBench;
  /** The running members, by the name of the pod. */
  readonly members = new Map<string, LocalNode>();
  readonly #options: ProcessClusterOptions;
  readonly #parts: Awaited<ReturnType<typeof loadParts>>;
  #shipper: { readonly program: LoggedProgram; readonly template: string } | undefined;
  #turnedAtMs = Date.now();

  private constructor(
    options: ProcessClusterOptions,
    parts: Awaited<ReturnType<typeof loadParts>>,
  ) {
    this.#options = options;
    this.#parts = parts;
    this.bench = parts.bench;
    this.bench.askShipper = () =>
      fetch(`http://127.0.0.1:${parts.shippingPort}/status`).then(
        (response) => response.json() as Promise<ShippingStatus>,
        () => undefined,
      );
  }

  static async start(options: ProcessClusterOptions): Promise<ProcessCluster> {
    return new ProcessCluster(options, await loadParts(options));
  }

  get timed(): string {
    return join(this.#options.checkout, "node/src/timed.ts");
  }

  /** Starts and stops the processes of the pods, and reconciles the network and its tasks once. */
  async turn(): Promise<void> {
    const { bench } = this;
    const options = { ...this.#options, timed: this.timed, mapArgument: this.#mapArgument };
    for (const pod of bench.names("Pod").flatMap((name) => bench.object("Pod", name) ?? [])) {
      const { labels = {} } = pod.metadata;
      if (TASK_LABEL in labels || BUCKET_LABEL in labels) await runPod(bench, pod, options);
    }
    bench.cluster.turn();
    await this.#syncMembers();
    await this.#syncShipper();
    bench.elapse(Date.now() - this.#turnedAtMs);
    this.#turnedAtMs = Date.now();
    await bench.probe();
    await bench.reconcile();
    for (const name of bench.names("TimeCoinTask"))
      await bench.reconcileWith(this.#parts.taskReconcile, name);
  }

  /** The shipping pod writes nothing more to the bucket, until its template changes. */
  async stopShipping(): Promise<void> {
    await this.#shipper?.program.end("SIGTERM");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#shipper?.program.end("SIGKILL");
    for (const node of this.members.values()) await node.end("SIGKILL");
    await this.bench.close();
    this.#parts.ports.claim.release();
  }

  readonly #mapArgument = (arg: string): string => {
    if (!arg.startsWith("--from=http")) return arg;
    const { hostname } = new URL(arg.replace("--from=", ""));
    return `--from=${opsUrlOf(this.#parts.planAt(hostname))}`;
  };

  /** A member runs while it has a pod with an address, and its keys. */
  async #syncMembers(): Promise<void> {
    for (const [index, plan] of this.#parts.ports.nodes.entries()) {
      const [member, pod] = [`demo-val-${index}`, `demo-val-${index}-0`];
      const keys = this.bench.object("Secret", `${member}-keys`);
      const hasAddress = textIn(this.bench.object("Pod", pod)?.status, "podIP") !== "";
      if (keys === undefined || !hasAddress) {
        await this.members.get(pod)?.end("SIGTERM");
        this.members.delete(pod);
      } else if (!this.members.has(pod))
        this.members.set(pod, this.#startMember(member, keys, plan));
    }
  }

  /** It dials the members that run already. */
  #startMember(member: string, keys: KubeObject, plan: NodePlan): LocalNode {
    const { folder } = this.#options;
    const files = devnetPaths(folder);
    const genesis = this.bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"] ?? "";
    writeFileSync(files.genesis, genesis);
    writeMemberFiles(folder, plan, { member, keys });
    const peers = [...this.members.values()].map(({ plan: { name, host, p2pPort } }) => {
      const { publicKey } = readKeyFile(join(files.nodeDirectory(name), "node.json"));
      return `${nodeIdOf(publicKey)}@${host}:${p2pPort}`;
    });
    const node = new LocalNode(plan, folder, { entry: this.timed });
    node.start(...addressFlags(plan), `--p2p-peers=${peers.join()}`);
    return node;
  }

  /** The Deployment has one pod of its current template. */
  async #syncShipper(): Promise<void> {
    const { bench } = this;
    const template = objectIn(bench.object("Deployment", "demo-shipping")?.spec, "template");
    if (JSON.stringify(template) === (this.#shipper?.template ?? "{}")) return;
    await this.stopShipping();
    this.#shipper = undefined;
    if (bench.names("Pod").includes(SHIPPING_POD)) bench.remove("Pod", SHIPPING_POD);
    if (!("spec" in template)) return;
    const metadata = {
      ...objectIn(template, "metadata"),
      name: SHIPPING_POD,
      namespace: NAMESPACE,
    };
    const pod = { apiVersion: "v1", kind: "Pod", metadata, spec: objectIn(template, "spec") };
    await bench.createForeign("Pod", pod);
    const containerStatuses = [{ name: "timed", state: { running: {} } }];
    const status = { podIP: "10.0.1.1", containerStatuses };
    bench.change("Pod", SHIPPING_POD, (live) => ({ ...live, status }));
    const args = mountVolumes(bench, pod, this.#options.folder).args.map(this.#mapArgument);
    // The last value of a flag counts.
    args.push("--status-host=127.0.0.1", `--status-port=${this.#parts.shippingPort}`);
    const program = new LoggedProgram("fixture-shipping", process.execPath, [this.timed, ...args]);
    this.#shipper = { program, template: JSON.stringify(template) };
  }
}

/** Gives a local node the keys and the claim of a Testnet's validator. */
export function writeMemberFiles(
  folder: string,
  { name }: NodePlan,
  { member, keys }: { readonly member: string; readonly keys: KubeObject },
): void {
  const files = devnetPaths(folder);
  mountSecret(keys, files.nodeDirectory(name));
  const config = {
    profile: "Testnet",
    dataDir: join(folder, `${member}-data`),
    genesisFile: files.genesis,
    keys: { validatorKeyFile: "validator.json", nodeKeyFile: "node.json" },
  };
  writeFileSync(files.config(name), JSON.stringify(config));
}

async function loadParts({ checkout, validators }: ProcessClusterOptions) {
  const load = <Module>(file: string) => importFrom<Module>(checkout, `operator/${file}.ts`);
  const { OperatorBench } = await load<typeof Bench>("test/operator-bench");
  const { httpProbe } = await load<typeof Collector>("src/observe/health/collector");
  const { taskReconcile } = await load<typeof Task>("src/controllers/task/task");
  const ports = await choosePorts(validators, undefined);
  /** @param address a pod's IP address, or a member's host name. */
  const planAt = (address: string): NodePlan => {
    const hasAddress = (pod: string) => bench.object("Pod", pod)?.status?.["podIP"] === address;
    const [, index] = /^demo-val-(\d+)/.exec(bench.names("Pod").find(hasAddress) ?? address) ?? [];
    const plan = ports.nodes[Number(index)];
    if (plan === undefined) throw new Error(`no member has the address ${address}`);
    return plan;
  };
  const probe = probeOfProcesses(httpProbe(), planAt);
  const bench: Bench.OperatorBench = await OperatorBench.start({ probe });
  return { bench, ports, planAt, taskReconcile, shippingPort: await freePort() };
}
