/**
 * The input of the builders: the network, its current members and their public identities, the genesis if there is one,
 * and the operator's settings. It contains no secret.
 */
import type { ChangeView } from "@timecoin/sdk/validators/rules";
import type { Manifest, OwnerReference } from "../api/manifest.ts";
import { ownerOf, type TimeCoinNetwork } from "../api/network.ts";

/** The public half of a member's key Secret. */
export interface Identity {
  /** 64 hex digits; undefined on full nodes. */
  readonly publicKey: string | undefined;
  /** Key hash of the key that identifies the member: validator key, or node key of a full node. */
  readonly keyHash: string;
  /** 40 hex digits. */
  readonly nodeID: string;
  /** 64 hex digits: the key that `nodeID` is derived from. */
  readonly nodeKey?: string;
  /** The name of the transit key, if the validator key is in Vault. */
  readonly vaultKey?: string | undefined;
}

export interface GenesisValidatorFacts {
  readonly name: string;
  readonly publicKey: string;
  readonly nodeID: string;
  /** In the roster only, after a rotation: the number of the Secret that holds this key. */
  readonly keyNumber?: number | undefined;
  /** In the roster only, if the group is not `val`. */
  readonly group?: string | undefined;
  /** In the roster only: an experiment added this validator, and it leaves afterwards. */
  readonly isGuest?: true | undefined;
}

/** The network's current validators: those of the genesis, plus those that joined, minus those that left. */
export interface Roster {
  /** The lowest number above all that were ever used. */
  readonly nextNumber: number;
  readonly validators: readonly GenesisValidatorFacts[];
  /** The entries of those that have left, the latest first, because a restore can undo an exit. */
  readonly former?: readonly GenesisValidatorFacts[] | undefined;
}

/** The genesis as its ConfigMap holds it. */
export interface GenesisFacts {
  readonly uid: string;
  readonly hash: string;
  readonly chainId: string;
  /** The rules with which the chain begins. Without them: version 1. */
  readonly firstRules?: Pick<ChangeView, "version" | "parameters" | "admissionKey">;
  /** How long evidence counts. The time applies from rules version 2 on. */
  readonly evidenceAge?: { readonly blocks: number; readonly ms: number };
  /** The block of another chain whose state this one begins with, and how many blocks pay that state out. */
  readonly inherited?: {
    readonly genesisHash: string;
    readonly height: number;
    readonly blockHash: string;
    readonly blocks: number;
  };
  /** The chain's first validators. */
  readonly validators: readonly GenesisValidatorFacts[];
  /** The network's first members, if they are not all of `validators` (docs/design/parties.md#external-validators). */
  readonly firstMembers?: readonly GenesisValidatorFacts[] | undefined;
  /** Set with `firstMembers`, because the spec does not have this value for an external genesis. */
  readonly emptyBlockIntervalMs?: number;
  readonly roster: Roster;
  /** By member name, the UID of each validator's claim when the genesis was created. */
  readonly firstClaims: Readonly<Record<string, string>>;
  /** As the ConfigMap lists them; absent if it lists none. */
  readonly revokedRecipients?: readonly string[];
}

export interface OperatorSettings {
  /** The namespace of the operator's pods; undefined if it runs outside a cluster. */
  readonly namespace: string | undefined;
  readonly clusterDomain: string;
  /** The addresses of any one pod, primary first, which show the cluster's IP families. Defaults to IPv4. */
  readonly podIps?: readonly string[];
  /** The operator's own image, if it is known. */
  readonly image?: string | undefined;
}

export interface BuildContext {
  readonly network: Pick<
    TimeCoinNetwork,
    | "name"
    | "namespace"
    | "uid"
    | "spec"
    | "status"
    | "heldImages"
    | "holdsPruning"
    | "namespaceFacts"
  >;
  readonly operator: OperatorSettings;
}

/** Makes the network the owner, so that the object is deleted with it, unless the object is retained. */
export function ownedUnless(
  retained: boolean,
  { network }: BuildContext,
): { readonly ownerReferences?: readonly OwnerReference[] } {
  return retained ? {} : { ownerReferences: [ownerOf(network)] };
}

/** Adds the user's annotations, if there are any. */
export function annotated(
  manifest: Manifest,
  annotations: { readonly [name: string]: string },
): Manifest {
  if (Object.keys(annotations).length === 0) return manifest;
  return { ...manifest, metadata: { ...manifest.metadata, annotations } };
}
