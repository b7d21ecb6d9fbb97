/** A validator cannot join or leave now, and a person may have to do something. Told by ScaleRefused. */
import type { Reason } from "../../api/conditions.ts";
import { TerminalError } from "../../kube/controller/controller.ts";

export class ScaleRefusal extends TerminalError {
  readonly reason: Reason;

  constructor(reason: Reason, message: string) {
    super(message);
    this.reason = reason;
  }
}
