/**
 * Collects what was refused in one reconcile. The reconcile continues with everything that does not depend on it, and a
 * condition reports the first refusal.
 */
import { type Decision, evictionRefusedBy, refusedBy, scaleRefusedBy } from "../../../plan/plan.ts";
import { describeRefusal, isRefusal } from "../../shared/action-backoff.ts";
import { ScaleRefusal } from "../../shared/scale-refusal.ts";

export class Refusals {
  #words: string | undefined;
  #ofBudget: string | undefined;
  #ofScale: ScaleRefusal | undefined;

  /** False if the action is refused. Any other failure is thrown. */
  async isDone(action: Promise<unknown>): Promise<boolean> {
    try {
      await action;
      return true;
    } catch (error) {
      if (!isRefusal(error)) throw error;
      if (error instanceof ScaleRefusal) this.#ofScale = error;
      else this.#words ??= describeRefusal(error);
      return false;
    }
  }

  /** A failure has ended the reconcile. */
  noteFailure(words: string | undefined): void {
    this.#words ??= words;
  }

  /** A disruption budget has refused an eviction. */
  noteBudget(words: string): void {
    this.#ofBudget = words;
  }

  /** What the conditions say after them. */
  outcomeOf(planned: Decision): Decision {
    const decision =
      this.#ofBudget === undefined ? planned : evictionRefusedBy(planned, this.#ofBudget);
    const reported = this.#words === undefined ? decision : refusedBy(decision, this.#words);
    if (this.#ofScale === undefined) return reported;
    const { reason, message } = this.#ofScale;
    return scaleRefusedBy(reported, { status: "True", reason, message });
  }
}
