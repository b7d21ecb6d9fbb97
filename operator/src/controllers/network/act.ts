/** The act step: carries out a decision, feature by feature. */

import type { Decision } from "../../plan/decision.ts";
import { heldDown } from "../../plan/permits/experiments.ts";
import { uncheckedVersion } from "../../plan/rules/first-rules.ts";
import { hasNeverStarted } from "../../plan/validation/spec-checks.ts";
import type { NetworkView } from "../shared/build.ts";
import { awaitsCrd } from "../shared/old-crd.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { stopKeyless } from "../shared/stop-keyless.ts";
import { applyMembers, applyShared, type Work } from "./apply.ts";
import { keepSearchPod } from "./backup/chain-search.ts";
import { keepStatePod } from "./copy/state-pod.ts";
import { markEnd, recordSuccessor } from "./copy/succession.ts";
import { closeBudget } from "./drain/close-budget.ts";
import { keepPodLabels } from "./drift/pod-labels.ts";
import { keepRpcLabels } from "./drift/rpc-labels.ts";
import { createKeys, settleGenesis } from "./keys/create-once.ts";
import { grantFirstStarts, removeFirstStartPods } from "./keys/first-start.ts";
import { renewEntry } from "./keys/publish-entry.ts";
import { keepReservations } from "./keys/reserve.ts";
import { followRotations } from "./keys/rotated-keys.ts";
import { keepGroupObjects } from "./membership/group-objects.ts";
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

/** The actions in their order. A refusal skips those that depend on it; any other failure ends them all. */
export async function act(options: ReconcileOptions, view: NetworkView, work: Work): Promise<void> {
  const { decision, object, refusals } = work;
  const { key, facts } = view;
  const { uid, generation, spec } = facts.network;
  // A change of the genesis decision resets the backoff.
  const intent = `${uid}/${generation}/${decision.genesis.kind}`;
  const attempt: Attempt = (what, step) =>
    refusals.isDone(options.backoff.run({ what: `${what} of network ${key}`, intent }, step));
  const isIdle = spec.paused || awaitsCrd(facts.network);
  if (isIdle || decision.findings.accepted.status !== "True")
    await refusals.isDone(restoreReplicas(options, facts.network));
  if (isIdle) await refusals.isDone(closeBudget(options, view, work));
  else {
    await attempt("remove restored pods", () => removeFirstStartPods(options, view, decision));
    await attempt("record the end of the chain", () => markEnd(options, view));
    await attempt("limit pruning", () => keepArchivedHeights(options, view));
  }
  if (isIdle || facts.leftovers.length > 0) return;
  await attempt("search the bucket", () => keepSearchPod(options, view, work));
  if (decision.isHeld) return;
  const hasKeys = await attempt("make keys", () => createKeys(options, view, decision));
  if (!hasKeys && hasNeverStarted(facts)) return;
  const settle = async (rulesVersion: number | undefined): Promise<void> => {
    if (!isChainFixed(view, decision)) return;
    await attempt("make the genesis", () =>
      settleGenesis(options, view, { ...work, rulesVersion }),
    );
  };
  await settle(decision.rules?.firstVersion);
  const mayRun = await attempt("record the successor", () => recordSuccessor(options, view));
  if (!mayRun && view.live.statefulSets.size === 0) return;
  await attempt("record a rotated key", () => followRotations(options, view, object));
  await attempt("reserve keys", () => keepReservations(options, view));
  const hasToken = await attempt("create the admin token", () => keepChaosSecret(options, view));
  const hasShared = await applyShared(options, view, work);
  if (hasShared) await attempt("keep the state pod", () => keepStatePod(options, view, work));
  const mayStop = (await keepPeers(options, view, work)) && hasShared && hasToken;
  await refusals.isDone(keepSigners(options, view, work));
  if (mayStop) await refusals.isDone(takeDown(options, view, work));
  const unwritten = await applyMembers(options, view, withoutHeldDown(view, work));
  await growClaims(options, view, work);
  await keepBesideMembers(options, view, work, attempt);
  if (!mayStop) return;
  if (!unwritten.has(decision.evict?.member ?? ""))
    await attempt("evict a pod", () => evictAsDecided(options, view, work));
  await attempt("stop members without a key", async () => {
    for (const member of decision.stopKeyless ?? []) await stopKeyless({ options, view }, member);
  });
  await attempt("replace signers", () => retireSigners(options, view, work));
  await attempt("prune", () => prune(options, view, work));
  await attempt("check the image", async () => {
    // A namespace that admits no check pod still gets a network whose spec names its rules.
    if (!(await keepCheckPods(options, view, decision)))
      await settle(uncheckedVersion(facts.network));
  });
  await sendRequests(options, view, work, intent);
}

type Attempt = (what: string, step: () => Promise<void>) => Promise<boolean>;

/** The steps that follow the members' objects, and stop no member. */
async function keepBesideMembers(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object }: Work,
  attempt: Attempt,
): Promise<void> {
  await attempt("grant first starts", () => grantFirstStarts(options, view, decision));
  await attempt("restore the labels of a pod", () => keepPodLabels(options, view, object));
  await attempt("label the pods that serve RPC", () => keepRpcLabels(options, view));
  await attempt("publish the entry", () => renewEntry(options, view, object));
  await attempt("keep the groups", () => keepGroupObjects(options, view));
}

/** A member that was not taken down keeps its replica: its eviction may have failed, and anyone may write a status. */
function withoutHeldDown({ facts }: NetworkView, work: Work): Work {
  const held = heldDown(facts.network);
  const applyWorkloads = work.decision.applyWorkloads.filter((name) => !held.includes(name));
  return { ...work, decision: { ...work.decision, applyWorkloads } };
}

/** The steps that the treasury pays for. */
async function sendRequests(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
  intent: string,
): Promise<void> {
  const { decision, refusals } = work;
  const { key } = view;
  const vote = { what: `approve the rules of network ${key}`, intent, maxPauseMs: PAY_MS };
  if (decision.rules?.approver !== undefined)
    await refusals.ofVote(options.backoff.run(vote, () => approveRules(options, view, work)));
  const onMember = { ...vote, what: `vote on a member of network ${key}` };
  if (decision.votes?.step !== undefined)
    await refusals.isDone(options.backoff.run(onMember, () => voteOnMember(options, view, work)));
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
