/**
 * What the plan decides from. Absence is a fact: a member that did not respond has no response, and the plan says what
 * follows from that. Ages are in milliseconds at the time `now` that the facts carry.
 */

import type { TimeCoinChaos } from "../api/chaos.ts";
import type { ChainKey, Holder } from "../api/keys/reservation.ts";
import { isFenced } from "../api/lifecycle-spec.ts";
import type { TimeCoinNetwork } from "../api/network.ts";
import type { NodeStatus } from "../api/node.ts";
import type { TimeCoinTask } from "../api/task/task.ts";
import type { GenesisFacts, Identity } from "../desired/context.ts";
import type { Member } from "../desired/names.ts";

/** A key Secret: there, absent, there but unusable, or not readable just now. */
export type IdentityFacts =
  | {
      readonly state: "Present";
      readonly identity: Identity;
      readonly deleting?: boolean;
      /** When the Secret was made, in RFC 3339. */
      readonly createdAt?: string | undefined;
    }
  | { readonly state: "Missing" }
  | { readonly state: "Damaged"; readonly reason: string }
  | { readonly state: "Unknown" };

export interface ClaimFacts {
  readonly uid: string;
  readonly deleting: boolean;
  /** Hash of the genesis of the data on it, a validator's sign state included; "" before its node has run. */
  readonly signsFor: string;
}

export interface WorkloadFacts {
  /** The intent as last applied; "" where someone changed the StatefulSet since. */
  readonly intent: string;
  /** The StatefulSet controller has seen the latest spec: a new pod will be made from it. */
  readonly observed: boolean;
  /** What others have added to its pod template, e.g. "kubectl-patch has written nodeSelector". The operator leaves it. */
  readonly additions?: string;
}

export interface PodFacts {
  readonly name: string;
  readonly uid: string;
  readonly ready: boolean;
  /** When it became ready or unready last, by the kubelet's clock; undefined if it never was either. */
  readonly readyTurnedAtMs: number | undefined;
  readonly deleting: boolean;
  /** The node's container runs. A pod that waits for an image, a claim or its next crash does not. */
  readonly running: boolean;
  /** "" where it or the template that it was made from was edited, or where it crashes and predates its key or genesis, or lacks a block to trust. */
  readonly templateHash: string;
  readonly nodeName: string;
  /** Why it waits, e.g. ImagePullBackOff; "" while it runs. */
  readonly waiting: string;
  /** What the scheduler says of each node, while none takes it; else "". */
  readonly noNode: string;
  /** It ended permanently, with exit code 71 (a fork, or a state that is not the network's), and waits for a person. */
  readonly halted: boolean;
  readonly image: string;
  /** Its node signs and takes no block above this height. */
  readonly stopHeight?: number;
  /** The number of the validator key that it was started with; absent for the first. */
  readonly keyNumber?: number;
  /** The key that it holds beside that one. An older operator did not label the pod with its hash. */
  readonly nextKey?: { readonly number: number; readonly keyHash: string | undefined };
  /** How often the node's container has ended and was started again; 0 if it last ended to ask what to trust. */
  readonly restarts: number;
  /** The last end of that container, where it was a crash. `cause`: the node's error code, OOMKilled, or "exit code N". */
  readonly crash?: { readonly cause: string; readonly atMs: number };
  readonly createdAtMs: number;
}

/** A pod that pulls and checks a new image. */
export interface CheckFacts {
  readonly name: string;
  readonly uid: string;
  readonly hasPassed: boolean;
  /** In the words of the kubelet or of the image; "" while it may still pass. */
  readonly failure: string;
  /** What the runtime has resolved: `REPOSITORY@sha256:…`, or an id that holds on this worker only. */
  readonly imageID?: string;
}

/** A pod that works for a task. */
export interface WorkerFacts extends Omit<CheckFacts, "failure"> {
  /** UID of its task. */
  readonly task: string;
  /** It mounts a member's claim. One that checks a backup does not. */
  readonly isOnClaim: boolean;
  readonly createdAtMs: number;
  readonly deleting: boolean;
  /** It has ended, and not well. */
  readonly hasFailed: boolean;
  /** What it has reported, or what it waits for; "" while it runs. */
  readonly words: string;
}

/** A node's counters since its start. */
export interface FinalityFacts {
  readonly transactions: number;
  readonly waitedMs: number;
}

/** A node's answer to /status, as far as the plan looks at it. */
export interface AnswerFacts {
  /** Since the question was sent. */
  readonly ageMs: number;
  readonly genesisHash: string;
  readonly height: number;
  readonly blockHash?: string | undefined;
  /** Age of its newest block when it responded; undefined before the first. */
  readonly commitAgeMs: number | undefined;
  /** It is far behind, so that block may have been decided long ago. */
  readonly isCatchingUp?: boolean | undefined;
  /** Height that it signed last; undefined if it never did. */
  readonly lastSignedHeight: number | undefined;
  /** Since a response showed that it signed one of the last heights; undefined if none did. */
  readonly signedAgeMs: number | undefined;
  /** It does not know what its key has signed, and waits for blocks before it signs. */
  readonly isStateLost: boolean;
  /** The chain's height when this pod first responded. A signature up to it may be of an earlier pod. */
  readonly firstHeight: number;
  /** For how long its answers have shown no peer; undefined while it has one. */
  readonly aloneMs?: number | undefined;
  /** Only the witness of an upgrade is asked for it. */
  readonly finality?: FinalityFacts | undefined;
}

/** A node's answer to /safe-to-stop. */
export interface SafetyFacts {
  readonly ageMs: number;
  readonly safe: boolean;
  readonly reason: string;
}

/** Where a validator stands on the chain. */
export type Standing =
  /** Nobody has told yet, or it has no such thing: a full node. */
  | "Unknown"
  /** The chain does not know its key. */
  | "New"
  | "Registered"
  | "Voting"
  /** It votes for the last blocks. */
  | "Leaving"
  | "Left"
  /** Evidence has ejected it. */
  | "Ejected";

/** What the chain says of all its validators, as more than a third of the members have it. */
export interface ChainFacts {
  readonly height: number;
  /** Validators that vote and are no members here. */
  readonly others: number;
  /** How many of them sign, by responses younger than RECENT_MS. */
  readonly othersSigning: number;
  /** By responses younger than FRESH_MS. */
  readonly othersSigningNow: number;
  readonly minValidators: number;
  /** Joins and exits in this epoch, and how many there may be. */
  readonly setChanges: number;
  readonly maxSetChanges: number;
  /** The height from which the newest validator votes. */
  readonly lastJoinHeight?: number;
  /** First height of the next epoch. */
  readonly nextEpoch: number;
}

export interface MemberFacts {
  readonly member: Member;
  readonly standing: Standing;
  /** The chain has the roster's key, and no successor of it. Undefined while nobody has told. */
  readonly isKeyCurrent?: boolean | undefined;
  readonly identity: IdentityFacts;
  /** The Secret of its next key. It is read only while the pod or the task's permit has that key. */
  readonly nextIdentity?: IdentityFacts | undefined;
  readonly claim: ClaimFacts | undefined;
  readonly workload: WorkloadFacts | undefined;
  /** What the workload should be; undefined until genesis and identity are known. */
  readonly wanted: { readonly intent: string; readonly templateHash: string } | undefined;
  readonly pod: PodFacts | undefined;
  readonly answer: AnswerFacts | undefined;
  readonly safety: SafetyFacts | undefined;
  readonly node:
    | { readonly generation: number; readonly status: NodeStatus; readonly deleting?: boolean }
    | undefined;
}

/** The genesis ConfigMap: absent, there, or there and unusable. */
export type GenesisState =
  | {
      readonly state: "Missing";
      /** Hash of the genesis that this operator saw last and can put back. */
      readonly remembered?: string;
      /** The name of a claim that holds data of some chain: a member's, or one that a former member has left. */
      readonly claimWithData?: string | undefined;
    }
  | {
      readonly state: "Present";
      readonly genesis: GenesisFacts;
      readonly deleting?: boolean;
      /** Some claim holds data of this chain: a member's, or one that a former member has left. */
      readonly hasData?: boolean;
    }
  | { readonly state: "Invalid"; readonly uid: string; readonly reason: string };

/** Whose the key is that a validator's next pod would have (docs/adr/0052). */
export interface ReservationFacts {
  readonly key: ChainKey;
  /** Inherited: it is reserved for this member of an earlier network of the same name. */
  readonly state: "Held" | "Free" | "Inherited" | "Taken";
  /** Who has taken it; undefined if the reservation cannot be read. */
  readonly holder?: Holder | undefined;
  /** That holder has a pod with the key, and no reservation. */
  readonly isUnreserved?: true;
  /** The member has a StatefulSet, and a pod with this key. */
  readonly isInUse: boolean;
}

/** A validator whose pod or volume is on a cordoned worker, or whose volume is on a deleted one. */
export interface Cordon {
  readonly member: string;
  readonly worker: string;
  /**
   * Move: its volume can follow its pod. Replace: it cannot. Stay: the operator leaves it where it is. Stuck: it is a
   * newcomer, and its volume keeps it from every other worker.
   */
  readonly way: "Move" | "Replace" | "Stay" | "Stuck";
  readonly isDeleted?: true;
}

export interface Facts {
  readonly nowMs: number;
  readonly network: TimeCoinNetwork;
  readonly genesis: GenesisState;
  readonly chain: ChainFacts | undefined;
  /** What the API server said against the objects that are to be made next; undefined for nothing. */
  readonly refusal: string | undefined;
  /** Why the genesis that spec.chain.genesis.from names cannot be taken. */
  readonly sourceFault?: string | undefined;
  /** The members that the network should have, validators first. */
  readonly members: readonly MemberFacts[];
  /** By member name, of validators that could run now. The plugin does not know them. */
  readonly reservations?: ReadonlyMap<string, ReservationFacts>;
  /** The plugin and the tasks do not know them. */
  readonly cordons?: readonly Cordon[];
  /** Why the cordons are not known. */
  readonly cordonFault?: string;
  readonly checks: readonly CheckFacts[];
  /** Objects of an earlier network of this name, which Kubernetes is about to remove with it. */
  readonly leftovers: readonly string[];
  /** The experiments on this network that have no verdict yet. */
  readonly experiments: readonly TimeCoinChaos[];
  /** The tasks on this network that are not over, and the pods of all its tasks. */
  readonly tasks: readonly TimeCoinTask[];
  readonly workers: readonly WorkerFacts[];
}

/** Responses older than this decide nothing about a disruption. */
export const FRESH_MS = 2_000;
/** Three rounds of questions to a network at rest. */
export const RECENT_MS = 15_000;
/** What was seen counts for so long: one that misses a question or two has not failed. */
export const STALE_MS = 60_000;
/** A validator counts as signing while it signed one of so many last heights. */
export const SIGNING_WINDOW = 3;

export const isValidator = ({ member }: MemberFacts) => member.role === "Validator";

const WITH_VOTE: ReadonlySet<Standing> = new Set(["Unknown", "Voting", "Leaving"]);

/** Whether its vote counts. While nobody has told, that of every validator does: so none is missed. */
export const isVoter = (subject: MemberFacts) =>
  isValidator(subject) && WITH_VOTE.has(subject.standing);

/** Its fence has taken effect: the pod that it has is the one that never starts. */
export const isStopped = ({ network }: Facts, { member, pod, wanted }: MemberFacts) =>
  isFenced(network.spec, member) && pod !== undefined && pod.templateHash === wanted?.templateHash;

/** This pod will never sign again, so its stop takes no vote away (docs/adr/0055). */
export const hasStoppedAtHeight = ({ pod, answer }: MemberFacts) =>
  pod?.stopHeight !== undefined && answer !== undefined && answer.height >= pod.stopHeight;

/** The chain has a key that this pod lacks. So its stop takes no vote away, and its next start brings one back. */
export function runsRetiredKey({ member, pod, isKeyCurrent }: MemberFacts): boolean {
  if (pod === undefined) return false;
  const [wanted, own] = [member.keyNumber ?? 1, pod.keyNumber ?? 1];
  if (wanted === own || wanted === pod.nextKey?.number) return false;
  // A roster with an earlier key may be an old copy. Then the pod has the key that votes.
  return own < wanted || isKeyCurrent === true;
}

/** Whether the pod that it has now has signed. A node also reports the signatures of its earlier pod. */
export const hasSignedAnew = ({ answer }: MemberFacts) =>
  answer !== undefined && (answer.lastSignedHeight ?? 0) > answer.firstHeight;
