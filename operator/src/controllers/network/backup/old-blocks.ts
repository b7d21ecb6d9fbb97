/** Starts and removes the pod that loads old blocks, as plan/backup/old-blocks.ts decides. */

import type { BackupStatus } from "../../../api/backup-spec.ts";
import { loadPod } from "../../../desired/backup/load-pod.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { accessTo } from "../../../observe/backup/bucket-secret.ts";
import { withLoadFailure } from "../../../plan/backup/old-blocks.ts";
import { createOnce, evictBucketPod } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import type { Work } from "../apply.ts";
import { attempt } from "./attempt.ts";
import { keepToken } from "./shipping.ts";

/** Returns the planned status, with the refusal if there is one. */
export async function performLoadStep(
  options: ReconcileOptions,
  view: NetworkView,
  { decision: { loadBlocks: step, backup } }: Work,
): Promise<BackupStatus | undefined> {
  const { network, genesis, nowMs } = view.facts;
  if (step === undefined) return backup;
  const fault = await attempt(options, view, "load old blocks", async () => {
    if ("remove" in step) return await evictBucketPod(options, network.namespace, step.remove);
    if (genesis.state !== "Present") return;
    const { bucket, targets } = step.start;
    const access = await accessTo(options.http, network, bucket);
    if ("fault" in access) throw new TerminalError(access.fault);
    for (const target of targets) await keepToken(options, view, target);
    const pod = loadPod(contextOf(options, view), access, genesis.genesis.hash, targets);
    await createOnce(options, KINDS.Pod, pod);
  });
  if (fault === undefined || backup?.loading === undefined) return backup;
  return { ...backup, loading: withLoadFailure(backup.loading, fault.message, nowMs) };
}
