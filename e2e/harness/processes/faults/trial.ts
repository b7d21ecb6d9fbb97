// The fault trial on local daemons. One loop injects the faults of a plan, and one judge then requires that all running
// nodes have the same blocks and every payment that was reported as final, and that no validator is ejected. A fault
// adds its own checks and timings. Unlike the chaos scenarios, it acts from outside: on processes, disks and TCP links.

import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { NodeExit } from "@timecoin/node/devnet/node-process";
import { newRng, type Rng } from "@timecoin/node/sim/world/rng";
import { waitFor } from "../../../../tools/programs/wait-for.ts";
import {
  allReach,
  type LocalNetwork,
  type LocalNode,
  type NetworkPlan,
  TIMED,
  topHeight,
  withNetwork,
} from "../local-network.ts";
import { Payments } from "../payments.ts";
import { CuttableLinks } from "./cuttable-links.ts";

export const WAIT_MS = 180_000;
const RETRY_MS = 1_000;
const LAST_LINES = 5;

export interface Fault {
  readonly name: string;
  /** Up to f such faults run at a time. Any other runs alone. */
  readonly mayOverlap?: boolean;
  /** Resolves when the network has recovered. */
  readonly inject: (trial: Trial) => Promise<void>;
}

export interface TrialPlan {
  readonly network: NetworkPlan;
  /** It draws victims and moments. The timing of the daemons is the machine's. */
  readonly seed?: number;
  /** Runs before any daemon starts. */
  readonly prepare?: (network: LocalNetwork) => void;
  readonly hasCuttableLinks?: boolean;
  /** Options of every start of a daemon. */
  readonly options?: readonly string[];
  /** The number of nodes, from the last, that a fault starts. */
  readonly absent?: number;
  /** The first fault waits for this height. */
  readonly settledHeight: number;
  /** Between two payments of each of two accounts. Without it there are none. */
  readonly paymentPauseMs?: number;
  /** The longest random pause before a fault. */
  readonly maxQuietMs?: number;
  /** It is read one fault at a time, so it may depend on the clock. */
  readonly faults: (trial: Trial) => Iterable<Fault>;
  /** Further checks at the end. */
  readonly inspect?: (trial: Trial) => void;
}

export type Timing = "restartMs" | "viewChangeMs" | "progressShare" | "linksMs";

export interface TrialReport {
  faults: number;
  /** Heights at which two nodes have different blocks. */
  forks: number;
  /** Payments that were reported as final, once for each node with all blocks that does not know them as final. */
  lost: number;
  readonly failedChecks: string[];
  readonly timings: { readonly name: Timing; readonly value: number }[];
  /** A row for each cut of links. */
  readonly cuts: object[];
}

export class Trial {
  readonly report: TrialReport = {
    faults: 0,
    forks: 0,
    lost: 0,
    failedChecks: [],
    timings: [],
    cuts: [],
  };
  readonly network: LocalNetwork;
  readonly rng: Rng;
  readonly say: (line: string) => void;
  /** Nodes that are not running, or not signing yet. */
  readonly down = new Set<LocalNode>();
  /** Nodes whose database was damaged. They may lack an index entry until their background scan has reached it. */
  readonly damaged = new Set<LocalNode>();
  /** The height at which the faults began. */
  firstHeight = 0;
  payments: Payments | undefined;
  links: CuttableLinks | undefined;
  readonly #plan: TrialPlan;
  /** Nodes that have exited by themselves, and have not signed since. */
  readonly #exited = new Set<LocalNode>();
  #hasLostNode = false;
  /** The faults in progress, and the recoveries of exited nodes. Each counts as one of the f. */
  readonly #open = new Set<Promise<unknown>>();

  constructor(network: LocalNetwork, plan: TrialPlan, say: (line: string) => void) {
    this.network = network;
    this.rng = newRng(plan.seed ?? 1, `${network.nodes.length} validators`);
    this.say = say;
    this.#plan = plan;
  }

  get running(): readonly LocalNode[] {
    return this.network.nodes.filter((node) => !this.down.has(node) && !this.#exited.has(node));
  }

  /** f. Three validators tolerate no fault, so their chain waits while one is down. */
  get tolerated(): number {
    return Math.max(1, Math.floor((this.network.nodes.length - 1) / 3));
  }

  start(node: LocalNode, ...options: readonly string[]): void {
    node.start(...options, ...(this.#plan.options ?? []));
    const startedMs = performance.now();
    void node.endedByItself().then((exit) => {
      if (exit !== undefined) this.#afterExit(node, exit, performance.now() - startedMs);
    });
  }

  /**
   * Damage can end a node at any later time, when LevelDB reads or compacts that table. The remedies are those of
   * docs/incidents/node-problems.md. Any other exit is a failure, and the node stays down.
   */
  #afterExit(node: LocalNode, { code, signal }: NodeExit, livedMs: number): void {
    const what = `${node.plan.name} ended with ${code ?? signal}, ${Math.round(livedMs / 1_000)} s after its start`;
    const isAborted = signal === "SIGABRT";
    const isRepeated = this.#exited.has(node);
    this.#exited.add(node);
    if (!this.damaged.has(node) || !(isAborted || lastLinesOf(node).includes("STORE_CORRUPT"))) {
      this.expect(false, `${what}: ${lastLinesOf(node)}`);
      this.#hasLostNode = true;
      return;
    }
    this.say(what);
    if (isRepeated && !isAborted) {
      const drop = ["chain", "drop", "--keep-old", "-d", node.dataDirectory];
      execFileSync(process.execPath, [this.#plan.network.entry ?? TIMED, ...drop]);
    }
    this.start(node);
    if (!isRepeated) this.#track(what, this.#awaitRecovery(node));
  }

  async #awaitRecovery(node: LocalNode): Promise<void> {
    await node.waitForSignature((await topHeight(this.network.nodes)) + 1, WAIT_MS);
    this.#exited.delete(node);
  }

  #track(name: string, recovery: Promise<void>): void {
    const done: Promise<unknown> = recovery.then(() => this.#open.delete(done));
    this.#open.add(done);
    // One that throws stays in the set, so the next wait for it throws too.
    done.catch(() => this.say(`${name}: no recovery`));
  }

  async #awaitFewerThan(count: number): Promise<void> {
    while (this.#open.size >= count) await Promise.race(this.#open);
  }

  /** Counts the nodes as down during `work`. */
  async without<T>(nodes: readonly LocalNode[], work: () => Promise<T>): Promise<T> {
    for (const node of nodes) this.down.add(node);
    const result = await work();
    for (const node of nodes) this.down.delete(node);
    return result;
  }

  expect(holds: boolean, failure: string): void {
    if (holds) return;
    this.report.failedChecks.push(`${this.network.nodes.length} validators: ${failure}`);
    this.say(`FAILED: ${failure}`);
  }

  time(name: Timing, value: number): void {
    this.report.timings.push({ name, value });
  }

  async run(): Promise<TrialReport> {
    const { network } = this;
    const { prepare, hasCuttableLinks, absent = 0, settledHeight, paymentPauseMs } = this.#plan;
    prepare?.(network);
    if (hasCuttableLinks === true) this.links = await CuttableLinks.open(network);
    try {
      for (const node of network.nodes.slice(network.nodes.length - absent)) this.down.add(node);
      for (const node of this.running) this.start(node);
      await allReach(this.running, settledHeight, 2 * WAIT_MS);
      this.firstHeight = await topHeight(network.nodes);
      if (paymentPauseMs !== undefined)
        this.payments = new Payments(network, () => this.running, paymentPauseMs);
      await this.#injectAll();
      await this.payments?.stop();
      await this.#judge();
      await this.#awaitFewerThan(1);
      return this.report;
    } catch (error) {
      // The network's directory, with the logs, is removed next.
      for (const node of network.nodes) this.say(await stateOf(node));
      throw error;
    } finally {
      await this.payments?.stop();
      await this.links?.close();
    }
  }

  async #injectAll(): Promise<void> {
    for (const { name, mayOverlap = false, inject } of this.#plan.faults(this)) {
      const limit = mayOverlap ? this.tolerated : 1;
      await this.#awaitFewerThan(limit);
      await sleep(this.rng.int(this.#plan.maxQuietMs ?? 0));
      // A node may have exited during the pause.
      await this.#awaitFewerThan(limit);
      // With a node that stays down, further faults could exceed f. The trial has failed already.
      if (this.#hasLostNode) break;
      this.say(`${this.network.nodes.length} validators: ${name}`);
      this.report.faults++;
      this.#track(name, inject(this));
      if (!mayOverlap) await this.#awaitFewerThan(1);
    }
    await this.#awaitFewerThan(1);
  }

  async #judge(): Promise<void> {
    const { running, report } = this;
    const top = await topHeight(running);
    await allReach(running, top, WAIT_MS);
    const hashes = new Map<number, Set<string>>();
    for (const node of running) {
      // A node that joined by snapshot lacks the first blocks. A block's hash covers the state after it.
      const { baseHeight } = await node.rpc<{ baseHeight: number }>("getblockchaininfo");
      for (let height = Math.max(1, baseHeight); height <= top; height++)
        hashes.set(
          height,
          (hashes.get(height) ?? new Set<string>()).add(await hashAt(node, height)),
        );
      if (baseHeight <= 1) report.lost += await this.#countLost(node);
      const { ejected } = (await node.answer()).validators;
      this.expect(ejected.length === 0, `${node.plan.name} reports an ejected validator`);
    }
    report.forks = [...hashes.values()].filter(({ size }) => size > 1).length;
    this.expect(this.payments?.final !== 0, "no payment became final");
    this.#plan.inspect?.(this);
    this.say(`${top} heights compared, ${this.payments?.final ?? 0} payments final`);
  }

  async #countLost(node: LocalNode): Promise<number> {
    const untilMs = performance.now() + (this.damaged.has(node) ? WAIT_MS : 0);
    let lost = 0;
    for (const txid of this.payments?.finalTxids ?? []) {
      let status = await statusOf(node, txid);
      if (status === "final") continue;
      this.say(`${node.plan.name} does not report ${txid} as final: ${status}`);
      while (status !== "final" && performance.now() < untilMs) {
        await sleep(RETRY_MS);
        status = await statusOf(node, txid);
      }
      this.say(`${node.plan.name} has ${status === "final" ? "indexed" : "lost"} ${txid}`);
      if (status !== "final") lost++;
    }
    return lost;
  }
}

export const runTrial = (plan: TrialPlan, say: (line: string) => void): Promise<TrialReport> =>
  withNetwork(plan.network, (network) => new Trial(network, plan, say).run());

const lastLinesOf = (node: LocalNode): string =>
  node.log().trimEnd().split("\n").slice(-LAST_LINES).join("\n");

async function stateOf(node: LocalNode): Promise<string> {
  const status = await node.status();
  if (status === undefined) return `${node.plan.name} does not respond`;
  const { height, self } = status;
  return `${node.plan.name} is at height ${height}, and ${self.notSigning ?? "signs"}:\n${lastLinesOf(node)}`;
}

/** The status of a transaction, or the node's error. */
const statusOf = (node: LocalNode, txid: string): Promise<string> =>
  node.rpc<{ status: string }>("gettransaction", [txid]).then(({ status }) => status, String);

/** Waits for a block that a damaged store is fetching again. */
const hashAt = (node: LocalNode, height: number): Promise<string> =>
  waitFor(`${node.plan.name}: block ${height}`, WAIT_MS, async () => ({
    done: await node.rpc<string>("getblockhash", [height]),
  }));
