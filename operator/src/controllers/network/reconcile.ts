/**
 * One reconcile of a network: observe, build, plan, act, report. Everything it does follows from what it read, so it
 * may be interrupted at any line and the next one continues. A reconcile of an unchanged cluster writes nothing.
 */

import { type NetworkHead, parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import type { Reconcile, ReconcileResult } from "../../kube/controller/controller.ts";
import { withLastingSuspension } from "../../plan/lifecycle/lifecycle.ts";
import { plan } from "../../plan/plan.ts";
import { chooseAttention } from "../../status/attention.ts";
import { assess } from "../../status/conditions.ts";
import { withIdleTime } from "../../status/no-progress.ts";
import type { NetworkObject, ReconcileOptions } from "../shared/options.ts";
import { actOnChain, actOnNetwork, actOnServices } from "./act.ts";
import { checkCaches, describeFailedReconcile } from "./failures/failed-reconcile.ts";
import { Refusals } from "./failures/refusals.ts";
import { gatherFacts } from "./gather-facts.ts";
import { protectExisting } from "./keys/protect-existing.ts";
import { releaseOfDeleted } from "./keys/release.ts";
import { restoreReplicas } from "./permits/experiments.ts";
import { writeNetworkStatus, writeNodeStatuses, writeUnobserved } from "./report.ts";

export function networkReconcile(options: ReconcileOptions): Reconcile {
  return async (key) => {
    const object = options.reflectors.TimeCoinNetwork.store.get(key);
    const parsed = parseNetwork(object);
    const { network } = parsed;
    const isOurs =
      network?.deleting === false && network.spec.operatorClass === options.operatorClass;
    if (isOurs && object !== undefined && parsed.ok)
      return reconcileNetwork(options, withLastingSuspension(parsed.network), object);
    options.collector.forget(key);
    options.debouncer.forget(key);
    options.progressClock.forget(key);
    options.observer.forgotten(key);
    if (isOurs && object !== undefined && !parsed.ok)
      await reportUnreadable(options, { network, object }, parsed.reason);
    if (object === undefined || isOurs) await protectExisting(options, key);
    return object === undefined ? releaseOfDeleted(options, key) : {};
  };
}

const FIRST_ROUND_MS = 500;

async function reconcileNetwork(
  options: ReconcileOptions,
  network: TimeCoinNetwork,
  object: NetworkObject,
): Promise<ReconcileResult> {
  const reportAndRethrow = async (error: unknown): Promise<never> => {
    const message = await describeFailedReconcile(options, network, error);
    if (message !== undefined)
      await writeUnobserved(options, { network, object }, { reason: "Refused", message });
    throw error;
  };
  // Observe, build, plan.
  const planned = await gatherFacts(options, network, object)
    .then((view) => view && { view, decision: plan(view.facts) })
    .catch(reportAndRethrow);
  if (planned === undefined) return { requeueAfterMs: FIRST_ROUND_MS };
  const { view, decision } = planned;
  const refusals = new Refusals();
  const work = { decision, object, refusals };

  // Act. Failures are collected, so that the status is still written.
  const { isDeleted } = await actOnNetwork(options, view, work).catch(reportAndRethrow);
  if (isDeleted) return {};
  const expected = assess(decision);
  options.collector.attend(view.key, chooseAttention(expected), decision.upgrade.witness);
  options.observer.planned(view.key, expected);
  const failures: unknown[] = [];
  const note = (error: unknown) => failures.push(error);
  await refusals.isDone(actOnChain(options, view, work)).catch(note);
  await refusals.isDone(writeNodeStatuses(options, view, expected)).catch(note);
  await refusals.isDone(checkCaches(options, view)).catch(note);
  await protectExisting(options, view.key).catch(note);
  const performed = await actOnServices(options, view, work);

  // Report.
  const isInterrupted = failures.length > 0;
  if (isInterrupted)
    refusals.noteFailure(await describeFailedReconcile(options, network, failures[0]));
  else options.streaks.end(network.uid);
  const latencyNotSet = options.latencyFailures.stateOf(view.key);
  const actual = assess(performed, { ...refusals.results, latencyNotSet });
  const nowMs = options.clock.monotonicMs();
  const debounced = options.debouncer.debounce(view.key, actual, nowMs);
  const assessment = withIdleTime(
    view.facts,
    { ...debounced, isInterrupted },
    { clock: options.progressClock, key: view.key, nowMs },
  );
  await writeNetworkStatus(options, view, { assessment, object });
  if (isInterrupted) throw failures[0];
  return { requeueAfterMs: decision.requeueAfterMs };
}

/** Nothing is repaired or changed for a spec that cannot be read. No member stays down for an experiment. */
async function reportUnreadable(
  options: ReconcileOptions,
  subject: { readonly network: NetworkHead; readonly object: NetworkObject },
  faults: string,
): Promise<void> {
  const message = `this operator cannot read ${faults}. Correct it, or install the operator and the CRDs of one version. The members keep running, but are not managed`;
  await writeUnobserved(options, subject, { reason: "InvalidSpec", message });
  await restoreReplicas(options, subject.network);
}
