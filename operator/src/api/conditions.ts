/**
 * Every condition with its meaning and all its reasons. A reason that is not listed here does not compile, and
 * docs/reference/conditions.md is generated from these tables. An object always has all conditions of its kind. One
 * that does not apply has status Unknown and reason NotApplicable.
 */

import { CHAOS_CONDITIONS } from "./chaos-conditions.ts";
import type { KstatusType } from "./kstatus.ts";
import { TASK_CONDITIONS } from "./task-conditions.ts";

interface ConditionLaw {
  readonly question: string;
  /** The status when healthy. */
  readonly good: "True" | "False";
  readonly reasons: { readonly [reason: string]: string };
}

const SPEC_FAULTS = {
  InvalidSpec:
    "The genesis parameters or allocations are invalid, the referenced genesis is missing or does not match, the latency map is invalid, a group that has validators was removed, or this operator cannot read a field. Correct the spec in place.",
  Refused:
    "The API server, a quota or a missing object blocks the spec, or a request has been failing for 30 seconds. The message quotes the server.",
} as const;

/** Reasons why the members do not get the spec's image. */
export const UPGRADE_FAULTS = {
  PreparationFailed:
    "The new image cannot be pulled, rejects the configuration, or differs between workers; or the old image cannot stop at spec.upgrade.atHeight. No member gets the new image.",
  HeightPassed:
    "The chain reached spec.upgrade.atHeight before all members were set to stop there. They keep the old image.",
  ImageWithheld:
    "With spec.upgrade.atHeight, the spec's image may be wrong for the chain's current height. No member gets it.",
  Degraded: "A member failed with the new image, or finality degraded. No further member gets it.",
  RollingBack: "The new image failed. The members are returning to the previous one.",
  RolledBack: "The new image failed. All members run the previous one.",
} as const;

const SUSPENSION = {
  Suspending: "spec.suspend is set, and some pods still exist.",
  Suspended: "spec.suspend has stopped all members.",
  Resuming: "The members are starting after a suspension.",
} as const;

const PAUSED = { Paused: "spec.paused blocks all changes by the operator." } as const;

const NOT_APPLICABLE = { NotApplicable: "The condition does not apply." } as const;

/** Reasons that a condition copies from another one. */
const same = <const Name extends string>(type: string, ...reasons: readonly Name[]) =>
  Object.fromEntries(reasons.map((reason) => [reason, `As in ${type}.`])) as Record<Name, string>;

export const NETWORK_CONDITIONS = {
  Ready: {
    question: "Does the network match its spec and decide blocks?",
    good: "True",
    reasons: {
      Ready: "The network matches its spec and decides blocks.",
      Creating: "The members are starting for the first time.",
      ...SUSPENSION,
      MemberFailing:
        "A member has not served, or a validator has not signed, for 30 seconds. The others continue. With more than 31 validators, this reason remains for two minutes after the last failure.",
      LatencyNotSet:
        "Applying spec.latency to a validator has been failing for a minute. The message says why.",
      ...UPGRADE_FAULTS,
    },
  },
  Accepted: {
    question: "Can the operator act on the spec, given the existing objects?",
    good: "True",
    reasons: {
      Valid: "The spec can be applied.",
      CrdOutdated:
        "The CRD is older than the operator and lacks a status field. Nothing is changed until you upgrade the timecoin-crds chart.",
      ...SPEC_FAULTS,
      EarlierNetwork:
        "Objects of a deleted network with this name still exist. The network starts once they are gone.",
      BeingDeleted:
        "A claim or key of a member that has never started is being deleted. The member starts once it is gone.",
      GenesisMismatch:
        "The genesis is missing or unreadable, or it or a claim belongs to another chain. The message says what to restore.",
      DuplicateKey:
        "Two members hold the same key, in this network or in two networks of one chain. The message names both.",
      KeyMissing:
        "A validator's key is missing, damaged, or not imported yet. The message names its Secret.",
      StateLost:
        "A validator's claim is lost, and with it the sign state. The message says how to recover. Never use an old copy of the volume.",
    },
  },
  Quorate: {
    question: "Is the chain deciding blocks?",
    good: "True",
    reasons: {
      CommitsFresh: "Enough members report a recent block that at least one of them is honest.",
      NotStarted: "There is no genesis or no first block yet.",
      Suspended: SUSPENSION.Suspended,
      NoRecentCommit: "No block was decided for too long.",
      ProbesUnanswered: "Too few validators respond to determine the state.",
    },
  },
  FaultTolerant: {
    question: "Does the chain survive the failure of one more validator, machine or region?",
    good: "True",
    reasons: {
      ReserveHeld: "The chain survives one more failure.",
      NoReserve: "Too few validators are signing, or no blocks are being decided.",
      TooFewValidators: "Fewer than four validators tolerate no fault.",
      DomainTooLarge: "One machine or one region has more validators than may fail.",
      ProbesUnanswered: "Too few validators respond to determine the state.",
      ...NOT_APPLICABLE,
    },
  },
  Progressing: {
    question: "Is the operator updating members to the current spec?",
    good: "False",
    reasons: {
      Complete: "The operator has nothing to change. Ready says whether the network works.",
      Creating: "The members are starting for the first time.",
      Preparing: "A new image is being pulled and checked on the members' workers.",
      RollingOut: "Members are being replaced, one at a time.",
      RunningTask: "A TimeCoinTask holds the permit. Its status shows its progress.",
      AwaitingHeight:
        "Members are set to stop after spec.upgrade.atHeight, and the chain has not reached it yet.",
      Switching:
        "The chain has reached spec.upgrade.atHeight. The members are switching to the new image.",
      Held: "spec.upgrade.hold stops further members from getting the new image.",
      ...UPGRADE_FAULTS,
      ...SUSPENSION,
      ...PAUSED,
      Scaling:
        "Validators are joining or leaving the chain, one at a time. The message names the validator and what it is waiting for.",
      ...SPEC_FAULTS,
    },
  },
  DisruptionBlocked: {
    question: "Is a change waiting because no member can be stopped safely?",
    good: "False",
    reasons: {
      None: "No change is waiting, or only briefly.",
      QuorumReserve: "Too few other validators are signing.",
      ProbeUnanswered: "A member did not respond in time.",
      ...PAUSED,
      ExperimentRunning: "An experiment holds the permit. Wait for its verdict, or abort it.",
      TaskRunning: "A task holds the permit. Wait for it to finish, or delete it.",
      DataAtRisk:
        "A claim, key, genesis or TimeCoinNode was deleted while its pod is running. Save it first: docs/operations/recovery.md.",
      FinalityDegraded: "No blocks are being decided.",
      EvictionRefused: "A PodDisruptionBudget blocks the eviction. `kubectl get pdb` shows which.",
      DrainWaits:
        "A validator cannot leave a cordoned worker. The message says why; see docs/operations/drain.md.",
      ControllerBehind:
        "Kubernetes has not processed a change to a StatefulSet. Check kube-controller-manager.",
      MemberCatchingUp: "The replaced member has not caught up yet.",
      MemberNotStarting: "The replaced member cannot start. Correct the spec.",
      ...SPEC_FAULTS,
    },
  },
  ScaleRefused: {
    question: "Is scaling to the requested number of validators blocked?",
    good: "False",
    reasons: {
      None: "Scaling is not blocked, or only briefly.",
      BelowMinimum: "The chain is at its minimum number of validators. Raise replicas.",
      BelowReserve:
        "Fewer validators could not maintain spec.disruption.reserve. Raise replicas, or lower the reserve.",
      KeyMissing: "The key of the next validator is not imported yet.",
      KeyUnusable: "The imported key of the next validator cannot be used. The message says why.",
      AwaitingRegistration:
        "membership.mode is Manual, and a member's key is not registered on the chain yet. The message has the command.",
      AwaitingAdmission:
        "The chain's admission key is not the treasury's key. The message has the command.",
      AwaitingExit:
        "membership.mode is Manual, and a member that should leave is still in the validator set. The message has the command.",
      TreasuryMissing: "The treasury's Secret does not exist, or has no key.",
      TreasuryEmpty:
        "The treasury has insufficient funds. The message says how much to send to which address.",
      ChainRefused: "The chain rejected the request. The message quotes the reason.",
      ExperimentRunning: "An experiment holds the permit. Wait for its verdict, or abort it.",
      TaskRunning: "A task holds the permit. Wait for it to finish, or delete it.",
      DataAtRisk:
        "Removing the next validator's pod would lose its data. Save it first: docs/operations/recovery.md.",
      RolloutOpen: "A member that was stopped for a rollout is not back yet.",
      QuorumReserve: "Too few other validators are signing.",
      FinalityDegraded: "No blocks are being decided.",
      ProbeUnanswered:
        "Too few members report the validator set, or have just confirmed that they are signing.",
    },
  },
  Reconciling: {
    question: "Is a creation or a change in progress?",
    good: "False",
    reasons: {
      None: "Nothing is in progress, or the network is Stalled.",
      ...same(
        "Progressing",
        "Creating",
        "Preparing",
        "RollingOut",
        "RunningTask",
        "AwaitingHeight",
        "Switching",
        "RollingBack",
        "Scaling",
        "Suspending",
        "Resuming",
      ),
      ...same("Accepted", "EarlierNetwork", "BeingDeleted"),
      KeyMissing: "A new network is waiting for its imported keys.",
      NotStarted: "The chain has no first block yet.",
      Paused: "A change is pending, and spec.paused blocks it.",
      AwaitingPodDeletion:
        "The network cannot spare a validator, so the change waits until you delete the pods.",
      MembersStarting: "The spec is applied, but not every member has become ready since.",
      Retrying: "A request to the API server failed before the spec was fully applied.",
    },
  },
  Stalled: {
    question: "Does the network need manual intervention to reach its spec?",
    good: "False",
    reasons: {
      None: "No intervention is needed.",
      ...same(
        "Accepted",
        "InvalidSpec",
        "Refused",
        "CrdOutdated",
        "GenesisMismatch",
        "DuplicateKey",
        "KeyMissing",
        "StateLost",
      ),
      ...same(
        "Progressing",
        "PreparationFailed",
        "HeightPassed",
        "ImageWithheld",
        "Degraded",
        "RolledBack",
      ),
      ...same(
        "ScaleRefused",
        "BelowMinimum",
        "BelowReserve",
        "KeyUnusable",
        "TreasuryMissing",
        "TreasuryEmpty",
      ),
      DataAtRisk: "A change is pending, and DisruptionBlocked names data that must be saved first.",
    },
  },
} as const satisfies Readonly<Record<string, ConditionLaw>>;

export const NODE_CONDITIONS = {
  Ready: {
    question: "Is the member serving and caught up?",
    good: "True",
    reasons: {
      Ready:
        "The member is serving. If the chain is halted or has not started, the message says so.",
      NoPod: "The member has no pod.",
      Fenced: "The member is fenced by spec.validators.members.",
      Suspended: SUSPENSION.Suspended,
      Stopping: "The pod is terminating.",
      Waiting: "The pod cannot start. The message has the kubelet's reason.",
      NotReady: "The pod is running but not ready.",
      Crashing:
        "The container is running, but has crashed repeatedly, most recently within the last minute.",
      NoPeers:
        "The member has had no peer connection for 30 seconds. Likely causes are a DNS failure, or a NetworkPolicy that denies DNS or the p2p port.",
      Halted: "The node has halted and needs manual intervention.",
    },
  },
  Signing: {
    question: "Is the validator signing?",
    good: "True",
    reasons: {
      SignedRecently: "The validator signed a recent height.",
      NotSigning: "The validator signed none of the recent heights.",
      StateLost: "The validator has lost its sign state, and is waiting.",
      NotVoting: "The validator has no vote: it is joining, has left, or was ejected.",
      Unanswered: "The validator does not respond.",
      ...NOT_APPLICABLE,
    },
  },
} as const satisfies Readonly<Record<string, ConditionLaw>>;

type ReasonsOf<Laws extends Readonly<Record<string, ConditionLaw>>> = {
  [Type in keyof Laws]: keyof Laws[Type]["reasons"];
}[keyof Laws];

/** The conditions that plan/ computes. status/ derives Reconciling and Stalled from them. */
export type ConditionType = Exclude<keyof typeof NETWORK_CONDITIONS, KstatusType>;
export type Reason =
  | ReasonsOf<typeof NETWORK_CONDITIONS>
  | ReasonsOf<typeof NODE_CONDITIONS>
  | ReasonsOf<typeof TASK_CONDITIONS>
  | ReasonsOf<typeof CHAOS_CONDITIONS>;

/** The description of a kind's conditions in `kubectl explain`. */
export const conditionsHelp = (laws: Readonly<Record<string, ConditionLaw>>): string =>
  Object.entries(laws)
    .map(([type, { question, good }]) => `${type}: ${question} ${good} when healthy.`)
    .join(" ");

/** docs/reference/conditions.md. */
export function conditionsReference(): string {
  return [
    "# Conditions",
    "",
    "Generated from operator/src/api/conditions.ts; do not edit.",
    "",
    "An object always has all conditions of its kind. `Ready` gives the first reason why the network is not ready. A condition that does not apply has status Unknown and reason NotApplicable. Degradation is reported once it has lasted 30 to 60 seconds, so that a slow machine does not page anybody; recovery is reported immediately. With more than 31 validators, `Ready`, `Quorate` and `FaultTolerant` stay unchanged for at least a minute after one of them has degraded. `status.observedAt` is updated at least once a minute. An older value means that no operator is managing the network, and that the rest of the status is stale.",
    "",
    "A `kubectl get` column can only show a field, so it cannot flag READY as stale. The SEEN column of `kubectl get tcn` is the age of `status.observedAt`. Trust the other columns only while it is under 150 s. The same applies to `kubectl get tcnode` and `kubectl wait`. `kubectl timecoin status` warns of a stale status. A network whose class no operator has ever served has no conditions, so READY and SEEN are empty.",
    "",
    "The DOING column is `status.doing`, and DETAIL is the message of `Progressing`. DOING is the reason of `Progressing`, with `,Scaling` appended if validators join or leave during another change. If there is a problem, it replaces `Complete`: `MemberCrashing`, `NoPeers`, `MemberDown` (a pod is not running), `Slow` (blocks take more than twice the empty-block interval plus 3 s), or the reason of `Accepted`, `Ready` or `Reconciling`. DOING is for people; programs should wait for conditions.",
    "",
    "Networks, tasks and experiments follow kstatus, which `helm --wait` (Helm 4) and Flux use. An object is InProgress while `status.observedGeneration` (0 until an operator has seen it) is not its generation, or while `Reconciling` is True. It is Failed while `Stalled` is True. Otherwise it is Current, except that a network whose `Ready` is not True, also a suspended one, stays InProgress.",
    "",
    ...sectionsOf("TimeCoinNetwork", NETWORK_CONDITIONS),
    ...sectionsOf("TimeCoinNode", NODE_CONDITIONS),
    ...sectionsOf("TimeCoinChaos", CHAOS_CONDITIONS),
    ...sectionsOf("TimeCoinTask", TASK_CONDITIONS),
  ].join("\n");
}

const sectionsOf = (kind: string, laws: Readonly<Record<string, ConditionLaw>>): string[] =>
  Object.entries(laws).flatMap(([type, { question, good, reasons }]) => [
    `## ${kind}: ${type}`,
    `${question} ${good} when healthy.`,
    "",
    "| reason | meaning |",
    "|---|---|",
    ...Object.entries(reasons).map(([reason, meaning]) => `| \`${reason}\` | ${meaning} |`),
    "",
  ]);
