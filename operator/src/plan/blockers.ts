/**
 * What blocks what, and why. The table is plain data: active-blockers.ts says when each row applies, and plan.ts
 * removes the blocked actions. What makes a single step safe, such as a quorum, is checked by the feature itself.
 */

import type { ConditionType } from "../api/conditions.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import type { Actions } from "./actions.ts";

/**
 * A change that has no entry in `Actions`, because it is a change of the status, or only a part of an action. The code
 * that computes it asks the table first.
 */
type Transition =
  /** Grant the first permit of a rollout, while none is open. */
  | "StartRollout"
  /** Grant, move or close the permit of a rollout. */
  | "ChangeRolloutPermit"
  /** Stop a member that runs. */
  | "StopMember"
  /** Let a validator join or leave. */
  | "ChangeValidators"
  /** Delete the objects of a validator that has left. */
  | "RemoveMember"
  /** Give a member the image of the spec, or judge a canary. */
  | "ChangeImage"
  /** Take any step of an upgrade, including its checks. */
  | "AdvanceUpgrade"
  | "StartTask"
  /** Grant or keep the permit of an experiment. */
  | "RunExperiment";

/** Anything that a blocker can hold back. */
export type Step = keyof Actions | Transition;

export interface Blocker {
  readonly why: string;
  readonly blocks: readonly Step[];
  /** A step is not blocked if the blocker's `cause` is one of these. */
  readonly except?: Readonly<Partial<Record<Step, readonly string[]>>>;
  /** The steps without which it may never end. Empty if only the user, Kubernetes or the chain ends it. */
  readonly needs: readonly Step[];
  /** How it ends although those steps are blocked. Every cycle of `needs` and `blocks` must have such a row. */
  readonly givesWay?: string;
  /** Where a feature reports it. If none does, the message of Progressing names each step that waits for it. */
  readonly reportedIn?: ConditionType | `status.${keyof NetworkStatus}`;
}

/** The actions that run the chain: on its members, their objects and its validator set. */
const CHAIN_ACTIONS = [
  "keepObjects",
  "createKeys",
  "genesis",
  "applyClaims",
  "markClaims",
  "growClaims",
  "firstStarts",
  "applyWorkloads",
  "suspendWorkloads",
  "stopKeyless",
  "stopForTask",
  "evict",
  "signers",
  "statePod",
  "scale",
  "recallValidators",
  "approveRules",
  "voteOnMember",
  "revokeUnsafeVote",
] as const satisfies readonly Step[];

/** The actions that serve the chain's clients. */
const CLIENT_ACTIONS = [
  "keepFaucet",
  "refillFaucet",
  "removeFaucet",
  "keepRoute",
] as const satisfies readonly Step[];

/** The actions on the bucket. They work without a chain, because they may bring it back. */
const BUCKET_ACTIONS = [
  "searchBucket",
  "keepBucketPolicy",
  "restore",
  "backupTasks",
  "startShipping",
  "updateShipping",
  "removeShipping",
  "loadBlocks",
  "storeKeys",
] as const satisfies readonly Step[];

/** The actions that keep existing pods and data safe. */
const SAFETY_ACTIONS = [
  "removePods",
  "labelInitPods",
  "recordEnd",
  "limitPruning",
] as const satisfies readonly Step[];

type GroupedAction = (
  | typeof CHAIN_ACTIONS
  | typeof CLIENT_ACTIONS
  | typeof BUCKET_ACTIONS
  | typeof SAFETY_ACTIONS
)[number];

// An action that is in no group may run during a pause, so the compiler demands a reason here.
({
  keepOwners: "It decides what is deleted with the network.",
  restoreReplicas: "It only undoes an experiment.",
  closeBudget: "It only protects the quorum.",
  expire: "Its rows name it, and Paused is one of them.",
}) satisfies Record<Exclude<keyof Actions, GroupedAction>, string>;

/** If several rows block a step, the first one is reported. */
export const BLOCKERS = {
  Paused: {
    why: "The user has taken over.",
    blocks: [
      ...CHAIN_ACTIONS,
      ...CLIENT_ACTIONS,
      ...BUCKET_ACTIONS,
      ...SAFETY_ACTIONS,
      "expire",
      "ChangeRolloutPermit",
      "AdvanceUpgrade",
      "StartTask",
      "RunExperiment",
    ],
    needs: [],
    reportedIn: "Progressing",
  },
  Suspended: {
    why: "All members are to stop. An image that the user has promoted is still checked, once they have.",
    blocks: [
      "applyWorkloads",
      "evict",
      "scale",
      "approveRules",
      "voteOnMember",
      "revokeUnsafeVote",
      "ChangeRolloutPermit",
      "AdvanceUpgrade",
      "RunExperiment",
    ],
    except: { AdvanceUpgrade: ["ImagePromoted"] },
    needs: ["AdvanceUpgrade", "suspendWorkloads"],
    givesWay:
      "The user ends it. It lasts longer only to check an image that the user has promoted.",
    reportedIn: "Ready",
  },
  UpgradeStatusLost: {
    why: "The image of the spec may be wrong for the chain's height.",
    blocks: ["applyWorkloads", "stopForTask", "evict", "approveRules", "ChangeRolloutPermit"],
    needs: [],
    reportedIn: "Progressing",
  },
  TaskRunning: {
    why: "A task has the permit. It may be waiting for a member to start, and a member under removal never starts.",
    blocks: [
      "scale",
      "approveRules",
      "refillFaucet",
      "StopMember",
      "ChangeValidators",
      "RemoveMember",
      "AdvanceUpgrade",
      "StartTask",
      "RunExperiment",
    ],
    needs: ["stopForTask", "applyWorkloads", "storeKeys"],
    reportedIn: "Progressing",
  },
  TaskStarting: {
    why: "A task gets the permit in this reconcile.",
    blocks: ["scale", "approveRules", "AdvanceUpgrade"],
    needs: [],
    reportedIn: "Progressing",
  },
  Resuming: {
    why: "A chain that restarts says nothing about a canary. But one that waits at a height needs its upgrade to restart.",
    blocks: ["approveRules", "voteOnMember", "AdvanceUpgrade"],
    except: { AdvanceUpgrade: ["AtHeight"] },
    needs: ["applyWorkloads"],
    givesWay: "It ends after five minutes.",
    reportedIn: "Ready",
  },
  SpecFault: {
    why: "What is built from a spec with a fault may not start. Its facts may also come from the caches alone, and lack the search.",
    blocks: [
      "applyWorkloads",
      "evict",
      "searchBucket",
      "approveRules",
      "voteOnMember",
      "ChangeRolloutPermit",
    ],
    needs: [],
    reportedIn: "Accepted",
  },
  NotAccepted: {
    why: "The spec and the existing objects do not fit together. A vote may be what replaces a lost key or claim.",
    blocks: ["genesis", "scale", "approveRules", "voteOnMember", "RunExperiment"],
    except: { approveRules: ["KeyMissing"], voteOnMember: ["KeyMissing", "StateLost"] },
    needs: ["StartTask", "restore", "searchBucket", "storeKeys"],
    reportedIn: "Accepted",
  },
  NotQuorate: {
    why: "A halted chain decides no transaction.",
    blocks: ["approveRules", "voteOnMember", "revokeUnsafeVote"],
    needs: ["applyWorkloads", "evict", "firstStarts", "StartTask", "restore"],
    reportedIn: "Quorate",
  },
  ExperimentRunning: {
    why: "Its verdict would blame the network for a change that the experiment has not asked for.",
    blocks: [
      "approveRules",
      "voteOnMember",
      "StopMember",
      "ChangeValidators",
      "ChangeImage",
      "StartTask",
    ],
    except: {
      voteOnMember: ["Join", "Leave"],
      StopMember: ["Rollout", "Upgrade"],
      ChangeValidators: ["Join", "Leave"],
      ChangeImage: ["Upgrade"],
    },
    needs: ["applyWorkloads", "evict", "scale"],
    givesWay: "Its permit has a deadline.",
    reportedIn: "status.experiment",
  },
  ExperimentStarting: {
    why: "An experiment gets the permit in this reconcile.",
    blocks: ["approveRules", "StartTask"],
    needs: [],
    reportedIn: "status.experiment",
  },
  RolloutOpen: {
    why: "A member is away, and the next validator set may need its vote. A task may still start, to repair that member.",
    blocks: ["ChangeValidators"],
    needs: ["applyWorkloads", "evict", "StopMember", "ChangeRolloutPermit"],
    reportedIn: "Progressing",
  },
  ValidatorSetChanging: {
    why: "A rollout would hold up the change for as long as it has members to restart.",
    blocks: ["StartRollout"],
    needs: ["scale", "ChangeValidators", "approveRules", "voteOnMember"],
    givesWay: "It ends as soon as the change is refused, which may wait for the user indefinitely.",
  },
  MembersChanging: {
    why: "A member may be about to get an image that cannot run the new rules.",
    blocks: ["approveRules"],
    needs: [
      "StartRollout",
      "StopMember",
      "applyWorkloads",
      "evict",
      "AdvanceUpgrade",
      "ChangeImage",
    ],
    reportedIn: "Progressing",
  },
  DataAtRisk: {
    why: "A pod may hold the last copy of a key, a claim or the genesis.",
    blocks: ["expire", "suspendWorkloads", "stopKeyless", "RunExperiment"],
    needs: [],
    reportedIn: "DisruptionBlocked",
  },
  KeysNotSaved: {
    why: "A new Mainnet would be lost with its cluster.",
    blocks: ["applyWorkloads", "stopForTask"],
    needs: ["storeKeys"],
    reportedIn: "Accepted",
  },
  KeyNotReserved: {
    why: "A key must never run twice. No pod is stopped for this.",
    blocks: ["applyWorkloads", "stopForTask"],
    needs: ["keepObjects"],
    reportedIn: "Accepted",
  },
  HeldByTask: {
    why: "Only the task's own action, which asks the arbiter, may scale such a member to zero.",
    blocks: ["applyWorkloads", "suspendWorkloads"],
    needs: ["stopForTask"],
    reportedIn: "Progressing",
  },
  WorkerOnClaim: {
    why: "A pod of a task writes to the member's claim, even if the network was applied again and has no permit yet.",
    blocks: ["applyWorkloads", "suspendWorkloads"],
    needs: [],
  },
  NothingCreated: {
    why: "The spec is refused, or an earlier chain must be restored. Whatever is created now would be in the way.",
    blocks: [...CHAIN_ACTIONS, ...CLIENT_ACTIONS],
    needs: ["searchBucket", "keepBucketPolicy", "restore"],
    reportedIn: "Ready",
  },
  Leftovers: {
    why: "Kubernetes is about to remove the objects of an earlier network of this name.",
    blocks: [...CHAIN_ACTIONS, ...CLIENT_ACTIONS, ...BUCKET_ACTIONS, "closeBudget"],
    needs: [],
    reportedIn: "Accepted",
  },
  CrdOutdated: {
    why: "A permit could not be stored. Transitions go on, so that the next write of the status tests the CRD again.",
    blocks: [
      ...CHAIN_ACTIONS,
      ...CLIENT_ACTIONS,
      ...BUCKET_ACTIONS,
      ...SAFETY_ACTIONS,
      "keepOwners",
      "expire",
    ],
    needs: [],
    reportedIn: "Accepted",
  },
  GrantRefused: {
    why: "A new pod would lack a refused pull Secret.",
    blocks: ["keepFaucet", "refillFaucet", "removeFaucet", "updateShipping"],
    needs: [],
    reportedIn: "Accepted",
  },
} as const satisfies Record<string, Blocker>;

export type BlockerName = keyof typeof BLOCKERS;

export const BLOCKER_NAMES = Object.keys(BLOCKERS) as readonly BlockerName[];

/** Whether the row holds back this step, if it applies for this cause. */
export function blocksStep(name: BlockerName, step: Step, cause?: string): boolean {
  const { blocks, except }: Blocker = BLOCKERS[name];
  const isExcepted = cause !== undefined && except?.[step]?.includes(cause) === true;
  return blocks.includes(step) && !isExcepted;
}

/** A step that is blocked. */
export interface Wait {
  readonly step: Step;
  readonly blocker: BlockerName;
  /** A clause that states what is the case, such as "task demo-restore runs". */
  readonly message: string;
  /** Set if only these members wait. */
  readonly members?: readonly string[];
}
