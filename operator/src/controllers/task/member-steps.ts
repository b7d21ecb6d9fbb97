/** The steps that most actions share: stop the members of the plan, work on their claims, and start them. */

import type { TaskStatus, TimeCoinTask } from "../../api/task.ts";
import { isHeldByTask } from "../../api/task-permit.ts";
import { traitsOf } from "../../api/task-traits.ts";
import {
  cannotSync,
  type Facts,
  FRESH_MS,
  hasSignedSinceRestart,
  isStopped,
  isVoter,
  type MemberFacts,
  STALE_MS,
} from "../../plan/facts.ts";
import { healthOf, quorateState, signingMembers, validResponse } from "../../plan/health/health.ts";
import { lockedBlockOf } from "../../plan/health/locked-block.ts";
import { lacksKey } from "../../plan/keys/lost-keys.ts";
import { isGoingDown, isReportedHalted, subjectsOf, whyNotStop } from "../../plan/permits/tasks.ts";
import { signerTrouble } from "../../plan/signers/signer-state.ts";
import { stopKeyless } from "../shared/stop-keyless.ts";
import { acting, type Step, type TaskInput } from "./action.ts";
import { claimJob, ended, runJobs, stoppingPod } from "./jobs.ts";
import { failed, howToGiveUp, refused, running } from "./states.ts";

export type Subjects = readonly [MemberFacts, ...MemberFacts[]];

/** Calls `next` with the members of the plan, unless the task has aborted or one of them was removed. */
export function withSubjects<Findings extends object>(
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
  const up = subjects.filter((each) => !isDown(input.facts, each));
  const keyless = up.filter((each) => lacksKey(input.facts, each));
  return up[0] && (scalingDown(input, keyless) ?? running(whyUp(input, up[0])));
}

export const isScaledUp = ({ workload }: MemberFacts): boolean =>
  workload !== undefined && workload.isScaledDown !== true;

/** The network cannot build the StatefulSet of a member without a key, so it cannot scale that member down either. */
export function scalingDown(
  { facts, task }: TaskInput,
  subjects: readonly MemberFacts[],
): Step | undefined {
  const member = subjects.find(
    (each) =>
      each.wanted === undefined &&
      isScaledUp(each) &&
      isHeldByTask(facts.network, each.member.name) &&
      whyNotStop(facts, task, each) === undefined,
  )?.member;
  return member && acting(`${member.name} stops`, "ScaleDown", stopKeyless, member.name);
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
  isGoingDown(facts, subject) &&
  !isScaledUp(subject) &&
  subject.workload?.observed !== false &&
  subject.pod === undefined;

export function whyUp({ facts, task }: TaskInput, subject: MemberFacts): string {
  const { member, pod } = subject;
  if (pod?.deleting === true) return stoppingPod(pod);
  const why =
    isGoingDown(facts, subject) && !isScaledUp(subject)
      ? undefined
      : whyNotStop(facts, task, subject);
  if (why === undefined) return `${member.name} stops`;
  return why.startsWith(`${member.name} `) ? why : `${member.name} may not stop yet: ${why}`;
}

export const failedWhileStopped = (message: string, task: TimeCoinTask): Step =>
  failed(
    `${message}. Until then ${task.status.plan?.members.join(", ")} stays stopped${howToGiveUp(task, " and let it start")}`,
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
  const { facts, task } = input;
  const gone = subjects.find(({ claim }) => claim === undefined || claim.deleting || claim.isLost);
  if (gone !== undefined)
    return ended(input, refused(`${gone.member.name} has lost its claim while the task ran`));
  const obstacles = subjects.map((each) =>
    last === undefined ? whyNotAwaited(input, each) : undefined,
  );
  const away = subjects.find((each, i) => obstacles[i] === undefined && !isBack(input, each));
  if (away !== undefined) return ended(input, awaiting(facts, away));
  const message = [task.status.result ?? "", obstacles.find(Boolean) ?? []].flat().join(". But ");
  return ended(input, last ?? { reason: "Done", message });
}

/** Such a member needs another repair, which the network's status names. A task that waited would block that repair. */
function whyNotAwaited({ facts, plan }: TaskInput, subject: MemberFacts): string | undefined {
  const { member, pod } = subject;
  if (lacksKey(facts, subject)) return `${member.name} lacks its key`;
  if (isVoter(subject) && subject.isKeyCurrent === false)
    return `the chain expects another key for ${member.name}`;
  if (cannotSync(subject)) return `no peer keeps the next block that ${member.name} needs`;
  if (pod?.awaitsTrust === true) return `${member.name} waits for a trusted block`;
  const isFailing = pod?.running === false && (pod.noNode !== "" || pod.crash !== undefined);
  // The chain needs no full node to continue.
  return isFailing && plan.members.length > 1 && !isVoter(subject)
    ? `${member.name} does not start`
    : undefined;
}

function awaiting(facts: Facts, subject: MemberFacts): Step {
  const { member, pod } = subject;
  const response = validResponse(facts, subject, STALE_MS);
  const cause =
    pod?.noNode ||
    pod?.waiting ||
    signerTrouble(facts, member.name, subject) ||
    lockedBlockOf(facts)?.cause ||
    (response?.aloneMs === undefined ? undefined : "it has no peers");
  const message = `${member.name} does not take part yet (${cause ?? "it starts or catches up"}). If it never does, read its log; deleting the task lets other changes continue`;
  const awaitsBlocks = response !== undefined && (pod?.ready === false || response.isStateLost);
  return {
    ...running(message),
    isLong: awaitsBlocks && cause === undefined && !isReportedHalted(facts),
  };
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
