/**
 * One reconcile of a network: observe, build, plan, act, report. Everything it does follows from what it read, so it
 * may be interrupted at any line and the next one continues. A reconcile of an unchanged cluster writes nothing.
 */

import { type NetworkHead, parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import type { Reconcile, ReconcileResult } from "../../kube/controller/controller.ts";
import type { Attention } from "../../observe/health/collector.ts";
import { observeForPlan } from "../../observe/observe.ts";
import type { Decision } from "../../plan/decision.ts";
import { withLastingSuspension } from "../../plan/lifecycle/lifecycle.ts";
import { plan } from "../../plan/plan.ts";
import { hasNeverStarted, isReportedRefused } from "../../plan/validation/spec-checks.ts";
import type { Assessment } from "../../status/conditions.ts";
import { assess } from "../../status/conditions.ts";
import { withIdleTime } from "../../status/no-progress.ts";
import type { NetworkView } from "../shared/build.ts";
import { build } from "../shared/build.ts";
import { awaitsCrd } from "../shared/old-crd.ts";
import type { NetworkObject, ReconcileOptions } from "../shared/options.ts";
import { act } from "./act.ts";
import { type Work } from "./apply.ts";
import { keepBackups } from "./backup/backups.ts";
import { keepStoredKeys } from "./backup/stored-keys.ts";
import { checkCaches, describeFailedReconcile } from "./failures/failed-reconcile.ts";
import { Refusals } from "./failures/refusals.ts";
import { faucetCheckMs, keepFaucet } from "./faucet/faucet.ts";
import { keepHttpRoute, routeCheckMs } from "./http-route.ts";
import { keepOwners } from "./keys/owners.ts";
import { protectExisting } from "./keys/protect-existing.ts";
import { releaseOfDeleted } from "./keys/release.ts";
import { expire, losesNothing } from "./lifecycle/expire.ts";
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
  const planned = await planNetwork(options, network).catch(reportAndRethrow);
  if (planned === undefined) return { requeueAfterMs: FIRST_ROUND_MS };
  const { view, decision } = planned;
  const refusals = new Refusals();
  const work = { decision, object, refusals };

  // Act. Failures are collected, so that the status is still written.
  if (await hasExpired(options, view, work).catch(reportAndRethrow)) return {};
  const expected = assess(decision);
  options.collector.attend(view.key, attentionFor(expected), decision.upgrade.witness);
  options.observer.planned(view.key, expected);
  const failures: unknown[] = [];
  const note = (error: unknown) => failures.push(error);
  await refusals.isDone(act(options, view, work)).catch(note);
  await refusals.isDone(writeNodeStatuses(options, view, expected)).catch(note);
  await refusals.isDone(checkCaches(options, view)).catch(note);
  await protectExisting(options, view.key).catch(note);
  const faucet = await keepFaucet(options, view, work);
  const httpRoute = await keepHttpRoute(options, view, work);
  const bucket = await keepBackups(options, view, work);
  const storedKeys = await keepStoredKeys(options, view, { backup: bucket.backup, object });

  // Report.
  const isInterrupted = failures.length > 0;
  if (isInterrupted)
    refusals.noteFailure(await describeFailedReconcile(options, network, failures[0]));
  else options.streaks.end(network.uid);
  const latencyNotSet = options.latencyFailures.stateOf(view.key);
  const actual = assess(decision, { ...refusals.results, latencyNotSet });
  const nowMs = options.clock.monotonicMs();
  const debounced = options.debouncer.debounce(view.key, actual, nowMs);
  const assessment = withIdleTime(
    view.facts,
    { ...debounced, isInterrupted, faucet, httpRoute, bucket, storedKeys },
    { clock: options.progressClock, key: view.key, nowMs },
  );
  await writeNetworkStatus(options, view, { assessment, object });
  if (isInterrupted) throw failures[0];
  const checkMs = Math.min(faucetCheckMs(faucet), routeCheckMs(httpRoute));
  return { requeueAfterMs: Math.min(decision.requeueAfterMs, checkMs) };
}

interface Planned {
  readonly view: NetworkView;
  readonly decision: Decision;
}

/** A spec may stay refused for days. Until it is accepted, its keys and genesis are not requested. */
async function planNetwork(
  options: ReconcileOptions,
  network: TimeCoinNetwork,
): Promise<Planned | undefined> {
  if (isReportedRefused(network)) {
    const cached = await planFrom(options, network, "Stores");
    if (cached?.decision.isHeld === true && hasNeverStarted(cached.view.facts)) return cached;
  }
  return await planFrom(options, network, "Everything");
}

async function planFrom(
  options: ReconcileOptions,
  network: TimeCoinNetwork,
  from: "Stores" | "Everything",
): Promise<Planned | undefined> {
  const observation = await observeForPlan(options, network, from);
  if (observation === undefined) return undefined;
  const built = build(options, observation);
  const facts = { ...built.facts, refusal: await options.dryRun.refusalOf(options, built) };
  return { view: { ...built, facts }, decision: plan(facts) };
}

function attentionFor({ needsFreshResponses, conditions }: Assessment): Attention {
  if (needsFreshResponses) return "Arbiter";
  const atRest = conditions.Quorate.status === "True" && conditions.Progressing.status === "False";
  return atRest ? "Relaxed" : "Attentive";
}

/** Owner references are updated first, because they decide what is deleted with the network. */
async function hasExpired(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object, refusals }: Work,
): Promise<boolean> {
  if (awaitsCrd(view.facts.network)) return false;
  const hasOwners = await refusals.isDone(keepOwners(options, view));
  const isOver = decision.isExpired && hasOwners && (await losesNothing(options, view));
  return isOver && (await refusals.isDone(expire(options, view, object)));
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
