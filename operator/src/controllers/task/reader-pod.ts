/** The pod that reads the last state from a member's claim. It mounts the claim read-only, and needs no key. */

import { type LastBlockReport, LastBlockReportSchema } from "@timecoin/protocol/genesis/last-state";
import type { Manifest } from "../../api/manifest.ts";
import { DATA_FOLDER, GENESIS_FILE } from "../../desired/member/paths.ts";
import { configMount, REPORT_FILE } from "../../desired/task/one-shot-pod.ts";
import type { Facts } from "../../plan/facts.ts";
import type { Job, TaskContext } from "./action.ts";
import { resultOf } from "./jobs.ts";
import { dataMount, genesisSource, specImage, taskPod } from "./task-pod.ts";

const WORK_FOLDER = "/work";

export function readerPod(context: TaskContext, job: Job): Manifest {
  // A volume is attached to one worker at a time.
  const nodeName = job.isCheck ? (job.subject.pod?.nodeName ?? "") : "";
  const files = ["--genesis-file", GENESIS_FILE, "--report-file", REPORT_FILE];
  return taskPod(context, job, {
    isBound: false,
    image: specImage(context),
    args: ["chain", "last-state", "--data-dir", DATA_FOLDER, "--work-dir", WORK_FOLDER, ...files],
    mounts: [
      configMount(genesisSource(context)),
      { ...dataMount(context, job), ...(job.isCheck && { name: "running-data" }), readOnly: true },
      { name: "work", mountPath: WORK_FOLDER, source: { emptyDir: {} } },
    ],
    spec: nodeName === "" ? {} : { nodeName },
  });
}

export const reportOf = (facts: Facts, pod: string): LastBlockReport | undefined =>
  resultOf(facts, pod, LastBlockReportSchema);
