// A validator's requests to the chain, as payloads for the payments that send-transfer.ts signs.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import {
  approvePayload,
  exitPayload,
  memberVotePayload,
  type Registration,
  readyPayload,
  registerPayload,
  withdrawPayload,
} from "@timecoin/protocol/crypto/member-request";
import { type KeyPair, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import type { MemberVoteRequest } from "@timecoin/protocol/types/member-request";
import type { RuleChange } from "@timecoin/protocol/types/rules";
import { bondOfTier, type Tier } from "@timecoin/protocol/types/tiers";
import type { ValidatorRequest } from "../draft/send-transfer.ts";

/** A key, as far as requests need it. */
export const signerOf = ({ seed, publicKey }: KeyPair) => ({
  publicKey,
  sign: (message: Uint8Array) => signWithSeed(seed, message),
});

type Signer = ReturnType<typeof signerOf>;

/** Whether the payer is one of the keys that the node holds all the time. Such a key must not pay. */
export const isKeyOf = (
  payer: Uint8Array,
  ...keys: readonly Pick<Signer, "publicKey">[]
): boolean => keys.some(({ publicKey }) => equalBytes(publicKey, payer));

interface Terms extends Pick<Registration, "owner" | "admission"> {
  readonly tier: Tier;
  /** The chain's bond of a Bronze validator. */
  readonly validatorBond: Satoshi;
}

export const askToRegister = (
  validator: Signer,
  node: Signer,
  { validatorBond, ...terms }: Terms,
): ValidatorRequest => ({
  locked: bondOfTier(terms.tier, validatorBond),
  payloadFor: (context) => registerPayload(validator, node, { ...context, ...terms }),
});

export const askToVote = (validator: Signer): ValidatorRequest => ({
  locked: 0n,
  payloadFor: ({ headHash, ...context }) =>
    readyPayload(validator, { ...context, blockHash: headHash }),
});

export const askToExit = (validator: Signer): ValidatorRequest => ({
  locked: 0n,
  payloadFor: ({ genesisHash, firstInput }) => exitPayload(validator, genesisHash, firstInput),
});

export const askToApprove = (validator: Signer, change: RuleChange): ValidatorRequest => ({
  locked: 0n,
  payloadFor: (context) => approvePayload(validator, change, context),
});

export const askToVoteOnMember = (
  validator: Signer,
  vote: Pick<MemberVoteRequest, "change" | "approves">,
): ValidatorRequest => ({
  locked: 0n,
  payloadFor: (context) => memberVotePayload(validator, vote, context),
});

/** `owner` is the key of the address that owns the bond of the validator with this node key. */
export const askToWithdraw = (owner: Signer, nodeKey: Uint8Array): ValidatorRequest => ({
  locked: 0n,
  payloadFor: (context) => withdrawPayload(owner, nodeKey, context),
});
