/**
 * The act step: performs the actions of a decision, in the order of this file. It asks nothing about pauses or permits,
 * because a blocked action is not in the decision. It only skips what depends on a request that was just refused.
 */

import type { Actions, ScaleStep } from "../../plan/actions.ts";
import { isProposed } from "../../plan/actions.ts";
import type { Decision } from "../../plan/decision.ts";
import { uncheckedVersion } from "../../plan/rules/first-rules.ts";
import { hasNeverStarted } from "../../plan/validation/spec-checks.ts";
import type { NetworkView } from "../shared/build.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { stopKeyless } from "../shared/stop-keyless.ts";
import { applyMembers, applyShared, type Work } from "./apply.ts";
import { performBackupActions } from "./backup/backups.ts";
import { keepSearchPod } from "./backup/chain-search.ts";
import { performLoadStep } from "./backup/old-blocks.ts";
import { performKeysAction } from "./backup/stored-keys.ts";
import { keepStatePod } from "./copy/state-pod.ts";
import { markEnd, recordSuccessor } from "./copy/succession.ts";
import { closeBudget } from "./drain/close-budget.ts";
import { keepPodLabels } from "./drift/pod-labels.ts";
import { keepRpcLabels } from "./drift/rpc-labels.ts";
import { performFaucetActions } from "./faucet/faucet.ts";
import { performRouteAction } from "./http-route.ts";
import { createKeys, settleGenesis } from "./keys/create-once.ts";
import { grantFirstStarts, labelInitPods, removeRestoredPods } from "./keys/first-start.ts";
import { keepOwners } from "./keys/owners.ts";
import { renewEntry } from "./keys/publish-entry.ts";
import { keepReservations } from "./keys/reserve.ts";
import { followRotations } from "./keys/rotated-keys.ts";
import { expire, losesNothing } from "./lifecycle/expire.ts";
import { keepGroupObjects } from "./membership/group-objects.ts";
import { recallValidators } from "./membership/roster-steps.ts";
import { takeScaleStep } from "./membership/scale.ts";
import { keepPeers } from "./peers/peers.ts";
import { evictAsDecided } from "./permits/evict.ts";
import { keepChaosSecret, restoreReplicas, takeDown } from "./permits/experiments.ts";
import { prune } from "./prune.ts";
import { approveRules } from "./rules/approve.ts";
import { keepSigners, retireSigners } from "./signers/signers.ts";
import { keepArchivedHeights } from "./storage/archived-height.ts";
import { growClaims } from "./storage/grow-claims.ts";
import { keepCheckPods } from "./upgrade/check-pods.ts";
import { voteOnMember } from "./votes/vote.ts";

/** Owner references are updated first, because they decide what is deleted with the network. */
export async function actOnNetwork(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object, refusals }: Work,
): Promise<{ readonly isDeleted: boolean }> {
  const hasOwners = decision.keepOwners && (await refusals.isDone(keepOwners(options, view)));
  if (!decision.expire || !hasOwners || !(await losesNothing(options, view)))
    return { isDeleted: false };
  return { isDeleted: await refusals.isDone(expire(options, view, object)) };
}

/** A refusal skips the actions that depend on it. Any other failure ends them all, and is thrown. */
export async function actOnChain(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<void> {
  const { decision, refusals } = work;
  const { facts } = view;
  const perform = createPerformer(options, view, work);
  if (decision.restoreReplicas) await refusals.isDone(restoreReplicas(options, facts.network));
  await refusals.isDone(closeBudget(options, view, work));
  await perform("removePods", "remove restored pods", () =>
    removeRestoredPods(options, view, decision),
  );
  await perform("labelInitPods", "label pods with --init", () => labelInitPods(options, view));
  await perform("recordEnd", "record the end of the chain", () => markEnd(options, view));
  await perform("limitPruning", "limit pruning", () => keepArchivedHeights(options, view));
  await perform("searchBucket", "search the bucket", () => keepSearchPod(options, view, work));
  const hasKeys = await perform("createKeys", "make keys", () =>
    createKeys(options, view, decision),
  );
  if (!hasKeys && hasNeverStarted(facts)) return;
  await keepGenesis(options, view, work, decision.rules?.firstVersion);
  const mayRun = await perform("keepObjects", "record the successor", () =>
    recordSuccessor(options, view),
  );
  if (!mayRun && view.live.statefulSets.size === 0) return;
  const mayStop = await prepareMembers(options, view, work);
  await refusals.isDone(keepSigners(options, view, work));
  if (mayStop && decision.keepObjects) await refusals.isDone(takeDown(options, view, work));
  const unwritten = await applyMembers(options, view, work);
  await growClaims(options, view, work);
  await keepBesideMembers(options, view, work);
  if (!mayStop) return;
  await stopAndRemove(options, view, work, unwritten);
  await sendRequests(options, view, work);
}

/**
 * The actions whose failure must hold up nothing else, so they run even if `actOnChain` has failed. Returns the
 * decision with their results in place of what was planned. It throws only for a broken invariant.
 */
export async function actOnServices(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<Decision> {
  const faucet = await performFaucetActions(options, view, work);
  const httpRoute = await performRouteAction(options, view, work);
  const { restoreStatus, backedUp } = await performBackupActions(options, view, work);
  const backup = await performLoadStep(options, view, work);
  const storedKeys = await performKeysAction(options, view, work);
  const findings = { ...work.decision.findings, backedUp };
  return { ...work.decision, faucet, httpRoute, restoreStatus, backup, storedKeys, findings };
}

/** Runs `step`, with a backoff, if the decision has the action. False if it was refused. */
type Performer = (
  action: keyof Actions,
  what: string,
  step: () => Promise<void>,
) => Promise<boolean>;

function createPerformer(
  { backoff }: ReconcileOptions,
  view: NetworkView,
  { decision, refusals }: Work,
): Performer {
  const intent = describeIntent(view, decision);
  return async (action, what, step) =>
    !isProposed(decision, action) ||
    (await refusals.isDone(backoff.run({ what: `${what} of network ${view.key}`, intent }, step)));
}

/** A change of the spec or of the genesis decision resets the backoff. */
const describeIntent = ({ facts: { network } }: NetworkView, { genesis }: Decision): string =>
  `${network.uid}/${network.generation}/${genesis.kind}`;

async function keepGenesis(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
  rulesVersion: number | undefined,
): Promise<void> {
  // A genesis is created only once `status.chain` is stored, which makes spec.chain immutable.
  if (work.decision.genesis.kind === "Create" && view.facts.network.status.chain === undefined)
    return;
  const perform = createPerformer(options, view, work);
  await perform("keepObjects", "make the genesis", () =>
    settleGenesis(options, view, { ...work, rulesVersion }),
  );
}

/** Writes what all members share. False if something was refused that a safe stop relies on. */
async function prepareMembers(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<boolean> {
  const { decision, object } = work;
  const perform = createPerformer(options, view, work);
  await perform("keepObjects", "record a rotated key", () =>
    followRotations(options, view, object),
  );
  await perform("recallValidators", "recall former validators", () =>
    recallValidators(options, view, work),
  );
  await perform("keepObjects", "reserve keys", () => keepReservations(options, view));
  const hasToken = await perform("keepObjects", "create the admin token", () =>
    keepChaosSecret(options, view),
  );
  const hasShared = !decision.keepObjects || (await applyShared(options, view, work));
  if (hasShared)
    await perform("statePod", "keep the state pod", () => keepStatePod(options, view, work));
  const hasPeers = !decision.keepObjects || (await keepPeers(options, view, work));
  return hasToken && hasShared && hasPeers;
}

/** The steps that follow the members' objects, and stop no member. */
async function keepBesideMembers(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<void> {
  const { decision, object } = work;
  const perform = createPerformer(options, view, work);
  await perform("firstStarts", "grant first starts", () =>
    grantFirstStarts(options, view, decision),
  );
  await perform("keepObjects", "restore the labels of a pod", () =>
    keepPodLabels(options, view, object),
  );
  await perform("keepObjects", "label the pods that serve RPC", () => keepRpcLabels(options, view));
  await perform("keepObjects", "publish the entry", () => renewEntry(options, view, object));
  await perform("keepObjects", "keep the groups", () => keepGroupObjects(options, view));
}

/** @param unwritten the members whose workload could not be written, so that a new pod would be outdated too. */
async function stopAndRemove(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
  unwritten: ReadonlySet<string>,
): Promise<void> {
  const { decision } = work;
  const perform = createPerformer(options, view, work);
  if (!unwritten.has(decision.evict?.member ?? ""))
    await perform("evict", "evict a pod", () => evictAsDecided(options, view, work));
  await perform("stopKeyless", "stop members without a key", async () => {
    for (const member of decision.stopKeyless) await stopKeyless({ options, view }, member);
  });
  await perform("signers", "replace signers", () => retireSigners(options, view, work));
  await perform("keepObjects", "prune", () => prune(options, view, work));
  await perform("keepObjects", "check the image", async () => {
    // A namespace that admits no check pod still gets a network whose spec names its rules.
    if (!(await keepCheckPods(options, view, decision)))
      await keepGenesis(options, view, work, uncheckedVersion(view.facts.network));
  });
}

/** The steps that the treasury pays for. */
async function sendRequests(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<void> {
  const { decision, refusals } = work;
  const { key } = view;
  const intent = describeIntent(view, decision);
  const vote = { what: `approve the rules of network ${key}`, intent, maxPauseMs: PAY_MS };
  if (decision.approveRules !== undefined)
    await refusals.ofVote(options.backoff.run(vote, () => approveRules(options, view, work)));
  const onMember = { ...vote, what: `vote on a member of network ${key}` };
  if ((decision.revokeUnsafeVote ?? decision.voteOnMember) !== undefined)
    await refusals.isDone(options.backoff.run(onMember, () => voteOnMember(options, view, work)));
  if (decision.scale === undefined) return;
  await options.backoff.run(
    { what: `${describeScaleStep(decision.scale)} of network ${key}`, intent, maxPauseMs: PAY_MS },
    () => takeScaleStep(options, view, work),
  );
}

/** The longest backoff after someone has funded an empty treasury. */
const PAY_MS = 20_000;

const describeScaleStep = (scale: ScaleStep): string =>
  scale.kind === "Add" ? "add a validator" : `${scale.kind} ${scale.member}`;
