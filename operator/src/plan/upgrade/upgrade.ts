/**
 * Decides which members should run a new image (docs/design/rollouts.md#upgrades), one step for each call. This only
 * decides `status.upgrade`. The next reconcile builds the workloads from it, and rollout.ts replaces the pods.
 */

import type { ConditionState } from "../../api/condition.ts";
import { isFenced } from "../../api/lifecycle-spec.ts";
import type { UpgradeStatus } from "../../api/upgrade-status.ts";
import { shareOf } from "../../api/wording.ts";
import { imageName, imageOf, isPromoted, ownImageOf } from "../../desired/upgrade/member-image.ts";
import { hasPartnerReturned, isPartnerDown } from "../consortium/turns.ts";
import type { UpgradeDecision } from "../decision.ts";
import { isKeptForDrain, lacksNode, replacedForDrain } from "../drain/drain.ts";
import {
  type Facts,
  hasSignedSinceRestart,
  isStopped,
  isVoter,
  type MemberFacts,
} from "../facts.ts";
import { isFailing, takesPart } from "../health/failing.ts";
import { type Health, isChainHalted } from "../health/health.ts";
import { canEverStopOne, quorumOf } from "../health/quorum.ts";
import { dataAtRisk, isAtRisk } from "../keys/at-risk.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import { heldDown } from "../permits/experiments.ts";
import { membersToUpdate } from "../permits/rollout.ts";
import { newestOf, whyTooOld } from "../rules/chain-rules.ts";
import { faultOf, periodOf, slowdownOf } from "./canary.ts";
import { preparationOf } from "./preparation.ts";

interface UpgradeInput {
  readonly facts: Facts;
  readonly health: Health;
  readonly state: UpgradeStatus & { readonly target: string };
  /** Members that have been given the target, and the others in the order in which they get it. */
  readonly given: readonly MemberFacts[];
  readonly rest: readonly MemberFacts[];
}

const nameOf = ({ member }: MemberFacts) => member.name;
export const isCurrent = ({ pod, wanted }: MemberFacts) =>
  pod !== undefined && pod.templateHash === wanted?.templateHash;

export function planUpgrade(
  facts: Facts,
  health: Health,
  quorate: ConditionState,
): UpgradeDecision {
  const { network } = facts;
  const before = network.status.upgrade;
  const target = imageName(network.spec.image);
  if (before === undefined) {
    const isProven = quorate.status === "True" && membersToUpdate(facts).length === 0;
    return { status: isProven ? { stable: target } : undefined };
  }
  if (before.stable === target) return { status: { stable: target } };
  const subjects = upgradeOrder(facts, health);
  const given = subjects.filter((each) => imageOf(network, nameOf(each)) === target);
  const rest = subjects.filter((each) => !given.includes(each));
  const known = stateFor(facts, before, target);
  const state = quorate.status === "True" ? { ...known, wasDeciding: true } : known;
  const input = { facts, health, state, given, rest };
  if (input.state.stage === "Preparing") return preparing(input);
  if (input.state.stage !== "Rolling") return stopped(input);
  return before.stage === "Rolling" ? rolling(input) : continues(input, "it was promoted");
}

/**
 * First members with an abandoned image, then those that do not take part, then the rest. Validators precede full
 * nodes, because only they affect finality.
 */
export function upgradeOrder(facts: Facts, health: Health): readonly MemberFacts[] {
  const { network } = facts;
  const rank = (each: MemberFacts) =>
    (hasAbandonedImage(network, each) ? 0 : 2) + Number(takesPart(health, each));
  return facts.members
    .filter(({ chainState }) => chainState !== "Left" && chainState !== "Ejected")
    .filter(({ member }) => ownImageOf(network.spec, member.name) === undefined)
    .filter(({ member }) => !replacedForDrain(facts).includes(member.name))
    .filter(({ member }) => !heldDown(network).includes(member.name))
    .filter((each) => !isUnplacedNewcomer(each) && !isKeyLost(facts, each))
    .filter((each) => !isAtRisk(facts, each) && !isFenced(network.spec, each.member))
    .toSorted((a, b) => rank(a) - rank(b));
}

/** It may stay unschedulable for long, and starts with the image that is stable by then. */
const isUnplacedNewcomer = (subject: MemberFacts) =>
  (subject.chainState === "New" || subject.chainState === "Registered") && lacksNode(subject);

/** It was given an earlier target, or has not returned from one yet. */
function hasAbandonedImage(network: Facts["network"], subject: MemberFacts): boolean {
  const stable = network.status.upgrade?.stable;
  if (imageOf(network, nameOf(subject)) !== stable) return true;
  return !isCurrent(subject) && subject.pod?.image !== stable;
}

/** Applies the spec to the state: a different image starts over, and a promotion overrides one failure. */
function stateFor(
  { network }: Facts,
  before: UpgradeStatus,
  target: string,
): UpgradeInput["state"] {
  const { stable, assigned = [], baseline, failure } = before;
  const promoted = isPromoted(network.spec);
  // Keep the baseline: an abandoned image may already have slowed the chain.
  const kept = { stable, target, assigned, promoted, ...(assigned.length > 0 ? { baseline } : {}) };
  if (before.target !== target) return { ...kept, stage: "Preparing" };
  const isOverruled = promoted && before.promoted !== true && failure !== undefined;
  return isOverruled ? { ...kept, stage: "Rolling" } : { ...before, target, promoted };
}

function preparing(input: UpgradeInput): UpgradeDecision {
  const { state } = input;
  const { checks, passed, failure } = preparationOf(input.facts);
  if (failure !== undefined) {
    const message = `no member was stopped for ${state.target}: ${failure}`;
    return {
      ...waitsForUser(state, "PreparationFailed", message),
      checks,
      waiting: waitingOf(input),
    };
  }
  if (passed === checks.length) return continues(input, "it is prepared", { stage: "Rolling" });
  const message = `${state.target} is pulled and checked; ${shareOf(passed, checks.length, "check", ["has", "have"])} passed`;
  const progress = { status: "True", reason: "Preparing", message } as const;
  return { status: state, progress, checks, waiting: waitingOf(input) };
}

function rolling(input: UpgradeInput): UpgradeDecision {
  const { facts, health, state, given, rest } = input;
  const { hold, canary } = facts.network.spec.upgrade;
  const isHeld = hold && state.promoted !== true;
  if (!isHeld && cannotEvaluate(input)) {
    return { ...continues(input, "no canary can be evaluated, so all get it"), status: undefined };
  }
  const failure = failureOf(input);
  if (failure !== undefined) return failed(input, failure);
  // If no voter gets the image, the pace of the chain says nothing about it, and full nodes are the canaries.
  const reachesVoters = [...given, ...rest].some(isVoter);
  const canaries = reachesVoters ? given.filter(isVoter).length : given.length;
  const mayGive = !isHeld || canaries < canary;
  const failing = rest.find((each) => isFailing(facts, health, each));
  if (failing !== undefined && mayGive) return gives(input, failing);
  const away = given.find((each) => !isBack(input, each));
  if (away !== undefined) {
    const step = !isCurrent(away) && takesPart(health, away) ? "can be stopped" : "takes part";
    return continues(input, `it waits until ${nameOf(away)} ${step}`, { reading: undefined });
  }
  const fenced = facts.members.find(
    (each) =>
      isFenced(facts.network.spec, each.member) &&
      !isStopped(facts, each) &&
      !isKeyLost(facts, each),
  );
  if (fenced !== undefined) return continues(input, `it waits until ${nameOf(fenced)} is fenced`);
  if (reachesVoters && canary > 0 && state.promoted !== true && isUnmeasured(input, canaries))
    return measuring(input, canaries);
  const [next] = rest;
  if (next === undefined) {
    if (dataAtRisk(facts) === undefined) return { status: { stable: state.target } };
    return continues(input, "it waits for members whose data is at risk");
  }
  if (mayGive) return gives(input, next);
  const message = `${countOf(input)}; spec.upgrade.hold keeps it from the others. Promote it, or set the image back`;
  return waitsForUser(state, "Held", message);
}

/**
 * The pace is measured before the first canary and after each. A quorum does not wait for a few slow validators, so it
 * is measured once more when every quorum includes the image, or when all of this network's validators have it.
 */
function isUnmeasured({ facts, health, state, rest }: UpgradeInput, updated: number): boolean {
  const { baseline, canariesPassed = 0 } = state;
  const inEveryQuorum = health.total - quorumOf(health.total) + 1;
  const decisive = Math.min(inEveryQuorum, updated + rest.filter(isVoter).length);
  const due = Math.max(
    Math.min(facts.network.spec.upgrade.canary, updated),
    updated >= decisive ? decisive : 0,
  );
  return baseline === undefined || canariesPassed < due;
}

/** No validator can be spared, or the chain is halted for a reason other than the image. */
function cannotEvaluate(input: UpgradeInput): boolean {
  const { facts, health } = input;
  if (!canEverStopOne(health.total) || facts.network.spec.suspend) return true;
  return isChainHalted(facts, health) && !mayHaveCausedHalt(input);
}

const mayHaveCausedHalt = ({ state, given }: UpgradeInput) =>
  state.wasDeciding === true && state.promoted !== true && given.some(isCurrent);

function isBack({ facts, health }: UpgradeInput, subject: MemberFacts): boolean {
  const { disruptions = [] } = facts.network.status;
  if (disruptions.some(({ member }) => member === nameOf(subject))) return false;
  if (isVoter(subject) && !hasSignedSinceRestart(subject)) return false;
  return isCurrent(subject) && takesPart(health, subject);
}

function failureOf(input: UpgradeInput): string | undefined {
  const { facts, health, given } = input;
  const [fault] = given.filter(isCurrent).flatMap((each) => faultOf(facts, health, each) ?? []);
  return (
    fault ??
    (isChainHalted(facts, health) && mayHaveCausedHalt(input) ? "no blocks are decided" : undefined)
  );
}

const SLOW_PERIODS = 2;

function measuring(input: UpgradeInput, canaries: number): UpgradeDecision {
  const { facts, health, state, given, rest } = input;
  const { baseline } = state;
  if (hasPartnerReturned(facts)) {
    const text = "finality is measured once the partners' validators sign steadily";
    return continues(input, text, { reading: undefined, slowPeriods: 0 });
  }
  const witness = [...given, ...rest].findLast((each) => isVoter(each) && takesPart(health, each));
  const { reading, pace } = periodOf(facts, witness, state.reading);
  const text = `finality is measured ${baseline === undefined ? "before" : "with"} the canary`;
  const measured = (change: Partial<UpgradeStatus>) => ({
    ...continues(input, text, { reading, ...change }),
    witness: witness?.member.name,
    pace,
  });
  if (pace === undefined) return measured({});
  if (baseline === undefined) return measured({ baseline: pace });
  const slowdown = slowdownOf(facts, baseline, pace);
  if (slowdown === undefined) return measured({ canariesPassed: canaries, slowPeriods: 0 });
  if (isPartnerDown(facts)) {
    const wait = `a partner's validator does not sign, which may be why ${slowdown}. It is measured again`;
    return continues(input, wait, { reading, slowPeriods: 0 });
  }
  // The slowdown may come from an abandoned image that is still running. Replace that first.
  const suspect = rest.find((each) => hasAbandonedImage(facts.network, each));
  if (suspect !== undefined) return gives(input, suspect);
  const slowPeriods = (state.slowPeriods ?? 0) + 1;
  return slowPeriods < SLOW_PERIODS ? measured({ slowPeriods }) : failed(input, slowdown);
}

function gives(input: UpgradeInput, subject: MemberFacts): UpgradeDecision {
  const { state } = input;
  const name = nameOf(subject);
  const before = state.assigned?.find(({ image }) => image === state.target)?.members ?? [];
  // The last member to get an image may have been fenced before it proved it. Unassign it, so that two unproven members
  // never start together.
  const skipped = (state.assigned ?? [])
    .flatMap(({ members }) => members.slice(-1))
    .filter((last) => isFenced(input.facts.network.spec, { name: last }));
  const members = [...before.filter((each) => !skipped.includes(each)), name];
  const assigned = [
    ...assignedWithout(state, [...skipped, ...members]),
    { image: state.target, members },
  ];
  return continues(input, `it is ${name}'s turn`, { assigned, reading: undefined });
}

const assignedWithout = ({ assigned = [] }: UpgradeStatus, names: readonly string[]) =>
  assigned
    .map(({ image, members }) => ({
      image,
      members: members.filter((each) => !names.includes(each)),
    }))
    .filter(({ members }) => members.length > 0);

/** A member whose pod has not been replaced yet is spared. */
function failed(input: UpgradeInput, failure: string): UpgradeDecision {
  const { state, given } = input;
  const spared = given.filter((each) => !isCurrent(each) && each.pod?.image !== state.target);
  const assigned = assignedWithout(state, spared.map(nameOf));
  const stage = "Degraded";
  return stopped({ ...input, state: { ...state, stage, failure, assigned, reading: undefined } });
}

function stopped({ facts, state }: UpgradeInput): UpgradeDecision {
  const { spec, status } = facts.network;
  const why = `${state.target} has failed: ${state.failure}`;
  const next = "Correct spec.image, or promote it";
  if (state.stage === "Degraded" && spec.upgrade.onDegraded === "Hold") {
    return waitsForUser(state, "Degraded", `${why}. No further member gets it. ${next}`);
  }
  const tooOld = whyTooOld(status, newestOf(status, state.stable));
  if (state.stage === "Degraded" && tooOld !== undefined) {
    const message = `${why}. No member returns to ${state.stable}: ${tooOld}. ${next}`;
    return waitsForUser(state, "Degraded", message);
  }
  const isOpen = membersToUpdate(facts).length > 0 || (status.disruptions ?? []).length > 0;
  const kept = facts.members.filter(
    (each) => isKeptForDrain(facts, each) || isKeyLost(facts, each),
  );
  const isWritten = facts.members.every(
    (each) => kept.includes(each) || each.workload?.intent === each.wanted?.intent,
  );
  if (state.stage === "RolledBack" || (state.stage === "RollingBack" && isWritten && !isOpen)) {
    const but = kept.length === 0 ? "" : ` but ${kept.map(nameOf).join(", ")}`;
    const message = `${why}. All members${but} run ${state.stable} again. ${next}`;
    return waitsForUser({ ...state, stage: "RolledBack" }, "RolledBack", message);
  }
  const message = `${why}. The members return to ${state.stable}`;
  return {
    status: { ...state, stage: "RollingBack", assigned: [] },
    progress: { status: "True", reason: "RollingBack", message },
  };
}

const countOf = ({ state, given, rest }: UpgradeInput) =>
  `${shareOf(given.filter(isCurrent).length, given.length + rest.length, "member", ["has", "have"])} ${state.target}`;

const waitingOf = ({ health, rest }: UpgradeInput) =>
  rest.filter((each) => takesPart(health, each)).map(nameOf);

const continues = (
  input: UpgradeInput,
  text: string,
  change: Partial<UpgradeStatus> = {},
): UpgradeDecision => ({
  status: { ...input.state, ...change },
  progress: { status: "True", reason: "RollingOut", message: `${countOf(input)}; ${text}` },
  waiting: waitingOf(input),
});

/** The upgrade waits for the user. */
const waitsForUser = (
  status: UpgradeStatus,
  reason: ConditionState["reason"],
  message: string,
): UpgradeDecision => ({
  status,
  progress: { status: "False", reason, message },
});

/** Whether its pod is as the spec wants it, with its own image or that of the spec. */
export function isUpdated({ network }: Facts, subject: MemberFacts): boolean {
  if (network.heldImages?.[nameOf(subject)] !== undefined) return false;
  const wanted = ownImageOf(network.spec, nameOf(subject)) ?? imageName(network.spec.image);
  return isCurrent(subject) && imageOf(network, nameOf(subject)) === wanted;
}
