// Reads from the bytes of a request what their signature would mean. The signer trusts nothing else
// that a client says about them, and signs no bytes that it cannot read.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeSsz } from "@timecoin/protocol/codec/decode";
import { DOMAINS } from "@timecoin/protocol/codec/domains";
import { toHex } from "@timecoin/protocol/codec/hex";
import { memberChangeFromWire } from "@timecoin/protocol/codec/member-votes";
import {
  MemberChangeSchema,
  ProposalBodySchema,
  VoteBodySchema,
} from "@timecoin/protocol/codec/schemas";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import { CodedError, fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { type MemberChangeView, memberChangeView } from "@timecoin/sdk/validators/rules";
import type { SignRequest, SignStep } from "../ports.ts";

/** A vote or proposal. Hashes and keys are hex. */
export interface ConsensusBytes extends SignRequest {
  readonly kind: "consensus";
  readonly genesisHash: string;
}

/** `txSignature` spends the coins of the key's own address, which a validator without an owner earns. */
const ADMINISTRATIVE = [
  "possession",
  "register",
  "ready",
  "exit",
  "approve",
  "txSignature",
] as const;

export type SignedBytes =
  | ConsensusBytes
  | { readonly kind: "rotate"; readonly newKey: string }
  | { readonly kind: "memberVote"; readonly change: MemberChangeView; readonly approves: boolean }
  | { readonly kind: "withdraw"; readonly nodeId: string }
  | { readonly kind: (typeof ADMINISTRATIVE)[number] };

const DOMAIN_BYTES = 16;
const HEAD_BYTES = DOMAIN_BYTES + 32;
/** A request continues with the first input of its transaction. */
const REQUEST_HEAD_BYTES = HEAD_BYTES + 36;
/** The old key and the new key. */
const ROTATE_BYTES = REQUEST_HEAD_BYTES + 32 + 32;
/** The node key. */
const WITHDRAW_BYTES = REQUEST_HEAD_BYTES + 32;

const STEP_OF_VOTE: ReadonlyMap<number, SignStep> = new Map([
  [PREVOTE, 2],
  [PRECOMMIT, 3],
]);

export function readSignedBytes(bytes: Uint8Array): Result<SignedBytes, "SIGNER_PROTOCOL"> {
  try {
    const read = bytes.length > HEAD_BYTES ? meaningOf(bytes) : undefined;
    if (read !== undefined) return ok(read);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
  }
  return fail("SIGNER_PROTOCOL", "the bytes are no message that a validator signs");
}

/** @throws CodedError if the bytes after a known domain do not decode. */
function meaningOf(bytes: Uint8Array): SignedBytes | undefined {
  const has = (name: keyof typeof DOMAINS) =>
    equalBytes(bytes.subarray(0, DOMAIN_BYTES), DOMAINS[name]);
  const body = bytes.subarray(HEAD_BYTES);
  if (has("vote")) {
    const vote = decodeSsz(VoteBodySchema, body, "vote", VoteBodySchema.maxSize);
    return consensusBytes(bytes, vote, STEP_OF_VOTE.get(vote.type));
  }
  if (has("proposal")) {
    const proposal = decodeSsz(ProposalBodySchema, body, "proposal", ProposalBodySchema.maxSize);
    return consensusBytes(bytes, proposal, 1);
  }
  if (has("rotate") && bytes.length === ROTATE_BYTES)
    return { kind: "rotate", newKey: toHex(bytes.subarray(-32)) };
  if (has("memberVote")) return memberVoteIn(bytes.subarray(REQUEST_HEAD_BYTES));
  if (has("withdraw") && bytes.length === WITHDRAW_BYTES)
    return { kind: "withdraw", nodeId: nodeIdOf(bytes.subarray(-32)) };
  const kind = ADMINISTRATIVE.find(has);
  return kind && { kind };
}

/** `body` is a change of the members, and then 1 to approve or 0 to revoke. */
function memberVoteIn(body: Uint8Array): SignedBytes | undefined {
  const [encoded, last] = [body.subarray(0, -1), body.at(-1)];
  if (last !== 0 && last !== 1) return undefined;
  const wire = decodeSsz(MemberChangeSchema, encoded, "change", MemberChangeSchema.maxSize);
  return {
    kind: "memberVote",
    change: memberChangeView(memberChangeFromWire(wire)),
    approves: last === 1,
  };
}

function consensusBytes(
  signBytes: Uint8Array,
  { height, round }: { readonly height: number; readonly round: number },
  step: SignStep | undefined,
): ConsensusBytes | undefined {
  if (step === undefined) return undefined;
  const genesisHash = toHex(signBytes.subarray(DOMAIN_BYTES, HEAD_BYTES));
  return { kind: "consensus", genesisHash, height, round, step, signBytes };
}
