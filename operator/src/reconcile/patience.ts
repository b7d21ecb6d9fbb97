/**
 * A member that comes back and a probe that is late hold up every rollout and every change of the validators for some
 * seconds. That something waits is told once it has done so for a minute without a step. What needs a person is told
 * at once. Bound: the networks that are served.
 */
import type { Verdict } from "../api/condition.ts";
import type { Reason } from "../api/conditions.ts";
import type { Decision } from "../plan/plan.ts";

const PATIENCE_MS = 60_000;

const PASSING: ReadonlySet<Reason> = new Set([
  "MemberCatchingUp",
  "ProbeUnanswered",
  "FinalityDegraded",
  "QuorumReserve",
  "RolloutOpen",
  "EvictionRefused",
  "ControllerBehind",
]);

const SOON: Verdict = { status: "False", reason: "None", message: "nothing waits for long" };

const PATIENT = ["DisruptionBlocked", "ScaleRefused"] as const;

export class Patience {
  readonly #waitingSinceMs = new Map<string, number>();

  /** The decision as it is told at `nowMs` (monotonic). */
  told(network: string, decision: Decision, nowMs: number): Decision {
    const told = PATIENT.map((type) => {
      const verdict = decision.verdicts[type];
      return [type, this.#isNews(`${type} ${network}`, verdict, nowMs) ? verdict : SOON];
    });
    return { ...decision, verdicts: { ...decision.verdicts, ...Object.fromEntries(told) } };
  }

  #isNews(key: string, { reason }: Verdict, nowMs: number): boolean {
    if (!PASSING.has(reason)) {
      this.#waitingSinceMs.delete(key);
      return true;
    }
    const sinceMs = this.#waitingSinceMs.get(key) ?? nowMs;
    this.#waitingSinceMs.set(key, sinceMs);
    return nowMs - sinceMs >= PATIENCE_MS;
  }

  forget(network: string): void {
    for (const type of PATIENT) this.#waitingSinceMs.delete(`${type} ${network}`);
  }
}
