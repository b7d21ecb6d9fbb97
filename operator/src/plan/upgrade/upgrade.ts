/**
 * Decides which members should run a new image (docs/adr/0043), one step for each call. This only decides
 * `status.upgrade`. The next reconcile builds the workloads from it, and rollout.ts replaces the pods.
 */

import type { ConditionState } from "../../api/condition.ts";
import { isFenced } from "../../api/lifecycle-spec.ts";
import type { UpgradeStatus } from "../../api/upgrade-status.ts";
import { shareOf } from "../../api/wording.ts";
import { imageName, imageOf, isPromoted, ownImageOf } from "../../desired/member-image.ts";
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
import { canEverStopOne } from "../health/quorum.ts";
import { dataAtRisk, isAtRisk } from "../keys/at-risk.ts";
import { membersToUpdate } from "../permits/rollout.ts";
import { faultOf, periodOf, slowdownOf } from "./canary.ts";
import { preparationOf } from "./preparation.ts";

interface Scene {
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
  const scene = { facts, health, state, given, rest };
  if (scene.state.stage === "Preparing") return preparing(scene);
  if (scene.state.stage !== "Rolling") return stopped(scene);
  return before.stage === "Rolling" ? rolling(scene) : goesOn(scene, "it was promoted");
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
    .filter((each) => !isUnplacedNewcomer(each))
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
function stateFor({ network }: Facts, before: UpgradeStatus, target: string): Scene["state"] {
  const { stable, assigned = [], baseline, failure } = before;
  const promoted = isPromoted(network.spec);
  // Keep the baseline: an abandoned image may already have slowed the chain.
  const kept = { stable, target, assigned, promoted, ...(assigned.length > 0 ? { baseline } : {}) };
  if (before.target !== target) return { ...kept, stage: "Preparing" };
  const isOverruled = promoted && before.promoted !== true && failure !== undefined;
  return isOverruled ? { ...kept, stage: "Rolling" } : { ...before, target, promoted };
}

function preparing(scene: Scene): UpgradeDecision {
  const { state } = scene;
  const { checks, passed, failure } = preparationOf(scene.facts);
  if (failure !== undefined) {
    const message = `no member was stopped for ${state.target}: ${failure}`;
    return { ...rests(state, "PreparationFailed", message), checks, waiting: waitingOf(scene) };
  }
  if (passed === checks.length) return goesOn(scene, "it is prepared", { stage: "Rolling" });
  const message = `${state.target} is pulled and checked; ${shareOf(passed, checks.length, "check", ["has", "have"])} passed`;
  const progress = { status: "True", reason: "Preparing", message } as const;
  return { status: state, progress, checks, waiting: waitingOf(scene) };
}

function rolling(scene: Scene): UpgradeDecision {
  const { facts, health, state, given, rest } = scene;
  const { hold, canary } = facts.network.spec.upgrade;
  const isHeld = hold && state.promoted !== true;
  if (!isHeld && cannotJudge(scene)) {
    return { ...goesOn(scene, "no canary can be judged, so all get it"), status: undefined };
  }
  const failure = failureOf(scene);
  if (failure !== undefined) return failed(scene, failure);
  // If no voter gets the image, the pace of the chain says nothing about it, and full nodes are the canaries.
  const reachesVoters = [...given, ...rest].some(isVoter);
  const canaries = reachesVoters ? given.filter(isVoter).length : given.length;
  const mayGive = !isHeld || canaries < canary;
  const failing = rest.find((each) => isFailing(facts, health, each));
  if (failing !== undefined && mayGive) return gives(scene, failing);
  const away = given.find((each) => !isBack(scene, each));
  if (away !== undefined) {
    const step = !isCurrent(away) && takesPart(health, away) ? "can be stopped" : "takes part";
    return goesOn(scene, `it waits until ${nameOf(away)} ${step}`, { reading: undefined });
  }
  const fenced = facts.members.find(
    (each) => isFenced(facts.network.spec, each.member) && !isStopped(facts, each),
  );
  if (fenced !== undefined) return goesOn(scene, `it waits until ${nameOf(fenced)} is fenced`);
  const isUnmeasured =
    state.baseline === undefined || (state.canariesPassed ?? 0) < Math.min(canary, canaries);
  if (reachesVoters && canary > 0 && state.promoted !== true && isUnmeasured)
    return measuring(scene, canaries);
  const [next] = rest;
  if (next === undefined) {
    if (dataAtRisk(facts) === undefined) return { status: { stable: state.target } };
    return goesOn(scene, "it waits for members whose data is at risk");
  }
  if (mayGive) return gives(scene, next);
  const message = `${countOf(scene)}; spec.upgrade.hold keeps it from the others. Promote it, or set the image back`;
  return rests(state, "Held", message);
}

/** No validator can be spared, or the chain is halted for a reason other than the image. */
function cannotJudge(scene: Scene): boolean {
  const { facts, health } = scene;
  if (!canEverStopOne(health.total) || facts.network.spec.suspend) return true;
  return isChainHalted(facts, health) && !mayBeToBlame(scene);
}

const mayBeToBlame = ({ state, given }: Scene) =>
  state.wasDeciding === true && state.promoted !== true && given.some(isCurrent);

function isBack({ facts, health }: Scene, subject: MemberFacts): boolean {
  const { disruptions = [] } = facts.network.status;
  if (disruptions.some(({ member }) => member === nameOf(subject))) return false;
  if (isVoter(subject) && !hasSignedSinceRestart(subject)) return false;
  return isCurrent(subject) && takesPart(health, subject);
}

function failureOf(scene: Scene): string | undefined {
  const { facts, health, given } = scene;
  const [fault] = given.filter(isCurrent).flatMap((each) => faultOf(facts, health, each) ?? []);
  return (
    fault ??
    (isChainHalted(facts, health) && mayBeToBlame(scene) ? "no blocks are decided" : undefined)
  );
}

const SLOW_PERIODS = 2;

function measuring(scene: Scene, canaries: number): UpgradeDecision {
  const { facts, health, state, given, rest } = scene;
  const { baseline } = state;
  const witness = [...given, ...rest].findLast((each) => isVoter(each) && takesPart(health, each));
  const { reading, pace } = periodOf(facts, witness, state.reading);
  const text = `finality is measured ${baseline === undefined ? "before" : "with"} the canary`;
  const measured = (change: Partial<UpgradeStatus>) => ({
    ...goesOn(scene, text, { reading, ...change }),
    witness: witness?.member.name,
    pace,
  });
  if (pace === undefined) return measured({});
  if (baseline === undefined) return measured({ baseline: pace });
  const slowdown = slowdownOf(facts, baseline, pace);
  if (slowdown === undefined) return measured({ canariesPassed: canaries, slowPeriods: 0 });
  // The slowdown may come from an abandoned image that is still running. Replace that first.
  const suspect = rest.find((each) => hasAbandonedImage(facts.network, each));
  if (suspect !== undefined) return gives(scene, suspect);
  const slowPeriods = (state.slowPeriods ?? 0) + 1;
  return slowPeriods < SLOW_PERIODS ? measured({ slowPeriods }) : failed(scene, slowdown);
}

function gives(scene: Scene, subject: MemberFacts): UpgradeDecision {
  const { state } = scene;
  const name = nameOf(subject);
  const before = state.assigned?.find(({ image }) => image === state.target)?.members ?? [];
  // The last member to get an image may have been fenced before it proved it. Unassign it, so that two unproven members
  // never start together.
  const skipped = (state.assigned ?? [])
    .flatMap(({ members }) => members.slice(-1))
    .filter((last) => isFenced(scene.facts.network.spec, { name: last }));
  const members = [...before.filter((each) => !skipped.includes(each)), name];
  const assigned = [
    ...assignedWithout(state, [...skipped, ...members]),
    { image: state.target, members },
  ];
  return goesOn(scene, `it is ${name}'s turn`, { assigned, reading: undefined });
}

const assignedWithout = ({ assigned = [] }: UpgradeStatus, names: readonly string[]) =>
  assigned
    .map(({ image, members }) => ({
      image,
      members: members.filter((each) => !names.includes(each)),
    }))
    .filter(({ members }) => members.length > 0);

/** A member whose pod has not been replaced yet is spared. */
function failed(scene: Scene, failure: string): UpgradeDecision {
  const { state, given } = scene;
  const spared = given.filter((each) => !isCurrent(each) && each.pod?.image !== state.target);
  const assigned = assignedWithout(state, spared.map(nameOf));
  const stage = "Degraded";
  return stopped({ ...scene, state: { ...state, stage, failure, assigned, reading: undefined } });
}

function stopped({ facts, state }: Scene): UpgradeDecision {
  const { spec, status } = facts.network;
  const why = `${state.target} has failed: ${state.failure}`;
  const next = "Correct spec.image, or promote it";
  if (state.stage === "Degraded" && spec.upgrade.onDegraded === "Hold") {
    return rests(state, "Degraded", `${why}. No further member gets it. ${next}`);
  }
  const isOpen = membersToUpdate(facts).length > 0 || (status.disruptions ?? []).length > 0;
  const kept = facts.members.filter((each) => isKeptForDrain(facts, each));
  const isWritten = facts.members.every(
    (each) => kept.includes(each) || each.workload?.intent === each.wanted?.intent,
  );
  if (state.stage === "RolledBack" || (state.stage === "RollingBack" && isWritten && !isOpen)) {
    const but = kept.length === 0 ? "" : ` but ${kept.map(nameOf).join(", ")}`;
    const message = `${why}. All members${but} run ${state.stable} again. ${next}`;
    return rests({ ...state, stage: "RolledBack" }, "RolledBack", message);
  }
  const message = `${why}. The members return to ${state.stable}`;
  return {
    status: { ...state, stage: "RollingBack", assigned: [] },
    progress: { status: "True", reason: "RollingBack", message },
  };
}

const countOf = ({ state, given, rest }: Scene) =>
  `${shareOf(given.filter(isCurrent).length, given.length + rest.length, "member", ["has", "have"])} ${state.target}`;

const waitingOf = ({ health, rest }: Scene) =>
  rest.filter((each) => takesPart(health, each)).map(nameOf);

const goesOn = (
  scene: Scene,
  text: string,
  change: Partial<UpgradeStatus> = {},
): UpgradeDecision => ({
  status: { ...scene.state, ...change },
  progress: { status: "True", reason: "RollingOut", message: `${countOf(scene)}; ${text}` },
  waiting: waitingOf(scene),
});

/** The upgrade waits for the user. */
const rests = (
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
