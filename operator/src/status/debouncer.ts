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
import type { Decision } from "../plan/plan.ts";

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

const PATIENT = ["DisruptionBlocked", "ScaleRefused"] as const;

const STEADY = ["Ready", "Quorate", "FaultTolerant"] as const;

/** The last reported conditions of a large network, and when one of the STEADY ones last stopped being True. */
interface Told {
  readonly verdicts: Decision["verdicts"];
  readonly worseAtMs: number;
}

export class StatusDebouncer {
  readonly #waitingSinceMs = new Map<string, number>();

  /** Of large networks that have been Ready: when a member was last seen to fail. */
  readonly #failedAtMs = new Map<string, number>();

  readonly #reported = new Map<string, Told>();

  /** The assessment as it is to be reported at `nowMs` (monotonic). */
  reported(network: string, decision: Decision, nowMs: number): Decision {
    const reported = PATIENT.map((type) => {
      const verdict = decision.verdicts[type];
      return [type, this.#isNews(`${type} ${network}`, verdict, nowMs) ? verdict : SOON];
    });
    const Ready = this.#ready(network, decision, nowMs);
    const verdicts = { ...decision.verdicts, ...Object.fromEntries(reported), Ready };
    const isLarge = decision.health.total > FAST_VALIDATORS;
    return { ...decision, verdicts: isLarge ? this.#steady(network, verdicts, nowMs) : verdicts };
  }

  #steady(network: string, now: Decision["verdicts"], nowMs: number): Decision["verdicts"] {
    const last = this.#reported.get(network) ?? { verdicts: now, worseAtMs: -Infinity };
    const wasTrue = (type: (typeof STEADY)[number]) => last.verdicts[type].status === "True";
    const isWorse = STEADY.some((type) => wasTrue(type) && now[type].status !== "True");
    const worseAtMs = isWorse ? nowMs : last.worseAtMs;
    const verdicts = { ...now };
    for (const type of STEADY) {
      if (wasTrue(type) || now[type].status !== "True" || nowMs - worseAtMs >= GRACE_MS) continue;
      verdicts[type] = {
        ...last.verdicts[type],
        message:
          "the cause is gone. In a large network this condition turns True again after a minute",
      };
    }
    this.#reported.set(network, { verdicts, worseAtMs });
    return verdicts;
  }

  #ready(
    network: string,
    { health, verdicts: { Ready } }: Decision,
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

  #isNews(key: string, { reason }: ConditionState, nowMs: number): boolean {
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
    for (const type of PATIENT) this.#waitingSinceMs.delete(`${type} ${network}`);
  }
}
