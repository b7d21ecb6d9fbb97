/** What each command of the group `consortium` works with. */
import type { Dialog } from "../dialog.ts";
import type { Kubectl, Target } from "../kubectl.ts";
import type { Output } from "../output.ts";

export interface ConsortiumTools {
  readonly connect: (target: Target) => Kubectl;
  readonly print: (output: Output) => void;
  readonly dialog: Dialog;
}
