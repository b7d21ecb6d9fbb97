// What a transaction may ask for besides moving coins: to become a validator, to begin, to leave, to change the key
// (docs/adr/0032, docs/reference/protocol.md#membership).

import type { Tier } from "./tiers.ts";

/** Locks the bond of its tier; both keys are proved. It does not vote before it is ready. */
export interface RegisterRequest {
  readonly kind: "register";
  /** 32 bytes: the key that will sign votes. */
  readonly publicKey: Uint8Array;
  /** 32 bytes: the key of its node. */
  readonly nodeKey: Uint8Array;
  /** 20 bytes: the address that gets the bond back. */
  readonly owner: Uint8Array;
  readonly tier: Tier;
  /** 64 bytes each over registerSignBytes. */
  readonly signature: Uint8Array;
  readonly nodeSignature: Uint8Array;
  /** 64 bytes by the genesis's admission key over admissionSignBytes; zeros where it names none. */
  readonly admission: Uint8Array;
}

/** The node of a registered validator runs and knows the chain. */
export interface ReadyRequest {
  readonly kind: "ready";
  readonly publicKey: Uint8Array;
  /** 32 bytes: one of the last blocks. */
  readonly blockHash: Uint8Array;
  /** 64 bytes over readySignBytes. */
  readonly signature: Uint8Array;
}

export interface ExitRequest {
  readonly kind: "exit";
  readonly publicKey: Uint8Array;
  /** 64 bytes over exitSignBytes. */
  readonly signature: Uint8Array;
}

/** A validator signs with another key from two heights later on. Its node, its bond and its place stay. */
export interface RotateRequest {
  readonly kind: "rotate";
  /** 32 bytes: the key until then. */
  readonly publicKey: Uint8Array;
  /** 32 bytes. */
  readonly newKey: Uint8Array;
  /** 64 bytes each over rotateSignBytes. */
  readonly signature: Uint8Array;
  readonly newSignature: Uint8Array;
}

export type MemberRequest = RegisterRequest | ReadyRequest | ExitRequest | RotateRequest;
