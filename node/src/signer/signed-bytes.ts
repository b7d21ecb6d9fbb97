// Reads from the bytes of a request what their signature would mean. The signer trusts nothing else
// that a client says about them, and signs no bytes that it cannot read.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { DOMAINS } from "@timecoin/protocol/codec/domains";
import { toHex } from "@timecoin/protocol/codec/hex";
import { ProposalBodySchema, VoteBodySchema } from "@timecoin/protocol/codec/schemas";
import { PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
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
  | { readonly kind: (typeof ADMINISTRATIVE)[number] };

const DOMAIN_BYTES = 16;
const HEAD_BYTES = DOMAIN_BYTES + 32;
/** An outpoint, the old key and the new key. */
const ROTATE_BYTES = HEAD_BYTES + 36 + 32 + 32;

const STEP_OF_VOTE: ReadonlyMap<number, SignStep> = new Map([
  [PREVOTE, 2],
  [PRECOMMIT, 3],
]);

export function readSignedBytes(bytes: Uint8Array): Result<SignedBytes, "SIGNER_PROTOCOL"> {
  const read = bytes.length > HEAD_BYTES ? meaningOf(bytes) : undefined;
  return read === undefined
    ? fail("SIGNER_PROTOCOL", "the bytes are no message that a validator signs")
    : ok(read);
}

function meaningOf(bytes: Uint8Array): SignedBytes | undefined {
  const has = (name: keyof typeof DOMAINS) =>
    equalBytes(bytes.subarray(0, DOMAIN_BYTES), DOMAINS[name]);
  const body = bytes.subarray(HEAD_BYTES);
  if (has("vote") && body.length === VoteBodySchema.fixedSize) {
    const vote = VoteBodySchema.deserialize(body);
    return consensusBytes(bytes, vote, STEP_OF_VOTE.get(vote.type));
  }
  if (has("proposal") && body.length === ProposalBodySchema.fixedSize)
    return consensusBytes(bytes, ProposalBodySchema.deserialize(body), 1);
  if (has("rotate") && bytes.length === ROTATE_BYTES)
    return { kind: "rotate", newKey: toHex(bytes.subarray(-32)) };
  const kind = ADMINISTRATIVE.find(has);
  return kind && { kind };
}

function consensusBytes(
  signBytes: Uint8Array,
  { height, round }: { readonly height: number; readonly round: number },
  step: SignStep | undefined,
): ConsensusBytes | undefined {
  if (step === undefined || !Number.isSafeInteger(height)) return undefined;
  const genesisHash = toHex(signBytes.subarray(DOMAIN_BYTES, HEAD_BYTES));
  return { kind: "consensus", genesisHash, height, round, step, signBytes };
}
