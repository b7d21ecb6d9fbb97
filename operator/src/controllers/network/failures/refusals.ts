/**
 * Collects what was refused in one reconcile. The reconcile continues with everything that does not depend on it, and a
 * condition reports the first refusal.
 */

import type { ConditionState } from "../../../api/condition.ts";
import type { Advice } from "../../../api/next-steps.ts";
import { describeRefusal, isRefusal } from "../../../kube/refusal.ts";
import type { ActionResults } from "../../../status/conditions.ts";
import { ScaleRefusal } from "../../shared/scale-refusal.ts";

export class Refusals {
  #refused: string | undefined;
  #ofBudget: string | undefined;
  #ofGrowth: string | undefined;
  #ofScale: ScaleRefusal | undefined;
  #ofServiceClass: ConditionState | undefined;
  #ofVote: ConditionState | undefined;

  /** False if the action is refused. Any other failure is thrown. */
  async isDone(action: Promise<unknown>): Promise<boolean> {
    try {
      await action;
      return true;
    } catch (error) {
      if (!isRefusal(error)) throw error;
      if (error instanceof ScaleRefusal) this.#ofScale = error;
      else this.#refused ??= describeRefusal(error);
      return false;
    }
  }

  /** As `isDone`, for an approval. The chain refuses one only briefly, as when a validator has just lost its link. */
  async ofVote(action: Promise<unknown>): Promise<void> {
    await this.isDone(
      action.catch((error: unknown) => {
        if (!(error instanceof ScaleRefusal)) throw error;
        const message = `spec.rules cannot be approved: ${error.message}`;
        this.#ofVote =
          error.reason === "ChainRefused"
            ? { status: "True", reason: "Voting", message }
            : { status: "False", reason: "RulesRefused", message, nextSteps: error.nextSteps };
      }),
    );
  }

  /** A failure has ended the reconcile. */
  noteFailure(message: string | undefined): void {
    this.#refused ??= message;
  }

  /** A disruption budget has refused an eviction. */
  noteBudget(message: string): void {
    this.#ofBudget = message;
  }

  /** The API server has refused to expand a claim. */
  noteGrowth(message: string): void {
    this.#ofGrowth ??= message;
  }

  /** A Service cannot get the spec's loadBalancerClass. That blocks nothing, so any other refusal is reported first. */
  noteServiceClass(conflict: Advice | undefined): void {
    this.#ofServiceClass = conflict && { status: "False", reason: "Refused", ...conflict };
  }

  get results(): ActionResults {
    return {
      refused: stateOf("False", "Refused", this.#refused) ?? this.#ofServiceClass,
      evictionRefused: stateOf("True", "EvictionRefused", this.#ofBudget),
      growthRefused: stateOf("True", "CannotExpand", this.#ofGrowth),
      voteRefused: this.#ofVote,
      scaleRefused: this.#ofScale && {
        status: "True",
        reason: this.#ofScale.reason,
        message: this.#ofScale.message,
        nextSteps: this.#ofScale.nextSteps,
      },
    };
  }
}

const stateOf = (
  status: ConditionState["status"],
  reason: ConditionState["reason"],
  message: string | undefined,
): ConditionState | undefined => (message === undefined ? undefined : { status, reason, message });
