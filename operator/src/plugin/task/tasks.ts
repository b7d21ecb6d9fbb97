/**
 * Creates a TimeCoinTask, shows its plan, and follows it to its end. A plan is approved only by the user's flag or
 * answer, and the approval has the hash of the plan that was shown.
 */
import { isDeepStrictEqual } from "node:util";
import { API_VERSION } from "../../api/network.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import {
  parseTask,
  TASK_KIND,
  type TaskSpec,
  type TaskStatus,
  TaskStatusSchema,
} from "../../api/task.ts";
import { NOT_BACKED_UP } from "../../desired/labels.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/types.ts";
import { type Dialog, poll, type Waiting } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import { type Output, printed } from "../output.ts";
import { conditionIn, findBy, listBy, type View, warningsOf } from "../view.ts";

export const TASKS = KINDS[TASK_KIND].plural;
/** The operator repeats a refused request within 20 s, so a failure that lasts longer needs the user. */
const RETRIED_MS = 30_000;

export interface TaskFlags extends Waiting {
  readonly print?: true;
  readonly yes?: true;
  /** Approves only the plan with this hash. */
  readonly plan?: string;
  readonly follow?: true;
}

interface TaskView extends TaskStatus {
  readonly task: string;
  readonly namespace: string;
  readonly spec: KubeObject["spec"];
  readonly state: string;
  readonly message: string;
}

/** `typed` may have a kind before the name, as `kubectl create -o name` prints it. */
async function readTask(kubectl: Kubectl, typed: string): Promise<TaskView> {
  const task = typed.slice(typed.indexOf("/") + 1);
  const object = await findBy(kubectl, TASKS, task);
  if (object === undefined)
    throw new PluginError(
      "PLUGIN_USAGE",
      `the namespace has no task ${task}. \`kubectl get tct\` lists the tasks`,
    );
  const { data: status } = TaskStatusSchema.safeParse(object.status ?? {});
  if (status === undefined)
    throw new PluginError("PLUGIN_UNREADABLE", `the status of task ${task} cannot be read`);
  const { reason = "Waiting", message = "no operator has read the task yet" } =
    conditionIn(status, "Complete") ?? {};
  const { spec, metadata } = object;
  const view = { ...status, task, namespace: metadata.namespace ?? "", spec };
  if (reason !== "AwaitingApproval") return { ...view, state: reason, message };
  if (spec?.["approvedPlan"] === status.planHash)
    return { ...view, state: "Waiting", message: "the plan is approved" };
  const command = `kubectl timecoin approve ${task} --plan ${status.planHash} -n ${view.namespace}`;
  return { ...view, state: reason, message: `to approve this plan, run ${command}` };
}

function planLines({ task, plan, planHash }: TaskView): string[] {
  if (plan === undefined) return [];
  return [
    `Plan ${planHash} of task ${task}:`,
    ...plan.steps.map((step) => `  step: ${step}`),
    ...plan.risks.map((risk) => `  risk: ${risk}`),
  ];
}

const stateLine = ({ task, state, message }: TaskView): string =>
  `task ${task}: ${state}: ${message}`;

const unfinished = (task: string): string =>
  `task ${task} has not finished. If it has not started and was a mistake, run kubectl delete tct ${task}`;

/** Undefined while the task can continue by itself. */
function resultOf(view: TaskView, dialog: Dialog): Output | undefined {
  const { state, message } = view;
  if (state === "Done") return { value: view, lines: [stateLine(view)] };
  const stalledMs = Date.now() - Date.parse(conditionIn(view, "Stalled")?.lastTransitionTime ?? "");
  if (state === "Refused" || (state === "Failed" && stalledMs >= RETRIED_MS))
    throw new PluginError("PLUGIN_TASK_FAILED", stateLine(view));
  dialog.progress(`${state}: ${message}`);
  return undefined;
}

/** `task`. */
export async function showTask(
  kubectl: Kubectl,
  name: string,
  flags: TaskFlags,
  dialog: Dialog,
): Promise<Output> {
  let shown: string | undefined;
  return await poll(flags, unfinished(name), async () => {
    const view = await readTask(kubectl, name);
    if (!flags.follow) return { value: view, lines: [...planLines(view), stateLine(view)] };
    if (view.planHash !== shown) dialog.show(planLines(view));
    shown = view.planHash;
    return resultOf(view, dialog);
  });
}

async function approvePlan(
  kubectl: Kubectl,
  view: TaskView,
  flags: TaskFlags,
  dialog: Dialog,
): Promise<void> {
  const { task, planHash } = view;
  dialog.show(planLines(view));
  if (flags.plan !== undefined && flags.plan !== planHash)
    throw new PluginError(
      "PLUGIN_NOT_CONFIRMED",
      `the plan of task ${task} is ${planHash}, not ${flags.plan}`,
    );
  if (flags.plan === undefined && !(flags.yes ?? (await dialog.confirm("Approve this plan?"))))
    throw new PluginError(
      "PLUGIN_NOT_CONFIRMED",
      `task ${task} waits, and changes nothing: ${view.message}`,
    );
  const patch = JSON.stringify({ spec: { approvedPlan: planHash } });
  await kubectl.run(["patch", TASKS, task, "--type=merge", `--patch=${patch}`]);
}

/** `approve`. It waits for a plan. If the plan changes before the task starts, it needs another approval. */
export function approveTask(
  kubectl: Kubectl,
  name: string,
  flags: TaskFlags,
  dialog: Dialog,
): Promise<Output> {
  return poll(flags, unfinished(name), async () => {
    const view = await readTask(kubectl, name);
    const { task, planHash, state } = view;
    if (flags.print && planHash !== undefined) {
      for (const line of planLines(view)) dialog.progress(line);
      return printed(taskManifest(task, view.namespace, { ...view.spec, approvedPlan: planHash }));
    }
    if (state === "AwaitingApproval") await approvePlan(kubectl, view, flags, dialog);
    const result = state === "AwaitingApproval" ? undefined : resultOf(view, dialog);
    if (result !== undefined || flags.wait !== false || planHash === undefined) return result;
    return { value: { task, planHash }, lines: [`task ${task}: plan ${planHash} is approved`] };
  });
}

/** It has no owner, because spec.restore deletes the unstarted tasks that its network owns. */
const taskManifest = (name: string, namespace: string, spec: object): object => ({
  apiVersion: API_VERSION,
  kind: TASK_KIND,
  metadata: { name, namespace, labels: NOT_BACKED_UP },
  spec,
});

/** The name of a user's unfinished task with this spec. A repeated command continues that task. */
async function unfinishedTask(kubectl: Kubectl, spec: TaskSpec): Promise<string | undefined> {
  const tasks = await listBy(kubectl, [TASKS]);
  return tasks.find((object) => {
    const { approvedPlan: _, ...fixed } = object.spec ?? {};
    const isOpen = parseTask(object) !== undefined && object.metadata.ownerReferences === undefined;
    return isOpen && isDeepStrictEqual(fixed, spec);
  })?.metadata.name;
}

export async function runTask(
  { kubectl, network }: View,
  fields: Omit<TaskSpec, "networkRef">,
  flags: TaskFlags,
  dialog: Dialog,
): Promise<Output> {
  const spec = { networkRef: { name: network.name }, ...fields };
  const subject = [network.name, fields.action, fields.member].filter(Boolean).join("-");
  // A name has at most 63 characters, and the time takes 15 of them.
  const fresh = `${subject.toLowerCase().slice(0, 48)}-${rfc3339(Date.now()).replaceAll(/\D/g, "")}`;
  const manifest = taskManifest(fresh, network.namespace, spec);
  if (flags.print) return printed(manifest);
  for (const warning of warningsOf(network)) dialog.progress(warning);
  const earlier = await unfinishedTask(kubectl, spec);
  if (earlier === undefined)
    await kubectl.run(["create", "--filename=-"], { input: JSON.stringify(manifest) });
  const task = earlier ?? fresh;
  dialog.progress(`${earlier === undefined ? "created" : "continuing"} task ${task}`);
  if (flags.wait === false && !flags.yes) return { value: { task }, lines: [task] };
  return await approveTask(kubectl, task, flags, dialog);
}
