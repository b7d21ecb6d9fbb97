// Real daemons on loopback addresses, each its own process: what the process tests and benchmarks run. Uses
// the devnet's own files, but starts and kills every node on its own.

import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileCacheDirectory } from "@timecoin/node/devnet/compile-cache";
import { writeDevnet } from "@timecoin/node/devnet/devnet-files";
import {
  type DevnetPlan,
  devnetPaths,
  type NodePlan,
  opsUrlOf,
  rpcUrlOf,
} from "@timecoin/node/devnet/devnet-plan";
import { choosePorts, type PortClaim } from "@timecoin/node/devnet/devnet-ports";
import { memoryFlags } from "@timecoin/node/devnet/memory-flags";
import { type NodeStatus, NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { fromRoot } from "../network/product-images.ts";
import { waitFor } from "../wait-for.ts";
import { DaemonProcess } from "./daemon-process.ts";

export const TIMED = fromRoot("node/src/timed.ts");

interface RpcError {
  readonly message: string;
  readonly data?: { readonly code: string };
}

/** The node's answer to a call was an error, with this code of the catalogue. */
export class RpcRefusal extends Error {
  override readonly name = "RpcRefusal";
  readonly code: string;

  constructor(method: string, { message, data }: RpcError) {
    super(`${method}: ${message}`);
    this.code = data?.code ?? "";
  }
}

/** A connection that was kept may be closed by the node just when it is used again: once more on a new one. */
async function fetchAgain(ask: () => Promise<Response>): Promise<Response> {
  try {
    return await ask();
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return await ask();
  }
}

export class LocalNode extends DaemonProcess {
  readonly plan: NodePlan;
  readonly #directory: string;
  readonly #entry: string;
  readonly #nodeFlags: readonly string[];

  /**
   * @param entry the daemon's program: timed.ts, or what was compiled from it.
   * @param nodeFlags more flags of Node's own.
   */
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

  /** @param options more options of `timed run`. */
  start(...options: readonly string[]): void {
    const config = devnetPaths(this.#directory).config(this.plan.name);
    const run = [this.#entry, "run", "--config", config, ...options];
    // Compiled code is kept, as the devnet keeps it: thirty starts share two cores.
    const env = { NODE_COMPILE_CACHE: compileCacheDirectory(process.env) };
    const args = [...memoryFlags(process.env), ...this.#nodeFlags, ...run];
    this.run(process.execPath, args, env);
  }

  /** What the node says of itself; undefined where it does not answer. */
  async status(): Promise<NodeStatus | undefined> {
    try {
      const response = await fetch(`${opsUrlOf(this.plan)}/status`, {
        signal: AbortSignal.timeout(2_000),
      });
      return NodeStatusSchema.parse(await response.json());
    } catch {
      return undefined;
    }
  }

  /** The status of a node that runs. It is asked until it answers: one question may be late, or meet a closed connection. */
  async answer(): Promise<NodeStatus> {
    return await waitFor(`${this.plan.name} answers`, 60_000, async () => {
      const status = await this.status();
      return status === undefined ? { waiting: "no status" } : { done: status };
    });
  }

  /** Its metrics in the text format of Prometheus. */
  async metrics(): Promise<string> {
    const url = `${opsUrlOf(this.plan)}/metrics`;
    const response = await fetchAgain(() => fetch(url, { signal: AbortSignal.timeout(30_000) }));
    return await response.text();
  }

  async rpc<T>(method: string, params: readonly unknown[] = []): Promise<T> {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const response = await fetchAgain(() =>
      fetch(rpcUrlOf(this.plan), { method: "POST", body, signal: AbortSignal.timeout(30_000) }),
    );
    const answer = (await response.json()) as { result?: T; error?: RpcError };
    if (answer.error !== undefined) throw new RpcRefusal(method, answer.error);
    return answer.result as T;
  }

  async waitForHeight(height: number, timeoutMs: number): Promise<void> {
    await waitFor(`${this.plan.name}: height ${height}`, timeoutMs, async () => {
      const status = await this.status();
      return (status?.height ?? -1) >= height
        ? { done: undefined }
        : { waiting: `height ${status?.height ?? "unknown"}` };
    });
  }
}

export interface LocalNetworkOptions {
  readonly logLevel?: "debug" | "info";
  /** The daemons' program; the sources if absent. */
  readonly entry?: string | undefined;
  readonly nodeFlags?: readonly string[];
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

  /** Keys, genesis and configuration of `validators` nodes in a new directory; nothing runs yet. */
  static async create(
    validators: number,
    parameters: {
      emptyBlockIntervalMs?: number;
      minBlockMs?: number;
      setChangesPerEpoch?: number;
      minValidators?: number;
      faultInjection?: boolean;
      rewardSlotMs?: number;
      admissionKey?: string;
    } = {},
    options: LocalNetworkOptions = {},
  ): Promise<LocalNetwork> {
    const directory = mkdtempSync(join(tmpdir(), "timecoin-net-"));
    const { nodes, claim } = await choosePorts(validators, undefined);
    const plan = writeDevnet({
      directory,
      nodes,
      accounts: 2,
      amount: "1000000",
      logLevel: options.logLevel ?? "info",
      parameters,
      randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
      nowMs: Date.now(),
    });
    return new LocalNetwork(directory, { plan, claim }, options);
  }

  get paths(): ReturnType<typeof devnetPaths> {
    return devnetPaths(this.directory);
  }

  get genesisText(): string {
    return readFileSync(this.paths.genesis, "utf8");
  }

  /** The key file of the account with the first coins. */
  get payerKeyText(): string {
    return readFileSync(this.paths.accountKey("account-1"), "utf8");
  }

  node(index: number): LocalNode {
    const node = this.nodes[index];
    if (node === undefined) throw new RangeError(`there is no node ${index}`);
    return node;
  }

  startAll(): void {
    for (const node of this.nodes) node.start();
  }

  /** Heights up to `top` at which not all of these nodes name the same block. */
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

  /** Ends every node that still runs and removes the directory. */
  async remove(): Promise<void> {
    for (const node of this.nodes) node.signal("SIGCONT");
    await Promise.all(this.nodes.map((node) => node.end("SIGKILL")));
    rmSync(this.directory, { recursive: true, force: true });
    this.#claim.release();
  }
}
