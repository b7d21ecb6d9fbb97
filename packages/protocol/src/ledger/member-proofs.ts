// Decodes a validator request and verifies its signatures (docs/reference/protocol.md#membership). A registration
// proves possession of both keys. Both must be in the main subgroup, so that one key cannot appear under two encodings.

import { isZero } from "../codec/bytes.ts";
import { decodeMemberRequest } from "../codec/member-request.ts";
import {
  admissionSignBytes,
  approveSignBytes,
  exitSignBytes,
  memberVoteSignBytes,
  readySignBytes,
  registerSignBytes,
  rotateSignBytes,
  voteSignBytes,
  withdrawSignBytes,
} from "../codec/sign-bytes.ts";
import { blockHashOf } from "../crypto/ids.ts";
import { isTorsionFreeNative } from "../crypto/keys.ts";
import type { VerifyFunction } from "../crypto/verify/verify.ts";
import { type OutPoint, PRECOMMIT } from "../types/chain.ts";
import { CodedError, fail, ok, type Result } from "../types/errors.ts";
import type { MemberRequest, RegisterRequest } from "../types/member-request.ts";
import { admitsByVote, type LedgerParams } from "./params.ts";

export function requestIn(payload: Uint8Array): Result<MemberRequest, "TX_PAYLOAD"> {
  try {
    return ok(decodeMemberRequest(payload));
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    return fail("TX_PAYLOAD", error.message);
  }
}

export interface ProofRules
  extends Pick<LedgerParams, "genesisHash" | "admissionKey" | "rulesVersion"> {
  readonly verify: VerifyFunction;
}

/** Whether the admission key signed this registration, or no key admits. block-members.ts counts the votes. */
export const isAdmitted = (
  request: RegisterRequest,
  { genesisHash, admissionKey, rulesVersion, verify }: ProofRules,
): boolean =>
  admissionKey === undefined ||
  admitsByVote({ rulesVersion, admissionKey }) ||
  verify(request.admission, admissionSignBytes(genesisHash, request), admissionKey);

/** Whether the keys of `request` signed it for the transaction that spends `firstInput`. */
export function isProved(request: MemberRequest, firstInput: OutPoint, rules: ProofRules): boolean {
  const { genesisHash, verify } = rules;
  const { publicKey, signature } = request;
  switch (request.kind) {
    case "register": {
      const { nodeKey, nodeSignature } = request;
      const signBytes = registerSignBytes(genesisHash, firstInput, request);
      return (
        [publicKey, nodeKey].every(isTorsionFreeNative) &&
        verify(signature, signBytes, publicKey) &&
        verify(nodeSignature, signBytes, nodeKey) &&
        isAdmitted(request, rules)
      );
    }
    case "ready":
      return verify(
        signature,
        readySignBytes(genesisHash, firstInput, request.blockHash),
        publicKey,
      );
    case "rotate": {
      const { newKey, newSignature } = request;
      const signBytes = rotateSignBytes(genesisHash, firstInput, request);
      return (
        isTorsionFreeNative(newKey) &&
        verify(signature, signBytes, publicKey) &&
        verify(newSignature, signBytes, newKey)
      );
    }
    case "exit":
      return verify(signature, exitSignBytes(genesisHash, firstInput), publicKey);
    case "approve": {
      const { change } = request;
      const key = change.admissionKey;
      // A key that cannot sign would close the network to new validators.
      const isKeyUsable = key === undefined || isZero(key) || isTorsionFreeNative(key);
      const signBytes = approveSignBytes(genesisHash, firstInput, change);
      return isKeyUsable && verify(signature, signBytes, publicKey);
    }
    case "memberVote":
      return verify(signature, memberVoteSignBytes(genesisHash, firstInput, request), publicKey);
    case "withdraw":
      return verify(
        signature,
        withdrawSignBytes(genesisHash, firstInput, request.nodeKey),
        publicKey,
      );
    case "report": {
      const { header, round } = request;
      const vote = { height: header.height, round, blockHash: blockHashOf(header) };
      return verify(signature, voteSignBytes(genesisHash, { type: PRECOMMIT, ...vote }), publicKey);
    }
  }
}
