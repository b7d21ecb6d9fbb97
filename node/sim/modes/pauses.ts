// A run by seed that measures pauses: a loaded chain with real block times and constant link delays, on which up to f
// validators go down, freeze or become late. One proposal is late too. No validator is Byzantine and no outage occurs,
// so each height must keep to the formula with the timeouts that follow from the link delay (checks/height-bound.ts).

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import { leadersOf } from "@timecoin/protocol/ledger/validator-state";
import type { CertifiedBlock, Height, Transaction } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { RunReport } from "../command/run-report.ts";
import { chainOf, paymentAfter } from "../world/chain.ts";
import type { Machine } from "../world/machine.ts";
import { newRng, type Rng, shuffled } from "../world/rng.ts";
import { CheckedRun, type End, OK, type SeedOptions } from "./checked-run.ts";
import { NODE_CONFIG } from "./node-config.ts";

/** down: the process ends and its links close. frozen: its links stay open and carry nothing. late: they are slow. */
const PAUSE_FAULTS = ["down", "frozen", "late"] as const;
type PauseFault = (typeof PAUSE_FAULTS)[number];

/** The faults begin after this block. The third proposal after it is late. */
const WARM_UP = 3;
const LATE_HEIGHT = WARM_UP + 3;
const LATE_PROPOSAL_MS = 1_000;
/** Clients pay this long before a height begins. */
const PAY_AHEAD_MS = 100;
const MAX_AWAITED_DELAY_MS = 125;
const PRODUCTION = {
  maxBlockBytes: 1024 * 1024,
  maxBlockTxs: 5_000,
  precisionMs: 500,
  messageDelayMs: 5_000,
  rewardSlotMs: 600_000,
};

export interface PauseScene {
  readonly delayMs: number;
  readonly intervalMs: number;
  /** Payments for each block. */
  readonly payments: number;
  /** One entry for each faulty validator. */
  readonly faults: readonly PauseFault[];
  /** Where the faulty validators are in the leader order: anywhere, the next to lead, or the last. */
  readonly placement: "drawn" | "next" | "last";
  /** The delay of a late validator's links. */
  readonly lateMs: number;
  /** How many correct validators get one proposal LATE_PROPOSAL_MS late. */
  readonly lateReceivers: number;
  /** Whether the nodes have the settings for two shared cores. Their work takes no time in either case. */
  readonly sharesCores: boolean;
}

export interface PausesOptions extends SeedOptions {
  readonly nodes: number;
  /** The heights after the faults begin. */
  readonly heights: number;
  /** Replaces parts of the drawn scene. */
  readonly scene?: Partial<PauseScene> | undefined;
}

function drawScene(nodes: number, rng: Rng): PauseScene {
  const most = faultyPower(nodes);
  const length = rng.pick([most, most, rng.int(most + 1)]);
  const kinds = rng.pick([PAUSE_FAULTS, ...PAUSE_FAULTS.map((kind) => [kind])]);
  return {
    delayMs: rng.pick([2, 2, 25, 100]),
    intervalMs: rng.pick([50, 2_000]),
    // Every node executes every payment, so large sets get fewer.
    payments: rng.pick([20, 20, Math.max(20, Math.ceil(600 / nodes))]),
    faults: Array.from({ length }, () => rng.pick(kinds)),
    placement: rng.pick(["drawn", "drawn", "next", "last"]),
    lateMs: rng.pick([150, 250, 1_000, 3_000]),
    // Just enough that the leader gets no polka, or any number.
    lateReceivers: rng.pick([most + 1 - length, rng.int(nodes - length)]),
    sharesCores: rng.chance(0.25),
  };
}

/** f validators are down, and one proposal reaches one more validator 1 s late. */
const oneLateProposal = (nodes: number): PauseScene => ({
  delayMs: 2,
  intervalMs: 2_000,
  payments: 20,
  faults: Array.from({ length: faultyPower(nodes) }, () => "down"),
  placement: "last",
  lateMs: 1_000,
  lateReceivers: 1,
  sharesCores: false,
});

/** Seed 0 is the scene `oneLateProposal`. */
export function simulatePauses(options: PausesOptions): RunReport {
  const { seed, nodes } = options;
  const scene = seed === 0 ? oneLateProposal(nodes) : drawScene(nodes, newRng(seed, "pauses"));
  return new PausesRun(options, { ...scene, ...options.scene }).run();
}

class PausesRun extends CheckedRun {
  readonly #scene: PauseScene;
  readonly #rng: Rng;
  readonly #target: Height;
  /** By node id. */
  readonly #faults = new Map<string, PauseFault>();
  /** By wallet: its last admitted payment. */
  readonly #last: (Transaction | undefined)[] = [];
  #correct: readonly Machine[] = this.machines;
  #height: Height = 0;
  /** When the first validator began the newest height. */
  #began = { height: 0, atMs: 0 };
  /** The links that hold the late proposal, and every frame behind it. */
  #held: { from: string; to: ReadonlySet<string>; untilMs: number } | undefined;

  constructor({ seed, trace, nodes, heights }: PausesOptions, scene: PauseScene) {
    const { intervalMs, payments } = scene;
    const parameters = { ...PRODUCTION, minBlockMs: intervalMs, emptyBlockIntervalMs: intervalMs };
    const chain = chainOf(nodes, { wallets: payments, parameters });
    super({ seed, trace, chain, culprits: new Set(), judges: "blocks" });
    this.#scene = scene;
    this.#rng = newRng(seed, "pauses run");
    this.#target = WARM_UP + heights;
    const validatorsPerCore = scene.sharesCores ? undefined : 1;
    const config = { ...NODE_CONFIG, consensus: { ...NODE_CONFIG.consensus, validatorsPerCore } };
    for (const index of chain.set.keys()) this.addMachine(index, { config });
    const correct = () => this.#correct;
    // On shared cores, a large set begins with longer timeouts.
    const isSteady = !scene.sharesCores;
    this.timeHeights({ config, correct, delayMs: () => this.#longestDelayMs(), isSteady });
  }

  /** Nodes wait a little for the vote of a late validator, once their pings show its delay. */
  #longestDelayMs(): number {
    const links = this.#correct.flatMap(({ node }) => node?.driver.peers.validators() ?? []);
    const late = links.filter(({ peer }) => this.#faults.get(peer.id) === "late");
    const lateMs = Math.max(0, ...late.map(({ rttMs = 0 }) => rttMs / 2));
    return Math.max(this.#scene.delayMs, Math.min(lateMs, MAX_AWAITED_DELAY_MS));
  }

  run(): RunReport {
    for (const machine of this.machines) this.start(machine);
    const { faults, ...rest } = this.#scene;
    const counts = PAUSE_FAULTS.map((kind) => `${faults.filter((f) => f === kind).length} ${kind}`);
    return this.report(this.play(), `none; ${counts.join(", ")}; ${JSON.stringify(rest)}`);
  }

  protected end(): End | undefined {
    return this.#height >= this.#target ? OK : undefined;
  }

  protected delayMs(from: string, to: string): number | undefined {
    const { delayMs, lateMs } = this.#scene;
    const faults = [this.#faults.get(from), this.#faults.get(to)];
    if (faults.includes("frozen")) return undefined;
    if (faults.includes("late")) return lateMs;
    const held = this.#held;
    const isHeld = held?.from === from && held.to.has(to);
    return isHeld ? Math.max(delayMs, held.untilMs - this.time.monotonicMs()) : delayMs;
  }

  override logged(machine: Machine, message: string, fields: object): void {
    super.logged(machine, message, fields);
    if (message === "newRound" && machine.height >= this.#began.height)
      this.#began = { height: machine.height + 1, atMs: this.time.monotonicMs() };
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    if (head.height <= this.#height || this.#faults.has(machine.id)) return;
    this.#height = head.height;
    this.counts.transactions += certified.block.transactions.length;
    // Outside the commit callback, as an outside event would be.
    if (head.height === WARM_UP) this.time.startTimer(0, () => this.#beginFaults(head));
    const beginsInMs = this.#began.atMs + this.#scene.intervalMs - this.time.monotonicMs();
    const payInMs = Math.max(0, beginsInMs - PAY_AHEAD_MS);
    if (head.height >= WARM_UP) this.time.startTimer(payInMs, () => this.#prepareHeight(head));
  }

  #prepareHeight(parent: ChainHead): void {
    const leaders = this.#leadersAfter(parent);
    const round = leaders.findIndex((id) => !this.#faults.has(id));
    const nowMs = this.time.monotonicMs();
    if (parent.height + 1 === LATE_HEIGHT) {
      const from = leaders[round] ?? "";
      const others = this.#correct.map(({ id }) => id).filter((id) => id !== from);
      const to = new Set(shuffled(others, this.#rng).slice(0, this.#scene.lateReceivers));
      this.#held = { from, to, untilMs: nowMs + PAY_AHEAD_MS + LATE_PROPOSAL_MS };
    }
    if (nowMs < (this.#held?.untilMs ?? 0)) this.heightTimes?.spoils(round);
    this.#pay();
  }

  /** The node ids of the next height's leaders, by round. */
  #leadersAfter({ height, validatorState }: ChainHead): readonly string[] {
    const ids = leadersOf(validatorState, height + 1).map((index) => this.chain.nodeIds[index]);
    return ids.map((_, round) => ids[(height + 1 + round) % ids.length] ?? "");
  }

  #beginFaults(head: ChainHead): void {
    const { faults, placement } = this.#scene;
    const next = this.#leadersAfter(head);
    const ids = { next, last: next.toReversed(), drawn: shuffled(next, this.#rng) }[placement];
    for (const [i, fault] of faults.entries()) this.#faults.set(ids[i] ?? "", fault);
    this.#correct = this.machines.filter(({ id }) => !this.#faults.has(id));
    for (const machine of this.machines)
      if (this.#faults.get(machine.id) === "down") machine.crash();
  }

  /** Each wallet pays once more, always through the same correct validator. */
  #pay(): void {
    for (let wallet = 0; wallet < this.#scene.payments; wallet++) {
      const tx = paymentAfter(this.chain, wallet, this.#last[wallet]);
      if (this.#correct[wallet % this.#correct.length]?.submit(tx) === true)
        this.#last[wallet] = tx;
    }
  }
}
