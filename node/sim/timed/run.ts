// One run of a table: a timed run of the simulator, with no fault but its adversary, until every honest node has
// decided the requested heights. This module writes its plan and measures view changes, the duration of each height,
// and each node's CPU time and traffic after the warm-up. The same options give the same report.

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { leadersOf } from "@timecoin/protocol/ledger/validator-state";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { HeightContext } from "../../src/consensus/api.ts";
import { assertOk } from "../command/run-report.ts";
import type { Culprit } from "../faults/plan.ts";
import { Simulation } from "../modes/simulation.ts";
import type { Machine } from "../world/machine.ts";
import { newRng, shuffled } from "../world/rng.ts";
import { type DevnetOptions, devnetChain, devnetRun } from "./devnet.ts";
import { SPENT_ON, type SpentOn } from "./processor.ts";
import type { Processors } from "./timed-processes.ts";
import { type ViewChange, ViewChangeClock } from "./view-change-clock.ts";

/** The kind of culprit behind each adversary. It controls f validators, the most that the protocol tolerates. */
const KINDS = { silent: "silent", equivocating: "colluder", withholding: "truncator" } as const;
export type Adversary = keyof typeof KINDS;

/** The positions of the f culprits in the leader order: drawn by the seed, or consecutive. */
export type AdversaryPlace = "drawn" | "row";

export interface RunOptions extends DevnetOptions, Processors {
  readonly seed: number;
  /** Heights that are measured. */
  readonly heights: number;
  /** Heights before those, in which links are measured and nobody equivocates. */
  readonly warmUpHeights: number;
  /** None by default. */
  readonly adversary?: Adversary | undefined;
  readonly placement?: AdversaryPlace;
}

export interface HeightTiming {
  /** Round of the commit certificate of the first honest node that decided. */
  readonly decidedRound: number;
  /** Highest round that an honest node entered. */
  readonly lastRound: number;
  /** The time from the first honest start of the height to the last honest write of its block. */
  readonly tookMs: number;
  readonly transactions: number;
}

export interface LedViewChange extends ViewChange {
  /** The leader of the failed round is one of the adversary's. */
  readonly ledByCulprit: boolean;
}

/** The totals between the end of the warm-up and the last height. */
export interface Stretch {
  readonly heights: number;
  readonly elapsedMs: number;
  /** The sum over all nodes. */
  readonly cpuMs: Readonly<Record<SpentOn, number>>;
  readonly busiestCpuMs: number;
  readonly sentBytes: number;
  readonly mostSentBytes: number;
}

export interface TimedReport {
  readonly heights: readonly HeightTiming[];
  readonly viewChanges: readonly LedViewChange[];
  readonly stretch: Stretch;
}

/** @throws Error if a check fails or the nodes stop deciding, because such a run gives no valid figure. */
export const runTimed = (options: RunOptions): TimedReport => new TimedRun(options).measure();

function culpritsOf(options: RunOptions): readonly Culprit[] {
  const { seed, nodes, adversary, placement, warmUpHeights } = options;
  if (adversary === undefined) return [];
  const order = leadersOf(devnetChain(options).state.head.validatorState, 1);
  return (placement === "row" ? order : shuffled(order, newRng(seed)))
    .slice(0, faultyPower(nodes))
    .map((index) => ({ index, kind: KINDS[adversary], afterHeight: warmUpHeights }));
}

class TimedRun extends Simulation {
  readonly #warmUpHeights: number;
  readonly #clock: ViewChangeClock;
  readonly #honestIds = new Set(this.honest.map(({ id }) => id));
  /** The context of each height. */
  readonly #contexts: (HeightContext | undefined)[] = [];
  /** The timing of each height, in ascending order. */
  readonly #timings = new Map<number, Omit<HeightTiming, "lastRound">>();
  #lastHeight: number;
  /** Honest nodes that have the last height. */
  #done = 0;
  #begin: Snapshot | undefined;

  constructor(options: RunOptions) {
    const { seed, nodes, costs, cores, warmUpHeights } = options;
    const heights = warmUpHeights + options.heights;
    const devnet = devnetRun(options, { culprits: culpritsOf(options) });
    super({
      ...devnet,
      seed,
      heights,
      mode: "timed",
      processors: { costs, cores },
      judges: "blocks",
    });
    this.#warmUpHeights = warmUpHeights;
    this.#lastHeight = heights;
    this.#clock = new ViewChangeClock(nodes);
  }

  measure(): TimedReport {
    assertOk(this.run());
    const isMeasured = (height: number) =>
      height > this.#warmUpHeights && height <= this.#lastHeight;
    return {
      heights: [...this.#timings]
        .filter(([height]) => isMeasured(height))
        .map(([height, timing]) => ({ ...timing, lastRound: this.#clock.lastRound(height) })),
      viewChanges: this.#clock
        .viewChanges()
        .filter(({ height }) => isMeasured(height))
        .map((change) => ({ ...change, ledByCulprit: this.#isLedByCulprit(change) })),
      stretch: this.#stretch(),
    };
  }

  protected override isDone(): boolean {
    return this.#done === this.honest.length;
  }

  protected override delayMs(from: string, to: string, frame?: Uint8Array): number | undefined {
    const delayMs = super.delayMs(from, to, frame);
    const isFromCulprit = !this.#honestIds.has(from) && this.#honestIds.has(to);
    if (isFromCulprit && frame !== undefined && delayMs !== undefined)
      this.#clock.progress.sent(from, this.reader.read(frame), this.time.monotonicMs() + delayMs);
    return delayMs;
  }

  /** Records each round that an honest node enters. */
  override logged(machine: Machine, message: string, fields: object): void {
    super.logged(machine, message, fields);
    if (message !== "newRound" || !this.checks.isHonest(machine)) return;
    const { height, round } = fields as { readonly height: number; readonly round: number };
    if (round === 0) this.#contexts[height] ??= machine.node?.chain.nextContext();
    this.#clock.entered(machine.options.index, height, round, this.#nowMs(machine));
  }

  override committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    super.committed(machine, certified, head);
    if (!this.checks.isHonest(machine)) return;
    const { height, round } = certified.certificate;
    const { transactions, evidence } = certified.block;
    this.#timings.set(height, {
      decidedRound: this.#timings.get(height)?.decidedRound ?? round,
      tookMs: this.#nowMs(machine) - this.#clock.startedMs(height),
      transactions: transactions.length,
    });
    if (height === this.#warmUpHeights) this.#begin ??= this.#snapshot();
    // The adversary is convicted, and leaves the set two heights later.
    if (evidence.length > 0) this.#lastHeight = Math.min(this.#lastHeight, height + 1);
    if (height === this.#lastHeight) this.#done++;
  }

  #nowMs({ id }: Machine): number {
    return this.time.monotonicMs() + (this.timed?.aheadMs(id) ?? 0);
  }

  #isLedByCulprit({ height, round }: ViewChange): boolean {
    const context = this.#contexts[height];
    const key = context?.validators[leaderOf(context, round)]?.publicKey;
    const leader = this.machines[this.chain.set.findIndex(({ publicKey }) => publicKey === key)];
    return leader !== undefined && !this.checks.isHonest(leader);
  }

  #snapshot(): Snapshot {
    return {
      atMs: this.time.monotonicMs(),
      cpuMs: this.machines.map((machine) => ({ ...this.timed?.threadOf(machine)?.totalMs })),
      sentBytes: [...this.links.sentBytes],
    };
  }

  #stretch(): Stretch {
    const end = this.#snapshot();
    const begin = this.#begin ?? end;
    const spent = end.cpuMs.map((total, i) =>
      SPENT_ON.map((on) => (total[on] ?? 0) - (begin.cpuMs[i]?.[on] ?? 0)),
    );
    const sent = end.sentBytes.map((bytes, i) => bytes - (begin.sentBytes[i] ?? 0));
    const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
    return {
      heights: this.#lastHeight - this.#warmUpHeights,
      elapsedMs: end.atMs - begin.atMs,
      cpuMs: Object.fromEntries(
        SPENT_ON.map((on, kind) => [on, sum(spent.map((of) => of[kind] ?? 0))]),
      ) as Record<SpentOn, number>,
      busiestCpuMs: Math.max(...spent.map(sum)),
      sentBytes: sum(sent),
      mostSentBytes: Math.max(...sent),
    };
  }
}

interface Snapshot {
  readonly atMs: number;
  /** By node. */
  readonly cpuMs: readonly Partial<Record<SpentOn, number>>[];
  readonly sentBytes: readonly number[];
}
