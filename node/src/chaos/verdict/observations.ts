// What was seen of a network during an experiment: all that the verdict is made from, and nothing else. Times are
// milliseconds since the run began, by one clock outside the network, so that no member's clock counts. Pure data.

import type { Change } from "../plan/changes.ts";
import type { Member } from "../plan/member.ts";
import type { Prediction } from "../plan/prediction.ts";

/** The height of one member when it changed. */
export interface HeightSeen {
  readonly atMs: number;
  readonly height: number;
  /** Not seen: a fault has wiped its disk, so it may begin again at 0. */
  readonly isWiped?: true;
}

/** A block as one member has it. */
export interface BlockFact {
  readonly height: number;
  readonly hash: string;
  /** Its certificate holds valid signatures of a quorum for this very hash. */
  readonly isCertified: boolean;
  readonly round: number;
  /** Validator keys in the certificate. */
  readonly signers: readonly string[];
}

/** What a member says of its state. */
export interface StateFact {
  readonly height: number;
  readonly stateRoot: string;
  /** Satoshi of all unspent outputs, fees and bonds, as if the run had burned no bond and minted no reward. */
  readonly coins: bigint;
}

/** What all members were asked at the end. */
export interface MemberFacts {
  readonly member: Member;
  readonly blocks: readonly BlockFact[];
  readonly state: StateFact;
}

/** What a block holds, as a member has it that has them all. */
export interface BlockContent {
  readonly height: number;
  readonly stateRoot: string;
  readonly txids: readonly string[];
  /** Validator keys that the block's evidence convicts. */
  readonly convicted: readonly string[];
}

export interface ChainFacts {
  readonly contents: readonly BlockContent[];
  /** Members that gave no answer have no row. */
  readonly members: readonly MemberFacts[];
  /** Satoshi that there were when the run began. */
  readonly startCoins: bigint;
}

/** Whether a fault did what it should: one figure, measured three times. */
export interface Injection {
  readonly kind: string;
  readonly members: readonly string[];
  /** Voting power of these members. */
  readonly power: number;
  readonly metric: string;
  readonly before: string;
  readonly during: string;
  readonly after: string;
  readonly hasBitten: boolean;
  readonly isCleared: boolean;
  /** What the fault took away is there again. That is up to the network, once the fault is cleared. */
  readonly isHealed: boolean;
}

/** How far the change of a step has come while its faults lasted. */
export interface ChangeFacts {
  readonly change: Change;
  /** Rollout: members that have restarted. Join and Leave have two steps each: the member's pod, and its vote. */
  readonly made: number;
  readonly wanted: number;
  /** All steps were made, and all members that should run have signed since. */
  readonly isFinished: boolean;
}

export interface StepFacts {
  readonly name: string;
  /** From 1 on. */
  readonly repetition: number;
  /** The first fault was about to begin. To remove many pods can take a minute. */
  readonly injectedFromMs?: number;
  /** All faults were in. */
  readonly startedAtMs: number;
  /** They were about to be ended. */
  readonly endedAtMs: number;
  readonly prediction: Prediction;
  readonly injections: readonly Injection[];
  readonly change?: ChangeFacts | undefined;
  /** How long each view change took while the faults lasted; none where the chain was allowed to stand still. */
  readonly viewChangesMs: readonly number[];
  /** How long the round had lasted that was open at the end: no block had come of it, and no quorum had left it. */
  readonly openRoundMs?: number;
  /** The validators that should run and did not tell their rounds. View changes may be missing then. */
  readonly roundsUntold?: readonly string[];
  /** Half the longest median round trip that was measured for a fault; 0 where none was. */
  readonly oneWayMs: number;
  /** From the end of the faults until each member was back; undefined where it was not in time. */
  readonly backMs: Readonly<Record<string, number | undefined>>;
}

export type PaymentKind = "Plain" | "Conflicting" | "Invalid";

/** A payment of the load. */
export interface Payment {
  readonly txid: string;
  readonly kind: PaymentKind;
  /** When it was to be sent, whether or not the network was ready. */
  readonly dueAtMs: number;
  /** A member took it. */
  readonly isAccepted: boolean;
  /** The code with which a member refused it last. */
  readonly refusal?: string | undefined;
  /** The payment that spends the same coin. */
  readonly rival?: string;
}

export interface LoadFacts {
  readonly payments: readonly Payment[];
  /** Not sent, as all coins were on their way. */
  readonly withheld: number;
}

export interface Observations {
  /** At the end of the run. */
  readonly members: readonly Member[];
  /** First sight of a block at any member. */
  readonly head: readonly HeightSeen[];
  /** Of each member, by its name. */
  readonly heights: Readonly<Record<string, readonly HeightSeen[]>>;
  readonly steps: readonly StepFacts[];
  /** The members that a fault told to lie in a way that can convict them, also in a step that broke off. */
  readonly liars?: readonly string[];
  /** Members that ended by themselves, and how. */
  readonly crashes: readonly string[];
  readonly chain: ChainFacts;
  readonly load: LoadFacts | undefined;
  readonly endedAtMs: number;
  /** Why the run ended before its time, if it did. */
  readonly cutShort: string | undefined;
  /** Somebody stopped it: what was still to come is nobody's fault. */
  readonly isStopped: boolean;
  /** A step broke off after its faults began. It is not among the steps, so a halt that it allowed is not known. */
  readonly hasBrokenOff?: boolean;
}
