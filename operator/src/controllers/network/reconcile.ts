/**
 * One reconcile of a network: observe, build, plan, act, report. Everything it does follows from what it read, so it
 * may be interrupted at any line and the next one continues. A reconcile of an unchanged cluster writes nothing.
 */

import { type NetworkHead, parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import type { Reconcile, ReconcileResult } from "../../kube/controller/controller.ts";
import type { Attention } from "../../observe/collector.ts";
import { awaitsCordons, cordonsOf } from "../../observe/cordons.ts";
import { gather, type NetworkView, targetsOf } from "../../observe/observe.ts";
import { withLastingSuspension } from "../../plan/lifecycle/lifecycle.ts";
import { heldDown } from "../../plan/permits/experiments.ts";
import { type Decision, plan } from "../../plan/plan.ts";
import { hasNeverStarted, isReportedRefused } from "../../plan/validation/spec-checks.ts";
import { awaitsCrd } from "../shared/old-crd.ts";
import type { NetworkObject, ReconcileOptions } from "../shared/options.ts";
import { applyMembers, applyShared, type Work } from "./apply.ts";
import { keepPodLabels } from "./drift/pod-labels.ts";
import { checkCaches } from "./failures/caches.ts";
import { describeFailedReconcile } from "./failures/failed-reconcile.ts";
import { Refusals } from "./failures/refusals.ts";
import { createKeys, settleGenesis } from "./keys/create-once.ts";
import { sourceFaultOf } from "./keys/genesis-source.ts";
import { keepOwners } from "./keys/owners.ts";
import { protectExisting } from "./keys/protect-existing.ts";
import { releaseOfDeleted } from "./keys/release.ts";
import { keepReservations, reservationsOf } from "./keys/reserve.ts";
import { followRotations } from "./keys/rotated-keys.ts";
import { expire, losesNothing } from "./lifecycle/expire.ts";
import { keepGroupObjects } from "./membership/group-objects.ts";
import { takeScaleStep } from "./membership/scale.ts";
import { evictAsDecided } from "./permits/evict.ts";
import { keepChaosSecret, restoreReplicas, takeDown } from "./permits/experiments.ts";
import { prune } from "./prune.ts";
import { writeNetworkStatus, writeNodeStatuses, writeUnobserved } from "./report.ts";
import { keepCheckPods } from "./upgrade/check-pods.ts";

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
    options.patience.forget(key);
    options.observer.forgotten(key);
    if (isOurs && object !== undefined && !parsed.ok)
      await reportUnreadable(options, { network, object }, parsed.reason);
    if (object === undefined || isOurs) await protectExisting(options, key);
    return object === undefined ? releaseOfDeleted(options, key) : {};
  };
}

async function reconcileNetwork(
  options: ReconcileOptions,
  network: TimeCoinNetwork,
  object: NetworkObject,
): Promise<ReconcileResult> {
  const unjudged = async (error: unknown): Promise<never> => {
    const message = await describeFailedReconcile(options, network, error);
    if (message !== undefined)
      await writeUnobserved(options, { network, object }, { reason: "Refused", message });
    throw error;
  };
  const judged = await judge(options, network).catch(unjudged);
  if (judged === undefined) return { requeueAfterMs: FIRST_ROUND_MS };
  const { view, decision } = judged;
  const refusals = new Refusals();
  const work = { decision, object, refusals };
  if (await hasExpired(options, view, work).catch(unjudged)) return {};
  options.collector.attend(view.key, attentionFor(decision), decision.upgrade.witness);
  options.observer.planned(view.key, decision);
  // A failure does not keep the status from being written.
  const failures: unknown[] = [];
  const note = (error: unknown) => failures.push(error);
  await refusals.isDone(act(options, view, work)).catch(note);
  await refusals.isDone(writeNodeStatuses(options, view, decision)).catch(note);
  await refusals.isDone(checkCaches(options, view)).catch(note);
  await protectExisting(options, view.key).catch(note);
  if (failures.length === 0) options.streaks.end(network.uid);
  else refusals.noteFailure(await describeFailedReconcile(options, network, failures[0]));
  const outcome = options.latencyFailures.reported(view.key, refusals.outcomeOf(decision));
  const reported = options.patience.reported(view.key, outcome, options.clock.monotonicMs());
  const isInterrupted = failures.length > 0;
  await writeNetworkStatus(options, view, { decision: { ...reported, isInterrupted }, object });
  if (isInterrupted) throw failures[0];
  return { requeueAfterMs: decision.requeueAfterMs };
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

const FIRST_ROUND_MS = 500;

interface Judged {
  readonly view: NetworkView;
  readonly decision: Decision;
}

/** A spec that was refused may stay so for days: until it may begin, its keys and genesis are not asked for. */
async function judge(
  options: ReconcileOptions,
  network: TimeCoinNetwork,
): Promise<Judged | undefined> {
  if (isReportedRefused(network)) {
    const known = await judgeBy(options, await gather(options, network, "Stores"));
    if (known?.decision.isHeld === true) return known;
  }
  return await judgeBy(options, await gather(options, network, "Everything"));
}

async function judgeBy(options: ReconcileOptions, seen: NetworkView): Promise<Judged | undefined> {
  options.collector.track(seen.key, targetsOf(seen));
  // A new operator asks before it judges: until then silence would look like an outage.
  if (!options.collector.hasAsked(seen.key)) return undefined;
  if (awaitsCordons(options, seen.facts.network)) return undefined;
  const refusal = await options.dryRun.refusalOf(options, seen);
  const reservations = await reservationsOf(options, seen);
  const sourceFault = await sourceFaultOf(options, seen.facts);
  const cordons = await cordonsOf(options, seen);
  const facts = { ...seen.facts, refusal, reservations, sourceFault, ...cordons };
  const view = { ...seen, facts };
  return { view, decision: plan(view.facts) };
}

/** The actions in their order. A refusal skips those that depend on it; any other failure ends them all. */
async function act(options: ReconcileOptions, view: NetworkView, work: Work): Promise<void> {
  const { decision, object, refusals } = work;
  const { key, facts } = view;
  const { uid, generation, spec } = facts.network;
  // A change of the genesis decision resets the backoff.
  const intent = `${uid}/${generation}/${decision.genesis.kind}`;
  const attempt = (what: string, step: () => Promise<void>) =>
    refusals.isDone(options.backoff.run({ what: `${what} of network ${key}`, intent }, step));
  const isIdle = spec.paused || awaitsCrd(facts.network);
  if (isIdle || decision.verdicts.Accepted.status !== "True")
    await refusals.isDone(restoreReplicas(options, facts.network));
  if (decision.isHeld || isIdle || facts.leftovers.length > 0) return;
  const hasKeys = await attempt("make keys", () => createKeys(options, view, decision));
  if (!hasKeys && hasNeverStarted(facts)) return;
  if (isChainFixed(view, decision)) {
    await attempt("make the genesis", () => settleGenesis(options, view, work));
  }
  await attempt("note a rotated key", () => followRotations(options, view, object));
  await attempt("reserve keys", () => keepReservations(options, view));
  const hasToken = await attempt("make the admin token", () => keepChaosSecret(options, view));
  const mayStop = (await applyShared(options, view, work)) && hasToken;
  if (mayStop) await refusals.isDone(takeDown(options, view, work));
  // A member that was not taken down keeps its replica: its eviction may have failed, and anyone may write a status.
  const applyWorkloads = decision.applyWorkloads.filter(
    (name) => !heldDown(facts.network).includes(name),
  );
  const unwritten = await applyMembers(options, view, {
    ...work,
    decision: { ...decision, applyWorkloads },
  });
  await attempt("restore the labels of a pod", () => keepPodLabels(options, view, object));
  await attempt("keep the groups", () => keepGroupObjects(options, view));
  if (!mayStop) return;
  if (!unwritten.has(decision.evict?.member ?? ""))
    await attempt("evict a pod", () => evictAsDecided(options, view, work));
  await attempt("prune", () => prune(options, view, object));
  await attempt("check the image", () => keepCheckPods(options, view, decision));
  await options.backoff.run(
    { what: `${scaleText(decision)} of network ${key}`, intent, maxPauseMs: PAY_MS },
    () => takeScaleStep(options, view, work),
  );
}

/** The longest backoff after someone has funded an empty treasury. */
const PAY_MS = 20_000;

const scaleText = ({ scale }: Decision): string =>
  scale === undefined || scale.kind === "Add" ? "add a validator" : `${scale.kind} ${scale.member}`;

/** A genesis is created only once `status.chain` exists, which makes spec.chain immutable. */
const isChainFixed = ({ facts }: NetworkView, { genesis }: Decision): boolean =>
  genesis.kind !== "Create" || facts.network.status.chain !== undefined;

function attentionFor(decision: Decision): Attention {
  if (decision.needsFreshResponses) return "Arbiter";
  const atRest =
    decision.verdicts.Quorate.status === "True" && decision.verdicts.Progressing.status === "False";
  return atRest ? "Relaxed" : "Attentive";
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
