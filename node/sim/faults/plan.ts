// The faults of a run as data, drawn from its seed before it begins (draw.ts). Each part is a list or a number, and
// an empty list or 0 means no fault. So parts can be removed one by one to shrink a failure, or replaced with --plan.
// All are active until `healAtMs`. After that only the permanent ones remain: Byzantine validators, hostile peers,
// dead links and link speeds.

import type { AttemptSpend } from "../world/attempts.ts";
import type { PaymentFault } from "../world/chain.ts";
import type { DiskTrouble } from "../world/disks.ts";
import type { Wallets } from "../world/flood-payments.ts";
import type { CulpritKind } from "./culprit-kinds.ts";
import type { UntrustedPeerKind } from "./untrusted-peer.ts";

/** A share of the links that is dead for a while. */
export interface Partition {
  readonly fromMs: number;
  readonly toMs: number;
  /** By validator: its group, 0 or 1. No frame passes between the groups. */
  readonly groups: readonly number[];
  /** A validator that stays linked to both groups; -1 for none. */
  readonly bridge: number;
  /** Group 0 still receives from group 1. */
  readonly isOneWay: boolean;
  /** Each validator reaches only its two neighbours, whatever the groups. */
  readonly isRing: boolean;
  /** The partition alternates between on and off at this interval; 0 keeps it on. */
  readonly flapMs: number;
  /** Open links break when it begins. Otherwise their frames are lost. */
  readonly breaksLinks: boolean;
}

/**
 * Blocks one step of a round on some directed links, including its rebroadcasts and certificates. Or blocks only the
 * certificates of its prevotes.
 */
export interface RoundCut {
  readonly round: number;
  /** "nil" selects the prevotes for nil, and "polc" the certificates of prevotes. */
  readonly step: "proposal" | "prevote" | "precommit" | "polc" | "nil";
  /** Which of every three heights it applies to. */
  readonly heightOfThree: number;
  /** By from × nodes + to: 1 if blocked. */
  readonly ways: readonly number[];
}

/** Holds back every frame that `machine` sends. They all arrive when the stall ends. */
export interface Stall {
  readonly machine: number;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface MachineAt {
  readonly machine: number;
  readonly atMs: number;
}

export interface Death extends MachineAt {
  /** The number of crash points that the process passes before it crashes. */
  readonly afterPoints: number;
  /** It then crashes at the next point of this kind. At "sync", a write may survive in part. */
  readonly kind?: "disk" | "sync";
  /** If set, the next process crashes too, after this many points. */
  readonly againAfterPoints?: number;
}

export interface Payment extends MachineAt {
  readonly from: number;
  readonly to: number;
  /** The number of outputs, which determines its size. */
  readonly outputs: number;
  /** Makes the payment invalid. */
  readonly fault?: PaymentFault;
}

/** A transaction of version 2. Its times count from the moment at which the chain has rules version 4. */
export interface Attempt extends MachineAt, Omit<AttemptSpend, "wallet" | "expiresAtMs"> {
  /** Among the wallets of attempts. */
  readonly coin: number;
  readonly expiresMs: number;
}

/** A client that offers more payments to one node than its admission window holds. */
export interface Flood extends MachineAt {
  readonly wallets: Wallets;
  /** Payments of each wallet. Each spends the one before. */
  readonly depth: number;
  /** Outputs of each payment. With more than one, `depth` does not apply. */
  readonly outputs: number;
  /** Its first wallet pays a high fee instead, once the window has closed. */
  readonly outbids: boolean;
  /** If set, the client keeps the window full for this many blocks with mixed payments (steady-client.ts). */
  readonly blocks?: number;
  /** The chain asks for no fee. */
  readonly isFree?: boolean;
}

export interface MachineError {
  readonly rate: number;
  readonly skewMs: number;
}

export interface Culprit {
  readonly index: number;
  readonly kind: CulpritKind;
  /** Extra behaviours that it shows occasionally. */
  readonly also?: readonly CulpritKind[];
  /** A colluder stays honest up to this height. */
  readonly afterHeight?: number;
}

/** A validator's signer. Only its delay and a thief are permanent. */
export interface SignerPlan {
  readonly machine: number;
  /** From a request to its response. */
  readonly delayMs: number;
  /** How much longer the node waits for a response. */
  readonly timeoutMs?: number;
  /** The share of requests that take up to `timeoutMs` longer. */
  readonly straggle?: number;
  /** The share of requests that are lost, arrive after their timeout, or whose response is lost. */
  readonly loss?: number;
  /** The share of requests and starts during which it crashes. */
  readonly deaths?: number;
  readonly seals?: readonly { readonly fromMs: number; readonly toMs: number }[];
  /** When it loses its volume. */
  readonly wipesAtMs?: readonly number[];
  /** When the node is restarted with a local key, or with the signer again. */
  readonly movesAtMs?: readonly number[];
  /** It holds only the key that the validator rotates to. */
  readonly hasOnlyNextKey?: boolean;
  /** A thief uses the node's connection (stolen-node.ts). */
  readonly isStolen?: boolean;
  /** Until healing, another node runs with the same identity and a disk of its own. */
  readonly secondNode?: {
    /** By validator: the only one of the two nodes that hears it, 0 or 1. Both do if it is -1 or missing. */
    readonly sides: readonly number[];
    /** False: the lease ends at once, so only the guard keeps the two apart. */
    readonly hasLease: boolean;
  };
}

/** The parts of a plan that are not faults. A seed draws the first three; timed tables set all. */
interface Conditions {
  /** One-way delay of a frame. */
  readonly delayMs: number;
  readonly healAtMs: number;
  /** The rules version of the genesis. */
  readonly rulesVersion: number;
  /** How far wall clocks are off at most after healing. */
  readonly clockErrorMs: number;
  /** The validators are spread over 13 regions, whose delays replace `delayMs`. */
  readonly inRegions: boolean;
  /** 0.2: each frame takes 0.8 to 1.2 of its link's delay. */
  readonly spread: number;
  /** The share of frames that take four delays. Unlike `straggle` it never heals. */
  readonly lateShare: number;
  /** A frame may overtake a late one of its link, which TCP does not allow. */
  readonly isUnordered: boolean;
  /** The duration of a dial, as a multiple of the link's delay. */
  readonly dialDelays: number;
  /** The bandwidth of each validator per direction, shared by all its links; 0 for no limit. */
  readonly lineMegabits: number;
}

export interface FaultPlan extends Conditions {
  readonly jitterMs: number;
  readonly loss: number;
  /** Extra loss of prevotes, so that only some nodes see a polka and lock. */
  readonly prevoteLoss: number;
  /** Extra loss of precommits, so that nodes lock but do not decide. */
  readonly precommitLoss: number;
  /** Extra loss of forwarded payments, as if no leader had space for them. Only gossip then spreads them. */
  readonly forwardLoss: number;
  readonly straggle: number;
  /** Added to every delay, permanently. It exceeds the allowed clock difference. */
  readonly farMs: number;
  /** By from × nodes + to: a permanent factor on the delay. Empty if all links are alike. */
  readonly unevenLinks: readonly number[];
  /** By from × nodes + to: a permanent extra delay in milliseconds, in one direction only. */
  readonly slowWays: readonly number[];
  /** A permanent limit in bytes per millisecond for each direction of each link; 0 for none. */
  readonly bandwidth: number;
  /** Directed links that never deliver. The honest validators stay connected through others. */
  readonly deadLinks: readonly (readonly [from: number, to: number])[];
  readonly partitions: readonly Partition[];
  readonly roundCuts: readonly RoundCut[];
  readonly stalls: readonly Stall[];
  /** Timeouts are tiny, and no proposal arrives meanwhile: rounds fail by the dozen. */
  readonly storms: readonly { readonly fromMs: number; readonly toMs: number }[];
  readonly cuts: readonly { readonly atMs: number; readonly a: number; readonly b: number }[];
  /** Byzantine validators. */
  readonly culprits: readonly Culprit[];
  /** Untrusted peers, which are not validators. */
  readonly strangers: readonly UntrustedPeerKind[];
  /** The nodes that start later than the others. */
  readonly lateStarts: readonly MachineAt[];
  readonly deaths: readonly Death[];
  readonly powerLossesAtMs: readonly number[];
  readonly troubles: readonly {
    readonly machine: number;
    readonly fromMs: number;
    readonly toMs: number;
    readonly trouble: DiskTrouble;
  }[];
  /** Honest machines whose disk is emptied or, with `isOld`, reset to its state at the start of the run. */
  readonly wipes: readonly (MachineAt & { readonly isOld?: boolean })[];
  /** When an amnesia culprit crashes and loses its log and sign state. */
  readonly forgets: readonly MachineAt[];
  /** By machine; twins have their own. */
  readonly clocks: readonly MachineError[];
  readonly jumps: readonly (MachineAt & { readonly byMs: number })[];
  readonly payments: readonly Payment[];
  readonly attempts: readonly Attempt[];
  readonly floods: readonly Flood[];
  readonly signers: readonly SignerPlan[];
  /** The number of blocks that exist when the run begins. */
  readonly startHeight: number;
}

export type FaultName = Exclude<keyof FaultPlan, keyof Conditions>;

/** Parts of a plan that replace the drawn ones. */
export type PlanChange = Partial<FaultPlan>;

/** One run in this many has the second ledger. No other choice by seed uses this modulus. */
const RUNS_PER_SECOND_LEDGER = 7;

/** The second ledger always runs if a culprit builds invalid blocks or an epoch ends. */
export const isJudgedTwice = (
  seed: number,
  { culprits, payments, startHeight }: FaultPlan,
): boolean =>
  seed % RUNS_PER_SECOND_LEDGER === 0 ||
  startHeight > 0 ||
  payments.some(({ fault }) => fault !== undefined) ||
  culprits.some(({ kind, also = [] }) => [kind, ...also].includes("badProposer"));

/** Whether the run needs the chain with small blocks and many wallets (world/flood-payments.ts). */
export const isBusy = ({ floods, culprits }: FaultPlan): boolean =>
  floods.length > 0 || culprits.some(({ kind, also = [] }) => [kind, ...also].includes("flooder"));

/** Whether the run begins with the markers of earlier payments (world/attempts.ts). */
export const hasOldPayments = ({ attempts, rulesVersion }: FaultPlan): boolean =>
  attempts.length > 0 && rulesVersion >= 4;

/** E.g. "equivocator+mute at 2". */
export const describeCulprit = ({ kind, index, also = [] }: Culprit): string =>
  `${[kind, ...also].join("+")} at ${index}`;

/** From this delay on, a signer is like the shortest `farMs`. */
const SLOW_SIGNER_MS = 110;

/** Whether any link is permanently slow or dead, or a signer as slow as such a link. */
export const isSlow = (plan: FaultPlan): boolean =>
  plan.deadLinks.length + plan.slowWays.length + plan.farMs + plan.bandwidth + plan.lineMegabits >
    0 || plan.signers.some(({ delayMs }) => delayMs >= SLOW_SIGNER_MS);

/** Whether frames, clocks or signers are unreliable until the plan heals. */
export function hasOutage(plan: FaultPlan): boolean {
  const { partitions, roundCuts, stalls, storms, cuts, lateStarts, jumps, clocks, signers } = plan;
  const lists = [partitions, roundCuts, stalls, storms, cuts, lateStarts, jumps, clocks, signers];
  const shares = [plan.loss, plan.prevoteLoss, plan.precommitLoss, plan.straggle];
  return lists.some(({ length }) => length > 0) || shares.some((share) => share > 0);
}

/** Whether the partition blocks frames from `from` to `to`. */
export function isApart(partition: Partition, from: number, to: number): boolean {
  const { groups, bridge, isOneWay, isRing } = partition;
  if (isRing) {
    const apart = Math.abs(from - to);
    return apart > 1 && apart !== groups.length - 1;
  }
  if (groups[from] === groups[to] || from === bridge || to === bridge) return false;
  return !isOneWay || groups[from] === 0;
}
