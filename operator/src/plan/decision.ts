/** What a feature proposes, and the decision that the plan makes of all proposals. */

import type { RouteStatus } from "../api/access-status.ts";
import type { BackupStatus } from "../api/backup-spec.ts";
import type { ConditionState } from "../api/condition.ts";
import type { FaucetStatus } from "../api/faucet-spec.ts";
import type { ExperimentPermit } from "../api/network-chaos.ts";
import type { Disruption } from "../api/network-status.ts";
import type { RulesStatus } from "../api/rules-spec.ts";
import type { StorageStatus } from "../api/storage-spec.ts";
import type { StoredKeysStatus } from "../api/stored-keys.ts";
import type { TaskPermit } from "../api/task-permit.ts";
import type { Pace, UpgradeStatus } from "../api/upgrade-status.ts";
import type { VoteStatus } from "../api/votes-spec.ts";
import type { ValidatorBudgetInput } from "../desired/drain/budgets.ts";
import type { Check } from "../desired/upgrade/check-pod.ts";
import type { Actions } from "./actions.ts";
import type { ShippingCheck } from "./backup/facts.ts";
import type { RestoreReport } from "./backup/restore-report.ts";
import type { Wait } from "./blockers.ts";
import type { Health } from "./health/health.ts";

/** No two features set the same field of `actions`, `state` or `findings`. */
export interface Proposal {
  readonly actions?: Partial<Actions>;
  readonly state?: Partial<PlannedState>;
  readonly findings?: Partial<Findings>;
  /** Blocked transitions that the user must learn of. The plan itself records the blocked actions. */
  readonly waits?: readonly Wait[] | undefined;
  /** Its next step needs responses of the members that are younger than FRESH_MS. */
  readonly needsFreshResponses?: boolean;
  /** The next reconcile is due after this time at the latest. */
  readonly requeueAfterMs?: number | undefined;
}

/** The actions that no row of blockers.ts holds back, and everything that the features report. */
export interface Decision extends Actions, PlannedState {
  readonly findings: Findings;
  readonly waits: readonly Wait[];
  readonly needsFreshResponses: boolean;
  readonly requeueAfterMs: number;
}

/** Values that go into the status or into the network's objects. No blocker removes them. */
export interface PlannedState {
  /** Nothing exists yet, and nothing is created: the spec is refused, or the genesis must be restored first. */
  readonly isHeld: boolean;
  /** A genesis is to be created. The status makes spec.chain immutable first. */
  readonly isGenesisDue: boolean;
  /** The chain does not have the validators of the spec yet. */
  readonly isScaling: boolean;
  readonly health: Health;
  readonly budget: ValidatorBudgetInput;
  /** The three kinds of permit (permits/holder.ts). */
  readonly disruptions: readonly Disruption[];
  readonly experiment: ExperimentPermit | undefined;
  readonly task?: TaskPermit | undefined;
  readonly upgrade: UpgradeDecision;
  readonly rules?: RulesState;
  readonly votes: readonly VoteStatus[];
  readonly storage: StorageState;
  /** The result of an action may replace each of the fields below. */
  readonly faucet?: FaucetStatus | undefined;
  readonly httpRoute?: RouteStatus | undefined;
  readonly restoreStatus?: RestoreReport | undefined;
  readonly backup?: BackupStatus | undefined;
  readonly storedKeys?: StoredKeysStatus | undefined;
  /** Kept in memory, and a fact of the next reconcile. */
  readonly shippingCheck?: ShippingCheck | undefined;
}

/** What the features found. status/conditions.ts ranks these, and makes the conditions of them. */
export interface Findings {
  /** validation/checks.ts: the first check that fails, or Valid. */
  readonly accepted: ConditionState;
  /** validation/spec-checks.ts: why the spec cannot be applied. */
  readonly specFault: ConditionState | undefined;
  /** copy/propose.ts: the state of another chain is being read, or cannot be. */
  readonly copy?: ConditionState | undefined;
  /** health/health.ts */
  readonly quorate: ConditionState;
  readonly faultTolerant: ConditionState;
  /** health/failing.ts: one sentence for each failing member. */
  readonly failing: readonly string[];
  readonly causes: Causes | undefined;
  /** health/rpc-endpoint.ts */
  readonly noRpcEndpoint?: ConditionState | undefined;
  /** progress.ts: the creation, rollout, upgrade or scaling that is in progress, or Complete. */
  readonly change: ConditionState;
  /** A sentence for the message of `change`, while the inherited coins are paid out. */
  readonly payoutNote?: string | undefined;
  /** Sentences for that message otherwise, while its reason is Scaling or Complete respectively. */
  readonly rulesNote?: string | undefined;
  readonly votesNote?: string | undefined;
  /** upgrade/: the state of the upgrade, also while another change goes on. */
  readonly upgrade: ConditionState | undefined;
  /** upgrade/lost-status.ts: the state of an upgrade at a height whose status is lost. */
  readonly lostUpgrade?: ConditionState | undefined;
  /** upgrade/digest-unchanged.ts: the spec has a new tag beside an old digest. */
  readonly digestUnchanged?: ConditionState | undefined;
  /** rules/: why the chain does not follow spec.rules, and an image of the spec that cannot run it. */
  readonly vote?: ConditionState | undefined;
  readonly imageTooOld?: ConditionState | undefined;
  /** rules/outdated.ts: the condition RulesOutdated. */
  readonly rulesOutdated?: ConditionState | undefined;
  /** signers/: a sentence for each signer that does not work. */
  readonly signerTroubles?: readonly string[];
  /** backup/: the condition BackedUp. */
  readonly backedUp?: ConditionState | undefined;
  /** votes/: the vote on a member that is being sent, and the condition MembershipAtRisk. */
  readonly memberVote?: ConditionState | undefined;
  readonly membershipRisk?: ConditionState | undefined;
  /** permits/rollout.ts: True if the next pod replacement waits. */
  readonly rolloutWait: ConditionState;
  /** membership/scaling.ts: True if the next join or exit waits. */
  readonly scaleWait: ConditionState;
  /** storage/propose.ts */
  readonly diskFull?: ConditionState | undefined;
  readonly storageRisk?: ConditionState | undefined;
  /** consortium/turn-budget.ts: a drain waits for the party's turn, or for a partner's validator. */
  readonly drainTurn?: ConditionState | undefined;
  readonly drain?:
    | {
        readonly wait: ConditionState | undefined;
        /** What happens to the validators on cordoned workers. */
        readonly notes: readonly string[];
      }
    | undefined;
  readonly suspension?: {
    /** Suspending while pods are left, then Suspended. */
    readonly state: ConditionState;
    /** The same, or the check of an image that was promoted during the suspension. */
    readonly progress: ConditionState;
    readonly wait: ConditionState;
  };
  readonly resuming?: ConditionState | undefined;
  readonly pause?:
    | {
        readonly progress: ConditionState;
        readonly wait: ConditionState;
        /** Replaces RollingBack, because nothing is rolled back during a pause. */
        readonly failedUpgrade: ConditionState;
      }
    | undefined;
  readonly task?: {
    readonly progress: ConditionState;
    /** The rollout waits only for members that the task restarts anyway. */
    readonly coversRollout: boolean;
  };
}

/** Sentences about broken members. They extend messages, and change no status or reason. */
export interface Causes {
  /** Members that crash or cannot start. */
  readonly broken: readonly string[];
  /** At most one sentence, which names all members without peers. */
  readonly isolated: readonly string[];
  /** Members whose claims are in phase Lost, each with its next step. */
  readonly lostVolumes: readonly string[];
  /** The failing members that have peers. */
  readonly failing: readonly string[];
}

interface StorageState {
  /** Removed full nodes keep their pods and claims, because they may have the last copy of the old blocks. */
  readonly keepsRemoved: boolean;
  readonly status: StorageStatus | undefined;
}

interface RulesState {
  readonly status: RulesStatus | undefined;
  /** The version of a new genesis; undefined until its images are checked. */
  readonly firstVersion?: number | undefined;
}

export interface UpgradeDecision {
  readonly status: UpgradeStatus | undefined;
  /** For the condition Progressing; absent if there is no upgrade. */
  readonly progress?: ConditionState;
  /** The check pods that should exist. */
  readonly checks?: readonly Check[];
  /** The member whose finality is to be read. */
  readonly witness?: string | undefined;
  /** The pace of the period that has just ended. */
  readonly pace?: Pace | undefined;
  /** Members whose other changes wait for the image, so that they stop once and not twice. */
  readonly waiting?: readonly string[];
}
