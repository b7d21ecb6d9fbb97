// What all runs share: the virtual clock, the network, machines that report to the checks, and the loop that advances
// the clock. Each kind of run defines how long a frame takes, what happens to its machines and when it ends.

import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import type { ForkFound } from "@timecoin/protocol/types/fork";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { SignRequest } from "../../src/ports.ts";
import { MemoryHub } from "../../test/memory/memory-hub.ts";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { Checks } from "../checks/checks.ts";
import type { ChecksOptions } from "../checks/decisions.ts";
import { isUnfair } from "../checks/fairness.ts";
import { HeightTimes, type NetworkFacts } from "../checks/height-times.ts";
import type { RunReport } from "../command/run-report.ts";
import { traced } from "../command/trace.ts";
import type { SignerPlan } from "../faults/plan.ts";
import { type Chain, keyOf } from "../world/chain.ts";
import { FrameReader } from "../world/frame-reader.ts";
import {
  type Losses,
  Machine,
  type MachineEvents,
  type MachineOptions,
  type SignStage,
} from "../world/machine.ts";
import { EPOCH_MS } from "../world/machine-clock.ts";
import { newRng } from "../world/rng.ts";
import { SignerMachine } from "../world/signer-machine.ts";
import { NODE_CONFIG, newDisksFor } from "./node-config.ts";

export interface SeedOptions {
  readonly seed: number;
  /** Receives one line for everything that a node reads, logs and signs. */
  readonly trace?: ((line: string) => void) | undefined;
}

export interface CheckedRunOptions extends SeedOptions, ChecksOptions {
  /**
   * Which checks run; "all" by default. A measuring run saves time with fewer: "blocks" checks only decided blocks, and
   * "nothing" not even those. A fork, a refused signature and an unplanned exit fail a run in any case.
   */
  readonly judges?: "all" | "blocks" | "nothing" | undefined;
  readonly isUnordered?: boolean;
}

export type End = Pick<RunReport, "outcome" | "reason">;
export const OK: End = { outcome: "ok", reason: "" };

export abstract class CheckedRun implements MachineEvents {
  protected readonly chain: Chain;
  protected readonly time = new VirtualClock(EPOCH_MS);
  protected readonly reader = new FrameReader();
  protected readonly hub: MemoryHub;
  protected readonly checks: Checks;
  /** The validators by index, followed by the second processes of twins. */
  protected readonly machines: Machine[] = [];
  protected readonly honest: Machine[] = [];
  protected readonly counts = { events: 0, transactions: 0, deaths: 0 };
  protected heightTimes: HeightTimes | undefined;
  readonly #options: CheckedRunOptions;
  readonly #events: MachineEvents;
  /** The checks, if all of them are wanted. */
  readonly #all: Checks | undefined;
  /** Undefined in a run that does not check received messages. */
  readonly received: MachineEvents["received"];

  constructor(options: CheckedRunOptions) {
    const { chain, trace, judges = "all", isUnordered = false } = options;
    this.#options = options;
    this.chain = chain;
    this.checks = new Checks(options);
    this.#all = judges === "all" ? this.checks : undefined;
    this.received = this.#all?.receives.bind(this.#all);
    this.#events = trace === undefined ? this : traced(this, trace, () => this.time.monotonicMs());
    this.hub = new MemoryHub({
      scheduler: this.time,
      reorder: isUnordered,
      delayMs: (from, to, frame) => this.delayMs(from, to, frame),
    });
  }

  /** The one-way delay of a frame, or of a dial if there is no frame. Undefined means lost. */
  protected abstract delayMs(from: string, to: string, frame?: Uint8Array): number | undefined;

  /** Called before each event. Returns how the run has ended, or undefined if it continues. */
  protected abstract end(isDrained: boolean): End | undefined;

  /** Makes the run stuck if a height takes longer than the formula allows. */
  protected timeHeights(facts: NetworkFacts): void {
    const { chain, culprits, history } = this.#options;
    const head = history?.at(-1)?.head ?? chain.state.head;
    const { decisions } = this.checks;
    const nowMs = () => this.time.monotonicMs();
    this.heightTimes = new HeightTimes({ ...facts, chain, head, culprits, decisions, nowMs });
  }

  /** Runs the clock until a check fails, the run ends or no event is left. */
  protected play(): End {
    const { violations } = this.checks;
    for (let isDrained = false; violations.length === 0; this.counts.events++) {
      const overdue = this.heightTimes?.failure;
      if (overdue !== undefined)
        return { outcome: "stuck", reason: `${overdue}, at ${this.heightsText}` };
      const end = this.end(isDrained);
      if (end !== undefined) return end;
      if (isDrained) return { outcome: "stuck", reason: "the event queue drained" };
      isDrained = !this.time.next();
    }
    const reason = violations.find((one) => !isUnfair(one)) ?? violations[0] ?? "";
    return { outcome: isUnfair(reason) ? "unfair" : "unsafe", reason };
  }

  protected addMachine(index: number, own: Partial<MachineOptions> = {}): void {
    const machine = this.newMachine(index, own);
    this.machines.push(machine);
    if (this.checks.isHonest(machine)) this.honest.push(machine);
  }

  /** A machine with fast disks and the usual configuration, unless `own` overrides them. */
  protected newMachine(index: number, own: Partial<MachineOptions>): Machine {
    const { chain, time, hub, reader } = this;
    const { history = [] } = this.#options;
    const world = { chain, time, hub, reader, history, events: this.#events };
    const usual = { newDisks: newDisksFor("fast"), config: NODE_CONFIG };
    return new Machine({ ...world, ...usual, index, ...own });
  }

  /** Starts the signer of a validator, if it has one, and schedules the moves of its key. */
  protected startSigner(
    index: number,
    plans: readonly SignerPlan[],
    healAtMs: number,
  ): SignerMachine | undefined {
    const plan = plans.find(({ machine }) => machine === index);
    if (plan === undefined) return undefined;
    const { chain, time, checks } = this;
    const { coverage } = checks;
    for (const atMs of plan.movesAtMs ?? [])
      time.startTimer(atMs, () => {
        coverage.count("movedKeys");
        this.machines[index]?.moveKey();
      });
    const next = chain.spareKeys.slice(index, index + 1);
    const keys = plan.hasOnlyNextKey === true ? next : [keyOf(chain, index), ...next];
    const rng = newRng(this.#options.seed, `signer ${index}`);
    const onTheft = (request: SignRequest) => checks.stolen(index, request);
    return new SignerMachine({ plan, keys, healAtMs, time, rng, coverage, onTheft });
  }

  protected start(machine: Machine, dieAt?: number): void {
    if (machine.isUp) return;
    this.#all?.resumes(machine);
    machine.start(dieAt);
    this.heightTimes?.restarts(machine);
  }

  /** Each machine's height, for the report of a stuck run. */
  protected get heightsText(): string {
    return this.machines.map(({ height }) => height).join();
  }

  protected report(end: End, byzantine: string): RunReport {
    const { seed, history = [] } = this.#options;
    const { maxRound, convicted, counts: coverage } = this.checks;
    const virtualMs = Math.round(this.time.monotonicMs());
    const heights = Math.max(0, ...this.honest.map(({ height }) => height - history.length));
    const met = { ...this.counts, maxRound, convicted, coverage };
    const heightTimes = this.heightTimes?.times ?? [];
    return { seed, ...end, virtualMs, heights, heightTimes, byzantine, ...met };
  }

  signed(machine: Machine, request: SignRequest, stage?: SignStage): void {
    this.#all?.signs(machine, request, stage);
  }

  refused(machine: Machine, reason: string): void {
    this.checks.refuses(machine, reason);
  }

  committed(machine: Machine, certified: CertifiedBlock, head: ChainHead): void {
    this.#all?.commits(machine, certified, head);
    this.heightTimes?.commits(machine, head);
    if (this.#options.judges !== "blocks" || !this.checks.isHonest(machine)) return;
    const subject = `validator ${machine.options.index} at height ${head.height}`;
    this.checks.decisions.decides(subject, certified, head);
  }

  banned(machine: Machine, peerId: string, reason: string): void {
    this.#all?.bans(machine, peerId, reason);
  }

  sent(machine: Machine, frame: Uint8Array): void {
    this.#all?.sends(machine, frame);
    this.heightTimes?.sends(machine, frame);
  }

  unlinked(machine: Machine): void {
    this.checks.payments.unlinked(machine);
  }

  logged(machine: Machine, message: string, fields: object): void {
    this.#all?.logs(machine, message, fields);
    if (message !== "newRound") return;
    const { height, round } = fields as { readonly height: number; readonly round: number };
    this.heightTimes?.enters(machine, height, round);
  }

  forked(machine: Machine, found: ForkFound): void {
    this.checks.forks(machine, found);
  }

  stopped(machine: Machine, error: unknown): void {
    this.heightTimes?.restarts(machine);
    if (error !== undefined) this.checks.fails(machine, error, false);
  }

  losses(): Losses {
    return { disk: "everything", batch: "lost" };
  }
}
