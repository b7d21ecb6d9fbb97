// One run of four nodes whose only fault is the planned crash, of one node or of all at once. The script makes the log
// long: it has payments, and two heights whose first round fails.

import { decodeFrame } from "@timecoin/protocol/codec/frames";
import type { Height } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { SignRequest } from "../../src/ports.ts";
import { chainOf, payment } from "../world/chain.ts";
import type { Losses, Machine } from "../world/machine.ts";
import type { PointKind } from "../world/process-gate.ts";
import { CheckedRun, type End, OK } from "./checked-run.ts";
import { newDisksFor } from "./node-config.ts";

export const CRASH_NODES = 4;
/** The crash happens before this height. */
export const CRASH_HEIGHTS = 8;
/** Heights whose proposal of round 0 is dropped. */
const FAILING_HEIGHTS: ReadonlySet<Height> = new Set([3, 6]);
const PROPOSAL_BYTE = 0x10;
const DELAY_MS = 2;
const BOUND_MS = 60_000;
const HEIGHTS_AFTER_DEATH = 2;

export interface PlannedDeath {
  readonly node: number;
  readonly point: number;
  readonly losses: Losses;
  readonly downMs: number;
  /** All nodes lose power in that moment. */
  readonly all: boolean;
  /** The next process dies too, at this point of its start. */
  readonly again: number | undefined;
  /** A planted bug: log and sign state are gone afterwards. */
  readonly forgetful: boolean;
  /** A planted bug: no disk makes anything durable. */
  readonly lyingDisks: boolean;
}

export interface CrashOutcome {
  /** Undefined: it recovered, rejoined, and all agree. */
  readonly failure: string | undefined;
  readonly doubleSigns: number;
  /** The points of each node, if no death was planned. */
  readonly traces: readonly (readonly PointKind[])[];
}

/** Plays the script, with the planned crash if any, until all nodes are past it and the victim signs again. */
export const playCrash = (node: number, death?: PlannedDeath): CrashOutcome =>
  new CrashScenario(node, death).run();

class CrashScenario extends CheckedRun {
  readonly #victim: Machine;
  readonly #death: PlannedDeath | undefined;
  #target = CRASH_HEIGHTS;
  #deaths = 0;
  /** The victim has signed since its last start after the death. */
  #signedAgain = false;
  /** This run does not check received messages, sent frames or log lines. */
  override received = undefined;
  override sent = (): void => undefined;
  override logged = (): void => undefined;

  constructor(node: number, death: PlannedDeath | undefined) {
    super({ seed: 0, chain: chainOf(CRASH_NODES), culprits: new Set() });
    this.#death = death;
    for (const index of this.chain.set.keys())
      this.addMachine(index, { newDisks: newDisksFor("whole") });
    const victim = this.machines[node];
    invariant(victim !== undefined, `there is a node ${node}`);
    this.#victim = victim;
  }

  run(): CrashOutcome {
    for (const machine of this.machines) {
      if (this.#death === undefined) machine.trace = [];
      machine.disks.lies = this.#death?.lyingDisks === true;
      machine.start(machine === this.#victim ? this.#death?.point : undefined);
    }
    for (const [from, atMs] of [20, 90, 160].entries()) {
      this.time.startTimer(atMs, () => {
        const { node } = this.machines[from] ?? {};
        node?.driver.submit(payment(this.chain, { from, to: from + 4, outputs: 1 }));
      });
    }
    const { outcome, reason } = this.play();
    const failure = outcome === "ok" ? undefined : reason;
    const doubleSigns = this.checks.violations.filter((what) => what.startsWith("double sign"));
    const traces = this.machines.map(({ trace }) => trace ?? []);
    return { failure, doubleSigns: doubleSigns.length, traces };
  }

  override signed(machine: Machine, request: SignRequest): void {
    if (machine === this.#victim && this.#deaths > 0) this.#signedAgain = true;
    super.signed(machine, request);
  }

  override losses(): Losses {
    return this.#death?.losses ?? super.losses();
  }

  override stopped(machine: Machine, error: unknown): void {
    if (error !== undefined) return super.stopped(machine, error);
    const again = machine === this.#victim && this.#deaths++ === 0 ? this.#death?.again : undefined;
    const downMs = (this.#death?.downMs ?? 0) + machine.options.index;
    this.time.startTimer(downMs, () => {
      this.#signedAgain = false;
      if (this.#death?.forgetful === true) machine.disks.renew();
      this.start(machine, again);
    });
    if (machine !== this.#victim || this.#deaths > 1 || this.#death?.all !== true) return;
    for (const other of this.machines) if (other !== machine) other.crash();
  }

  protected delayMs(_from: string, _to: string, frame?: Uint8Array): number | undefined {
    return isLost(frame) ? undefined : DELAY_MS;
  }

  protected end(): End | undefined {
    if (this.time.monotonicMs() > BOUND_MS) {
      const victim = `the victim ${this.#signedAgain ? "signs" : "has not signed"}`;
      const reason = `not at height ${this.#target}, but at ${this.heightsText}; ${victim}`;
      return { outcome: "stuck", reason };
    }
    const heights = this.machines.map(({ height }) => height);
    if (this.#deaths > 0 && this.#target === CRASH_HEIGHTS) {
      this.#target = Math.max(CRASH_HEIGHTS, Math.max(...heights) + HEIGHTS_AFTER_DEATH);
    }
    const isBack = this.#death === undefined || this.#signedAgain;
    return isBack && heights.every((height) => height >= this.#target) ? OK : undefined;
  }
}

function isLost(frame: Uint8Array | undefined): boolean {
  if (frame?.[0] !== PROPOSAL_BYTE) return false;
  const message = decodeFrame(frame);
  if (message.type !== "proposal") return false;
  const { height, round } = message.proposal.proposal;
  return round === 0 && FAILING_HEIGHTS.has(height);
}
