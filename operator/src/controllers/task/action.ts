/** What the controller needs from the module of an action, and what it passes to that module. */

import type { Manifest } from "../../api/manifest.ts";
import type { TaskPlan, TaskSpec, TimeCoinTask } from "../../api/task.ts";
import type { BuildContext } from "../../desired/context.ts";
import type { Facts, MemberFacts } from "../../plan/facts.ts";
import type { NetworkView } from "../shared/build.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { running, type TaskState } from "./states.ts";

/** For the functions that do I/O. */
export interface TaskContext extends BuildContext {
  readonly options: ReconcileOptions;
  readonly view: NetworkView;
  readonly task: TimeCoinTask;
}

export interface PlanInput<Findings = object> {
  readonly facts: Facts;
  readonly spec: TaskSpec;
  readonly findings: Findings;
}

export interface ProposedPlan extends Omit<TaskPlan, "genesisHash"> {
  /**
   * The facts that decide which steps and risks the plan lists, unless a field of the plan or the spec has them. An
   * approval covers these facts instead of the sentences, which a release may reword.
   */
  readonly assumes?: Readonly<Record<string, boolean | string>>;
}

/** A plan, or the reason why there is none. */
export type Proposal = ProposedPlan | TaskState;

export interface TaskInput<Findings = object> {
  readonly facts: Facts;
  readonly task: TimeCoinTask;
  readonly plan: TaskPlan;
  readonly findings: Findings;
}

/** One command that a task runs in a pod. */
export interface Job {
  /** The name of the pod. */
  readonly name: string;
  readonly subject: MemberFacts;
  /** The pod runs beside the member, and does not write to the member's claim. */
  readonly isCheck: boolean;
}

/** Makes one idempotent change, and returns the note for an Event if there is one. */
export type Change<Target> = (context: TaskContext, target: Target) => Promise<string | undefined>;

/** Starts the pod of a job, or makes another change. `kind` is the reason of the Event. */
export type Act = { readonly kind: string } & (
  | { readonly job: Job }
  | { readonly perform: (context: TaskContext) => Promise<string | undefined> }
);

export interface Step extends TaskState {
  readonly act?: Act;
  /** The wait grows with the size of the chain, so it has no deadline. */
  readonly isLong?: boolean;
}

/** The step that applies `change` to `target`. */
export const acting = <Target>(
  message: string,
  kind: string,
  change: Change<Target>,
  target: Target,
): Step => ({
  ...running(message),
  act: { kind, perform: (context) => change(context, target) },
});

export interface ActionModule<Findings = object> {
  /** Reads what the action needs besides the facts of the network. */
  read(context: TaskContext): Promise<Findings>;
  /** Pure. The steps and risks are part of the plan's hash, so rewording them invalidates users' approvals. */
  plan(input: PlanInput<Findings>): Proposal;
  /** Whether the task has the step Preparing, in which its members still run. */
  prepares?(spec: TaskSpec, plan: TaskPlan): boolean;
  /** Pure. The step follows from the saved plan and the observed state, so a reconcile may be interrupted anywhere. */
  next(input: TaskInput<Findings>): Step;
  /** Builds the pod of a job that `next` has returned. */
  pod?(context: TaskContext, job: Job, findings: Findings): Manifest | Promise<Manifest>;
  /** Runs before that pod is created. */
  beforePod?(context: TaskContext, job: Job): Promise<void>;
}
