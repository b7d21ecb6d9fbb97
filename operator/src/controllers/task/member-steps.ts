/** The steps that most actions share: stop the members of the plan, work on their claims, and start them. Pure. */

import type { TaskStatus, TimeCoinTask } from "../../api/task.ts";
import { traitsOf } from "../../api/task-traits.ts";
import {
  type Facts,
  FRESH_MS,
  hasSignedSinceRestart,
  isStopped,
  isVoter,
  type MemberFacts,
  type PodFacts,
} from "../../plan/facts.ts";
import { healthOf, quorateState, signingMembers, validResponse } from "../../plan/health/health.ts";
import { isGoingDown, subjectsOf, whyNotStop } from "../../plan/permits/tasks.ts";
import { signerTrouble } from "../../plan/signers/signer-state.ts";
import type { Step, TaskInput } from "./action.ts";
import { claimJob, ended, runJobs } from "./jobs.ts";
import { failed, refused, running } from "./states.ts";

export type Subjects = readonly [MemberFacts, ...MemberFacts[]];

/** Calls `next` with the members of the plan, unless the task has aborted or one of them was removed. */
export function withSubjects<Findings>(
  input: TaskInput<Findings>,
  next: (input: TaskInput<Findings>, subjects: Subjects) => Step,
): Step {
  const { facts, task, plan } = input;
  if (task.status.failure !== undefined) return ended(input, refused(task.status.failure));
  const [first, ...others] = subjectsOf(facts, task);
  if (first === undefined || others.length + 1 < plan.members.length)
    return ended(input, refused(`${plan.members.join(", ")}: a member was removed`));
  return next(input, [first, ...others]);
}

export const prepared = ({ member }: MemberFacts): Step =>
  running(`${member.name} stops`, { step: "Stopping" });

/** Undefined once the members are down. */
export function stopping(input: TaskInput, subjects: Subjects): Step | undefined {
  const up = subjects.find((each) => !isDown(input.facts, each));
  return up && running(whyUp(input, up));
}

/** Undefined once the members are down, and the status has the step Working. */
export const beforeWork = (input: TaskInput, subjects: Subjects): Step | undefined =>
  stopping(input, subjects) ??
  (input.task.status.step === "Stopping"
    ? running("the work starts", { step: "Working" })
    : undefined);

export const worked = (result: string, fields: TaskStatus = {}): Step =>
  running("the work is done", { ...fields, step: "Starting", result });

/** The member has no pod, and the StatefulSet controller has seen that it must not create one. */
const isDown = (facts: Facts, subject: MemberFacts): boolean =>
  isGoingDown(facts, subject) && subject.workload?.observed !== false && subject.pod === undefined;

export const stoppingPod = ({ name }: PodFacts): string =>
  `pod ${name} stops. If its worker is gone, make sure that the machine is off, and delete the pod with --force`;

function whyUp({ facts, task }: TaskInput, subject: MemberFacts): string {
  const { member, pod } = subject;
  if (pod?.deleting === true) return stoppingPod(pod);
  const why = isGoingDown(facts, subject) ? undefined : whyNotStop(facts, task, subject);
  if (why === undefined) return `${member.name} stops`;
  return why.startsWith(`${member.name} `) ? why : `${member.name} may not stop yet: ${why}`;
}

export const failedWhileStopped = (message: string, { name, status }: TimeCoinTask): Step =>
  failed(
    `${message}. Until then ${status.plan?.members.join(", ")} stays stopped. To give up and let it start, delete task ${name}`,
  );

/** Runs a pod on the claim of each member. Undefined once all have succeeded. */
export function working(input: TaskInput, subjects: Subjects): Step | undefined {
  const jobs = subjects.map((each) => claimJob(input.task, each));
  return runJobs(input, "StartWorker", jobs, (cause) =>
    failedWhileStopped(`${cause}. To try again, delete that pod`, input.task),
  );
}

/** Removes the task's pods, and waits for the members. Then it returns `last`, or ends the task. */
export function starting(input: TaskInput, subjects: Subjects, last?: Step): Step {
  const away = subjects.find((each) => !isBack(input, each));
  if (away === undefined)
    return ended(input, last ?? { reason: "Done", message: input.task.status.result ?? "" });
  const why =
    away.pod?.noNode ||
    away.pod?.waiting ||
    signerTrouble(input.facts, away.member.name, away) ||
    "it starts or catches up";
  const message = `${away.member.name} does not take part yet (${why}). If it never does, read its log; deleting the task lets other changes continue`;
  return ended(input, running(message));
}

function isBack({ facts, task }: TaskInput, subject: MemberFacts): boolean {
  if (facts.network.spec.suspend || isStopped(facts, subject)) return true;
  if (validResponse(facts, subject, FRESH_MS) === undefined) return false;
  // Nobody signs while the chain is halted, and the next task may be the one that fixes that.
  const isHalted = quorateState(facts, healthOf(facts)).status !== "True";
  if (isHalted && traitsOf(task.spec).repairs !== "Chain") return true;
  if (subject.pod?.ready !== true) return false;
  if (!isVoter(subject)) return true;
  return hasSignedSinceRestart(subject) && signingMembers(facts, FRESH_MS).has(subject.member.name);
}
