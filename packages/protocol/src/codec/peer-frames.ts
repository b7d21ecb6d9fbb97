// Frames about other nodes: peer addresses, unreachable validators and height reports.

import { BooleanType, ByteListType, ContainerType, ListCompositeType } from "@chainsafe/ssz";
import type { HeightReport } from "../types/consensus.ts";
import { CodedError } from "../types/errors.ts";
import { MAX_PEER_ADDRESS_BYTES, MAX_PEER_ADDRESSES, MAX_VALIDATORS } from "../types/limits.ts";
import { bytes32, bytes64 } from "./basic-types.ts";
import { type FrameCodecs, frameCodec, SMALL_BYTES } from "./frame-codec.ts";
import { HeightReportBodySchema } from "./schemas.ts";

/** The public keys of the validators that the sender does not hear from directly (docs/design/peers.md#forwarding). */
interface ReachMessage {
  readonly type: "reach";
  readonly missing: readonly Uint8Array[];
}

/** Addresses, "nodeId@host:port" each. */
interface PeersMessage {
  readonly type: "peers";
  readonly addresses: readonly string[];
}

/** The heights of validators, relayed to those that have no link to them (docs/design/signing.md#height-reports). */
interface HeightReportsMessage {
  readonly type: "heightReports";
  readonly reports: readonly HeightReport[];
}

/** Validators of 0.3.0 send it until a chain's first vote on the rules. It is decoded, and then ignored. */
interface RuleSupportMessage {
  readonly type: "ruleSupport";
  readonly isComplete: boolean;
}

export type NeighbourMessage =
  ReachMessage | HeightReportsMessage | PeersMessage | RuleSupportMessage;

const HeightReportsSchema = new ContainerType({
  reports: new ListCompositeType(
    new ContainerType({ nodeKey: bytes32, ...HeightReportBodySchema.fields, signature: bytes64 }),
    MAX_VALIDATORS,
  ),
});
const ReachSchema = new ContainerType({
  missing: new ListCompositeType(bytes32, MAX_VALIDATORS),
});
const RuleSupportSchema = new ContainerType({ isComplete: new BooleanType() });
const PeersSchema = new ContainerType({
  addresses: new ListCompositeType(new ByteListType(MAX_PEER_ADDRESS_BYTES), MAX_PEER_ADDRESSES),
});

const text = new TextEncoder();
const fromText = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export const NEIGHBOUR_CODECS: FrameCodecs<NeighbourMessage> = {
  reach: frameCodec(
    { byte: 0x19, name: "reach", maxBytes: 16 * 1024 },
    ReachSchema,
    ({ missing }) => ({ missing: [...missing] }),
    ({ missing }) => ({ type: "reach", missing }),
  ),
  heightReports: frameCodec(
    { byte: 0x1a, name: "height reports", maxBytes: 576 * 1024 },
    HeightReportsSchema,
    ({ reports }) => ({ reports: [...reports] }),
    ({ reports }) => ({ type: "heightReports", reports }),
  ),
  ruleSupport: frameCodec(
    { byte: 0x1c, name: "rule support", maxBytes: SMALL_BYTES },
    RuleSupportSchema,
    (message) => message,
    ({ isComplete }) => ({ type: "ruleSupport", isComplete }),
  ),
  peers: frameCodec(
    { byte: 0x42, name: "peer addresses", maxBytes: 32 * 1024 },
    PeersSchema,
    ({ addresses }) => ({ addresses: addresses.map((address) => text.encode(address)) }),
    ({ addresses }) => ({ type: "peers", addresses: addresses.map(addressFromWire) }),
  ),
};

function addressFromWire(bytes: Uint8Array): string {
  try {
    return fromText.decode(bytes);
  } catch (cause) {
    throw new CodedError("CODEC_MALFORMED", "peer addresses: not UTF-8", { cause });
  }
}
