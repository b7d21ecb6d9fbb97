/** The treasury or the chain refuses a validator's request, and the user may have to act. */
import type { Reason } from "../../api/conditions.ts";
import { TerminalError } from "../../kube/controller/controller.ts";

export class ScaleRefusal extends TerminalError {
  readonly reason: Reason;

  constructor(reason: Reason, message: string) {
    super(message);
    this.reason = reason;
  }
}
