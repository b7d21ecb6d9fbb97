/** The treasury or the chain refuses a validator's request, and the user may have to act. */
import type { Reason } from "../../api/conditions.ts";
import type { NextStep } from "../../api/next-steps.ts";
import { TerminalError } from "../../kube/controller/controller.ts";

export class ScaleRefusal extends TerminalError {
  readonly reason: Reason;
  readonly nextSteps: readonly NextStep[];

  constructor(reason: Reason, message: string, nextSteps: readonly NextStep[] = []) {
    super(message);
    this.reason = reason;
    this.nextSteps = nextSteps;
  }
}
