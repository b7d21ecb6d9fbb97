// A long run by seed with the block times of a real chain, uneven links that all work, and f Byzantine validators that
// leave no evidence (fair-scene.ts). Beside the usual checks it judges pay and membership (checks/fairness.ts), and pace:
// slow leaders may cost at most MAX_SLOWDOWN times what the same run takes if they are dead.

import type { CertifiedBlock, Height, Transaction } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { Fairness, PAY_BLOCKS } from "../checks/fairness.ts";
import type { RunReport } from "../command/run-report.ts";
import { Insight } from "../faults/insight.ts";
import { chainOf, payment, paymentAfter } from "../world/chain.ts";
import type { Machine } from "../world/machine.ts";
import { newRng, type Rng } from "../world/rng.ts";
import type { SeedOptions } from "./checked-run.ts";
import { drawFairScene, type FairChoice, type FairScene, NEAR_MS } from "./fair-scene.ts";
import { NODE_CONFIG } from "./node-config.ts";
import { Simulation, type SimulationOptions } from "./simulation.ts";

/** Heights before the adversary begins. */
const WARM_UP = 8;
const MIN_HEIGHTS = 60;
const MAX_SLOWDOWN = 3;
/** The pace is stated for this many heights. A shorter run is allowed what slow leaders can take only once. */
const PACE_HEIGHTS = 300;
const ONCE_MS = 6_000;
/** The block times of a new chain. */
export const BLOCK_TIMES = {
  minBlockMs: 50,
  emptyBlockIntervalMs: 1_000,
  precisionMs: 500,
  rewardSlotMs: 600_000,
  messageDelayMs: 5_000,
};
const FULL_BLOCK_TXS = 3;
const OFFER_MS = { busy: 40, full: 15 } as const;
/** Wallets of the clients, and for the large payments of stallers. The last one pays for an approval. */
const CLIENT_WALLETS = 32;
const WALLETS = 64;
/** This many payments with this many outputs each make a large block for four validators. */
const LARGE_PAYMENTS = 3;
const LARGE_OUTPUTS = 500;
const HEIGHTS_PER_LARGE_BLOCK = 30;

export interface FairOptions extends SeedOptions {
  readonly nodes?: number | undefined;
  /** The judged heights; at least MIN_HEIGHTS. */
  readonly heights?: number | undefined;
  /** At least one honest validator has a moderately slow signer. */
  readonly signers?: boolean | undefined;
  readonly choice?: FairChoice | undefined;
}

export interface FairReport extends RunReport {
  /** The worst honest validator's pay, as a share of the best one's. */
  readonly payShare: number;
  /** Virtual time of the judged heights. */
  readonly tookMs: number;
  /** The same time with dead culprits. Set only for the tactic "stall". */
  readonly deadMs?: number;
}

export function simulateFair(options: FairOptions): FairReport {
  const { seed, nodes = 4, signers } = options;
  const heights = Math.max(MIN_HEIGHTS, options.heights ?? 0);
  const scene = drawFairScene(seed, nodes, options.choice);
  const report = new FairRun({ ...options, nodes, heights, scene, areDead: false }).judge();
  if (report.outcome !== "ok" || scene.tactic !== "stall") return report;
  const dead = new FairRun({ seed, nodes, heights, scene, signers, areDead: true }).judge();
  if (dead.outcome !== "ok") return dead;
  const paced = { ...report, deadMs: dead.tookMs };
  const onceMs = ONCE_MS * Math.max(0, 1 - heights / PACE_HEIGHTS);
  if (report.tookMs <= MAX_SLOWDOWN * dead.tookMs + onceMs) return paced;
  const reason = `pace: ${heights} heights take ${report.tookMs} ms, and ${dead.tookMs} ms if the slow leaders are dead`;
  return { ...paced, outcome: "unfair", reason };
}

interface FairRunOptions extends FairOptions {
  readonly nodes: number;
  readonly heights: number;
  readonly scene: FairScene;
  /** The culprits are stopped instead of acting. */
  readonly areDead: boolean;
}

function settingOf({
  seed,
  trace,
  nodes,
  heights,
  scene,
  signers,
}: FairRunOptions): SimulationOptions & { insight: Insight } {
  const { farMs, jitterMs, culprits, rulesVersion, voteRelay, victim, announces } = scene;
  const limits = scene.load === "full" ? { maxBlockTxs: FULL_BLOCK_TXS } : {};
  const silence = { maxSilentBlocks: 40, minValidators: nodes - 1 };
  const parameters = { ...BLOCK_TIMES, ...limits, ...silence, rulesVersion };
  const delayMs = (from: number, to: number) =>
    NEAR_MS + jitterMs + (farMs[from * nodes + to] ?? 0);
  return {
    seed,
    trace,
    nodes,
    heights: WARM_UP + heights + PAY_BLOCKS,
    only: [],
    signers,
    change: { delayMs: NEAR_MS, jitterMs, slowWays: farMs, culprits, rulesVersion, healAtMs: 0 },
    chain: chainOf(nodes, { wallets: WALLETS, parameters }),
    config: { ...NODE_CONFIG, consensus: { ...NODE_CONFIG.consensus, voteRelay } },
    insight: new Insight({ fromHeight: WARM_UP, victim, announces, delayMs }),
  };
}

class FairRun extends Simulation {
  readonly #options: FairRunOptions;
  readonly #insight: Insight;
  readonly #rng: Rng;
  readonly #fairness: Fairness;
  readonly #culprits: readonly Machine[];
  /** By wallet: its last admitted payment. */
  readonly #last: (Transaction | undefined)[] = [];
  /** By height: when the first honest validator had its block. */
  readonly #decidedAtMs: number[] = [];
  #height: Height = 0;
  #offers = 0;
  #largeWallet = CLIENT_WALLETS;

  constructor(options: FairRunOptions) {
    const setting = settingOf(options);
    super(setting);
    const { chain, checks, honest } = this;
    this.#options = options;
    this.#insight = setting.insight;
    this.#rng = newRng(options.seed, "fair run");
    this.#culprits = this.machines.filter((machine) => !honest.includes(machine));
    this.#fairness = new Fairness({
      chain,
      honest: honest.map((machine) => machine.options.index),
      heights: [WARM_UP, WARM_UP + options.heights],
      votersAt: (height) => checks.decisions.votersAt(height),
      report: (what) => checks.report(what),
    });
  }

  judge(): FairReport {
    const { heights, scene } = this.#options;
    if (scene.load !== "idle") this.#offerEvery(OFFER_MS[scene.load]);
    const report = this.run();
    const [fromMs = 0, toMs = Infinity] = [WARM_UP, WARM_UP + heights].map(
      (at) => this.#decidedAtMs[at],
    );
    const byzantine = `${report.byzantine}; ${scene.tactic}, ${scene.layout}, ${scene.load}`;
    return {
      ...report,
      byzantine,
      payShare: this.#fairness.payShare,
      tookMs: Math.round(toMs - fromMs),
    };
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    this.#insight.commits(machine, certified);
    if (!this.checks.isHonest(machine) || head.height <= this.#height) return;
    this.#height = head.height;
    this.#decidedAtMs[head.height] = this.time.monotonicMs();
    this.#fairness.decided(certified.block, head);
    // Outside the commit callback, as an outside event would be.
    this.time.startTimer(0, () => this.#act(head.height));
  }

  override logged(machine: Machine, message: string, fields: object): void {
    super.logged(machine, message, fields);
    if (message !== "newRound") return;
    this.#insight.enters(machine, fields as { height: Height; round: number });
  }

  protected override start(machine: Machine): void {
    if (this.#height < WARM_UP || !this.#options.areDead) super.start(machine);
  }

  /** The adversary's actions after this block, other than its messages. */
  #act(height: Height): void {
    const { scene, areDead } = this.#options;
    if (height < WARM_UP) return;
    if (areDead) for (const machine of this.#culprits) machine.crash();
    else if (scene.announces && (height - WARM_UP) % HEIGHTS_PER_LARGE_BLOCK === 0)
      this.#fillBlock();
  }

  /** Gives one staller payments that make its next block large. It passes them on to nobody. */
  #fillBlock(): void {
    const machine = this.#rng.pick(this.#culprits);
    for (let i = 0; i < LARGE_PAYMENTS && this.#largeWallet < WALLETS - 1; i++) {
      const from = this.#largeWallet++;
      const tx = payment(this.chain, { from, to: from, outputs: LARGE_OUTPUTS });
      this.checks.payments.submitted(tx);
      machine.submit(tx);
    }
  }

  /** Each wallet pays through one honest validator, and keeps to its admission window. */
  #offerEvery(intervalMs: number): void {
    this.time.startTimer(intervalMs, () => {
      const wallet = this.#offers++ % CLIENT_WALLETS;
      const machine = this.honest[wallet % this.honest.length];
      if (this.#height > 0 && machine?.node?.driver.admission.isOpen() === true) {
        const tx = paymentAfter(this.chain, wallet, this.#last[wallet]);
        if (this.submit(machine, tx, true)) this.#last[wallet] = tx;
      }
      if (this.#height < WARM_UP + this.#options.heights + PAY_BLOCKS / 2)
        this.#offerEvery(intervalMs);
    });
  }
}
