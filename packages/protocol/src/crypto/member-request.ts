// Builds and signs the payloads of validator requests.

import { encodeMemberRequest } from "../codec/member-request.ts";
import {
  admissionSignBytes,
  approveSignBytes,
  exitSignBytes,
  memberVoteSignBytes,
  readySignBytes,
  registerSignBytes,
  rotateSignBytes,
  withdrawSignBytes,
} from "../codec/sign-bytes.ts";
import type { OutPoint } from "../types/chain.ts";
import type { MemberVoteRequest, RegisterRequest } from "../types/member-request.ts";
import type { RuleChange } from "../types/rules.ts";
import type { Tier } from "../types/tiers.ts";
import type { SigningKey } from "./keys.ts";

type Signer = Pick<SigningKey, "publicKey" | "sign">;

export interface Registration {
  readonly genesisHash: Uint8Array;
  /** The first input of the transaction that will carry it. */
  readonly firstInput: OutPoint;
  /** 20 bytes: the address that gets the bond back. */
  readonly owner: Uint8Array;
  /** Bronze by default. The transaction must leave the bond of this tier unspent: bondOfTier(). */
  readonly tier?: Tier | undefined;
  /** 64 bytes from admissionOf(). Required if the chain has an admission key, unless it admits by vote. */
  readonly admission?: Uint8Array | undefined;
}

/** What the holder of the admission key gives to a new validator: 64 bytes. */
export const admissionOf = (
  { sign }: Signer,
  genesisHash: Uint8Array,
  keys: Pick<RegisterRequest, "publicKey" | "nodeKey">,
): Uint8Array => sign(admissionSignBytes(genesisHash, keys));

/** The payload that registers a validator. */
export function registerPayload(
  validator: Signer,
  node: Signer,
  { genesisHash, firstInput, owner, tier = "Bronze", admission = new Uint8Array(64) }: Registration,
): Uint8Array {
  const keys = { publicKey: validator.publicKey, nodeKey: node.publicKey, owner, tier };
  const signBytes = registerSignBytes(genesisHash, firstInput, keys);
  return encodeMemberRequest({
    kind: "register",
    ...keys,
    signature: validator.sign(signBytes),
    nodeSignature: node.sign(signBytes),
    admission,
  });
}

export interface Readiness extends Pick<Registration, "genesisHash" | "firstInput"> {
  /** The hash of a recent block. */
  readonly blockHash: Uint8Array;
}

/** The payload that lets a registered validator vote. */
export function readyPayload(
  { publicKey, sign }: Signer,
  { genesisHash, firstInput, blockHash }: Readiness,
): Uint8Array {
  const signature = sign(readySignBytes(genesisHash, firstInput, blockHash));
  return encodeMemberRequest({ kind: "ready", publicKey, blockHash, signature });
}

/** The payload that removes a validator from the set. */
export function exitPayload(
  { publicKey, sign }: Signer,
  genesisHash: Uint8Array,
  firstInput: OutPoint,
): Uint8Array {
  const signature = sign(exitSignBytes(genesisHash, firstInput));
  return encodeMemberRequest({ kind: "exit", publicKey, signature });
}

/** The payload that gives a validator another key. */
export function rotatePayload(
  old: Signer,
  next: Signer,
  { genesisHash, firstInput }: Pick<Registration, "genesisHash" | "firstInput">,
): Uint8Array {
  const keys = { publicKey: old.publicKey, newKey: next.publicKey };
  const signBytes = rotateSignBytes(genesisHash, firstInput, keys);
  return encodeMemberRequest({
    kind: "rotate",
    ...keys,
    signature: old.sign(signBytes),
    newSignature: next.sign(signBytes),
  });
}

/** The payload that approves a change of the rules. */
export function approvePayload(
  { publicKey, sign }: Signer,
  change: RuleChange,
  { genesisHash, firstInput }: Pick<Registration, "genesisHash" | "firstInput">,
): Uint8Array {
  const signature = sign(approveSignBytes(genesisHash, firstInput, change));
  return encodeMemberRequest({ kind: "approve", publicKey, change, signature });
}

/** The payload that approves the admission or removal of a validator, or revokes that approval. */
export function memberVotePayload(
  { publicKey, sign }: Signer,
  { change, approves }: Pick<MemberVoteRequest, "change" | "approves">,
  { genesisHash, firstInput }: Pick<Registration, "genesisHash" | "firstInput">,
): Uint8Array {
  const signature = sign(memberVoteSignBytes(genesisHash, firstInput, { change, approves }));
  return encodeMemberRequest({ kind: "memberVote", publicKey, change, approves, signature });
}

/** The payload with which the owner of a bond removes the validator that has this node key. */
export function withdrawPayload(
  owner: Signer,
  nodeKey: Uint8Array,
  { genesisHash, firstInput }: Pick<Registration, "genesisHash" | "firstInput">,
): Uint8Array {
  const signature = owner.sign(withdrawSignBytes(genesisHash, firstInput, nodeKey));
  return encodeMemberRequest({ kind: "withdraw", publicKey: owner.publicKey, nodeKey, signature });
}
