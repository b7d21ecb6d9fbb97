/** Runs the pods of a task: starts and releases them, reads their results, and removes them. */

import { parseJson } from "@timecoin/sdk/client/http";
import type { z } from "zod";
import type { TimeCoinTask } from "../../api/task.ts";
import { traitsOf } from "../../api/task-traits.ts";
import { isConflict, isNotFound } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { refuseUnowned } from "../../observe/by-name.ts";
import type { Facts, MemberFacts, WorkerFacts } from "../../plan/facts.ts";
import type { PodFacts } from "../../plan/pod-facts.ts";
import { releasePod } from "../shared/release-pod.ts";
import {
  type ActionModule,
  acting,
  type Job,
  type Step,
  type TaskContext,
  type TaskInput,
} from "./action.ts";
import { howToGiveUp, running } from "./states.ts";

/** How long a pod may wait for a node, a volume or its image. */
const START_MS = 300_000;

/** Includes part of the UID, so that a recreated task does not find the pod of the deleted one. */
export const jobName = ({ name, uid }: TimeCoinTask, suffix: string): string =>
  `${name}-${uid.slice(0, 8)}-${suffix}`;

export const checkJob = (task: TimeCoinTask, subject: MemberFacts): Job => ({
  name: jobName(task, "check"),
  subject,
  isCheck: true,
});

export const claimJob = (task: TimeCoinTask, subject: MemberFacts, suffix = ""): Job => ({
  name: jobName(task, `${subject.member.name}${suffix}`),
  subject,
  isCheck: false,
});

export const workerNamed = ({ workers }: Facts, name: string): WorkerFacts | undefined =>
  workers.find((each) => each.name === name);

/** The termination message of a pod that has succeeded; otherwise "". */
export function outputOf(facts: Facts, name: string): string {
  const worker = workerNamed(facts, name);
  return worker?.hasPassed === true ? worker.message : "";
}

/** That message as JSON; undefined unless it matches the schema. */
export const resultOf = <Result>(
  facts: Facts,
  name: string,
  schema: z.ZodType<Result>,
): Result | undefined => schema.safeParse(parseJson(outputOf(facts, name))).data;

/**
 * Runs the jobs at the same time. Returns undefined once all have succeeded. `kind` is the reason of the Event of a
 * start, and `onFailure` gives the step for a pod that has failed or does not start.
 */
export function runJobs(
  { facts, task }: TaskInput,
  kind: string,
  jobs: readonly Job[],
  onFailure: (cause: string, job: Job) => Step,
): Step | undefined {
  const open: { readonly job: Job; readonly worker: WorkerFacts }[] = [];
  for (const job of jobs) {
    const worker = workerNamed(facts, job.name);
    if (worker === undefined) return { ...running(`pod ${job.name} starts`), act: { kind, job } };
    if (!worker.hasPassed) open.push({ job, worker });
  }
  // All pods exist before the first is released: the scheduler does not count an ended pod when it spreads the others.
  for (const { worker } of open)
    if (worker.binding === "Gated")
      return acting(`pod ${worker.name} starts`, "ReleaseWorker", release, worker);
  for (const { job, worker } of open) {
    const cause = failureOf(facts, worker);
    if (cause !== undefined) return onFailure(cause, job);
  }
  const leaving = open.find(({ worker }) => worker.deleting);
  if (leaving !== undefined) return running(stoppingPod(leaving.worker));
  const shown = open.find(({ worker }) => worker.message !== "") ?? open[0];
  if (shown === undefined) return undefined;
  const { name, message } = shown.worker;
  const state = message === "" ? "works" : `waits: ${message}`;
  // Deleting a Move does not bring its member back.
  const giveUp = traitsOf(task.spec).movesData ? "" : howToGiveUp(task);
  return { ...running(`pod ${name} ${state}${giveUp}`), isLong: true };
}

function failureOf({ nowMs }: Facts, worker: WorkerFacts): string | undefined {
  const { name, message, hasFailed, isPending, createdAtMs } = worker;
  if (hasFailed) return `pod ${name} has failed: ${message}`;
  const isStuck = isPending === true && nowMs - createdAtMs > START_MS;
  return isStuck ? `pod ${name} did not start: ${message || "it is pending"}` : undefined;
}

export const stoppingPod = ({ name }: Pick<PodFacts, "name">): string =>
  `pod ${name} stops. If its worker is gone, make sure that the machine is off, and delete the pod with --force`;

/** Undefined once these pods are gone. Even a finished pod keeps its claims from being deleted. */
export function removing(workers: readonly WorkerFacts[]): Step | undefined {
  const worker = workers.find(({ deleting }) => !deleting) ?? workers[0];
  if (worker === undefined) return undefined;
  if (worker.deleting) return running(stoppingPod(worker));
  return acting(`removing pod ${worker.name}`, "RemoveWorker", remove, worker);
}

/** Returns `last` once the task's pods are gone. */
export const ended = ({ facts, task }: TaskInput, last: Step): Step =>
  removing(facts.workers.filter((each) => each.task === task.uid)) ?? last;

export async function startJob(
  context: TaskContext,
  module: ActionModule,
  job: Job,
  findings: object,
): Promise<string | undefined> {
  const pod = await module.pod?.(context, job, findings);
  if (pod === undefined) throw new Error(`the action ${context.task.spec.action} has no pod`);
  const { http } = context.options;
  if ((await refuseUnowned(http, pod)) !== undefined) return undefined;
  await module.beforePod?.(context, job);
  await http.create(KINDS.Pod, pod);
  return `started pod ${job.name}`;
}

function ignoreIfGone(error: unknown): void {
  if (!isNotFound(error) && !isConflict(error)) throw error;
}

async function release({ options, view }: TaskContext, worker: WorkerFacts): Promise<undefined> {
  await releasePod(options, view, worker).catch(ignoreIfGone);
}

async function remove(
  { options, task }: TaskContext,
  { name, uid }: WorkerFacts,
): Promise<undefined> {
  await options.http.evict({ namespace: task.namespace, name }, { uid }).catch(ignoreIfGone);
}
