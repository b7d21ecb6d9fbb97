// A network of real daemons on loopback addresses, for process tests and benchmarks. It uses the devnet's files and
// command lines, but each node is started and killed individually.

import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type DevnetSpec, writeDevnet } from "@timecoin/node/devnet/devnet-files";
import {
  type DevnetPlan,
  devnetPaths,
  type NodePlan,
  opsUrlOf,
  rpcUrlOf,
} from "@timecoin/node/devnet/devnet-plan";
import { choosePorts, type PortClaim } from "@timecoin/node/devnet/devnet-ports";
import { nodeCommand } from "@timecoin/node/devnet/node-starter";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, type GenesisFile, parseGenesis } from "@timecoin/protocol/genesis";
import { orThrow } from "@timecoin/protocol/types/errors";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { type Fetch, send } from "@timecoin/sdk/client/http";
import { readStatus } from "@timecoin/sdk/client/ops-client";
import { createRpcClient } from "@timecoin/sdk/client/rpc-client";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { parse, stringify } from "yaml";
import { programPath } from "../../../tools/programs/program-path.ts";
import { waitFor, waitWhileProgressing } from "../../../tools/programs/wait-for.ts";
import { DaemonProcess } from "./daemon-process.ts";

export const TIMED = programPath("timed");
export const TIME_CLI = programPath("time-cli");

/** The node may close an idle connection just as it is reused, so a network error is retried once. */
const fetchAgain: Fetch = (url, request) =>
  fetch(url, request).catch((error: unknown) => {
    if (!(error instanceof TypeError)) throw error;
    return fetch(url, request);
  });

const HTTP = { fetch: fetchAgain, timeoutMs: 30_000 };

export class LocalNode extends DaemonProcess {
  readonly plan: NodePlan;
  readonly #directory: string;
  readonly #entry: string;
  readonly #nodeFlags: readonly string[];
  #launcher: readonly string[] = [];

  constructor(
    plan: NodePlan,
    directory: string,
    { entry = TIMED, nodeFlags = [] }: Pick<LocalNetworkOptions, "entry" | "nodeFlags"> = {},
  ) {
    super(devnetPaths(directory).log(plan.name));
    this.plan = plan;
    this.#directory = directory;
    this.#entry = entry;
    this.#nodeFlags = nodeFlags;
  }

  get dataDirectory(): string {
    return devnetPaths(this.#directory).dataDirectory(this.plan.name);
  }

  /** Changes one section of its configuration file, from the next start on. */
  editConfig(section: string, edit: (settings: { readonly peers?: string[] }) => object): void {
    const path = devnetPaths(this.#directory).config(this.plan.name);
    const config = parse(readFileSync(path, "utf8")) as Record<string, object>;
    writeFileSync(path, stringify({ ...config, [section]: edit(config[section] ?? {}) }));
  }

  /** A command that replaces itself with Node.js, such as `nsenter` with its options, from the next start on. */
  launchWith(launcher: readonly string[]): void {
    this.#launcher = launcher;
  }

  /** @param options extra options for `timed run`. */
  start(...options: readonly string[]): void {
    const program = { timedEntry: this.#entry, env: process.env };
    const { args, env } = nodeCommand(this.#directory, this.plan.name, program);
    const [command, ...rest] = [...this.#launcher, process.execPath];
    this.run(command, [...rest, ...this.#nodeFlags, ...args, ...options], env);
  }

  /** Undefined if the node does not respond. */
  status(): Promise<NodeStatus | undefined> {
    return readStatus(opsUrlOf(this.plan), 2_000);
  }

  /** The status of a running node. Retries, because one request may time out or meet a closed connection. */
  async answer(): Promise<NodeStatus> {
    return await waitFor(`${this.plan.name} responds`, 60_000, async () => {
      const status = await this.status();
      return status === undefined ? { waiting: "no status" } : { done: status };
    });
  }

  async metrics(): Promise<string> {
    return (await send(`${opsUrlOf(this.plan)}/metrics`, HTTP)).text;
  }

  /** @throws RemoteError with the node's error code. */
  async rpc<T>(method: string, params: readonly unknown[] = []): Promise<T> {
    return (await createRpcClient(rpcUrlOf(this.plan), HTTP).call(method, params)) as T;
  }

  height(): Promise<number> {
    return this.rpc("getblockcount");
  }

  async waitForHeight(height: number, timeoutMs: number, everyMs?: number): Promise<void> {
    await waitWhileProgressing(
      `${this.plan.name}: height ${height}`,
      timeoutMs,
      async () => {
        const status = await this.status();
        return (status?.height ?? -1) >= height
          ? { done: undefined }
          : { waiting: `height ${status?.height ?? "unknown"}` };
      },
      { everyMs },
    );
  }

  /** Waits until a certificate above this height has the node's signature. Returns the last height that it signed. */
  async waitForSignature(above: number, timeoutMs: number, everyMs?: number): Promise<number> {
    const signed = async () => {
      const status = await this.status();
      const last = status?.self.lastSignedHeight ?? 0;
      const why = status?.self.notSigning ?? status?.sync.state;
      return last > above ? { done: last } : { waiting: `last signed ${last}; ${why}` };
    };
    return await waitFor(`${this.plan.name} signs above ${above}`, timeoutMs, signed, everyMs);
  }
}

/** The highest height among the nodes that respond. */
export async function topHeight(nodes: readonly LocalNode[]): Promise<number> {
  const statuses = await Promise.all(nodes.map((node) => node.status()));
  return Math.max(...statuses.map((status) => status?.height ?? 0));
}

export async function allReach(
  nodes: readonly LocalNode[],
  height: number,
  timeoutMs: number,
): Promise<void> {
  await Promise.all(nodes.map((node) => node.waitForHeight(height, timeoutMs)));
}

type GenesisParameters = NonNullable<GenesisFile["parameters"]>;

export type NetworkPlan = LocalNetworkOptions & GenesisParameters & { readonly validators: number };

/** Creates a network for the duration of `use`. No node is started. */
export async function withNetwork<T>(
  plan: NetworkPlan,
  use: (network: LocalNetwork) => Promise<T>,
): Promise<T> {
  const {
    validators,
    logLevel = "info",
    entry,
    nodeFlags = [],
    hosts,
    accounts,
    state,
    ...parameters
  } = plan;
  const options = { logLevel, entry, nodeFlags, hosts, accounts, state };
  const network = await LocalNetwork.create(validators, parameters, options);
  try {
    return await use(network);
  } finally {
    await network.remove();
  }
}

export interface LocalNetworkOptions extends Pick<DevnetSpec, "state"> {
  readonly logLevel?: "debug" | "info";
  /** Funded accounts; 2 by default. */
  readonly accounts?: number | undefined;
  /** The daemons' program; the sources if absent. */
  readonly entry?: string | undefined;
  /** Extra flags for Node.js itself. */
  readonly nodeFlags?: readonly string[];
  /** The address of each node, instead of a loopback address. */
  readonly hosts?: readonly string[] | undefined;
}

export class LocalNetwork {
  readonly directory: string;
  readonly plan: DevnetPlan;
  readonly nodes: readonly LocalNode[];

  readonly #claim: PortClaim;

  private constructor(
    directory: string,
    { plan, claim }: { readonly plan: DevnetPlan; readonly claim: PortClaim },
    options: LocalNetworkOptions,
  ) {
    this.directory = directory;
    this.plan = plan;
    this.#claim = claim;
    this.nodes = plan.nodes.map((node) => new LocalNode(node, directory, options));
  }

  /** Writes keys, genesis and configuration to a new directory. No node is started. */
  static async create(
    validators: number,
    parameters: GenesisParameters = {},
    options: LocalNetworkOptions = {},
  ): Promise<LocalNetwork> {
    const directory = mkdtempSync(join(tmpdir(), "timecoin-net-"));
    const { nodes, claim } = await choosePorts(validators, undefined);
    const plan = writeDevnet({
      directory,
      nodes: nodes.map((node, index) => ({ ...node, host: options.hosts?.[index] ?? node.host })),
      accounts: options.accounts ?? 2,
      amount: "1000000",
      logLevel: options.logLevel ?? "info",
      parameters,
      state: options.state,
      randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
      nowMs: Date.now(),
    });
    return new LocalNetwork(directory, { plan, claim }, options);
  }

  get paths(): ReturnType<typeof devnetPaths> {
    return devnetPaths(this.directory);
  }

  get rpcUrls(): readonly string[] {
    return this.nodes.map(({ plan }) => rpcUrlOf(plan));
  }

  get genesisText(): string {
    return readFileSync(this.paths.genesis, "utf8");
  }

  get genesis(): Genesis {
    return orThrow(parseGenesis(this.genesisText));
  }

  /** The key file of the first funded account. */
  get payerKeyText(): string {
    return readFileSync(this.paths.accountKey("account-1"), "utf8");
  }

  node(index: number): LocalNode {
    const node = this.nodes[index];
    if (node === undefined) throw new RangeError(`there is no node ${index}`);
    return node;
  }

  nodeIdOf({ plan }: LocalNode): string {
    return nodeIdOf(readKeyFile(this.paths.nodeKey(plan.name)).publicKey);
  }

  startAll(): void {
    for (const node of this.nodes) node.start();
  }

  async startAndReach(height: number, timeoutMs: number): Promise<void> {
    this.startAll();
    await allReach(this.nodes, height, timeoutMs);
  }

  /** Waits until all nodes have the height that the highest has now, and returns it. */
  async settle(timeoutMs: number): Promise<number> {
    const top = await topHeight(this.nodes);
    await allReach(this.nodes, top, timeoutMs);
    return top;
  }

  /** The heights up to `top` at which these nodes have different blocks. */
  async forks(top: number, nodes: readonly LocalNode[] = this.nodes): Promise<readonly number[]> {
    const forks: number[] = [];
    for (let height = 1; height <= top; height++) {
      const hashes = await Promise.all(
        nodes.map((node) => node.rpc<string>("getblockhash", [height])),
      );
      if (new Set(hashes).size !== 1) forks.push(height);
    }
    return forks;
  }

  /** Kills every node and removes the directory. */
  async remove(): Promise<void> {
    for (const node of this.nodes) node.signal("SIGCONT");
    await Promise.all(this.nodes.map((node) => node.end("SIGKILL")));
    rmSync(this.directory, { recursive: true, force: true });
    this.#claim.release();
  }
}
