/** Chooses the module of a task's action. */

import type { TaskSpec } from "../../api/task.ts";
import type { ActionModule } from "./action.ts";
import { MOVE } from "./move/move.ts";
import { RECOVER_QUORUM } from "./recover-quorum/recover-quorum.ts";
import { RESTORE_FROM_BUCKET } from "./restore/from-bucket.ts";
import { RESTORE } from "./restore/restore.ts";
import { ROTATE_KEY } from "./rotate-key/rotate-key.ts";
import { SNAPSHOT } from "./snapshot.ts";
import { successorModule } from "./successor/successor.ts";

/** Undefined for a Backup, which has no plan and no permit. */
export function moduleOf({ action, source, successor }: TaskSpec): ActionModule | undefined {
  const modules: Record<TaskSpec["action"], ActionModule | undefined> = {
    RotateKey: ROTATE_KEY,
    Snapshot: SNAPSHOT,
    Restore: source === "Bucket" ? RESTORE_FROM_BUCKET : RESTORE,
    RecoverQuorum: successor === undefined ? RECOVER_QUORUM : successorModule(successor),
    Move: MOVE,
    Backup: undefined,
  };
  return modules[action];
}
