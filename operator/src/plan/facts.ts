/**
 * The input of the plan. Absence is a fact too: a member that did not respond has no `response`. Ages are in
 * milliseconds, relative to `nowMs`.
 */

import type { Turn } from "@timecoin/protocol/turns";
import type { NodeStatus as ReportedStatus } from "@timecoin/sdk/node/status-schema";
import type { Rules } from "@timecoin/sdk/validators/rules";
import type { TimeCoinChaos } from "../api/chaos.ts";
import { isFenced } from "../api/lifecycle-spec.ts";
import type { NetworkHead, TimeCoinNetwork } from "../api/network.ts";
import type { NodeStatus } from "../api/node.ts";
import type { ChainKey, Holder } from "../api/reservation.ts";
import type { TimeCoinTask } from "../api/task.ts";
import type { GenesisFacts, Identity } from "../desired/context.ts";
import type { Member } from "../desired/names.ts";
import type { SignerIds } from "../desired/signers/signer-pod.ts";
import type { RouteFacts } from "./access/facts.ts";
import type { BucketFacts, ChainSearch } from "./backup/facts.ts";
import type { CopyFacts } from "./copy/facts.ts";
import type { FaucetFacts } from "./faucet/facts.ts";
import type { PodFacts } from "./pod-facts.ts";

/** A key Secret: present, missing, unusable, or not read. */
export type IdentityFacts =
  | {
      readonly state: "Present";
      readonly identity: Identity;
      readonly deleting?: boolean;
      /** When the Secret was created, in RFC 3339. */
      readonly createdAt?: string | undefined;
      /** The genesis hash of a chain that the key has served. */
      readonly signsFor?: string;
      /** A user has recorded that a copy exists outside the cluster. */
      readonly isSaved?: boolean;
      /** The operator has created the Secret. */
      readonly isGenerated?: boolean;
    }
  | { readonly state: "Missing" }
  | { readonly state: "Damaged"; readonly reason: string }
  | { readonly state: "Unknown" };

export interface ClaimFacts {
  readonly uid: string;
  readonly deleting: boolean;
  /** Genesis hash of the data on the claim, including a validator's sign state; "" before its node has run. */
  readonly signsFor: string;
  /** Who was granted the first start on it (keys/first-start.ts); absent if nobody was. */
  readonly firstStart?: string;
  /** Its phase is Lost: its PersistentVolume is gone, or is bound to another claim. No new pod can mount it. */
  readonly isLost?: true;
  readonly className?: string;
  /** What it requests. */
  readonly sizeBytes?: number | undefined;
  /** What its volume has; undefined until it is bound. */
  readonly capacityBytes?: number | undefined;
  /** When the operator last expanded it. */
  readonly grownAtMs?: number;
  /** Its volume has grown, and its file system has not. */
  readonly awaitsRestart?: true;
  /** The storage driver's message, if the last attempt to expand the volume has failed. */
  readonly resizeError?: string;
}

/** The claim through which a Move task carries a member's data. */
export interface TransferFacts extends Pick<ClaimFacts, "uid" | "deleting"> {
  readonly size: string;
  /** The UID of the claim whose data it holds; undefined until the copy is known to be complete. */
  readonly takenFrom: string | undefined;
}

/** What a node reports of its disk and its blocks. */
export interface StorageFacts {
  readonly disk?:
    | {
        readonly freeBytes: number;
        readonly totalBytes: number;
        readonly daysLeft?: number | undefined;
      }
    | undefined;
  /** Above 1 if it lacks old blocks. */
  readonly lowestBlock?: number | undefined;
  /** Set while no peer keeps the next block that it needs. */
  readonly lowestPeerBlock?: number | undefined;
}

export const isFullDiskCode = (cause: string | undefined): boolean =>
  cause?.endsWith("_DISK_FULL") === true;

export interface WorkloadFacts {
  /** The intent hash as last applied; "" if someone changed the StatefulSet since. */
  readonly intent: string;
  /** The StatefulSet controller has seen the latest spec, so a new pod will be created from it. */
  readonly observed: boolean;
  /** What others have added to its pod template, e.g. "kubectl-patch has written nodeSelector". The operator leaves it. */
  readonly additions?: string;
  /** It asks for no pod. */
  readonly isScaledDown?: true;
  /** Its template names a signer. */
  readonly usesSigner?: true;
  /** Its template has `--init`, from an operator before 0.2.0. */
  readonly hasInit?: true;
}

export interface SignerPodFacts extends PodFacts {
  /** It mounts a validator key from a Secret. */
  readonly hasKeyFile?: boolean;
  /** Undefined until it listens. */
  readonly address?: string | undefined;
  /** Its settings for Vault. */
  readonly vaultAddress?: string | undefined;
  readonly vaultKey?: string | undefined;
}

/** A validator's signer (docs/design/custody.md#signer-pods). */
export interface SignerFacts {
  /** Undefined while its Secret or the administrator's is missing or unusable, and if the spec has no signers. */
  readonly ids?: SignerIds | undefined;
  /** Why one of these Secrets is unusable, or why the operator's last request to the signer has failed. */
  readonly problem?: string | undefined;
  /** Why a pod with a key file has not reached Vault yet. Neither its readiness nor its node shows that. */
  readonly vaultProblem?: string | undefined;
  /** The public keys that it holds. Asked only while the key is declared lost; undefined if it or Vault has failed. */
  readonly heldKeys?: readonly string[] | undefined;
  readonly claim: ClaimFacts | undefined;
  readonly workload: WorkloadFacts | undefined;
  /** Undefined while its keys are unknown, and if it is not to exist. */
  readonly wanted: MemberFacts["wanted"];
  readonly pod: SignerPodFacts | undefined;
  /** Its pod is on a cordoned worker, and its next one would avoid that worker. */
  readonly isCordoned?: boolean;
}

/** A pod that pulls and checks a new image. */
export interface CheckFacts {
  readonly name: string;
  readonly uid: string;
  readonly hasPassed: boolean;
  /** The message of the kubelet or of the image; "" while the check may still pass. */
  readonly failure: string;
  /** What the runtime has resolved: `REPOSITORY@sha256:…`, or an id that is valid only on this worker. */
  readonly imageID?: string;
  readonly image?: string;
  /** The newest version of the rules that the image has reported. One without rule changes reports none. */
  readonly newestRules?: number;
  /** The scheduler's message while the pod is unschedulable. */
  readonly noNode?: string;
}

/** A pod that works for a task. */
export interface WorkerFacts extends Omit<CheckFacts, "failure"> {
  /** UID of its task. */
  readonly task: string;
  /** Gated: it waits for its release. Copy: a pod with another UID was released (desired/task/bound-pod.ts). */
  readonly binding?: "Gated" | "Copy";
  /** It mounts a member's claim. One that checks a backup does not. */
  readonly isOnClaim: boolean;
  readonly createdAtMs: number;
  readonly deleting: boolean;
  readonly hasFailed: boolean;
  /** Its command has not started. */
  readonly isPending?: boolean;
  /** What it has reported, or what it waits for; "" while it runs. */
  readonly message: string;
}

/** A node's counters since its start. */
export interface FinalityFacts {
  readonly transactions: number;
  readonly waitedMs: number;
}

export type ReportedRules = NonNullable<ReportedStatus["rules"]>;

/** The parts of a node's /status response that the plan uses. */
export interface ResponseFacts extends StorageFacts {
  /** Time since the request was sent. */
  readonly ageMs: number;
  /** The node's release, such as 0.4.0. */
  readonly version?: string | undefined;
  readonly genesisHash: string;
  readonly height: number;
  readonly blockHash?: string | undefined;
  /** Age of its newest block when it responded; undefined before the first. */
  readonly commitAgeMs: number | undefined;
  /** It is far behind, so that block may have been decided long ago. */
  readonly isCatchingUp?: boolean | undefined;
  /** Its current step while it joins by snapshot. */
  readonly joining?: string | undefined;
  /** Height that it signed last; undefined if it never did. */
  readonly lastSignedHeight: number | undefined;
  /** It is in its own list of recent signers, which includes late ones. */
  readonly signsByOwnReport?: boolean | undefined;
  /** Time since a response last showed a recent signature; undefined if none did. */
  readonly signedAgeMs: number | undefined;
  /** It does not know what its key has signed, and waits for blocks before it signs. */
  readonly isStateLost: boolean;
  /** Set instead of `isStateLost` on a first claim, unless the node refuses a first start. */
  readonly firstStartNonce?: string | undefined;
  /** The chain's height when this pod first responded. A signature up to it may be of an earlier pod. */
  readonly firstHeight: number;
  /** How long its responses have shown no peer; undefined while it has one. */
  readonly aloneMs?: number | undefined;
  /** It votes only for this block, which its key precommitted before it lost its sign state. */
  readonly lockedBlock?: string | undefined;
  /** Why its signer does not sign. */
  readonly signerProblem?: { readonly code: string; readonly reason: string } | undefined;
  /** The source of RPC connections that it has limited lately. */
  readonly limitedPeer?: ReportedStatus["limitedPeer"];
  /** Undefined from a node without rule changes. */
  readonly rules?: ReportedRules | undefined;
  /** Undefined until it has committed a block. */
  readonly turn?: Turn | undefined;
  /** Read only from the witness of an upgrade. */
  readonly finality?: FinalityFacts | undefined;
}

/** A node's response to /safe-to-stop. */
export interface SafetyFacts {
  readonly ageMs: number;
  readonly safe: boolean;
  readonly reason: string;
}

/** A validator's membership state on the chain. */
export type ChainState =
  /** Not reported yet, or the member is a full node. */
  | "Unknown"
  /** The chain does not know its key. */
  | "New"
  | "Registered"
  | "Voting"
  /** Its exit is decided, and it votes for its last blocks. */
  | "Leaving"
  | "Left"
  /** Evidence has ejected it. */
  | "Ejected";

/** A validator that votes, of this network or an external one. */
export interface ChainValidator {
  readonly publicKey: string;
  readonly nodeId: string;
  /** The height from which it votes; 0 or absent for a validator of the genesis. */
  readonly joinHeight?: number | undefined;
  /** The address that gets its rewards. */
  readonly owner: string;
  /** Its name in this network; undefined for an external one. */
  readonly member: string | undefined;
  /** It is in the last certificates, by responses younger than RECENT_MS. */
  readonly isSigning: boolean;
}

/** An entry of the chain's list: a validator that is registered, votes, or has left recently. */
export interface ChainMember {
  readonly publicKey: string;
  readonly formerKey?: string | undefined;
  /** The first height of the key that has replaced `formerKey`. */
  readonly signsFrom?: number | undefined;
  readonly nodeId: string;
  /** It matches `nodeId`. */
  readonly nodeKey?: string | undefined;
  /** The address that gets its rewards and its bond. */
  readonly owner: string;
  readonly state: ChainState;
}

/** The chain's validator set, as more than a third of the members report it. */
export interface ChainFacts {
  readonly height: number;
  readonly validators?: readonly ChainValidator[];
  readonly members?: readonly ChainMember[];
  /** The keys in spec.votes.admit that belonged to members which the chain has dropped from its list. */
  readonly retiredKeys?: readonly string[];
  /** The number of external validators that vote. */
  readonly others: number;
  /** How many of them sign, by responses younger than RECENT_MS. */
  readonly othersSigning: number;
  /** By responses younger than FRESH_MS. */
  readonly othersSigningNow: number;
  /** The names of the members that sign, by the same responses. */
  readonly membersSigningNow?: readonly string[];
  readonly minValidators: number;
  /** Joins and exits in this epoch, and how many there may be. */
  readonly setChanges: number;
  readonly maxSetChanges: number;
  /** The height from which the newest validator votes. */
  readonly lastJoinHeight?: number;
  /** First height of the next epoch. */
  readonly nextEpoch: number;
  /** As one of these members returns them; undefined if none of them has rule changes. */
  readonly rules?: Rules | undefined;
}

export interface MemberFacts {
  readonly member: Member;
  readonly chainState: ChainState;
  /** A vote has removed it. */
  readonly isVotedOut?: true;
  /** The chain has the roster's key, and no successor of it. Undefined while unknown. */
  readonly isKeyCurrent?: boolean | undefined;
  /** Its node has caught up, and has the list from which the chain states are taken. */
  readonly confirmsList?: true;
  readonly identity: IdentityFacts;
  /** The Secret of its next key. It is read only while the pod or the task's permit has that key. */
  readonly nextIdentity?: IdentityFacts | undefined;
  readonly claim: ClaimFacts | undefined;
  readonly transfer?: TransferFacts | undefined;
  /** Absent if the spec asks for none, and none is left. */
  readonly signer?: SignerFacts;
  readonly workload: WorkloadFacts | undefined;
  /** What the workload should be; undefined until genesis and identity are known. */
  readonly wanted: { readonly intent: string; readonly templateHash: string } | undefined;
  readonly pod: PodFacts | undefined;
  readonly response: ResponseFacts | undefined;
  readonly safety: SafetyFacts | undefined;
  readonly node:
    | { readonly generation: number; readonly status: NodeStatus; readonly deleting?: boolean }
    | undefined;
}

/** What the rules for taking a vote read of a validator. An external one has no response. */
export interface Voter extends Pick<MemberFacts, "response"> {
  readonly member: Pick<Member, "name">;
}

/** The genesis ConfigMap: missing, present, or unusable. */
export type GenesisState =
  | {
      readonly state: "Missing";
      /** Hash of the genesis that this operator saw last and can restore. */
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

/** Who holds the key that a validator's next pod would mount (docs/design/custody.md#reservations). */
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
   * Move: its volume can follow its pod. Replace: it cannot. Stay: the operator leaves it on the worker. Stuck: it is a
   * newcomer whose volume binds it to that worker.
   */
  readonly way: "Move" | "Replace" | "Stay" | "Stuck";
  readonly isDeleted?: true;
}

export interface Facts {
  readonly nowMs: number;
  readonly network: TimeCoinNetwork;
  readonly genesis: GenesisState;
  /** The name of a claim with a backup of this network. Looked for only if a new chain might begin. */
  readonly backup?: string | undefined;
  /** Set while a new chain would begin, unless the bucket has an earlier one. */
  readonly chainSearch?: ChainSearch | undefined;
  readonly chain: ChainFacts | undefined;
  /** HEIGHT:HASH of the newest block that the light client has proven. Absent in the plugin and the task controller. */
  readonly provenBlock?: string | undefined;
  /** Why the API server refused the dry run of the next objects; undefined if it did not. */
  readonly refusal: string | undefined;
  /** Why the genesis or the last state that spec.chain.genesis names cannot be used. */
  readonly sourceFault?: string | undefined;
  /** The rules version of the genesis that spec.chain.genesis.from names, until the network has copied it. */
  readonly sourceRules?: number | undefined;
  /** Set while the network has or needs a state pod. Absent in the plugin and the task controller. */
  readonly copy?: CopyFacts | undefined;
  /** The members that the network should have, validators first. */
  readonly members: readonly MemberFacts[];
  /** The full nodes that the spec no longer has, and that still have a StatefulSet. */
  readonly removedFullNodes?: readonly string[];
  /** By name, the signers of those who are not members: of the next validator, and of former ones. */
  readonly otherSigners?: ReadonlyMap<string, SignerFacts>;
  /** By member name, for validators that could run now. Absent in the plugin and the task controller. */
  readonly reservations?: ReadonlyMap<string, ReservationFacts>;
  /** Absent in the plugin and the task controller. */
  readonly cordons?: readonly Cordon[];
  /** The zones of the validators' workers, by worker. Absent in the plugin and the task controller. */
  readonly zones?: ReadonlyMap<string, string>;
  /** StorageClasses that do not allow expansion. Read only for members that need space, and only for the plan. */
  readonly fixedClasses?: readonly string[];
  /** Why the cordons are not known. */
  readonly cordonFault?: string;
  /** The address of the treasury, then that of an earlier one. Read only for a withdrawal; absent if the treasury is missing. */
  readonly bondOwners?: readonly string[] | undefined;
  /** These three are absent in the plugin and the task controller. */
  readonly faucet?: FaucetFacts;
  readonly route?: RouteFacts | undefined;
  readonly bucket?: BucketFacts;
  readonly checks: readonly CheckFacts[];
  /** Objects of an earlier network of this name, which Kubernetes is about to remove with it. */
  readonly leftovers: readonly string[];
  /** The experiments on this network that have no verdict yet. */
  readonly experiments: readonly TimeCoinChaos[];
  /** The unfinished tasks on this network. `workers` has the pods of all its tasks. */
  readonly tasks: readonly TimeCoinTask[];
  readonly workers: readonly WorkerFacts[];
  /** The finished Snapshot tasks, the oldest first. */
  readonly snapshots?: readonly Pick<TimeCoinTask, "spec" | "status">[] | undefined;
  /** The newest Restore task whose source is the bucket, finished or not. */
  readonly lastBucketRestore?: Pick<TimeCoinTask, "name" | "status"> | undefined;
}

/** The maximum age of a response that may justify a disruption. */
export const FRESH_MS = 2_000;
/** Three probe rounds of a network at rest. */
export const RECENT_MS = 15_000;
/** How long a response stays valid. A member that misses a probe or two has not failed. */
export const STALE_MS = 60_000;
/** A validator counts as signing if it signed one of this many latest heights. */
export const SIGNING_WINDOW = 3;

export const listNames = (members: readonly MemberFacts[]): readonly string[] =>
  members.map(({ member }) => member.name);

/** The facts as they will be once these fields of the status are written. */
export const withStatusFields = (facts: Facts, fields: Facts["network"]["status"]): Facts => ({
  ...facts,
  network: { ...facts.network, status: { ...facts.network.status, ...fields } },
});

/** The last status of this network could not be stored, because the CRD is older than the operator. */
export const awaitsCrd = ({ status }: NetworkHead): boolean =>
  status.conditions?.some(({ reason }) => reason === "CrdOutdated") === true;

export const isValidator = ({ member }: MemberFacts) => member.role === "Validator";

const WITH_VOTE: ReadonlySet<ChainState> = new Set(["Unknown", "Voting", "Leaving"]);

/** Whether its vote counts. While the validator set is unknown, every validator is assumed to vote. */
export const isVoter = (subject: MemberFacts) =>
  isValidator(subject) && WITH_VOTE.has(subject.chainState);

/** Whether the genesis names this claim for the member, and no sign state is known to be on it. */
export const isFirstClaim = (
  genesis: GenesisState,
  { name }: Member,
  claim: ClaimFacts | undefined,
): boolean =>
  genesis.state === "Present" &&
  claim !== undefined &&
  genesis.genesis.firstClaims[name] === claim.uid &&
  claim.signsFor !== genesis.genesis.hash;

/** Its fence has taken effect: its pod is the gated one that never starts. */
export const isStopped = ({ network }: Facts, { member, pod, wanted }: MemberFacts) =>
  isFenced(network.spec, member) && pod !== undefined && pod.templateHash === wanted?.templateHash;

/** This pod will never sign again, so stopping it loses no vote (docs/design/rollouts.md#at-a-height). */
export const hasStoppedAtHeight = ({ pod, response }: MemberFacts) =>
  pod?.stopHeight !== undefined && response !== undefined && response.height >= pod.stopHeight;

/** The chain expects a key that this pod lacks. So stopping it loses no vote, and restarting it restores one. */
export function runsRetiredKey({ member, pod, isKeyCurrent }: MemberFacts): boolean {
  if (pod === undefined) return false;
  const [wanted, own] = [member.keyNumber ?? 1, pod.keyNumber ?? 1];
  if (wanted === own || wanted === pod.nextKey?.number) return false;
  // A roster with an earlier key may be an old copy. Then the pod has the key that votes.
  return own < wanted || isKeyCurrent === true;
}

/** No peer keeps the next block that its node needs. */
export const cannotSync = ({ response }: MemberFacts): boolean =>
  response?.lowestPeerBlock !== undefined;

/** Its node has exited, because its blocks are damaged. */
export const hasCorruptStore = ({ pod }: MemberFacts): boolean =>
  pod?.crash?.cause === "STORE_CORRUPT" && !pod.ready;

/** Whether the current pod has signed. A node also reports the signatures of its previous pod. */
export const hasSignedSinceRestart = ({ response }: MemberFacts) =>
  response !== undefined && (response.lastSignedHeight ?? 0) > response.firstHeight;

/** The identity with which the member can run: its Secret is readable and, for a validator, matches the roster. */
export function usableIdentity(
  { roster }: GenesisFacts,
  { member, identity: secret }: MemberFacts,
): Identity | undefined {
  if (secret.state !== "Present") return undefined;
  const entry = roster.validators.find(({ name }) => name === member.name);
  const isUsable = member.role !== "Validator" || entry?.publicKey === secret.identity.publicKey;
  return isUsable ? secret.identity : undefined;
}
