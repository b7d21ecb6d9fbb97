// The second script of crash-points.ts: a fifth validator joins, and a founder changes its key. Another founder never
// starts, so the chain goes on only if the node that died comes back and signs. Log and sign state have their file
// formats. The points of a node are counted over all its processes. Same options, same run.

import { chainOf } from "../world/chain.ts";
import type { Losses, Machine } from "../world/machine.ts";
import type { CrashOutcome, PlannedDeath } from "./crash-scenario.ts";
import { joinSteps, rotateStep } from "./member-steps.ts";
import { MembersRun } from "./members-run.ts";

const FOUNDERS = 4;
const ROTATING = 0;
const SILENT = 3;
const RESTART_MS = 10;

/** Plays the script, with the death if one is planned. */
export const playMemberCrash = (death?: PlannedDeath): CrashOutcome =>
  new MemberCrash(death).outcome();

class MemberCrash extends MembersRun {
  readonly #death: PlannedDeath | undefined;
  #deaths = 0;

  constructor(death: PlannedDeath | undefined) {
    const chain = chainOf(FOUNDERS, { joiners: 1 });
    const steps = [...joinSteps(chain, FOUNDERS, "Bronze"), rotateStep(chain, ROTATING)];
    super({
      seed: 0,
      chain,
      steps,
      silent: SILENT,
      disks: "whole",
      delayMs: 2,
      deadlineMs: 60_000,
    });
    this.#death = death;
    for (const machine of this.machines) {
      machine.trace = [];
      machine.disks.lies = death?.lyingDisks === true;
    }
  }

  outcome(): CrashOutcome {
    const { outcome, reason } = this.run();
    const isMissed = this.#death !== undefined && this.#deaths === 0;
    const doubleSigns = this.checks.violations.filter((what) => what.startsWith("double sign"));
    return {
      failure: outcome !== "ok" ? reason : isMissed ? "the point was not reached" : undefined,
      doubleSigns: doubleSigns.length,
      traces: this.machines.map(({ trace }) => trace ?? []),
    };
  }

  protected downMs(): number {
    return RESTART_MS + (this.#deaths === 0 ? 0 : (this.#death?.downMs ?? 0));
  }

  protected override start(machine: Machine): void {
    const death = this.#death;
    if (death?.node !== machine.options.index) return super.start(machine);
    if (death.forgetful && this.#deaths > 0) machine.disks.renew();
    const points = [death.point - (machine.trace?.length ?? 0), death.again];
    super.start(machine, points[this.#deaths]);
  }

  override losses(): Losses {
    const hasDied = this.#deaths > 0 || this.machines.some(({ gate }) => gate.died);
    return hasDied && this.#death !== undefined ? this.#death.losses : super.losses();
  }

  override stopped(machine: Machine, error: unknown): void {
    const isFirst = machine.gate.died && this.#deaths++ === 0;
    super.stopped(machine, error);
    if (isFirst && this.#death?.all === true) for (const other of this.machines) other.crash();
  }
}
