/**
 * Everything that the controller can do to a network. Each action has one feature that proposes it, the rows of
 * blockers.ts that hold it back, and one place in controllers/network/act.ts.
 */

import type { NetworkSpec } from "../api/network-spec.ts";
import type { VoteStatus } from "../api/votes-spec.ts";
import type { GenesisValidatorFacts } from "../desired/context.ts";
import type { StateJob } from "../desired/copy/state-pod.ts";
import type { ValidatorBudgetInput } from "../desired/drain/budgets.ts";
import type { BackupTasks, LoadStep, RestoreWork, ShippingJob } from "./backup/actions.ts";
import type { BucketPodFacts } from "./backup/facts.ts";

/** A list of strings holds the names of members, so a blocker can hold back the action for some of them. */
export interface Actions {
  /** Update the owner references, which decide what is deleted with the network. */
  readonly keepOwners?: boolean;
  /** Delete the network, and do nothing else. */
  readonly expire?: boolean;
  /** Give their pods back to the members that an experiment has stopped. */
  readonly restoreReplicas?: boolean;
  /** Close a party's disruption budget while the operator takes no other action. */
  readonly closeBudget?: ValidatorBudgetInput | undefined;
  /** Restored pods that must not run. */
  readonly removePods: readonly { readonly name: string; readonly uid: string }[];
  /** Keep the pods that would start with `--init` out of backups. */
  readonly labelInitPods?: boolean;
  /** Mark the objects of a chain that has ended. */
  readonly recordEnd?: boolean;
  /** Tell running members up to which height they may prune. */
  readonly limitPruning?: boolean;
  /** Start or remove the pod that looks for an earlier chain. */
  readonly searchBucket?: boolean;
  /**
   * Keep all that follows from the spec alone and stops no member: Services, policies, budgets, peers, labels,
   * reservations and check pods. Delete what the spec no longer has.
   */
  readonly keepObjects?: boolean;
  readonly createKeys: readonly string[];
  readonly genesis: GenesisDecision;
  readonly statePod?: CopyDecision;
  readonly signers?: SignersDecision;
  readonly applyClaims: readonly string[];
  /** Annotate that the claim holds data of this chain. */
  readonly markClaims: readonly string[];
  readonly growClaims: readonly Growth[];
  /** Create a workload, or write it for a rollout. */
  readonly applyWorkloads: readonly string[];
  /** Scale a workload to zero for spec.suspend. */
  readonly suspendWorkloads: readonly string[];
  /** The same for a validator with a lost key, for which no workload can be built. */
  readonly stopKeyless: readonly string[];
  /** Scale a workload to zero for the task that has the permit. */
  readonly stopForTask: readonly string[];
  readonly firstStarts: readonly FirstStartStep[];
  readonly evict: Eviction | undefined;
  /** The member that approves spec.rules. */
  readonly approveRules?: string | undefined;
  readonly voteOnMember?: VoteStep | undefined;
  /** Revoke the approval of a removal that would halt the chain. */
  readonly revokeUnsafeVote?: VoteStep | undefined;
  readonly scale: ScaleStep | undefined;
  /** Return these entries to the roster, because a restore has undone their exits. */
  readonly recallValidators?: { readonly entries: readonly GenesisValidatorFacts[] } | undefined;
  /** Create the faucet's key if it has none, and apply its objects. */
  readonly keepFaucet?: boolean;
  readonly refillFaucet?: RefillStep | undefined;
  readonly removeFaucet?: boolean;
  /** Apply this HTTPRoute, or remove the one that exists. */
  readonly keepRoute?: NetworkSpec["expose"]["rpc"]["httpRoute"] | "Remove";
  readonly keepBucketPolicy?: boolean;
  readonly restore?: RestoreWork | undefined;
  readonly backupTasks?: BackupTasks | undefined;
  readonly startShipping?: ShippingJob | undefined;
  readonly updateShipping?: ShippingJob | undefined;
  readonly removeShipping?: boolean;
  readonly loadBlocks?: LoadStep | undefined;
  readonly storeKeys?: "Upload" | "RemovePod" | undefined;
}

/** The value of an action that is not proposed, or is blocked. For an optional one, that is undefined. */
export const NO_ACTIONS: Actions = {
  removePods: [],
  createKeys: [],
  genesis: { kind: "Keep" },
  applyClaims: [],
  markClaims: [],
  growClaims: [],
  applyWorkloads: [],
  suspendWorkloads: [],
  stopKeyless: [],
  stopForTask: [],
  firstStarts: [],
  evict: undefined,
  scale: undefined,
};

/** Whether there is anything to do for this action. */
export function isProposed(actions: Partial<Actions>, action: keyof Actions): boolean {
  const value = actions[action];
  if (action === "genesis") return (actions.genesis?.kind ?? "Keep") !== "Keep";
  return Array.isArray(value) ? value.length > 0 : Boolean(value);
}

/** The members whose StatefulSet is written, for whatever reason. */
export const listWorkloadsToWrite = (actions: Actions): readonly string[] => [
  ...actions.applyWorkloads,
  ...actions.suspendWorkloads,
  ...actions.stopForTask,
];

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

export interface FirstStartStep {
  readonly member: string;
  /** Of the node's process that is granted the first start. */
  readonly nonce: string;
}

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

/** Each list has the names of validators. A signer that is in use stops through `Actions.evict`. */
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

/** A validator of this network approves an admission or a removal, or revokes that. */
export interface VoteStep extends Pick<VoteStatus, "kind" | "name" | "nodeId" | "publicKey"> {
  readonly nodeKey: string;
  readonly voter: string;
  readonly approves: boolean;
}

/** Pay: begin a refill. Resend: send the recorded transaction again. Close: record that it is no longer open. */
export type RefillStep = "Pay" | "Resend" | "Close";
