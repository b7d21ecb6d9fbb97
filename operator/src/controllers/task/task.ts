/**
 * One reconcile of a TimeCoinTask (docs/design/backups.md#tasks). Before the task starts, it computes the plan, waits
 * for the approval and the network's permit, and saves the plan. Each later reconcile takes one step. The task and its
 * network are read from the API server, because a stale cache would cause a step to be repeated.
 */

import { isDeepStrictEqual } from "node:util";
import { API_VERSION, parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import {
  finalStatusOf,
  isApproved,
  parseTask,
  TASK_KIND,
  type TaskStatus,
  TaskStatusSchema,
  type TimeCoinTask,
} from "../../api/task.ts";
import { traitsOf } from "../../api/task-traits.ts";
import { intentHash } from "../../desired/intent-hash.ts";
import { BUCKET_LABEL } from "../../desired/labels.ts";
import type { Reconcile, Source } from "../../kube/controller/controller.ts";
import { keyOf } from "../../kube/controller/store.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { describeRefusal, isRefusal } from "../../kube/refusal.ts";
import type { KubeObject } from "../../kube/types.ts";
import { GenesisReader } from "../../observe/keys/genesis-reader.ts";
import { observe } from "../../observe/observe.ts";
import { neededCaches, type Reflectors } from "../../observe/stores.ts";
import { isRestored } from "../../observe/task/run-record.ts";
import type { Facts } from "../../plan/facts.ts";
import { withLastingSuspension } from "../../plan/lifecycle/lifecycle.ts";
import { whyNotAdopted } from "../../plan/permits/tasks.ts";
import { applyStatus } from "../shared/apply-status.ts";
import { build, contextOf } from "../shared/build.ts";
import { keepFinalStatus } from "../shared/final-status.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import {
  endRestored,
  keepRecord,
  RESTORED_WITHOUT_RESULT,
  recordedStatus,
} from "../shared/run-record.ts";
import type { ActionModule, TaskContext, TaskInput } from "./action.ts";
import { BACKUP_FOLLOW_MS, backupState } from "./backup.ts";
import { withDeadline } from "./deadline.ts";
import { moduleOf } from "./dispatch.ts";
import { startJob } from "./jobs.ts";
import {
  aborted,
  failed,
  howToGiveUp,
  isOver,
  refused,
  running,
  statusOf,
  type TaskState,
  taskKstatus,
  waiting,
} from "./states.ts";

const FOLLOW_MS = 1_000;
/** An approval may take days, and triggers a reconcile at once. */
const PENDING_MS = 3_000;
/** The longest wait between fixing the cause of a refusal and the retry. */
const RETRY_MS = 20_000;

/** Reconciles wait until the caches have synced: a member would otherwise seem to have no pod. */
export const taskSources = (reflectors: Reflectors): Source[] =>
  neededCaches(reflectors).map((reflector) => ({
    reflector,
    keysOf: (object) =>
      reflector === reflectors.TimeCoinTask ? [keyOf(object)] : ownersOfBucketPod(object),
  }));

const ownersOfBucketPod = ({ metadata: { namespace, labels, ownerReferences } }: KubeObject) =>
  (labels?.[BUCKET_LABEL] === undefined ? [] : (ownerReferences ?? []))
    .filter(({ kind }) => kind === TASK_KIND)
    .map(({ name }) => `${namespace}/${name}`);

export function taskReconcile(given: ReconcileOptions): Reconcile {
  // A separate reader, as for the standby, so that a genesis that it has cached is never restored.
  const genesisReader = new GenesisReader(given.isPossessed, given.genesisReader);
  const options = { ...given, genesisReader };
  const { http, reflectors, clock } = options;
  return async (key) => {
    const found = reflectors.TimeCoinTask.store.get(key);
    if (found === undefined || found.metadata.deletionTimestamp !== undefined) return {};
    if (isRestored(found)) {
      await endRestoredTask(options, found);
      return {};
    }
    const stored = await keepRecord(options, KINDS.TimeCoinTask, found);
    const cached = parseTask(stored);
    if (cached === undefined) {
      await afterEnd(options, stored);
      return {};
    }
    const { name, namespace } = cached;
    const object = await readIfThere(http, { kind: KINDS.TimeCoinTask, namespace, name });
    const task = parseTask(object);
    if (object === undefined || task === undefined) return {};
    const state =
      "spec" in task
        ? await stateOf(options, task, object)
        : refused(`this operator cannot read ${task.faults}`);
    if (state === undefined) return { requeueAfterMs: PENDING_MS };
    const status = statusOf(task, state, rfc3339(clock.epochMs()));
    if (!isDeepStrictEqual(status, task.status)) {
      const metadata = { name, namespace, resourceVersion: object.metadata.resourceVersion ?? "" };
      const intent = { apiVersion: API_VERSION, kind: TASK_KIND, metadata, status };
      await applyStatus(http, KINDS.TimeCoinTask, intent);
      recordEvent(options, object, task.status, state);
    }
    if (isOver(state)) return {};
    if ("spec" in task && !traitsOf(task.spec).needsPermit)
      return { requeueAfterMs: BACKUP_FOLLOW_MS };
    // No event announces the permit that an approved task waits for.
    const awaitsPermit =
      state.reason === "Waiting" && "spec" in task && task.spec.approvedPlan !== undefined;
    const isPending = status.startTime === undefined && !awaitsPermit;
    return { requeueAfterMs: isPending ? PENDING_MS : FOLLOW_MS };
  };
}

/** A task that was restored from a backup gets its earlier result back, and never runs. */
async function endRestoredTask(options: ReconcileOptions, object: KubeObject): Promise<void> {
  const { generation = 1 } = object.metadata;
  const now = rfc3339(options.clock.epochMs());
  const status =
    TaskStatusSchema.safeParse(recordedStatus(object)).data ??
    statusOf({ status: {}, generation }, refused(RESTORED_WITHOUT_RESULT), now);
  await endRestored(options, KINDS.TimeCoinTask, object, status);
}

async function afterEnd(options: ReconcileOptions, object: KubeObject): Promise<void> {
  const status = finalStatusOf(object);
  const complete = status?.conditions?.find(({ type }) => type === "Complete");
  if (status === undefined || complete === undefined) return;
  const kstatus = taskKstatus(complete);
  await keepFinalStatus(options, { kind: KINDS.TimeCoinTask, object, status, kstatus });
}

/** Undefined if this operator must leave the status as it is. */
async function stateOf(
  options: ReconcileOptions,
  task: TimeCoinTask,
  regarding: KubeObject,
): Promise<TaskState | undefined> {
  const { namespace, spec, status } = task;
  const { name } = spec.networkRef;
  const waits = status.startTime === undefined ? waiting : running;
  const parsed = parseNetwork(
    await readIfThere(options.http, { kind: KINDS.TimeCoinNetwork, namespace, name }),
  );
  if (parsed.network?.deleting !== false)
    return waits(`namespace ${namespace} has no TimeCoinNetwork ${name}`);
  if (parsed.network.spec.operatorClass !== options.operatorClass) return undefined;
  if (!parsed.ok) return waits(`network ${name} cannot be read: ${parsed.reason}`);
  // A newly started operator probes the members first.
  if (!options.collector.hasAsked(`${namespace}/${name}`)) return undefined;
  const network = withLastingSuspension(parsed.network);
  const view = build(options, await observe(options, network, "Everything"));
  const { facts } = view;
  const module = moduleOf(spec);
  if (module === undefined) return await backupState(options, view, task);
  if (facts.genesis.state !== "Present") return waits(`network ${name} has no usable genesis`);
  const genesisHash = facts.genesis.genesis.hash;
  const context = { ...contextOf(options, view), options, view, task };
  const findings = await module.read(context);
  const { plan, startTime } = status;
  if (startTime === undefined || plan === undefined)
    return stateBeforeStart(facts, task, module, { findings, genesisHash });
  if (plan.genesisHash !== genesisHash) return refused(`network ${name} runs another chain now`);
  if (!hasPermit(facts.network, task) || facts.network.spec.paused)
    return running(`it waits for its permit: ${whyNoPermit(facts, task)}`);
  return await takeStep(context, module, { facts, task, plan, findings }, regarding);
}

const hasPermit = ({ status }: TimeCoinNetwork, { uid }: TimeCoinTask) => status.task?.uid === uid;

function whyNoPermit(facts: Facts, task: TimeCoinTask): string {
  const reported = (type: string) =>
    facts.network.status.conditions?.find((each) => each.type === type) ??
    ({ status: "Unknown", reason: "", message: "it has no status yet" } as const);
  const conditions = { Accepted: reported("Accepted"), Progressing: reported("Progressing") };
  return (
    whyNotAdopted(facts, task, conditions) ??
    `network ${facts.network.name} is about to give this task the permit to stop members`
  );
}

function stateBeforeStart(
  facts: Facts,
  task: TimeCoinTask,
  module: ActionModule,
  { findings, genesisHash }: { readonly findings: object; readonly genesisHash: string },
): TaskState {
  const proposal = module.plan({ facts, spec: task.spec, findings });
  if ("reason" in proposal) return proposal;
  const { steps, risks, assumes, ...effects } = proposal;
  const plan = { genesisHash, ...effects, steps, risks };
  // The UID is included, so that an approval copied to another task is invalid.
  const planHash = intentHash([task.uid, genesisHash, effects, assumes]);
  const fields = { plan, planHash };
  if (!isApproved(task.spec, planHash)) {
    const other =
      task.spec.approvedPlan === undefined ? "" : "spec.approvedPlan is not this plan. ";
    const message = `${other}Read status.plan. To approve it, set spec.approvedPlan to ${planHash}`;
    return { reason: "AwaitingApproval", message, fields };
  }
  if (!hasPermit(facts.network, task) || facts.network.spec.paused)
    return { ...waiting(whyNoPermit(facts, { ...task, status: fields })), fields };
  return running(plan.steps.join(" "), {
    ...fields,
    startTime: rfc3339(facts.nowMs),
    step: module.prepares?.(task.spec, plan) === true ? "Preparing" : "Stopping",
  });
}

async function takeStep(
  context: TaskContext,
  module: ActionModule,
  input: TaskInput,
  regarding: KubeObject,
): Promise<TaskState> {
  const { options, task } = context;
  const { act, ...state } = withDeadline(input, module.next(input));
  if (act === undefined) return state;
  const { kind: reason } = act;
  const what = `${reason} of task ${task.namespace}/${task.name}`;
  try {
    const note = await options.backoff.run({ what, intent: task.uid, maxPauseMs: RETRY_MS }, () =>
      "job" in act ? startJob(context, module, act.job, input.findings) : act.perform(context),
    );
    if (note !== undefined)
      options.events.record({ regarding, type: "Normal", reason, action: "RunTask", note });
    return state;
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const cause = describeRefusal(error);
    if ("job" in act && traitsOf(task.spec).onlyReads) return aborted(cause);
    return failed(`${cause}. It will be retried${howToGiveUp(task)}`);
  }
}

const WARNING_REASONS: ReadonlySet<string> = new Set(["Unsafe", "Failed", "Refused"]);

function recordEvent(
  { events }: ReconcileOptions,
  regarding: KubeObject,
  { conditions = [] }: TaskStatus,
  { reason, message: note }: TaskState,
): void {
  if (conditions.some((each) => each.type === "Complete" && each.reason === reason)) return;
  const type = WARNING_REASONS.has(reason) ? "Warning" : "Normal";
  events.record({ regarding, type, reason, action: "RunTask", note });
}
