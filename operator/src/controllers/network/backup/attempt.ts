/** Runs the writes of backups and restores so that their failures do not end the network's reconcile. */

import { type Advice, advice } from "../../../api/next-steps.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { KubeError } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { describeRefusal, isRefusal } from "../../../kube/refusal.ts";
import type { Observation } from "../../../observe/observation.ts";
import type { TaskRun } from "../../../plan/backup/facts.ts";
import type { NetworkView } from "../../shared/build.ts";
import { unlessGone } from "../../shared/guards.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

const RETRY_MS = 20_000;

/** A refusal whose next steps are known. */
export class AdvisedError extends TerminalError {
  readonly advice: Advice;

  constructor(fault: Advice) {
    super(fault.message);
    this.advice = fault;
  }
}

/** Returns the refusal, if there is one. The next reconcile repeats a call that has failed, and the backoff turns a lasting failure into a refusal. */
export async function attempt(
  { backoff }: ReconcileOptions,
  { key, facts: { network } }: Observation,
  what: string,
  step: () => Promise<void>,
): Promise<Advice | undefined> {
  const intent = `${network.uid}/${network.generation}`;
  try {
    await backoff.run({ what: `${what} of network ${key}`, intent, maxPauseMs: RETRY_MS }, step);
    return undefined;
  } catch (error) {
    if (error instanceof AdvisedError) return error.advice;
    if (isRefusal(error)) return advice(describeRefusal(error));
    if (error instanceof KubeError) return undefined;
    throw error;
  }
}

export async function deleteTask(
  { http }: ReconcileOptions,
  { facts: { network } }: NetworkView,
  { name, uid }: TaskRun,
): Promise<void> {
  const ref = { kind: KINDS.TimeCoinTask, namespace: network.namespace, name };
  await unlessGone(http.delete(ref, { uid, propagation: "Background" }));
}
