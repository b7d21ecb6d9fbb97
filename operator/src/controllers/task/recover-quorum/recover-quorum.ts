/** The action RecoverQuorum: runs `timed init` for validators that have lost their sign states. */

import type { Manifest } from "../../../api/manifest.ts";
import { VALIDATOR_KEY_FILE } from "../../../desired/keys/keys-secret.ts";
import { CONFIG_ANNOTATION, REFERENCE_ANNOTATION } from "../../../desired/labels.ts";
import { CONFIG_FILE } from "../../../desired/member/paths.ts";
import { CONFIG_SOURCE, REFERENCE_SOURCE } from "../../../desired/member/pod-template.ts";
import { keysName } from "../../../desired/names.ts";
import { configMount } from "../../../desired/task/one-shot-pod.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { signerTargetOf } from "../../../observe/signers/signer-admin.ts";
import { FRESH_MS } from "../../../plan/facts.ts";
import { healthOf, validResponse } from "../../../plan/health/health.ts";
import { lacksSigner, usesSigner } from "../../../plan/signers/signer-state.ts";
import type { ActionModule, Job, Step, TaskContext, TaskInput } from "../action.ts";
import { claimJob, ended, runJobs } from "../jobs.ts";
import {
  beforeWork,
  prepared,
  type Subjects,
  starting,
  withSubjects,
  worked,
  working,
} from "../member-steps.ts";
import { readerPod, reportOf } from "../reader-pod.ts";
import { aborted, refused } from "../states.ts";
import { dataMount, genesisSource, taskPod } from "../task-pod.ts";
import { recoveryOf } from "./plan.ts";

export const RECOVER_QUORUM: ActionModule = {
  read: () => Promise.resolve({}),
  plan: ({ facts }) => recoveryOf(facts),
  prepares: (_, { reads }) => reads !== undefined,
  next: (input) => withSubjects(input, next),
  pod: (context, job) => (job.isCheck ? readerPod : initPod)(context, job),
  beforePod: rewindSigners,
};

function next(input: TaskInput, subjects: Subjects): Step {
  if (input.task.status.step === "Starting") return starting(input, subjects);
  const { members, signedUpTo = 0 } = input.plan;
  const { height = 0 } = healthOf(input.facts);
  if (height > signedUpTo)
    return ended(input, refused(`a member has block ${height} now, so the plan is outdated`));
  if (input.task.status.step === "Preparing") return readingAbsent(input) ?? prepared(subjects[0]);
  const result = `${members.join(", ")} may sign above height ${signedUpTo}`;
  return beforeWork(input, subjects) ?? working(input, subjects) ?? worked(result);
}

/** Undefined once the claims of the validators that cannot start have shown no later block. */
function readingAbsent(input: TaskInput): Step | undefined {
  const { facts, task, plan } = input;
  const jobs = facts.members
    .filter(({ member }) => plan.reads?.includes(member.name))
    .map((subject) => ({ ...claimJob(task, subject), isCheck: true }));
  const unreadable = (cause: string, { subject: { member } }: Job): Step =>
    aborted(
      `${cause}. The claim of ${member.name} may have later blocks. To give them up, delete that claim and the pod of ${member.name}, and create this task again`,
    );
  const step = runJobs(input, "ReadClaim", jobs, unreadable);
  if (step !== undefined) return step;
  for (const job of jobs) {
    const height = reportOf(facts, job.name)?.height;
    const { name } = job.subject.member;
    if (height === undefined) return unreadable(`pod ${job.name} has reported no block`, job);
    if (height > (plan.signedUpTo ?? 0))
      return aborted(
        `only the claim of ${name} has block ${height}. Run a Snapshot task for ${name}, restore another member from that backup, and create this task again`,
      );
  }
  return undefined;
}

/** No other pod of a task mounts a key. For a validator with a signer, a reference stands in for the key. */
function initPod(context: TaskContext, job: Job): Manifest {
  const { network, view, task } = context;
  const { member } = job.subject;
  const { config, keyReference } = view.workloads.get(member.name) ?? {};
  if (config === undefined) throw new TerminalError(`the key of ${member.name} is missing`);
  const items = [{ key: VALIDATOR_KEY_FILE, path: `keys/${VALIDATOR_KEY_FILE}` }];
  const secret = { name: keysName(network.name, member), items };
  const key = keyReference === undefined ? { secret } : REFERENCE_SOURCE;
  return taskPod(context, job, {
    args: ["init", "--config", CONFIG_FILE, "--signed-up-to", `${task.status.plan?.signedUpTo}`],
    annotations: {
      [CONFIG_ANNOTATION]: config,
      ...(keyReference !== undefined && { [REFERENCE_ANNOTATION]: keyReference }),
    },
    mounts: [configMount(CONFIG_SOURCE, genesisSource(context), key), dataMount(context, job)],
  });
}

/**
 * Part of an approved recovery. It precedes the pod that lets the stopped node sign, so it is never repeated after a
 * new signature. The other validators without a sign state do not sign yet, and stay guarded at the open height.
 */
async function rewindSigners(
  { options, view, task }: TaskContext,
  { subject, isCheck }: Job,
): Promise<void> {
  const { key, facts, workloads } = view;
  const { plan } = task.status;
  const stopped = subject.member.name;
  if (
    isCheck ||
    plan?.signedUpTo === undefined ||
    workloads.get(stopped)?.keyReference === undefined
  )
    return;
  const { genesisHash, signedUpTo, members } = plan;
  const others = facts.members
    .filter(
      (each) =>
        usesSigner(each) &&
        !lacksSigner(each) &&
        validResponse(facts, each, FRESH_MS)?.isStateLost === true,
    )
    .map(({ member }) => member.name)
    .filter((member) => !members.includes(member));
  for (const member of [stopped, ...others]) {
    const height = member === stopped ? signedUpTo : signedUpTo + 1;
    const result = await options.signers.request(signerTargetOf(facts, member), {
      method: "rewind",
      genesisHash,
      height,
    });
    if (!result.ok)
      throw new TerminalError(`the signer of ${member} cannot be rewound: ${result.reason}`);
    if (result.value.changed)
      options.actionLog.did("rewound a signer", {
        network: key,
        member,
        reason: `task ${task.name} lets it sign above height ${height}`,
      });
  }
}
