/** The pod that reads the last state from a member's claim. It mounts the claim read-only, and needs no key. */

import { type LastBlockReport, LastBlockReportSchema } from "@timecoin/protocol/genesis/last-state";
import type { Manifest } from "../../api/manifest.ts";
import { DATA_FOLDER, GENESIS_FILE } from "../../desired/member/paths.ts";
import { configMount, REPORT_FILE, WORK_MOUNT } from "../../desired/task/one-shot-pod.ts";
import type { Facts } from "../../plan/facts.ts";
import type { Job, TaskContext } from "./action.ts";
import { resultOf } from "./jobs.ts";
import { dataMount, genesisSource, specImage, taskPod } from "./task-pod.ts";

const FOLDERS = ["--data-dir", DATA_FOLDER, "--work-dir", WORK_MOUNT.mountPath];
const FILES = ["--genesis-file", GENESIS_FILE, "--report-file", REPORT_FILE];
const LAST_BLOCK_ARGS = ["chain", "last-state", ...FOLDERS, ...FILES];

/** By default, the pod verifies the chain, and reports its last block. */
export function readerPod(context: TaskContext, job: Job, args = LAST_BLOCK_ARGS): Manifest {
  // A volume is attached to one worker at a time.
  const nodeName = job.isCheck ? (job.subject.pod?.nodeName ?? "") : "";
  return taskPod(context, job, {
    isBound: false,
    image: specImage(context),
    args,
    mounts: [
      configMount(genesisSource(context)),
      { ...dataMount(context, job), ...(job.isCheck && { name: "running-data" }), readOnly: true },
      WORK_MOUNT,
    ],
    spec: nodeName === "" ? {} : { nodeName },
  });
}

export const reportOf = (facts: Facts, pod: string): LastBlockReport | undefined =>
  resultOf(facts, pod, LastBlockReportSchema);
