/**
 * The user of operator.recovery, once the faults have ended. The user reads only the status, and performs the first
 * possible entry of status.nextSteps. `recover` throws if a wait is endless, or if advice fails.
 */

import type { NetworkStatus } from "../../src/api/network-status.ts";
import type { NextAction } from "../../src/api/next-steps.ts";
import type { TaskFields } from "../task-bench.ts";
import { MINUTE_MS, type RecoveryRun } from "./recovery-run.ts";
import { approve, STEPS } from "./recovery-steps.ts";

/** A network must be Ready or Stalled this long after the last fault, or after the user's last step. */
const BOUND_MS = 30 * MINUTE_MS;
/** The user reads a step before performing it. */
const READING_MS = 5_000;
/** How long the status may show a step after its cause has ended. */
const OUTDATED_MS = MINUTE_MS;
/** A step may be needed again after another step, such as a Restore after the deletion of a failed task. */
const MAX_USES = 2;
const MAX_STEPS = 30;

/** `Ended`: a successor can start. `Lost`: no block is left, or the keys of a shared chain are no quorum. */
export type Outcome = "Ready" | "Ended" | "Lost";

type Steps = NonNullable<NetworkStatus["nextSteps"]>;

const textOf = (steps: Steps): string =>
  steps
    .map(({ action, member, object, value }) => [action, member, object, value].filter(Boolean))
    .map((words) => words.join(" "))
    .join(", or ");

export class RecoveryUser {
  /** The steps that the user has performed. */
  readonly performed: string[] = [];
  readonly #run: RecoveryRun;

  constructor(run: RecoveryRun) {
    this.#run = run;
  }

  get #steps(): Steps {
    const isStalled = this.#run.condition("Stalled")?.status === "True";
    return isStalled ? (this.#run.status.nextSteps ?? []) : [];
  }

  async recover(): Promise<Outcome> {
    const run = this.#run;
    const { judge } = run;
    const isHealthy = () =>
      run.isSettled && judge.defect === undefined && run.openTask === undefined;
    const needsUser = () => this.#steps.some(({ action }) => action !== "AwaitTask");
    for (let endMs = Date.now() + BOUND_MS; Date.now() < endMs;) {
      await run.runFor(endMs - Date.now(), () => isHealthy() || needsUser());
      if (isHealthy()) return "Ready";
      if (!needsUser() || (await this.#changesWithin(READING_MS))) continue;
      if (judge.top.height === 0) return "Lost";
      if (await this.#performFirst()) endMs = Date.now() + BOUND_MS;
      else if (!judge.hasQuorumOfKeys && run.features.others !== "none") return "Lost";
      else if (!(await this.#changesWithin(OUTDATED_MS)))
        throw new Error(`advice: no step is possible of ${textOf(this.#steps)}`);
      if (run.world.bench.object("ConfigMap", "demo-last-state") !== undefined) return "Ended";
    }
    const task = run.openTask && `${run.openTask} is ${run.world.tasks.state(run.openTask)}`;
    const wait = judge.defect ?? task ?? "all nodes work";
    throw new Error(`wait: the user has no next step, and ${wait}`);
  }

  #changesWithin(ms: number, shown = textOf(this.#steps)): Promise<boolean> {
    return this.#run.runFor(ms, () => textOf(this.#steps) !== shown);
  }

  async #performFirst(): Promise<boolean> {
    const { performed } = this;
    const shown = textOf(this.#steps);
    for (const step of this.#steps) {
      const result = await STEPS[step.action as NextAction](this.#run, step);
      if (result === false) continue;
      const text = textOf([step]);
      this.#run.note(`the user performs ${text}`);
      const uses = performed.filter((each) => each === text).length;
      if (performed.at(-1) === text || uses === MAX_USES || performed.length === MAX_STEPS)
        throw new Error(`advice: ${text} is advised again`);
      performed.push(text);
      if (result !== true) await this.#follow(result, shown);
      await this.#changesWithin(OUTDATED_MS, shown);
      return true;
    }
    return false;
  }

  /** As the plugin does, the user approves the plan and follows the task, unless the status asks for something new. */
  async #follow(fields: TaskFields, shown: string): Promise<void> {
    const run = this.#run;
    const { tasks } = run.world;
    const name = run.createTask(fields);
    const asksForMore = () =>
      textOf(this.#steps) !== shown &&
      this.#steps.some(({ action }) => action !== "AwaitTask" && action !== "ApproveTask");
    let quietAtMs = Date.now();
    const isOver = await run.runFor(BOUND_MS, () => {
      approve(run, name);
      if (!asksForMore()) quietAtMs = Date.now();
      return "completionTime" in tasks.status(name) || Date.now() - quietAtMs > OUTDATED_MS;
    });
    // A Snapshot also shows whether a PVC has any block, so its failure is a result.
    if (isOver && fields.action === "Snapshot") return;
    if (!isOver || /^(Refused|Unsafe|Failed)/.test(tasks.state(name)))
      throw new Error(`advice: ${this.performed.at(-1)} ends with ${tasks.state(name)}`);
    const { lastBlock } = tasks.status(name);
    if (lastBlock !== undefined) run.judge.checkLastBlock(lastBlock.height);
  }
}
