/** The result of the plan: every action that this reconcile may take, and the findings to report. */

import type { ConditionState } from "../api/condition.ts";
import type { ExperimentPermit } from "../api/network-chaos.ts";
import type { Disruption } from "../api/network-status.ts";
import type { RulesStatus } from "../api/rules-spec.ts";
import type { StorageStatus } from "../api/storage-spec.ts";
import type { TaskPermit } from "../api/task-permit.ts";
import type { Pace, UpgradeStatus } from "../api/upgrade-status.ts";
import type { VoteStatus } from "../api/votes-spec.ts";
import type { StateJob } from "../desired/copy/state-pod.ts";
import type { ValidatorBudgetInput } from "../desired/drain/budgets.ts";
import type { Check } from "../desired/upgrade/check-pod.ts";
import type { BucketPodFacts } from "./backup/facts.ts";
import type { Health } from "./health/health.ts";

export interface Decision {
  /** Nothing exists yet, and nothing is created: the spec is refused, or the genesis must be restored first. */
  readonly isHeld: boolean;
  /** The ttl has expired and no data is at risk: the network is deleted, and nothing else is done. */
  readonly isExpired: boolean;
  /** This and the next three lists hold member names, in member order. */
  readonly createKeys: readonly string[];
  readonly applyClaims: readonly string[];
  /** Members whose claim gets the annotation that it holds data of this chain. */
  readonly markClaims: readonly string[];
  readonly applyWorkloads: readonly string[];
  readonly genesis: GenesisDecision;
  readonly copy?: CopyDecision;
  readonly firstStarts: readonly FirstStartStep[];
  /** Restored pods that must not run, and pods that have initialized their claim. */
  readonly removePods: readonly { readonly name: string; readonly uid: string }[];
  /** The validators with a lost key that a suspension must stop. */
  readonly stopKeyless?: readonly string[];
  readonly evict: Eviction | undefined;
  readonly scale: ScaleStep | undefined;
  /** The chain does not have the validators of the spec yet. */
  readonly isScaling: boolean;
  readonly upgrade: UpgradeDecision;
  readonly rules?: RulesDecision;
  readonly votes?: VotesDecision;
  readonly storage?: StorageDecision;
  readonly signers?: SignersDecision;
  /** The three kinds of permit, as they are to be written to the status (permits/holder.ts). */
  readonly disruptions: readonly Disruption[];
  readonly experiment: ExperimentPermit | undefined;
  readonly task?: TaskPermit | undefined;
  readonly health: Health;
  readonly budget: ValidatorBudgetInput;
  readonly findings: Findings;
  readonly needsFreshResponses: boolean;
  readonly requeueAfterMs: number;
}

/** What the features found. Each writes only its own fields. status/conditions.ts ranks them. */
export interface Findings {
  /** validation/checks.ts: the first check that fails, or Valid. */
  readonly accepted: ConditionState;
  /** validation/spec-checks.ts: why the spec cannot be applied. */
  readonly specFault: ConditionState | undefined;
  /** copy/copy.ts: the state of another chain is being read, or cannot be. */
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
  /** upgrade/: the state of the upgrade, also while another change goes on. */
  readonly upgrade: ConditionState | undefined;
  /** upgrade/lost-status.ts: the state of an upgrade at a height whose status is lost. */
  readonly lostUpgrade?: ConditionState;
  /** upgrade/digest-unchanged.ts: the spec has a new tag beside an old digest. */
  readonly digestUnchanged?: ConditionState | undefined;
  /** rules/: why the chain does not follow spec.rules, and an image of the spec that cannot run it. */
  readonly vote?: ConditionState | undefined;
  readonly imageTooOld?: ConditionState | undefined;
  /** votes/: the vote on a member that is being sent, and the condition MembershipAtRisk. */
  readonly memberVote?: ConditionState | undefined;
  readonly membershipRisk?: ConditionState | undefined;
  /** permits/rollout.ts: True if the next pod replacement waits. */
  readonly rolloutWait: ConditionState;
  /** membership/scaling.ts: True if the next join or exit waits. */
  readonly scaleWait: ConditionState;
  /** storage/storage.ts */
  readonly diskFull?: ConditionState | undefined;
  readonly storageRisk?: ConditionState | undefined;
  /** consortium/turn-budget.ts: a drain waits for the party's turn, or for a partner's validator. */
  readonly drainTurn?: ConditionState | undefined;
  readonly drain?: {
    readonly wait: ConditionState | undefined;
    /** What happens to the validators on cordoned workers. */
    readonly notes: readonly string[];
  };
  readonly suspension?: {
    /** Suspending while pods are left, then Suspended. */
    readonly state: ConditionState;
    /** The same, or the check of an image that was promoted during the suspension. */
    readonly progress: ConditionState;
    readonly wait: ConditionState;
  };
  readonly resuming?: ConditionState;
  readonly pause?: {
    readonly progress: ConditionState;
    readonly wait: ConditionState;
    /** Replaces RollingBack, because nothing is rolled back during a pause. */
    readonly failedUpgrade: ConditionState;
  };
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
  /** Signers that do not work. */
  readonly signers?: readonly string[];
  /** The failing members that have peers. */
  readonly failing: readonly string[];
}

/** What a task waits for, and a pause holds back, if its status is True. */
export const pendingChange = ({ suspension, resuming, change }: Findings): ConditionState =>
  suspension?.progress ?? resuming ?? change;

export type GenesisDecision =
  /** Nothing to do, or nothing that may be done now. */
  | { readonly kind: "Keep" }
  | { readonly kind: "Wait"; readonly reason: string }
  /** Publish this party's entry, for a genesis that is assembled elsewhere. */
  | { readonly kind: "Await" }
  | { readonly kind: "Create" }
  /** Recreate the genesis that was deleted while its chain's data still exists. */
  | { readonly kind: "Restore" }
  /** After fresh reads have shown that no claim and no running pod is left. */
  | { readonly kind: "Replace" };

/** The state pod that is to be created or removed. */
export interface CopyDecision {
  readonly start?: StateJob;
  readonly remove?: BucketPodFacts | undefined;
}

export type FirstStartStep = { readonly member: string } & (
  | { readonly kind: "Grant"; readonly nonce: string }
  /** The steps for a node image before 0.2.0, in this order. */
  | { readonly kind: "Stop" | "CreatePod" }
  | { readonly kind: "ReleasePod"; readonly pod: { readonly name: string; readonly uid: string } }
);

export interface Eviction {
  readonly member: string;
  readonly podName: string;
  readonly podUID: string;
}

/** What a validator asks the chain for: `register`, `ready` or `exit`. */
export type RequestKind = "Register" | "Begin" | "Exit";

export type ScaleStep =
  /** Create the key of the next validator number, and add it to this group. */
  | { readonly kind: "Add"; readonly group: string; readonly isGuest?: true }
  | { readonly kind: RequestKind; readonly member: string }
  /** The owner of the bond signs the exit. For an external validator, `member` is a description. */
  | { readonly kind: "Withdraw"; readonly member: string; readonly nodeId: string }
  /** Delete the objects of a validator that has no vote. */
  | { readonly kind: "Remove"; readonly member: string };

/** The size to which a member's claim is expanded. */
export interface Growth {
  readonly member: string;
  readonly size: string;
}

interface StorageDecision {
  readonly grow: readonly Growth[];
  /** Removed full nodes keep their pods and claims, because they may have the last copy of the old blocks. */
  readonly keepsRemoved: boolean;
  readonly status: StorageStatus | undefined;
}

/** Each list has the names of validators. A signer that is in use stops through `Decision.evict`. */
export interface SignersDecision {
  /** Their signers' Secrets, Services, policies and claims are kept as intended. */
  readonly keep: readonly string[];
  readonly applyWorkloads: readonly string[];
  /** Outdated signers that no node uses. */
  readonly evict: readonly string[];
  /** Signers that still serve an earlier chain. */
  readonly serve: readonly string[];
  /** Signers whose volume binds them to a worker on which they cannot run. */
  readonly replaceClaims: readonly string[];
  /** Signers of an ended chain whose keys are lost, so that no suspended workload can be built for them. */
  readonly removeWorkloads: readonly string[];
  readonly remove: readonly string[];
}

interface RulesDecision {
  readonly status: RulesStatus | undefined;
  /** The version of a new genesis; undefined until its images are checked. */
  readonly firstVersion?: number | undefined;
  /** The member that approves spec.rules now. */
  readonly approver?: string | undefined;
}

/** A validator of this network approves an admission or a removal, or revokes that. */
export interface VoteStep extends Pick<VoteStatus, "kind" | "name" | "nodeId" | "publicKey"> {
  readonly nodeKey: string;
  readonly voter: string;
  readonly approves: boolean;
}

interface VotesDecision {
  readonly status: readonly VoteStatus[];
  readonly step?: VoteStep | undefined;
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
