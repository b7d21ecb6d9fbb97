/**
 * The plan step: a pure function from facts to a decision. A reconcile does nothing that the decision does not list,
 * and planning again on the result of a finished decision changes nothing.
 */

import type { ConditionState } from "../api/condition.ts";
import { type ConditionType, UPGRADE_FAULTS } from "../api/conditions.ts";
import { isFenced } from "../api/lifecycle-spec.ts";
import type { ExperimentPermit } from "../api/network-chaos.ts";
import type { Disruption } from "../api/network-status.ts";
import type { TaskPermit } from "../api/task/task-permit.ts";
import { counted, shareOf } from "../api/wording.ts";
import type { ValidatorBudgetInput } from "../desired/budgets.ts";
import { imageName } from "../desired/member-image.ts";
import { budgetFigures } from "./drain/budget.ts";
import { withDrain, withMovesDue } from "./drain/drain.ts";
import { type Facts, isStopped, isVoter, type MemberFacts } from "./facts.ts";
import { withCauses } from "./health/causes.ts";
import { failures, isStuck, whatFails } from "./health/failing.ts";
import {
  faultTolerantState,
  type Health,
  healthOf,
  quorateState,
  reportedQuorate,
} from "./health/health.ts";
import { canEverStopOne } from "./health/quorum.ts";
import { dataAtRisk, isAtRisk } from "./keys/at-risk.ts";
import {
  claimsToApply,
  claimsToMark,
  type GenesisDecision,
  genesisDecision,
  keysToCreate,
} from "./keys/custody.ts";
import { withReservations } from "./keys/reservations.ts";
import { expiryMsOf, frozenUpgrade, withLifecycle } from "./lifecycle/lifecycle.ts";
import {
  planScaling,
  type ScaleStep,
  type ScalingDecision,
  type ScalingInput,
  withWait,
} from "./membership/scaling.ts";
import { budgetUnder, experimentInTheWay, planExperiment } from "./permits/experiments.ts";
import {
  type Eviction,
  membersToUpdate,
  outdatedMembers,
  planRollout,
  type RolloutDecision,
} from "./permits/rollout.ts";
import { withTask } from "./permits/tasks.ts";
import { planAtHeight } from "./upgrade/at-height.ts";
import { withLostUpgrade } from "./upgrade/lost-status.ts";
import { withOwnImages } from "./upgrade/own-image.ts";
import { planUpgrade, type UpgradeDecision } from "./upgrade/upgrade.ts";
import { acceptedState } from "./validation/checks.ts";
import { hasNeverStarted, membersToWrite, specFault } from "./validation/spec-checks.ts";

export interface Decision {
  /** The spec is refused and nothing exists yet: nothing is made for it. */
  readonly isHeld: boolean;
  /** Its ttl is over and no data is at risk: it is deleted, and nothing else is done. */
  readonly isExpired: boolean;
  /** Names of members, each list in member order. */
  readonly createKeys: readonly string[];
  readonly applyClaims: readonly string[];
  /** Members whose claim is marked as one that holds data of this chain. */
  readonly markClaims: readonly string[];
  /** Members whose workload is to be as wanted after this reconcile. */
  readonly applyWorkloads: readonly string[];
  readonly genesis: GenesisDecision;
  readonly evict: Eviction | undefined;
  /** A validator joins or leaves. */
  readonly scale: ScaleStep | undefined;
  /** The chain does not have the validators of the spec yet. */
  readonly isScaling: boolean;
  readonly disruptions: readonly Disruption[];
  readonly upgrade: UpgradeDecision;
  readonly experiment: ExperimentPermit | undefined;
  readonly task?: TaskPermit | undefined;
  readonly health: Health;
  readonly budget: ValidatorBudgetInput;
  readonly verdicts: Readonly<Record<ConditionType, ConditionState>>;
  /** Set after the actions: a failure has ended them early. */
  readonly isInterrupted?: boolean;
  readonly needsFreshResponses: boolean;
  readonly requeueAfterMs: number;
}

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
  const running = withDrain(facts, planRunning(withMovesDue(facts)));
  const decision = withLostUpgrade(facts, withTask(facts, withLifecycle(facts, running)));
  return withCauses(facts, withReservations(facts, decision));
}

function planRunning(all: Facts): Decision {
  const health = healthOf(all);
  const accepted = acceptedState(all);
  const quorate = reportedQuorate(all, health);
  const fault = specFault(all);
  const judged = { health, quorate: quorateState(all, health) };
  const scaling = planScaling(all, judged);
  const scale = accepted.status === "True" ? scaling.step : undefined;
  // Nothing more is created for a member that is being removed.
  const facts = scale?.kind === "Remove" ? without(all, scale.member) : all;
  const upgrade = withOwnImages(facts, upgradeOf(facts, judged));
  const rollout =
    fault === undefined
      ? rolloutBeside(facts, scaling, judged.quorate, upgrade)
      : withheld(facts, fault);
  const ofMembers = progressingVerdict(facts, rollout.disruptions, scaling);
  const progressing = fault ?? withScaling(withUpgrade(ofMembers, upgrade, rollout), scaling);
  // Secrets are not watched, and each reconcile costs a request for every missing key.
  const awaitsKeys = accepted.reason === "KeyMissing" && hasNeverStarted(facts);
  const isBusy = !awaitsKeys && (progressing.status === "True" || quorate.status !== "True");
  const restMs = isBusy ? Math.max(BUSY_MS, BUSY_MS_PER_MEMBER * all.members.length) : REST_MS;
  const missing = fault === undefined ? namesOf(facts.members.filter(mayStart)) : [];
  const isHeld = fault !== undefined && hasNeverStarted(facts);
  const isAtRest = progressing.reason === "Complete" && judged.quorate.status === "True";
  const experiment = planExperiment(all, accepted, isAtRest);
  return {
    isHeld,
    isExpired:
      facts.nowMs >= (expiryMsOf(facts.network) ?? Number.POSITIVE_INFINITY) &&
      dataAtRisk(all) === undefined,
    createKeys: namesOf(keysToCreate({ ...facts, members: membersToWrite(facts) })),
    applyClaims: namesOf(claimsToApply(facts)),
    markClaims: namesOf(claimsToMark(facts)),
    applyWorkloads: [...missing, ...rollout.update],
    genesis: accepted.status === "True" ? genesisDecision(facts) : { kind: "Keep" },
    evict: rollout.evict,
    scale,
    isScaling: scaling.progress !== undefined,
    disruptions: rollout.disruptions,
    upgrade,
    experiment: experiment.permit,
    health,
    budget: budgetUnder(experiment.permit, budgetFigures(all, health), rollout.disruptions),
    verdicts: {
      Ready: readyState(
        { accepted, quorate, progressing, upgrade: upgrade.progress },
        failures(facts, health),
      ),
      Accepted: accepted,
      Quorate: quorate,
      FaultTolerant: faultTolerantState(facts, health, quorate),
      Progressing: progressing,
      DisruptionBlocked: rollout.blocked,
      ScaleRefused: scaling.refused,
    },
    needsFreshResponses: [rollout, experiment, scaling].some((each) => each.needsFreshResponses),
    requeueAfterMs: isHeld ? HELD_MS : experiment.needsFreshResponses ? BUSY_MS : restMs,
  };
}

/** During an experiment no member gets a new image, and no canary is judged. */
const upgradeOf = (facts: Facts, judged: ScalingInput): UpgradeDecision =>
  facts.network.status.experiment === undefined
    ? (planAtHeight(facts, judged) ?? planUpgrade(facts, judged.health, judged.quorate))
    : upgradeBesideExperiment(facts);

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

/** The decision after a request that the treasury or the chain refused: whatever told of the step says why. */
export function scaleRefusedBy(decision: Decision, refused: ConditionState): Decision {
  const { Progressing, Ready } = decision.verdicts;
  const reported = { Progressing: withWait(Progressing, refused), Ready: withWait(Ready, refused) };
  return { ...decision, verdicts: { ...decision.verdicts, ...reported, ScaleRefused: refused } };
}

/** The decision after an eviction that a disruption budget refused. Every other reason to wait comes first. */
export function evictionRefusedBy(decision: Decision, message: string): Decision {
  const { verdicts } = decision;
  if (verdicts.DisruptionBlocked.status === "True") return decision;
  const refused: ConditionState = { status: "True", reason: "EvictionRefused", message };
  return { ...decision, verdicts: { ...verdicts, DisruptionBlocked: refused } };
}

/** The decision after an action that the API server refused: a condition says so, in its words. */
export function refusedBy(decision: Decision, words: string): Decision {
  const { verdicts } = decision;
  if (verdicts.Accepted.status === "False") return decision;
  const refused: ConditionState = { status: "False", reason: "Refused", message: words };
  return { ...decision, verdicts: { ...verdicts, Accepted: refused, Ready: refused } };
}

/** For a spec with a fault: no workload is written, and no member is stopped. */
const withheld = ({ network }: Facts, { reason, message }: ConditionState): RolloutDecision => ({
  update: [],
  evict: undefined,
  disruptions: network.status.disruptions ?? [],
  blocked: { status: "True", reason, message },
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

function progressingVerdict(
  facts: Facts,
  disruptions: readonly Disruption[],
  { progress }: ScalingDecision,
): ConditionState {
  const before = facts.network.status.conditions?.find(({ type }) => type === "Progressing");
  const isNew = before === undefined || ["Creating", "NotApplicable"].includes(before.reason);
  // Once all members have been ready, a later failure is a matter of health, not of creation.
  const missing = facts.members.filter(
    (each) =>
      (isVoter(each) || each.member.role === "FullNode") &&
      (each.workload === undefined ||
        (isNew && each.pod?.ready !== true && !isStopped(facts, each))),
  );
  const outdated = membersToUpdate(facts).length;
  if (disruptions.length > 0 || (outdated > 0 && canRoll(facts))) {
    const [permit] = disruptions;
    const count = outdated === 0 ? [] : [`${counted(outdated, "member")} to update`];
    const turn = permit === undefined ? [] : [`the rollout waits for ${permit.member}`];
    return { status: "True", reason: "RollingOut", message: [...count, ...turn].join("; ") };
  }
  if (missing.length > 0) {
    const count = `${shareOf(missing.length, facts.members.length, "member", ["is", "are"])} not ready yet`;
    const stuck = missing.find(isStuck);
    const message = stuck === undefined ? count : `${count}; ${whatFails(facts, stuck)}`;
    return { status: "True", reason: "Creating", message };
  }
  if (progress !== undefined) return { status: "True", reason: "Scaling", message: progress };
  return { status: "False", reason: "Complete", message: completeText(facts) };
}

function completeText(facts: Facts): string {
  const {
    network: { spec },
    members,
  } = facts;
  const fences = spec.validators.members
    .filter((each) => isFenced(spec, each))
    .map(({ name }) => {
      const subject = members.find(({ member }) => member.name === name);
      if (subject === undefined) return `${name} is not a member, so its fence does nothing`;
      return `${name} ${subject.pod?.running === true ? "waits for its fence" : "is fenced"}`;
    });
  return [outdatedText(facts), ...fences].join("; ");
}

export const ALL_CURRENT = "all members run the current spec";

/**
 * If no validator can be spared, the user replaces the pods. Never advise deleting a pod that has the last copy of
 * data.
 */
export function outdatedText(facts: Facts): string {
  const outdated = outdatedMembers(facts);
  if (outdated.length === 0) return ALL_CURRENT;
  return outdated.some((member) => isAtRisk(facts, member))
    ? `${counted(outdated.length, "member does", "members do")} not run the current spec; save the data that DisruptionBlocked names first`
    : counted(
        outdated.length,
        "member waits until you delete its pod",
        "members wait until you delete their pods",
      );
}

function upgradeBesideExperiment(facts: Facts): UpgradeDecision {
  const { spec, status } = facts.network;
  const frozen = frozenUpgrade(facts);
  if (status.upgrade?.stable === imageName(spec.image)) return frozen;
  const message = `the image has changed; ${experimentInTheWay(facts)}`;
  return { ...frozen, progress: { status: "True", reason: "RollingOut", message } };
}

/** While an upgrade is held or rolled back, other changes continue and are reported instead. */
function withUpgrade(
  other: ConditionState,
  { progress }: UpgradeDecision,
  { blocked }: RolloutDecision,
): ConditionState {
  if (progress === undefined) return other;
  // The chain approaches the stop height while a restart waits, so report both.
  if (progress.reason === "AwaitingHeight" && blocked.status === "True")
    return { ...progress, message: `${progress.message}; ${blocked.message}` };
  const givesWay = progress.reason === "Held" || progress.reason === "RolledBack";
  return givesWay && other.status === "True" ? other : progress;
}

/** Validators may join or leave during another change. */
const withScaling = (other: ConditionState, { progress }: ScalingDecision): ConditionState =>
  progress === undefined || other.status !== "True" || other.reason === "Scaling"
    ? other
    : { ...other, message: `${other.message}; ${progress}` };

const canRoll = (facts: Facts) => canEverStopOne(healthOf(facts).total);

const MAX_NAMED = 5;

/** The summary: the first condition that fails, in the order in which to mend them. */
function readyState(
  verdicts: {
    readonly accepted: ConditionState;
    readonly quorate: ConditionState;
    readonly progressing: ConditionState;
    readonly upgrade: ConditionState | undefined;
  },
  failing: readonly string[],
): ConditionState {
  const { accepted, quorate, progressing, upgrade } = verdicts;
  if (accepted.status !== "True") return { ...accepted, status: "False" };
  if (quorate.status !== "True") return quorate;
  if (progressing.reason === "Creating") return { ...progressing, status: "False" };
  if (upgrade !== undefined && upgrade.reason in UPGRADE_FAULTS)
    return { ...upgrade, status: "False" };
  if (failing.length > 0) {
    const message = `${failing.slice(0, MAX_NAMED).join("; ")}${failing.length > MAX_NAMED ? `; and ${failing.length - MAX_NAMED} more` : ""}`;
    return { status: "False", reason: "MemberFailing", message };
  }
  const more = progressing.reason === "Scaling" ? `; ${progressing.message}` : "";
  return { status: "True", reason: "Ready", message: `${quorate.message}${more}` };
}
