// The observations of an experiment, which are the only input to the verdict. Times are milliseconds since the run
// began, on the runner's clock, so member clocks do not matter. Pure data.

import type { Change } from "../plan/changes.ts";
import type { Member } from "../plan/member.ts";
import type { Prediction } from "../plan/prediction.ts";
import type { Tested } from "../plan/tested.ts";
import type { StageName, UpgradeFailure } from "../plan/upgrade.ts";
import type { Usage } from "./period.ts";

/** A change in one member's height. */
export interface HeightSeen {
  readonly atMs: number;
  readonly height: number;
  /** When a poll last found the chain at the previous height, if one did. The new blocks came after that. */
  readonly afterMs?: number;
  /** Marks the wipe of the member's disk, after which its height may restart at 0. */
  readonly isWiped?: true;
}

/** A block as reported by one member. */
export interface BlockFact {
  readonly height: number;
  readonly hash: string;
  /** Its certificate has valid signatures of a quorum for this hash. */
  readonly isCertified: boolean;
  readonly round: number;
  /** Validator keys in the certificate. */
  readonly signers: readonly string[];
}

/** The state that a member reports. */
export interface StateFact {
  readonly height: number;
  readonly stateRoot: string;
  /** Satoshi of all unspent outputs, fees and bonds, as if the run had burned no bond and minted no reward. */
  readonly coins: bigint;
  /** `coins` proves nothing, because a block that may have minted or burned some could not be read. */
  readonly hasUnknownCoins?: boolean;
}

/** What one member reported at the end. */
export interface MemberFacts {
  readonly member: Member;
  readonly blocks: readonly BlockFact[];
  readonly state: StateFact;
  /** Its lowest block, if it lacks the run's first one: it prunes, or has joined by snapshot. */
  readonly heldFrom?: number;
}

/** A block's contents, read from one member. */
export interface BlockContent {
  readonly height: number;
  readonly stateRoot: string;
  readonly txids: readonly string[];
  /** Validator keys that the block's evidence convicts. */
  readonly convicted: readonly string[];
}

/** Includes both ends. */
export interface HeightRange {
  readonly from: number;
  readonly to: number;
}

export interface ChainFacts {
  /** In ascending order. */
  readonly contents: readonly BlockContent[];
  /** Members that did not respond are omitted. */
  readonly members: readonly MemberFacts[];
  /** Blocks that a member reported during the run, and not at its end. */
  readonly earlier?: readonly Pick<MemberFacts, "member" | "blocks">[];
  /** Total satoshi at the start of the run. */
  readonly startCoins: bigint;
}

/** Whether a fault took effect: one metric, measured before, during and after it. */
export interface Injection {
  readonly kind: string;
  /** The kind with its settings, in a few words. */
  readonly fault?: string | undefined;
  readonly members: readonly string[];
  /** Voting power of these members. */
  readonly power: number;
  readonly metric: string;
  readonly before: string;
  readonly during: string;
  readonly after: string;
  readonly hasBitten: boolean;
  readonly isCleared: boolean;
  /** The network has restored what the fault removed. That is its own job, once the fault is cleared. */
  readonly isHealed: boolean;
}

/** What a member runs. */
export interface MemberBuild {
  readonly member: string;
  /** By its own report; undefined if it does not respond. */
  readonly version?: string | undefined;
  /** Cluster only: the image of its pod, and what the kubelet has resolved that to. */
  readonly image?: string | undefined;
  readonly imageID?: string | undefined;
  /** It responds, and its host has started it from the build of the Upgrade. */
  readonly isTarget: boolean;
}

export interface UpgradeFacts {
  /** The new image, or the version of the new program. */
  readonly target: string;
  readonly before: readonly MemberBuild[];
  /** After the recovery that follows the step. */
  readonly after: readonly MemberBuild[];
  /** It happened in the step's last stage. */
  readonly failure?: UpgradeFailure | undefined;
}

/** Progress of a step's change while its faults were active. */
export interface ChangeFacts {
  readonly change: Change;
  /** Rollout and Upgrade: restarted members. Join and Leave have two stages: the member's pod, and its vote. */
  readonly made: number;
  readonly wanted: number;
  /** All stages are complete, and every member that should be running has signed since. */
  readonly isFinished: boolean;
  readonly upgrade?: UpgradeFacts | undefined;
}

/** A part of an Upgrade step: before the first member is stopped, until all run the new build, and after that. */
export interface Stage {
  readonly name: StageName;
  readonly startedAtMs: number;
  readonly endedAtMs: number;
}

export interface StepFacts {
  readonly name: string;
  /** Starts at 1. */
  readonly repetition: number;
  /** When injection started. Removing many pods can take a minute. */
  readonly injectedFromMs?: number;
  /** When all faults were active. */
  readonly startedAtMs: number;
  /** When clearing started. */
  readonly endedAtMs: number;
  readonly prediction: Prediction;
  readonly injections: readonly Injection[];
  readonly change?: ChangeFacts | undefined;
  /** Only for an Upgrade. In order and without gaps. A failed upgrade lacks the stages that it did not reach. */
  readonly stages?: readonly Stage[] | undefined;
  /** Duration of each view change under the faults; empty if the chain was allowed to halt. */
  readonly viewChangesMs: readonly number[];
  /** Age of the round that was open at the end: it had produced no block, and no quorum had left it. */
  readonly openRoundMs?: number;
  /** Validators that should have been running but did not report their rounds. View changes may then be missing. */
  readonly roundsUntold?: readonly string[];
  /** Half the longest median round trip measured for a fault; 0 if none was measured. */
  readonly oneWayMs: number;
  /** While the faults were active. Undefined if no member reported it. */
  readonly usage?: Usage | undefined;
  /** Each member's recovery time from the end of the faults; undefined if it did not recover in time. */
  readonly backMs: Readonly<Record<string, number | undefined>>;
}

export type PaymentKind = "Plain" | "Conflicting" | "Invalid";

/** A payment of the load. */
export interface Payment {
  readonly txid: string;
  readonly kind: PaymentKind;
  /** When it was scheduled to be sent, whether or not the network was ready. */
  readonly dueAtMs: number;
  /** A member accepted it. */
  readonly isAccepted: boolean;
  /** The error code of its last rejection. */
  readonly refusal?: string | undefined;
  /** It was still waiting for a busy network when the load ended. */
  readonly isBusy?: boolean;
  /** The payment that spends the same coin. */
  readonly rival?: string;
}

export interface LoadFacts {
  readonly payments: readonly Payment[];
  /** Payments not sent because all coins were in pending payments. */
  readonly withheld: number;
  /** How often a member responded with RPC_BUSY. */
  readonly busyResponses?: number;
  /** Payments that were first accepted after the load had stopped offering new ones. */
  readonly acceptedInDrain?: number;
}

/** A time in which the alerts of one name were in one state. Firing outranks Pending. */
export interface AlertSpan {
  readonly name: string;
  readonly state: "Pending" | "Firing";
  readonly fromMs: number;
  readonly toMs: number;
  /** False if it was still in this state at the last response. */
  readonly hasEnded: boolean;
  /** From the label timecoin_dev_member. */
  readonly members: readonly string[];
}

/** A time in which Prometheus did not respond. */
export interface AlertGap {
  readonly fromMs: number;
  readonly toMs: number;
  readonly reason: string;
}

/** An alerting rule at the end of the run. */
export interface RuleFacts {
  readonly name: string;
  /** How long its alert is pending before it fires. */
  readonly forMs: number;
  readonly intervalMs: number;
  /** 0 if it was not evaluated during the run. */
  readonly evaluatedAtMs: number;
  /** Why its last evaluation failed, or "". */
  readonly error: string;
}

export interface AlertFacts {
  /** The time of the last response before the first fault; undefined if no fault started. */
  readonly armedAtMs: number | undefined;
  readonly endedAtMs: number;
  readonly spans: readonly AlertSpan[];
  readonly gaps: readonly AlertGap[];
  readonly rules: readonly RuleFacts[];
}

export interface Observations {
  /** No check depends on it. */
  readonly tested?: Tested;
  /** At the end of the run. */
  readonly members: readonly Member[];
  /** When each height was first seen at any member. */
  readonly head: readonly HeightSeen[];
  /** By member name. */
  readonly heights: Readonly<Record<string, readonly HeightSeen[]>>;
  readonly baselineUsage?: Usage | undefined;
  readonly steps: readonly StepFacts[];
  /** Members that a fault made Byzantine in a way that can eject them, including in an interrupted step. */
  readonly byzantineMembers?: readonly string[];
  /** Members that exited unexpectedly, and how. */
  readonly crashes: readonly string[];
  readonly chain: ChainFacts;
  /** The blocks of the run that `chain` lacks, in ascending order. */
  readonly unreadBlocks?: readonly HeightRange[];
  readonly load: LoadFacts | undefined;
  /** Only if the experiment names alerts. */
  readonly alerts?: AlertFacts | undefined;
  readonly endedAtMs: number;
  /** Why the run ended early, if it did. */
  readonly cutShort: string | undefined;
  /** The run was stopped from outside, so missing recoveries do not count against the network. */
  readonly isStopped: boolean;
  /** A step was interrupted after injection. It is not in `steps`, so any halt that it allowed is unknown. */
  readonly hasBrokenOff?: boolean;
}

/** What is known while a run goes on. Its last step may be open, and then has no proofs yet. */
export type SeenSoFar = Pick<Observations, "members" | "head" | "steps" | "endedAtMs">;
