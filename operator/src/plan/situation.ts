/**
 * The observed facts, and the named facts that follow from them. Whatever two features need, or a feature and a
 * blocker, has a name here. Each is computed once, when it is first read, so no order has to be kept.
 */

import type { ConditionState } from "../api/condition.ts";
import type { Disruption } from "../api/network-status.ts";
import type { TaskPermit } from "../api/task-permit.ts";
import type { Eviction } from "./actions.ts";
import type { BackupsPlan } from "./backup/chain-in-bucket.ts";
import { planChainInBucket } from "./backup/chain-in-bucket.ts";
import { awaitsSearch } from "./backup/chain-search.ts";
import { type LoadPlan, planLoading } from "./backup/old-blocks.ts";
import { storedReport } from "./backup/restore-report.ts";
import type { RestorePlan } from "./backup/restore-work.ts";
import { planRestore } from "./backup/restore-work.ts";
import type { BlockerName, Step, Wait } from "./blockers.ts";
import { BLOCKER_NAMES, blocksStep } from "./blockers.ts";
import type { Causes, UpgradeDecision } from "./decision.ts";
import { markMovesDue } from "./drain/drain.ts";
import type { Facts } from "./facts.ts";
import { withStatusFields } from "./facts.ts";
import { causesOf } from "./health/failing.ts";
import type { Health } from "./health/health.ts";
import { healthOf, quorateState, reportedQuorate } from "./health/health.ts";
import { dataAtRisk } from "./keys/at-risk.ts";
import { awaitsRestoredGenesis } from "./keys/custody.ts";
import { foundingKeysPresent } from "./keys/founding.ts";
import {
  checksPromotedImage,
  describeResumption,
  describeSuspension,
} from "./lifecycle/lifecycle.ts";
import type { ScalingDecision } from "./membership/scaling.ts";
import { planScaling } from "./membership/scaling.ts";
import type { ExperimentDecision } from "./permits/experiments.ts";
import { NO_EXPERIMENT, planExperiment } from "./permits/experiments.ts";
import type { RolloutDecision } from "./permits/rollout.ts";
import { planRollout } from "./permits/rollout.ts";
import { grantPermit, renewPermit } from "./permits/tasks.ts";
import { changeInProgress } from "./progress.ts";
import { firstRulesOf } from "./rules/first-rules.ts";
import type { Migration } from "./rules/migration.ts";
import { planMigration } from "./rules/migration.ts";
import { findSignersToEvict } from "./signers/evictions.ts";
import { planCheckedUpgrade } from "./upgrade/checked-upgrade.ts";
import type { LostUpgrade } from "./upgrade/lost-status.ts";
import { reconstructLostUpgrade } from "./upgrade/lost-status.ts";
import { withTestProgress } from "./upgrade/test-progress.ts";
import { acceptedState } from "./validation/checks.ts";
import { hasNeverStarted, specFault } from "./validation/spec-checks.ts";

export interface ActiveBlocker extends Pick<Wait, "message" | "members"> {
  /** What the row's `except` is compared with. */
  readonly cause?: string | undefined;
}

/** For each row of blockers.ts, a function that returns nothing if the row does not apply. */
export type Detectors = Readonly<
  Record<BlockerName, (situation: Situation) => ActiveBlocker | undefined | false>
>;

export class Situation {
  readonly facts: Facts;
  readonly #detectors: Detectors;
  readonly #known = new Map<string, unknown>();

  constructor(facts: Facts, detectors: Detectors) {
    this.#detectors = detectors;
    this.facts = facts;
  }

  #once<T>(name: string, compute: () => T): T {
    if (!this.#known.has(name)) this.#known.set(name, compute());
    return this.#known.get(name) as T;
  }

  /** Every row of blockers.ts that holds back this step now, for all members or for some. */
  findWaits(step: Step): readonly Wait[] {
    return BLOCKER_NAMES.filter((blocker) => blocksStep(blocker, step)).flatMap((blocker) => {
      const active = this.#once(blocker, () => this.#detectors[blocker](this));
      if (!active || !blocksStep(blocker, step, active.cause)) return [];
      const { message, members } = active;
      return { step, blocker, message, ...(members && { members }) };
    });
  }

  /** The first row that holds back this step for all members; undefined if none does. */
  whyBlocked(step: Step): Wait | undefined {
    return this.findWaits(step).find(({ members }) => members === undefined);
  }

  /** The facts in which a pod that must leave a cordoned worker counts as outdated. */
  get factsWithMoves(): Facts {
    return this.#once("factsWithMoves", () => markMovesDue(this.facts));
  }

  /** The same without the member that is being removed, for which nothing more is created. */
  get remainingFacts(): Facts {
    return this.#once("remainingFacts", () => {
      const { factsWithMoves: facts, removedMember } = this;
      if (removedMember === undefined) return facts;
      const members = facts.members.filter(({ member }) => member.name !== removedMember);
      return { ...facts, members };
    });
  }

  // The state of the network.

  get accepted(): ConditionState {
    return this.#once("accepted", () => acceptedState(this.factsWithMoves));
  }

  get specFault(): ConditionState | undefined {
    return this.#once("specFault", () => specFault(this.factsWithMoves));
  }

  /** An earlier chain may exist, and must be found or restored before anything is created. */
  get awaitsEarlierChain(): boolean {
    const { remainingFacts: facts } = this;
    return this.#once(
      "awaitsEarlierChain",
      () =>
        awaitsRestoredGenesis(facts) ||
        awaitsSearch(facts) ||
        foundingKeysPresent(facts) !== undefined,
    );
  }

  /** The spec of a network that has never started has a fault. */
  get isNewSpecRefused(): boolean {
    return this.specFault !== undefined && hasNeverStarted(this.facts);
  }

  /** Nothing exists yet, and nothing may be created. */
  get isHeld(): boolean {
    return this.isNewSpecRefused || this.awaitsEarlierChain;
  }

  get dataAtRisk(): ConditionState | undefined {
    return this.#once("dataAtRisk", () => dataAtRisk(this.facts));
  }

  get health(): Health {
    return this.#once("health", () => healthOf(this.factsWithMoves));
  }

  /** Whether blocks are decided right now. A disruption relies on this one. */
  get quorate(): ConditionState {
    return this.#once("quorate", () => quorateState(this.factsWithMoves, this.health));
  }

  /** The same as the status reports it, which overlooks a short pause. */
  get reportedQuorate(): ConditionState {
    return this.#once("reportedQuorate", () => reportedQuorate(this.factsWithMoves, this.health));
  }

  get causes(): Causes | undefined {
    return this.#once("causes", () => causesOf(this.factsWithMoves, this.health));
  }

  // Pause and suspension.

  /** Suspending while pods are left, then Suspended; undefined without a suspension. */
  get suspension(): ConditionState | undefined {
    return this.#once("suspension", () =>
      this.facts.network.spec.suspend && !this.isHeld
        ? describeSuspension(this.facts, this.dataAtRisk)
        : undefined,
    );
  }

  /** The suspension, or the check of an image that was promoted during it. */
  get suspensionProgress(): ConditionState | undefined {
    const { facts, suspension } = this;
    if (suspension === undefined || !checksPromotedImage(facts, suspension)) return suspension;
    return this.upgrade.progress ?? suspension;
  }

  get resuming(): ConditionState | undefined {
    return this.#once("resuming", () =>
      describeResumption(this.facts, this.accepted, this.reportedQuorate),
    );
  }

  /** Paused or suspended, so that nothing is gained by watching the members closely. */
  get isDormant(): boolean {
    return this.facts.network.spec.paused || this.suspension !== undefined;
  }

  // The changes that the spec asks for.

  get scaling(): ScalingDecision {
    const { factsWithMoves, health, quorate } = this;
    return this.#once("scaling", () => planScaling(factsWithMoves, { health, quorate }));
  }

  /** The validator that has left, and whose objects are deleted next. */
  get removedMember(): string | undefined {
    const { step } = this.scaling;
    return step?.kind === "Remove" && this.accepted.status === "True" ? step.member : undefined;
  }

  /** The next state of the upgrade, with the checks of images and settings. */
  get checkedUpgrade(): UpgradeDecision {
    const { remainingFacts, health, quorate } = this;
    return this.#once("checkedUpgrade", () =>
      planCheckedUpgrade(remainingFacts, { health, quorate }),
    );
  }

  /** The same, worded for an experiment if it is one that tests the image. */
  get upgrade(): UpgradeDecision {
    return this.#once("upgrade", () => withTestProgress(this.remainingFacts, this.checkedUpgrade));
  }

  get lostUpgrade(): LostUpgrade | undefined {
    return this.#once("lostUpgrade", () => reconstructLostUpgrade(this.facts));
  }

  /** The version of the rules for a new genesis, and the checks that find it. */
  get firstRules(): ReturnType<typeof firstRulesOf> | undefined {
    return this.#once("firstRules", () =>
      hasNeverStarted(this.facts) && !this.isHeld ? firstRulesOf(this.facts) : undefined,
    );
  }

  get migration(): Migration | undefined {
    return this.#once("migration", () => planMigration(this.facts));
  }

  get upgradeProgress(): ConditionState | undefined {
    return this.migration?.progress ?? this.upgrade.progress;
  }

  /** The next step of the rollout, if nothing blocks it. */
  get rollout(): RolloutDecision {
    return this.#once("rollout", () =>
      planRollout(this.remainingFacts, this.quorate, this.upgrade.waiting),
    );
  }

  /** Why the rollout does not get the first permit that it asks for. */
  get rolloutStartWait(): Wait | undefined {
    const { disruptions: open = [] } = this.facts.network.status;
    const asks = open.length === 0 && this.rollout.disruptions.length > 0;
    return asks ? this.whyBlocked("StartRollout") : undefined;
  }

  /** The creation, rollout, upgrade or scaling that is in progress, or Complete. */
  get change(): ConditionState {
    return this.#once("change", () => {
      if (this.specFault !== undefined) return this.specFault;
      const { upgrade, scaling } = this;
      const rollout = this.rolloutStartWait ? { ...this.rollout, disruptions: [] } : this.rollout;
      return changeInProgress(this.remainingFacts, { rollout, upgrade, scaling });
    });
  }

  /** The same as the status reports it: a check of an image for the chain's rules comes first. */
  get reportedChange(): ConditionState {
    const ofFirstRules = this.accepted.status === "True" ? this.firstRules?.progress : undefined;
    return this.migration?.progress ?? ofFirstRules ?? this.change;
  }

  /** What a task waits for, and a pause holds back, if its status is True. */
  get pendingChange(): ConditionState {
    return this.suspensionProgress ?? this.resuming ?? this.change;
  }

  // Who may disrupt the network after this reconcile.

  get rolloutPermits(): readonly Disruption[] {
    const { spec, status } = this.facts.network;
    // A suspension keeps a permit only while pods are left, in case it is cancelled while that member is down.
    if (this.suspension?.reason === "Suspended" && !spec.paused) return [];
    const wait = this.whyBlocked("ChangeRolloutPermit") ?? this.rolloutStartWait;
    return wait === undefined ? this.rollout.disruptions : (status.disruptions ?? []);
  }

  /** The pod that the rollout evicts in this reconcile. */
  get eviction(): Eviction | undefined {
    return this.whyBlocked("evict") === undefined ? this.rollout.evict : undefined;
  }

  get experiment(): ExperimentDecision {
    return this.#once("experiment", () => {
      if (this.whyBlocked("RunExperiment") !== undefined) return NO_EXPERIMENT;
      const isAtRest = this.change.reason === "Complete" && this.quorate.status === "True";
      return planExperiment(this.factsWithMoves, isAtRest);
    });
  }

  get taskPermit(): TaskPermit | undefined {
    return this.#once("taskPermit", () => {
      const { facts } = this;
      const { task: open } = facts.network.status;
      if (open !== undefined) return facts.network.spec.paused ? open : renewPermit(facts, open);
      if (this.whyBlocked("StartTask") !== undefined) return undefined;
      return grantPermit(facts, { Accepted: this.accepted, Progressing: this.pendingChange });
    });
  }

  /** A task has the permit, gets it, or gives it up in this reconcile. */
  get hasTask(): boolean {
    return (this.facts.network.status.task ?? this.taskPermit) !== undefined;
  }

  /** The validators whose outdated signer is replaced without a permit. */
  get signersToEvict(): readonly string[] {
    return this.#once("signersToEvict", () =>
      findSignersToEvict(this.facts, this.health, this.specFault !== undefined),
    );
  }

  // The bucket.

  get restore(): RestorePlan {
    return this.#once("restore", () => {
      const findings = { accepted: this.accepted, quorate: this.reportedQuorate };
      const planned = planRestore(this.facts, findings);
      const isBlocked = this.whyBlocked("restore") !== undefined;
      return isBlocked ? { ...planned, status: storedReport(this.facts) } : planned;
    });
  }

  /** Undefined without spec.backup. No backup is made while this reconcile leaves a restore open. */
  get backups(): BackupsPlan | undefined {
    return this.#once("backups", () =>
      planChainInBucket(withStatusFields(this.facts, { restore: this.restore.status })),
    );
  }

  get loading(): LoadPlan {
    return this.#once("loading", () => planLoading(this.facts, this.backups?.status));
  }
}
