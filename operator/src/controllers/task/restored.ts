/** A task that was restored from a backup: it gets its earlier result back, and never runs. */

import { rfc3339 } from "../../api/rfc3339.ts";
import { TaskStatusSchema } from "../../api/task.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { endRestored, RESTORED_WITHOUT_RESULT, recordedStatus } from "../shared/run-record.ts";
import { refused, statusOf } from "./states.ts";

export async function endRestoredTask(
  options: ReconcileOptions,
  object: KubeObject,
): Promise<void> {
  const { generation = 1 } = object.metadata;
  const now = rfc3339(options.clock.epochMs());
  const status =
    TaskStatusSchema.safeParse(recordedStatus(object)).data ??
    statusOf({ status: {}, generation }, refused(RESTORED_WITHOUT_RESULT), now);
  await endRestored(options, KINDS.TimeCoinTask, object, status);
}
