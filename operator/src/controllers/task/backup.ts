/** The action Backup, which has no plan and no permit. Performs the steps that plan/backup/upload.ts chooses. */

import { backupToken } from "@timecoin/sdk/node/backup";
import type { TimeCoinTask } from "../../api/task.ts";
import { backupPod, backupPodName, tokenSecret } from "../../desired/backup/bucket-pods.ts";
import { keysName, podName } from "../../desired/names.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { KINDS } from "../../kube/kinds.ts";
import { describeRefusal, isRefusal } from "../../kube/refusal.ts";
import { bucketPodsOf } from "../../observe/backup/bucket-pods.ts";
import { accessTo } from "../../observe/backup/bucket-secret.ts";
import { podAddressOf } from "../../observe/object-facts.ts";
import { runsOf } from "../../observe/task/task-runs.ts";
import { nextUploadStep, type UploadStep } from "../../plan/backup/upload.ts";
import { createOnce, evictBucketPod } from "../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../shared/build.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import type { TaskState } from "./states.ts";

/** A change of its pod triggers a reconcile. A backup may take hours, and many networks have theirs at the same time. */
export const BACKUP_FOLLOW_MS = 10_000;
const RETRY_MS = 20_000;

export async function backupState(
  options: ReconcileOptions,
  view: NetworkView,
  task: TimeCoinTask,
): Promise<TaskState> {
  const { facts } = view;
  const { network } = facts;
  const pod = bucketPodsOf(options.reflectors, network).find(
    ({ name }) => name === backupPodName(network.name),
  );
  const runs = runsOf(options.reflectors, network);
  const { remove, start, ...state } = nextUploadStep({ facts, task, runs, pod });
  const action = {
    what: `a step of task ${task.namespace}/${task.name}`,
    intent: `${task.uid}/${network.generation}/${remove?.uid}`,
    maxPauseMs: RETRY_MS,
  };
  try {
    await options.backoff.run(action, async () => {
      if (remove !== undefined) await evictBucketPod(options, network.namespace, remove);
      if (start !== undefined) await startUpload(options, view, task, start);
    });
    return state;
  } catch (error) {
    if (!isRefusal(error)) throw error;
    return { reason: "Failed", message: describeRefusal(error) };
  }
}

async function startUpload(
  options: ReconcileOptions,
  view: NetworkView,
  task: TimeCoinTask,
  { spec, source, retention }: NonNullable<UploadStep["start"]>,
): Promise<void> {
  const { network, genesis } = view.facts;
  const { member, identity } = source.subject;
  const pod = view.live.pods.get(podName(network.name, member.name));
  const address = pod && podAddressOf(pod);
  if (genesis.state !== "Present" || identity.state !== "Present" || address === undefined) return;
  const access = await accessTo(options.http, network, spec.bucket);
  if ("fault" in access) throw new TerminalError(access.fault);
  using keys = await options.custody.open(network, member);
  if (keys === undefined)
    throw new TerminalError(`Secret ${keysName(network.name, member)} is gone`);
  const token = backupToken(keys.node.seed);
  const context = contextOf(options, view);
  const { nodeID } = identity.identity;
  await createOnce(options, KINDS.Secret, tokenSecret(context, nodeID, token));
  const upload = {
    task,
    attempt: task.status.attempt ?? 1,
    access,
    genesis: genesis.genesis,
    source: { member: member.name, nodeID, address },
    retention,
  };
  if (!(await createOnce(options, KINDS.Pod, backupPod(context, upload)))) return;
  const reason = `task ${task.name}, attempt ${upload.attempt}`;
  options.actionLog.did("started a backup", { network: view.key, member: member.name, reason });
}
