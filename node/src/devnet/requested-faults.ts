// `timed devnet --faults`: causes the faults that a test suite requests, one after the other
// (docs/reference/sdk.md#faults). They are those of an experiment, but each lasts until the suite ends it.

import { setTimeout as pause } from "node:timers/promises";
import { type Fault, MAX_FAULT_MS } from "@timecoin/chaos/plan/fault-spec";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { probe, readStatus } from "@timecoin/sdk/client/ops-client";
import {
  type FaultRequest,
  FaultRequestSchema,
  type FaultResponse,
} from "@timecoin/sdk/node/devnet-schema";
import { type DevnetAdmin, openDevnetAdmin } from "./devnet-admin.ts";
import type { DevnetMembers } from "./devnet-members.ts";
import { type DevnetPlan, type NodePlan, opsUrlOf, rpcUrlOf } from "./devnet-plan.ts";
import { undoBlocks } from "./undo-blocks.ts";

const POLL_MS = 100;

/** The faults inside the nodes, by their names in the admin API. */
const OF_NODES = {
  halt: { partition: { direction: "Both" } },
  loseResponses: { rpc: { action: "LoseResponses" } },
} as const satisfies Record<string, Fault>;

export interface RequestedFaultsOptions {
  readonly directory: string;
  readonly plan: DevnetPlan;
  readonly members: DevnetMembers;
  /** For a node to start, or to get a block. */
  readonly timeoutMs: number;
  readonly stop: AbortSignal;
}

const refusal = (reason: string): CodedError => new CodedError("DEVNET_FAULT", reason);

class RequestedFaults {
  readonly #options: RequestedFaultsOptions;
  readonly #admin: DevnetAdmin;
  /** The nodes that are stopped or frozen. */
  readonly #away = new Set<NodePlan>();
  /** A node that comes back gets these too. */
  readonly #active = new Set<keyof typeof OF_NODES>();

  constructor(options: RequestedFaultsOptions) {
    this.#options = options;
    this.#admin = openDevnetAdmin(options.directory, options.plan);
  }

  /** Never rejects. Await each response before the next request. */
  async respond(line: string): Promise<FaultResponse> {
    try {
      await this.#cause(parseRequest(line));
      return {};
    } catch (error) {
      return { error: reasonOf(error) };
    }
  }

  #cause(request: FaultRequest): Promise<void> {
    switch (request.fault) {
      case "stop":
        return this.#stop(this.#named(request.nodes));
      case "freeze":
        return this.#freeze(this.#named(request.nodes));
      case "restart":
        return this.#restart(this.#named(request.nodes));
      case "halt":
      case "loseResponses":
        return this.#begin(request.fault);
      case "goBackTo":
        return this.#goBackTo(request.height);
      case "end":
      default:
        return this.#end();
    }
  }

  /** No name stands for all nodes. */
  #named(names: readonly string[] = []): readonly NodePlan[] {
    const { nodes } = this.#options.plan;
    const unknown = names.find((name) => !nodes.some((node) => node.name === name));
    if (unknown !== undefined)
      throw refusal(`the devnet has no ${unknown}; its nodes are node-1 to node-${nodes.length}`);
    return nodes.filter(({ name }) => names.length === 0 || names.includes(name));
  }

  #present(): readonly NodePlan[] {
    return this.#named().filter((node) => !this.#away.has(node));
  }

  async #stop(nodes: readonly NodePlan[]): Promise<void> {
    const { members } = this.#options;
    for (const node of nodes) this.#away.add(node);
    await Promise.all(nodes.map(({ name }) => members.takeAway(name, "Kill")));
  }

  async #freeze(nodes: readonly NodePlan[]): Promise<void> {
    for (const node of nodes.filter((one) => !this.#away.has(one))) {
      this.#away.add(node);
      await this.#options.members.takeAway(node.name, "Pause");
    }
  }

  /** In a halt, one node returns at a time. Several could decide a block before they have their faults again. */
  async #restart(nodes: readonly NodePlan[]): Promise<void> {
    await this.#stop(nodes);
    if (!this.#active.has("halt")) await Promise.all(nodes.map((node) => this.#bringBack(node)));
    else for (const node of nodes) await this.#bringBack(node);
  }

  async #bringBack(node: NodePlan): Promise<void> {
    const { members, timeoutMs, stop } = this.#options;
    await members.bringBack(node.name);
    this.#away.delete(node);
    const listens = async (): Promise<boolean> =>
      (await probe(`${rpcUrlOf(node)}/health`, { timeoutMs, signal: stop })) !== undefined;
    await this.#until(listens, `${node.name} does not respond`);
    for (const id of this.#active) await this.#inject(node, id);
  }

  #inject({ name }: NodePlan, id: keyof typeof OF_NODES): Promise<void> {
    return this.#admin.faults.begin(name, id, { ...OF_NODES[id], ttlMs: MAX_FAULT_MS });
  }

  async #begin(id: keyof typeof OF_NODES): Promise<void> {
    if (!this.#admin.genesis.parameters.faultInjection)
      throw refusal(`${id} needs a devnet that was created with --faults`);
    if (id === "halt" && this.#named().length === 1)
      throw refusal("a halt cuts the links between the nodes, so it needs at least 2 validators");
    this.#active.add(id);
    await Promise.all(this.#present().map((node) => this.#inject(node, id)));
  }

  /** Resolves once every node serves clients, and has a block above the highest that any of them had. */
  async #end(): Promise<void> {
    const ids = [...this.#active];
    this.#active.clear();
    await Promise.all([...this.#away].map((node) => this.#bringBack(node)));
    const nodes = this.#named();
    await Promise.all(
      nodes.flatMap(({ name }) => ids.map((id) => this.#admin.faults.end(name, id))),
    );
    const highest = Math.max(...(await Promise.all(nodes.map((node) => this.#heightOf(node)))));
    const { timeoutMs, stop } = this.#options;
    for (const node of nodes) {
      const hasRecovered = async (): Promise<boolean> =>
        (await this.#heightOf(node)) > highest &&
        (await probe(`${rpcUrlOf(node)}/health`, { timeoutMs, signal: stop }))?.status === 200;
      await this.#until(hasRecovered, `${node.name} has no new block`);
    }
  }

  /** A refusal changes nothing. */
  async #goBackTo(height: number): Promise<void> {
    const { directory, plan } = this.#options;
    const lowest = Math.max(1, plan.stateBlocks ?? 0);
    if (height < lowest) throw refusal(`the earliest block of this devnet is ${lowest}`);
    const { timeoutMs, stop } = this.#options;
    const present = this.#present();
    const statuses = await Promise.all(
      present.map((node) => readStatus(opsUrlOf(node), timeoutMs, stop)),
    );
    const highest = Math.max(0, ...statuses.map((status) => status?.height ?? 0));
    if (highest === 0) throw refusal("going back needs a node that is not stopped or frozen");
    if (height > highest) throw refusal(`the last block is ${highest}, not ${height}`);
    const fits = statuses.map(
      (status) => status?.store?.baseHeight === 1 && status.height >= height,
    );
    const source = present[fits.indexOf(true)]?.name;
    if (source === undefined)
      throw refusal("going back needs block 1, which the nodes have pruned");
    await this.#stop(this.#named());
    try {
      await undoBlocks(directory, this.#admin.genesis, { source, height });
    } finally {
      await this.#end();
    }
  }

  async #heightOf(node: NodePlan): Promise<number> {
    const { timeoutMs, stop } = this.#options;
    return (await readStatus(opsUrlOf(node), timeoutMs, stop))?.height ?? 0;
  }

  async #until(holds: () => Promise<boolean>, otherwise: string): Promise<void> {
    const { timeoutMs, stop } = this.#options;
    const endMs = performance.now() + timeoutMs;
    while (!(await holds())) {
      if (performance.now() > endMs) throw refusal(`${otherwise} after ${timeoutMs} ms`);
      await pause(POLL_MS, undefined, { signal: stop });
    }
  }
}

export interface FaultChannel {
  /** Called once the devnet runs. The lines end with `stop` at the latest. */
  readonly readLines: (stop: AbortSignal) => AsyncIterable<string>;
  readonly respond: (response: FaultResponse) => void;
}

/** Resolves when the lines have ended, and the last request is over. */
export async function serveFaults(
  options: RequestedFaultsOptions,
  { readLines, respond }: FaultChannel,
): Promise<void> {
  const faults = new RequestedFaults(options);
  for await (const line of readLines(options.stop))
    if (line.trim() !== "" && !options.stop.aborted) respond(await faults.respond(line));
}

function parseRequest(line: string): FaultRequest {
  const parsed = FaultRequestSchema.safeParse(JSON.parse(line));
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map(({ path, message }) => [...path, message].join(": "));
  throw refusal(`the request is not valid: ${problems.join("; ")}`);
}
