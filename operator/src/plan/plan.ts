/**
 * The plan step: a pure function from facts to a decision. Planning again on the result of a finished decision changes
 * nothing. The decision does not list the actions for the faucet, the HTTP route, backups and `spec.restore`:
 * controllers/network/reconcile.ts runs those after it has acted on the decision.
 */

import type { ConditionState } from "../api/condition.ts";
import { imageName } from "../desired/upgrade/member-image.ts";
import { awaitsSearch } from "./backup/chain-search.ts";
import { withTurnBudget } from "./consortium/turn-budget.ts";
import { withCopy } from "./copy/copy.ts";
import type { Decision, UpgradeDecision } from "./decision.ts";
import { budgetFigures } from "./drain/budget.ts";
import { withDrain, withMovesDue } from "./drain/drain.ts";
import type { Facts, MemberFacts } from "./facts.ts";
import { causesOf, failures } from "./health/failing.ts";
import {
  faultTolerantState,
  type Health,
  healthOf,
  quorateState,
  reportedQuorate,
} from "./health/health.ts";
import { noRpcEndpoint } from "./health/rpc-endpoint.ts";
import { dataAtRisk } from "./keys/at-risk.ts";
import {
  awaitsRestoredGenesis,
  claimsToApply,
  claimsToMark,
  genesisDecision,
  keysToCreate,
} from "./keys/custody.ts";
import { firstStartSteps, podsToRemove } from "./keys/first-start.ts";
import { foundingKeysPresent } from "./keys/founding.ts";
import { isKeyLost } from "./keys/lost-keys.ts";
import { withReservations } from "./keys/reservations.ts";
import { withFirstKeysSaved } from "./keys/saved-keys.ts";
import { expiryMsOf, frozenUpgrade, withLifecycle } from "./lifecycle/lifecycle.ts";
import { planScaling, type ScalingDecision, type ScalingInput } from "./membership/scaling.ts";
import { budgetUnder, planExperiment } from "./permits/experiments.ts";
import { permitHolder } from "./permits/holder.ts";
import { NOT_BLOCKED, planRollout, type RolloutDecision } from "./permits/rollout.ts";
import { withTask } from "./permits/tasks.ts";
import { changeInProgress } from "./progress.ts";
import { withRules } from "./rules/rules.ts";
import { withSigners } from "./signers/signers.ts";
import { withStorage } from "./storage/storage.ts";
import { planAtHeight } from "./upgrade/at-height.ts";
import { withIgnoredTag } from "./upgrade/digest-unchanged.ts";
import { withLostUpgrade } from "./upgrade/lost-status.ts";
import { withOwnImages } from "./upgrade/own-image.ts";
import { withSettingsChecks } from "./upgrade/settings-check.ts";
import { withTestFailure, withTestProgress } from "./upgrade/test-progress.ts";
import { planUpgrade } from "./upgrade/upgrade.ts";
import { acceptedState } from "./validation/checks.ts";
import { hasNeverStarted, membersToWrite, specFault } from "./validation/spec-checks.ts";
import { withVotes } from "./votes/votes.ts";

/** Requeue interval at rest. A change of any object triggers a reconcile at once. */
const REST_MS = 10_000;
const BUSY_MS = 1_000;
/** A reconcile costs time for each member, so a large busy network is requeued less often. */
const BUSY_MS_PER_MEMBER = 50;
/**
 * Requeue interval for a refused spec. It only serves to notice a raised quota: a corrected spec triggers a reconcile.
 */
const HELD_MS = 30_000;

export function plan(facts: Facts): Decision {
  let decision = planRunning(withMovesDue(facts));
  // Each of these may withdraw actions and add its own finding. None changes the finding of another.
  decision = withTurnBudget(facts, decision);
  decision = withDrain(facts, decision);
  decision = withLifecycle(facts, decision);
  decision = withTask(facts, decision);
  decision = withLostUpgrade(facts, decision);
  decision = withIgnoredTag(facts, decision);
  decision = withReservations(facts, decision);
  decision = withStorage(facts, decision);
  decision = withRules(facts, decision);
  decision = withVotes(facts, decision);
  decision = withCopy(facts, decision);
  decision = withFirstKeysSaved(facts, decision);
  return withSigners(facts, decision);
}

function planRunning(all: Facts): Decision {
  const health = healthOf(all);
  const accepted = acceptedState(all);
  const quorate = reportedQuorate(all, health);
  const fault = specFault(all);
  const chainHealth = { health, quorate: quorateState(all, health) };
  const scaling = planScaling(all, chainHealth);
  const scale = accepted.status === "True" ? scaling.step : undefined;
  // Nothing more is created for a member that is being removed.
  const facts = scale?.kind === "Remove" ? without(all, scale.member) : all;
  const planned = withSettingsChecks(facts, withOwnImages(facts, upgradeOf(facts, chainHealth)));
  const upgrade = withTestProgress(facts, planned);
  const rollout =
    fault === undefined
      ? rolloutBeside(facts, scaling, chainHealth.quorate, upgrade)
      : withheld(facts);
  const change = fault ?? changeInProgress(facts, { rollout, upgrade, scaling });
  const awaitsRestore =
    awaitsRestoredGenesis(facts) || awaitsSearch(facts) || foundingKeysPresent(facts) !== undefined;
  const awaitsUser =
    awaitsKeys(facts, accepted) || awaitsRestore || change.reason === "AwaitingGenesis";
  const isBusy = !awaitsUser && (change.status === "True" || quorate.status !== "True");
  const restMs = isBusy ? Math.max(BUSY_MS, BUSY_MS_PER_MEMBER * all.members.length) : REST_MS;
  const missing = fault === undefined ? namesOf(facts.members.filter(mayStart)) : [];
  const isHeld = fault !== undefined && hasNeverStarted(facts);
  const isAtRest = change.reason === "Complete" && chainHealth.quorate.status === "True";
  const experiment = planExperiment(all, accepted, isAtRest);
  return {
    isHeld: isHeld || awaitsRestore,
    isExpired:
      facts.nowMs >= (expiryMsOf(facts.network) ?? Number.POSITIVE_INFINITY) &&
      dataAtRisk(all) === undefined,
    createKeys: namesOf(keysToCreate({ ...facts, members: membersToWrite(facts) })),
    applyClaims: namesOf(claimsToApply(facts)),
    markClaims: namesOf(claimsToMark(facts)),
    applyWorkloads: [...missing, ...rollout.update],
    genesis: accepted.status === "True" ? genesisDecision(facts) : { kind: "Keep" },
    firstStarts: firstStartSteps(facts),
    removePods: podsToRemove(facts),
    evict: rollout.evict,
    scale,
    isScaling: scaling.progress !== undefined,
    disruptions: rollout.disruptions,
    upgrade,
    experiment: withTestFailure(facts, experiment.permit, planned),
    health,
    budget: budgetUnder(experiment.permit, budgetFigures(all, health), rollout.disruptions),
    findings: {
      accepted,
      specFault: fault,
      ...healthFindings(facts, health, quorate),
      causes: causesOf(all, health),
      change,
      upgrade: upgrade.progress,
      rolloutWait: rollout.blocked,
      scaleWait: scaling.refused,
    },
    needsFreshResponses: [rollout, experiment, scaling].some((each) => each.needsFreshResponses),
    requeueAfterMs: isHeld ? HELD_MS : experiment.needsFreshResponses ? BUSY_MS : restMs,
  };
}

/** Secrets are not watched, and each reconcile costs a request for every missing key. */
const awaitsKeys = (facts: Facts, { reason }: ConditionState): boolean =>
  reason === "KeysNotSaved" || (reason === "KeyMissing" && hasNeverStarted(facts));

const healthFindings = (facts: Facts, health: Health, quorate: ConditionState) => ({
  quorate,
  faultTolerant: faultTolerantState(facts, health, quorate),
  failing: failures(
    facts,
    health,
    facts.members.filter((each) => !isKeyLost(facts, each)),
  ),
  noRpcEndpoint: noRpcEndpoint(facts),
});

/** During an experiment no member gets a new image, and no canary is evaluated, except in its Upgrade step. */
function upgradeOf(facts: Facts, chainHealth: ScalingInput): UpgradeDecision {
  const holder = permitHolder(facts.network, "ChangeImage");
  if (holder === undefined)
    return (
      planAtHeight(facts, chainHealth) ??
      planUpgrade(facts, chainHealth.health, chainHealth.quorate)
    );
  const { spec, status } = facts.network;
  const frozen = frozenUpgrade(facts);
  if (status.upgrade?.stable === imageName(spec.image)) return frozen;
  const message = `the image has changed; ${holder.message}`;
  return { ...frozen, progress: { status: "True", reason: "RollingOut", message } };
}

const without = (facts: Facts, name: string): Facts => ({
  ...facts,
  members: facts.members.filter(({ member }) => member.name !== name),
});

/**
 * No rollout permit is granted while the validator set is about to change. The exception is a refused change, which may
 * wait for the user indefinitely.
 */
function rolloutBeside(
  facts: Facts,
  { isSetChanging }: ScalingDecision,
  quorate: ConditionState,
  { waiting }: UpgradeDecision,
): RolloutDecision {
  const rollout = planRollout(facts, quorate, waiting);
  const { conditions = [], disruptions = [] } = facts.network.status;
  const isRefused = conditions.some(
    ({ type, status }) => type === "ScaleRefused" && status === "True",
  );
  if (!isSetChanging || isRefused || disruptions.length > 0) return rollout;
  return { ...rollout, disruptions: [] };
}

/** For a spec with a fault: no workload is written, and no member is stopped. */
const withheld = ({ network }: Facts): RolloutDecision => ({
  update: [],
  evict: undefined,
  disruptions: network.status.disruptions ?? [],
  blocked: NOT_BLOCKED,
  needsFreshResponses: false,
});

const namesOf = (members: readonly MemberFacts[]) => members.map(({ member }) => member.name);

/**
 * A workload is created once its claim and its TimeCoinNode exist. If someone deleted it and orphaned its pod, the new
 * one adopts that pod.
 */
function mayStart({ workload, wanted, claim, node }: MemberFacts): boolean {
  if (workload !== undefined || wanted === undefined) return false;
  if (claim === undefined || claim.deleting) return false;
  return node !== undefined;
}
