// A timed run whose clients keep every admission window full, so that the time budget decides the size of each block.
// Each validator has its own budget, and may restart with another. Every height must keep to the formula
// (checks/height-bound.ts).

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { CertifiedBlock, Height, Transaction } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { assertOk } from "../command/run-report.ts";
import { drawFaults } from "../faults/draw.ts";
import { CheckedRun, type End, OK } from "../modes/checked-run.ts";
import { NODE_CONFIG } from "../modes/node-config.ts";
import { chainOf, paymentAfter } from "../world/chain.ts";
import { Links } from "../world/links.ts";
import type { Machine, MachineOptions } from "../world/machine.ts";
import { newRng } from "../world/rng.ts";
import { type Costs, measuredCosts } from "./costs.ts";
import { devnetChain, devnetRun } from "./devnet.ts";
import { TimedProcesses } from "./timed-processes.ts";

const DELAY_MS = 2;
const WALLETS = 1_024;
/** The load begins after this block, once the fixed cost of a height is measured. */
const WARM_UP = 4;
const PAY_EVERY_MS = 100;
/** A block takes little real time, because a payment takes this many times its measured cost. */
const SLOWDOWN = 25;
/** The table has no cost for a payment in a node's own block. This is about its cost in the store. */
const BUILD_US = 25;
/** Each of four validators sends a block to three, at about 40 KiB/s. */
const NARROW_MEGABITS = 1;

export interface OverloadOptions {
  readonly seed: number;
  /** By validator: its `consensus.blockBudgetMs`. */
  readonly budgetsMs: readonly (number | undefined)[];
  /** What limits the rate of payments. */
  readonly bottleneck: "processors" | "links";
  readonly heights: number;
  /** After the block of each height, that validator restarts with that budget. */
  readonly restarts?: readonly { height: Height; index: number; budgetMs: number | undefined }[];
}

export interface LoadedBlock {
  readonly leader: number;
  readonly round: number;
  readonly payments: number;
  /** Since the first write of its parent. */
  readonly tookMs: number;
}

export interface OverloadReport {
  /** From height 1 on. */
  readonly blocks: readonly LoadedBlock[];
  /** Every log message. */
  readonly messages: ReadonlySet<string>;
}

/** @throws Error if a check fails, or a height exceeds the formula. */
export const runOverload = (options: OverloadOptions): OverloadReport =>
  new OverloadRun(options).measure();

function slowCosts(factor: number): Costs {
  const { costs } = measuredCosts();
  const slow = <Line extends { perTxUs: number }>(line: Line): Line => ({
    ...line,
    perTxUs: factor * line.perTxUs,
  });
  const rows = Object.entries(costs.handle).map(([type, line]) => [type, slow(line)]);
  return {
    ...costs,
    handle: Object.fromEntries(rows) as Costs["handle"],
    verifyUs: factor * costs.verifyUs,
    ownProposal: slow({ ...costs.ownProposal, perTxUs: BUILD_US }),
    store: slow(costs.store),
    upkeepUsPerSecond: 0,
  };
}

const configWith = (blockBudgetMs: number | undefined): MachineOptions["config"] => ({
  ...NODE_CONFIG,
  consensus: { ...NODE_CONFIG.consensus, blockBudgetMs },
  mempool: { ...NODE_CONFIG.mempool, maxTxs: 20_000 },
});

class OverloadRun extends CheckedRun {
  readonly #options: OverloadOptions;
  readonly #links: Links;
  readonly #timed: TimedProcesses;
  readonly #blocks: LoadedBlock[] = [];
  readonly #messages = new Set<string>();
  /** By wallet: its last admitted payment. */
  readonly #last: (Transaction | undefined)[] = [];
  /** By validator: how many payments its clients have offered. */
  readonly #offered: number[] = [];
  #committedAtMs = 0;
  /** The longest that a node has taken to execute and store a block. */
  #workMs = 0;

  constructor(options: OverloadOptions) {
    const { seed, budgetsMs, bottleneck } = options;
    const nodes = budgetsMs.length;
    const parameters = { ...devnetChain({ nodes }).genesis.parameters, messageDelayMs: 5_000 };
    const chain = chainOf(nodes, { wallets: WALLETS, parameters });
    super({ seed, chain, culprits: new Set(), judges: "blocks" });
    this.#options = options;
    const { time, reader } = this;
    const line = bottleneck === "links" ? { megabitsPerSecond: NARROW_MEGABITS } : {};
    const plan = drawFaults({ ...devnetRun({ nodes, delayMs: DELAY_MS, ...line }), nodes });
    const nowMs = () => time.monotonicMs();
    const world = { nodeIds: chain.nodeIds, nowMs, positionOf: () => undefined };
    this.#links = new Links(plan, newRng(seed), world);
    const costs = slowCosts(bottleneck === "processors" ? SLOWDOWN : 1);
    this.#timed = new TimedProcesses({ chain, time, reader, links: this.#links, costs });
    for (const [index, budgetMs] of budgetsMs.entries())
      this.addMachine(index, {
        config: configWith(budgetMs),
        ports: (ports, machine) => this.#timed.started(ports, machine),
      });
    const delayMs = () => this.#links.longestMs + this.#workMs;
    this.timeHeights({ config: NODE_CONFIG, correct: () => this.machines, delayMs });
  }

  measure(): OverloadReport {
    for (const machine of this.machines) this.start(machine);
    assertOk(this.report(this.play(), "none"));
    return { blocks: this.#blocks, messages: this.#messages };
  }

  protected end(): End | undefined {
    return this.#blocks.length >= this.#options.heights ? OK : undefined;
  }

  protected delayMs(from: string, to: string, frame?: Uint8Array): number | undefined {
    const aheadMs = this.#timed.aheadMs(from);
    const delayMs = this.#links.delayMs(from, to, frame, aheadMs);
    return delayMs === undefined ? undefined : delayMs + aheadMs;
  }

  override logged(machine: Machine, message: string, fields: object): void {
    super.logged(machine, message, fields);
    this.#messages.add(message);
    this.#workMs = Math.max(this.#workMs, machine.node?.chain.blockWorkMs ?? 0);
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    if (head.height <= this.#blocks.length) return;
    const { block, certificate } = certified;
    const nowMs = this.time.monotonicMs();
    this.#blocks.push({
      leader: this.chain.set.findIndex((one) => equalBytes(one.publicKey, block.header.proposer)),
      round: certificate.round,
      payments: block.transactions.length,
      tookMs: Math.round(nowMs - this.#committedAtMs),
    });
    this.#committedAtMs = nowMs;
    // Outside the commit callback, as an outside event would be.
    this.time.startTimer(0, () => this.#afterBlock(head.height));
  }

  #afterBlock(height: Height): void {
    if (height === WARM_UP) for (const machine of this.machines) this.#keepPaying(machine);
    const restart = this.#options.restarts?.find((one) => one.height === height);
    const machine = restart && this.machines[restart.index];
    if (machine === undefined) return;
    this.#timed.ended(machine);
    machine.crash();
    machine.config = configWith(restart?.budgetMs);
    this.start(machine);
  }

  #keepPaying(machine: Machine): void {
    this.#timed.threadOf(machine)?.enqueue(() => this.#fillWindow(machine));
    this.time.startTimer(PAY_EVERY_MS, () => this.#keepPaying(machine));
  }

  /** A wallet always pays through the same validator. A few payments at a time, as RPC shares the thread. */
  #fillWindow(machine: Machine): void {
    const { index } = machine.options;
    for (let i = 0; i < 20 && machine.node?.driver.admission.isOpen() === true; i++) {
      const offered = this.#offered[index] ?? 0;
      this.#offered[index] = offered + 1;
      const wallet = (offered * this.machines.length + index) % WALLETS;
      const tx = paymentAfter(this.chain, wallet, this.#last[wallet]);
      if (machine.submit(tx)) this.#last[wallet] = tx;
    }
  }
}
