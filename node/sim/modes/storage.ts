// A run by seed in which pruning, snapshots, an archive, distance and load come together (storage-scene.ts). All nodes
// are honest, and run the daemon's own dialler, upkeep and status (world/daemon-parts.ts). Beside the decided blocks it
// checks who is reported as signing, which blocks are kept, and that every node obtains the blocks that it lacks.

import type { CertifiedBlock, Height, Transaction } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { BlockCommit, ChainHead } from "@timecoin/protocol/types/ledger";
import { safeToStop } from "../../src/ops/probes.ts";
import { retentionFault } from "../checks/kept-blocks.ts";
import { COUNTS_FOR_MS, ReportedSigners } from "../checks/reported-signers.ts";
import type { RunReport } from "../command/run-report.ts";
import { drawSigners } from "../faults/draw-signers.ts";
import { chainOf, paymentAfter, WALLETS } from "../world/chain.ts";
import { DaemonParts } from "../world/daemon-parts.ts";
import { historyOf } from "../world/history.ts";
import type { Machine } from "../world/machine.ts";
import { EPOCH_MS } from "../world/machine-clock.ts";
import { newRng, type Rng } from "../world/rng.ts";
import { CheckedRun, type End, OK, type SeedOptions } from "./checked-run.ts";
import { BLOCK_TIMES } from "./fair.ts";
import { NODE_CONFIG } from "./node-config.ts";
import {
  drawStorageScene,
  HISTORY_BLOCKS,
  MAX_FULL_NODES,
  type NodePlan,
  type StorageScene,
} from "./storage-scene.ts";

const NEAR_MS = 1;
const JITTER_MS = 2;
/** The status is read about once for each block. */
const READ_EVERY_MS = { busy: 50, idle: 500 } as const;
/** Every node must have its blocks this long after the load has ended. */
const SETTLE_MS = 90_000;
/** A node that commits a block of this age is catching up. */
const OLD_BLOCK_MS = 15_000;
const OLD_TRUSTED_HEIGHT = 5;

export interface StorageOptions extends SeedOptions {
  /** The number of validators. */
  readonly nodes?: number | undefined;
  /** At least one validator has a moderately slow signer. */
  readonly signers?: boolean | undefined;
}

export const simulateStorage = (options: StorageOptions): RunReport =>
  new StorageRun(options).run();

interface StorageNode {
  readonly plan: NodePlan;
  readonly machine: Machine;
  readonly parts: DaemonParts;
  firstBase: Height;
}

class StorageRun extends CheckedRun {
  readonly #scene: StorageScene;
  readonly #history: readonly BlockCommit[];
  readonly #rng: Rng;
  readonly #nodes: readonly StorageNode[];
  readonly #reported: ReportedSigners;
  readonly #distantIds: ReadonlySet<string | undefined>;
  /** By wallet: its last admitted payment. */
  readonly #last: (Transaction | undefined)[] = [];
  #newest: ChainHead;
  #stoppedId: string | undefined;
  #end: End | undefined;

  constructor({ seed, trace, nodes = 4, signers }: StorageOptions) {
    // A joiner that never registers is a full node.
    const chain = chainOf(nodes, { joiners: MAX_FULL_NODES, parameters: BLOCK_TIMES });
    const history = historyOf(chain, HISTORY_BLOCKS, EPOCH_MS);
    super({ seed, trace, chain, history, culprits: new Set(), judges: "blocks" });
    const { time, hub, checks } = this;
    this.#scene = drawStorageScene(seed, nodes);
    const { snapshotEveryBlocks, voteRelay, distant } = this.#scene;
    this.#history = history;
    this.#newest = history.at(-1)?.head ?? chain.state.head;
    this.#rng = newRng(seed, "storage run");
    this.#distantIds = new Set(distant.map((index) => chain.nodeIds[index]));
    const report = (what: string) => checks.report(what);
    this.#reported = new ReportedSigners({ chain, coverage: checks.coverage, report });
    const candidates = Array.from({ length: signers === true ? nodes : 0 }, (_, index) => index);
    const signerPlans = drawSigners({ candidates, healAtMs: 0 }, newRng(seed, "signers"));
    const config = { ...NODE_CONFIG, consensus: { ...NODE_CONFIG.consensus, voteRelay } };
    this.#nodes = this.#scene.nodes.map((plan, index) => {
      const own = { index, seed: this.#rng.int(2 ** 31), history: history.slice(0, plan.height) };
      const parts = new DaemonParts({ ...plan, ...own, chain, time, hub, snapshotEveryBlocks });
      const signer = this.startSigner(index, signerPlans, 0);
      this.addMachine(index, { ...parts.machineOptions, history: own.history, config, signer });
      const machine = this.machines[index];
      invariant(machine !== undefined, "the machine was added");
      return { plan, machine, parts, firstBase: 1 };
    });
  }

  run(): RunReport {
    const { load, stop } = this.#scene;
    for (const node of this.#nodes)
      this.time.startTimer(node.plan.startAtMs, () => this.#begin(node));
    for (let atMs = load.fromMs; atMs < load.toMs; atMs += load.everyMs)
      this.time.startTimer(atMs, () => this.#pay());
    if (stop !== undefined) this.time.startTimer(stop.atMs, () => this.#stop(stop));
    this.#read();
    return this.report(this.play(), "none");
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    const { index } = machine.options;
    const node = this.#nodes[index];
    invariant(node !== undefined, "each machine has its parts");
    if (head.height > this.#newest.height) {
      this.#newest = head;
      this.#reported.decided(head);
    }
    node.parts.committed(certified);
    if (head.height < machine.height) return;
    const { plan, parts, firstBase } = node;
    const isCatchingUp = this.time.nowMs() - head.timestampMs > OLD_BLOCK_MS;
    if (isCatchingUp && parts.store.base() > plan.height)
      this.checks.coverage.once("prunedCatchUps");
    const fault = retentionFault({ ...plan, store: parts.store, firstBase, isCatchingUp });
    if (fault !== undefined)
      this.checks.report(`retention: node ${index} at height ${head.height} ${fault}`);
  }

  override banned(machine: Machine, peerId: string, reason: string): void {
    this.checks.bans(machine, peerId, reason);
  }

  protected override delayMs(from: string, to: string): number | undefined {
    if (from === this.#stoppedId || to === this.#stoppedId) return undefined;
    const isFar = this.#distantIds.has(from) || this.#distantIds.has(to);
    return (isFar ? this.#scene.farMs : NEAR_MS) + JITTER_MS * this.#rng.next();
  }

  protected override end(): End | undefined {
    return this.#end;
  }

  #begin(node: StorageNode): void {
    const { plan, parts } = node;
    if (plan.lostHeight !== undefined) {
      parts.store.damage(plan.lostHeight);
      this.checks.coverage.count("lostBlocks");
    }
    if (plan.trusts === undefined) return this.#start(node);
    const old = plan.trusts === "old" ? this.#history[OLD_TRUSTED_HEIGHT - 1]?.head : undefined;
    const { height, blockHash: hash } = old ?? this.#newest;
    parts.join({ height, hash }, (outcome) => {
      this.checks.coverage.count(outcome === "restored" ? "snapshotJoins" : "archiveJoins");
      this.#start(node);
    });
  }

  #start(node: StorageNode): void {
    node.machine.store = node.parts.store;
    node.firstBase = node.parts.store.base();
    this.start(node.machine);
  }

  #stop({ index, kind }: NonNullable<StorageScene["stop"]>): void {
    this.#stoppedId = this.chain.nodeIds[index];
    this.#reported.stops(index, kind, this.time.monotonicMs());
    this.checks.coverage.count(kind === "crash" ? "crashedValidators" : "frozenValidators");
    if (kind === "crash") this.machines[index]?.crash();
  }

  /** Clients pay through a near validator that does not stop. */
  #pay(): void {
    const { distant, stop } = this.#scene;
    const entry = this.machines.find(
      (_, index) => !distant.includes(index) && index !== stop?.index,
    );
    const wallet = this.counts.transactions++ % WALLETS;
    const tx = paymentAfter(this.chain, wallet, this.#last[wallet]);
    if (entry?.submit(tx) === true) this.#last[wallet] = tx;
  }

  #read(): void {
    const nowMs = this.time.monotonicMs();
    for (const [observer, { machine, parts }] of this.#nodes.entries()) {
      const head = machine.node?.chain.head;
      if (head === undefined || observer >= this.chain.founders) continue;
      const status = parts.status();
      const isSafeToStop = safeToStop(status, this.time.nowMs()).ok;
      this.#reported.reads({ observer, head, status, isSafeToStop, nowMs });
    }
    this.#end = this.#endAt(nowMs);
    const { fromMs, toMs } = this.#scene.load;
    const pace = nowMs >= fromMs && nowMs < toMs ? "busy" : "idle";
    this.time.startTimer(READ_EVERY_MS[pace], () => this.#read());
  }

  #endAt(nowMs: number): End | undefined {
    const { load, stop } = this.#scene;
    const quietFromMs = load.toMs + (stop === undefined ? 0 : COUNTS_FOR_MS[stop.kind]) + 1_000;
    if (nowMs < quietFromMs) return undefined;
    for (const [index, node] of this.#nodes.entries()) {
      const lack = index === stop?.index ? undefined : lackOf(node, EPOCH_MS + quietFromMs);
      if (lack === undefined) continue;
      const reason = `node ${index} lacks ${lack}, at ${this.heightsText}`;
      return nowMs > load.toMs + SETTLE_MS ? { outcome: "stuck", reason } : undefined;
    }
    return OK;
  }
}

/** What a node still needs, if it must have all blocks up to one of this time. */
function lackOf(
  { machine, parts: { store } }: StorageNode,
  timestampMs: number,
): string | undefined {
  if ((store.head()?.timestampMs ?? 0) < timestampMs) return `block ${machine.height + 1}`;
  if (store.holes().size > 0) return "a block that its disk has lost";
  return store.snapshots.oldestHeight === undefined ? "a snapshot to offer" : undefined;
}
