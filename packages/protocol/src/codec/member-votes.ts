// Encodes and decodes a change of the members. The kind is explicit, so that no keys of a candidate can make its
// admission encode as a removal.

import type { ValueOf } from "@chainsafe/ssz";
import { CodedError } from "../types/errors.ts";
import type { MemberChange } from "../types/member-votes.ts";
import { isZero, ZERO_HASH } from "./bytes.ts";
import { MemberChangeSchema } from "./schemas.ts";

type MemberChangeWire = ValueOf<typeof MemberChangeSchema>;

const ADMIT = 1;
const REMOVE = 2;

export const memberChangeToWire = (change: MemberChange): MemberChangeWire =>
  change.kind === "admit"
    ? { kind: ADMIT, nodeKey: change.nodeKey, publicKey: change.publicKey }
    : { kind: REMOVE, nodeKey: change.nodeKey, publicKey: ZERO_HASH };

/** @throws CodedError CODEC_MALFORMED. */
export function memberChangeFromWire({ kind, nodeKey, publicKey }: MemberChangeWire): MemberChange {
  if (kind === ADMIT) return { kind: "admit", nodeKey, publicKey };
  if (kind === REMOVE && isZero(publicKey)) return { kind: "remove", nodeKey };
  throw new CodedError(
    "CODEC_MALFORMED",
    "change of the members: neither an admission nor a removal",
  );
}

export const encodeMemberChange = (change: MemberChange): Uint8Array =>
  MemberChangeSchema.serialize(memberChangeToWire(change));
