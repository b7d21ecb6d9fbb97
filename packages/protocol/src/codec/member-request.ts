// Encodes and decodes a transaction's payload: one kind byte, then SSZ, so a request has only one encoding.
// ledger/member-proofs.ts verifies its signatures.

import { ContainerType } from "@chainsafe/ssz";
import { CodedError } from "../types/errors.ts";
import { MAX_TX_PAYLOAD_BYTES } from "../types/limits.ts";
import type { MemberRequest } from "../types/member-request.ts";
import { TIERS, type Tier } from "../types/tiers.ts";
import { bytes20, bytes32, bytes64, uint32 } from "./basic-types.ts";
import { concatBytes } from "./bytes.ts";
import { decodeSsz } from "./decode.ts";
import { memberChangeFromWire, memberChangeToWire } from "./member-votes.ts";
import { changeFromWire, changeToWire } from "./rules.ts";
import { BlockHeaderSchema, MemberChangeSchema, RuleSettingsSchema } from "./schemas.ts";

/** The kind byte also encodes the tier. */
const REGISTER_KINDS: Readonly<Record<Tier, number>> = { Bronze: 1, Silver: 5, Gold: 6 };

const RegisterSchema = new ContainerType({
  publicKey: bytes32,
  nodeKey: bytes32,
  owner: bytes20,
  signature: bytes64,
  nodeSignature: bytes64,
  admission: bytes64,
});
const ReadySchema = new ContainerType({
  publicKey: bytes32,
  blockHash: bytes32,
  signature: bytes64,
});
const ExitSchema = new ContainerType({ publicKey: bytes32, signature: bytes64 });
const RotateSchema = new ContainerType({
  publicKey: bytes32,
  newKey: bytes32,
  signature: bytes64,
  newSignature: bytes64,
});
const ApproveSchema = new ContainerType({
  publicKey: bytes32,
  signature: bytes64,
  change: RuleSettingsSchema,
});
const ReportSchema = new ContainerType({
  publicKey: bytes32,
  header: BlockHeaderSchema,
  round: uint32,
  signature: bytes64,
});
const MemberVoteSchema = new ContainerType({
  publicKey: bytes32,
  signature: bytes64,
  change: MemberChangeSchema,
});
const WithdrawSchema = new ContainerType({
  publicKey: bytes32,
  nodeKey: bytes32,
  signature: bytes64,
});

const APPROVE_KIND = 7;
const APPROVE_MEMBER_KIND = 9;
const REVOKE_MEMBER_KIND = 10;

export function encodeMemberRequest(request: MemberRequest): Uint8Array {
  switch (request.kind) {
    case "register":
      return concatBytes(
        Uint8Array.of(REGISTER_KINDS[request.tier]),
        RegisterSchema.serialize(request),
      );
    case "ready":
      return concatBytes(Uint8Array.of(2), ReadySchema.serialize(request));
    case "exit":
      return concatBytes(Uint8Array.of(3), ExitSchema.serialize(request));
    case "rotate":
      return concatBytes(Uint8Array.of(4), RotateSchema.serialize(request));
    case "approve":
      return concatBytes(
        Uint8Array.of(APPROVE_KIND),
        ApproveSchema.serialize({ ...request, change: changeToWire(request.change) }),
      );
    case "report":
      return concatBytes(Uint8Array.of(8), ReportSchema.serialize(request));
    case "memberVote":
      return concatBytes(
        Uint8Array.of(request.approves ? APPROVE_MEMBER_KIND : REVOKE_MEMBER_KIND),
        MemberVoteSchema.serialize({ ...request, change: memberChangeToWire(request.change) }),
      );
    case "withdraw":
      return concatBytes(Uint8Array.of(11), WithdrawSchema.serialize(request));
  }
}

/** @throws CodedError CODEC_MALFORMED if the payload is not a request. */
export function decodeMemberRequest(payload: Uint8Array): MemberRequest {
  const body = payload.subarray(1);
  const tier = TIERS.find((one) => REGISTER_KINDS[one] === payload[0]);
  if (tier !== undefined) {
    const fields = decodeSsz(RegisterSchema, body, "register", MAX_TX_PAYLOAD_BYTES);
    return { kind: "register", tier, ...fields };
  }
  switch (payload[0]) {
    case 2:
      return { kind: "ready", ...decodeSsz(ReadySchema, body, "ready", MAX_TX_PAYLOAD_BYTES) };
    case 3:
      return { kind: "exit", ...decodeSsz(ExitSchema, body, "exit", MAX_TX_PAYLOAD_BYTES) };
    case 4:
      return { kind: "rotate", ...decodeSsz(RotateSchema, body, "rotate", MAX_TX_PAYLOAD_BYTES) };
    case APPROVE_KIND: {
      const wire = decodeSsz(ApproveSchema, body, "approve", MAX_TX_PAYLOAD_BYTES);
      return { kind: "approve", ...wire, change: changeFromWire(wire.change) };
    }
    case 8: {
      const wire = decodeSsz(ReportSchema, body, "report", MAX_TX_PAYLOAD_BYTES);
      return { kind: "report", ...wire };
    }
    case APPROVE_MEMBER_KIND:
    case REVOKE_MEMBER_KIND: {
      const wire = decodeSsz(MemberVoteSchema, body, "vote on a member", MAX_TX_PAYLOAD_BYTES);
      const approves = payload[0] === APPROVE_MEMBER_KIND;
      return { kind: "memberVote", ...wire, change: memberChangeFromWire(wire.change), approves };
    }
    case 11:
      return {
        kind: "withdraw",
        ...decodeSsz(WithdrawSchema, body, "withdraw", MAX_TX_PAYLOAD_BYTES),
      };
    default:
      throw new CodedError("CODEC_MALFORMED", `request: kind ${payload[0]} does not exist`);
  }
}
