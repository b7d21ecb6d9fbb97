/** The parts that the pods of all actions share. */

import type { JsonObject, Manifest } from "../../api/manifest.ts";
import type { BuildContext } from "../../desired/context.ts";
import { genesisSourceOf } from "../../desired/keys/genesis-config-map.ts";
import { DATA_FOLDER } from "../../desired/member/paths.ts";
import { claimName } from "../../desired/names.ts";
import {
  claimMount,
  type MemberPodParts,
  type Mount,
  memberJobPod,
  REPORT_FILE,
  taskOwner,
} from "../../desired/task/one-shot-pod.ts";
import { imageName, pinned } from "../../desired/upgrade/member-image.ts";
import type { Job, TaskContext } from "./action.ts";

type Parts = Omit<MemberPodParts, "name" | "owner" | "worksFor" | "isCheck">;

export type PodContext = BuildContext & Pick<TaskContext, "task">;

export function taskPod(context: PodContext, { subject, ...job }: Job, parts: Parts): Manifest {
  const { task } = context;
  const own = { ...job, owner: taskOwner(task), worksFor: task.uid };
  return memberJobPod(context, subject.member, { ...own, ...parts });
}

/** The network keeps a member stopped while a task's pod has a claim in a volume named data. */
export const dataMount = ({ network }: BuildContext, { subject }: Job): Mount =>
  claimMount("data", DATA_FOLDER, claimName(network.name, subject.member.name));

export const genesisSource = ({ network }: BuildContext): JsonObject =>
  genesisSourceOf(network.name);

/** For a command that the member's image may lack: a halted chain cannot be upgraded. */
export const specImage = ({ network }: BuildContext): string =>
  pinned(network, imageName(network.spec.image));

export const chainArgs = (command: string): readonly string[] => [
  "chain",
  command,
  "--data-dir",
  DATA_FOLDER,
  "--report-file",
  REPORT_FILE,
];
