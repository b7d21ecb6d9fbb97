/**
 * Delays transitions of conditions, so that they do not flap. Bound: the networks that are served.
 *
 * - Every rollout and scaling waits some seconds for a restarting member or a late probe. Such a wait is reported after
 * one minute without progress. A wait that needs the user is reported at once.
 * - In a large network under load, members fail briefly one after another. It becomes Ready again only after two
 * minutes without a failure.
 * - When Ready, Quorate or FaultTolerant of a large network stops being True, none of them turns True for a minute.
 */

import { FAST_VALIDATORS } from "@timecoin/protocol/genesis";
import type { ConditionState } from "../api/condition.ts";
import type { Reason } from "../api/conditions.ts";
import type { Assessment, Conditions } from "./conditions.ts";

const GRACE_MS = 60_000;

const CALM_MS = 120_000;

const NOT_CALM: ConditionState = {
  status: "False",
  reason: "MemberFailing",
  message: "a member has failed within the last two minutes; all are healthy now",
};

const TRANSIENT: ReadonlySet<Reason> = new Set([
  "MemberCatchingUp",
  "ProbeUnanswered",
  "FinalityDegraded",
  "QuorumReserve",
  "RolloutOpen",
  "EvictionRefused",
  "ControllerBehind",
]);

const SOON: ConditionState = {
  status: "False",
  reason: "None",
  message: "nothing has waited for long",
};

const DELAYED = ["DisruptionBlocked", "ScaleRefused"] as const;

const STEADY = ["Ready", "Quorate", "FaultTolerant"] as const;

/** The last reported conditions of a large network, and when one of the STEADY ones last stopped being True. */
interface Reported {
  readonly conditions: Conditions;
  readonly worseAtMs: number;
}

export class StatusDebouncer {
  readonly #waitingSinceMs = new Map<string, number>();

  /** Of large networks that have been Ready: when a member was last seen to fail. */
  readonly #failedAtMs = new Map<string, number>();

  readonly #reported = new Map<string, Reported>();

  /** The assessment as it is to be reported at `nowMs` (monotonic). */
  debounce(network: string, assessment: Assessment, nowMs: number): Assessment {
    const reported = DELAYED.map((type) => {
      const state = assessment.conditions[type];
      return [type, this.#isDue(`${type} ${network}`, state, nowMs) ? state : SOON];
    });
    const Ready = this.#ready(network, assessment, nowMs);
    const conditions = { ...assessment.conditions, ...Object.fromEntries(reported), Ready };
    const isLarge = assessment.health.total > FAST_VALIDATORS;
    return {
      ...assessment,
      conditions: isLarge ? this.#steady(network, conditions, nowMs) : conditions,
    };
  }

  #steady(network: string, now: Conditions, nowMs: number): Conditions {
    const last = this.#reported.get(network) ?? { conditions: now, worseAtMs: -Infinity };
    const wasTrue = (type: (typeof STEADY)[number]) => last.conditions[type].status === "True";
    const isWorse = STEADY.some((type) => wasTrue(type) && now[type].status !== "True");
    const worseAtMs = isWorse ? nowMs : last.worseAtMs;
    const conditions = { ...now };
    for (const type of STEADY) {
      if (wasTrue(type) || now[type].status !== "True" || nowMs - worseAtMs >= GRACE_MS) continue;
      conditions[type] = {
        ...last.conditions[type],
        message:
          "the cause is gone. In a large network this condition turns True again after a minute",
      };
    }
    this.#reported.set(network, { conditions, worseAtMs });
    return conditions;
  }

  #ready(
    network: string,
    { health, conditions: { Ready } }: Assessment,
    nowMs: number,
  ): ConditionState {
    if (health.total <= FAST_VALIDATORS) return Ready;
    const failedAtMs = this.#failedAtMs.get(network);
    if (failedAtMs === undefined) {
      if (Ready.status === "True") this.#failedAtMs.set(network, -Infinity);
      return Ready;
    }
    if (Ready.reason === "MemberFailing") this.#failedAtMs.set(network, nowMs);
    return Ready.status === "True" && nowMs - failedAtMs < CALM_MS ? NOT_CALM : Ready;
  }

  #isDue(key: string, { reason }: ConditionState, nowMs: number): boolean {
    if (!TRANSIENT.has(reason)) {
      this.#waitingSinceMs.delete(key);
      return true;
    }
    const sinceMs = this.#waitingSinceMs.get(key) ?? nowMs;
    this.#waitingSinceMs.set(key, sinceMs);
    return nowMs - sinceMs >= GRACE_MS;
  }

  forget(network: string): void {
    this.#failedAtMs.delete(network);
    this.#reported.delete(network);
    for (const type of DELAYED) this.#waitingSinceMs.delete(`${type} ${network}`);
  }
}
