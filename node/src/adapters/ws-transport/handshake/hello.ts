// The first frame in each direction: the sender's identity, signed by its node key together with
// keying material from this TLS channel (RFC 8446 §7.5), so a hello cannot be replayed on another
// channel. The direction is signed too, so it cannot be reflected. Byte 0 is HELLO_TYPE, bytes 1-2
// are the protocol version (recognizable whatever follows), and the rest is SSZ.

import { ByteListType, ByteVectorType, ContainerType } from "@chainsafe/ssz";
import { bytes32, bytes64, uint8, uint16 } from "@timecoin/protocol/codec/basic-types";
import { concatBytes, equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeSsz } from "@timecoin/protocol/codec/decode";
import { DOMAINS } from "@timecoin/protocol/codec/domains";
import { toHex } from "@timecoin/protocol/codec/hex";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { CodedError, fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { MAX_CHAIN_ID_BYTES, MAX_PEER_ADDRESS_BYTES } from "@timecoin/protocol/types/limits";
import type { PeerRole } from "../../../ports.ts";

/** The only version of the peer protocol that this node speaks. It is that of 0.3.0, too. */
export const PROTOCOL_VERSION = 7;
export const EXPORTER_LABEL = "EXPORTER-timecoin-hello";
export const EXPORTER_BYTES = 32;
export const SESSION_BYTES = 16;
export const MAX_HELLO_BYTES = 1_024;

const HELLO_TYPE = 0x01;
const HEAD_BYTES = 3;

export interface Hello {
  readonly protocolVersion: number;
  readonly chainId: string;
  /** 32 bytes. */
  readonly genesisHash: Uint8Array;
  readonly role: PeerRole;
  /** True if the sender of this hello dialled. */
  readonly dialler: boolean;
  /** 16 random bytes per process: a new value means that the sender restarted. */
  readonly session: Uint8Array;
  /** The sender's advertised "host:port", or "" if it does not want to be dialled. */
  readonly listenAddress: string;
}

export type HelloRefusal =
  | "PEER_MALFORMED"
  | "PEER_IDENTITY"
  | "PEER_PROTOCOL_VERSION"
  | "PEER_CHAIN_MISMATCH"
  | "PEER_GENESIS_MISMATCH";

const BodySchema = new ContainerType({
  chainId: new ByteListType(MAX_CHAIN_ID_BYTES),
  genesisHash: bytes32,
  role: uint8,
  dialler: uint8,
  session: new ByteVectorType(SESSION_BYTES),
  listenAddress: new ByteListType(MAX_PEER_ADDRESS_BYTES),
});
const HelloSchema = new ContainerType({ body: BodySchema, signature: bytes64 });

const ROLES: readonly PeerRole[] = ["full", "validator"];
const text = new TextEncoder();
const fromText = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** The frame of `hello` on the channel with this exported keying material. */
export function encodeHello(
  hello: Hello,
  exported: Uint8Array,
  sign: (message: Uint8Array) => Uint8Array,
): Uint8Array {
  const body = {
    chainId: text.encode(hello.chainId),
    genesisHash: hello.genesisHash,
    role: ROLES.indexOf(hello.role),
    dialler: hello.dialler ? 1 : 0,
    session: hello.session,
    listenAddress: text.encode(hello.listenAddress),
  };
  const head = headOf(hello.protocolVersion);
  const signature = sign(signedBytes(head, BodySchema.serialize(body), exported));
  return concatBytes(head, HelloSchema.serialize({ body, signature }));
}

/**
 * The hello in `frame`, if the peer's TLS-authenticated `key` signed it for this channel and
 * direction, and its chain and version match `own`.
 */
export function verifyHello(
  frame: Uint8Array,
  channel: { readonly exported: Uint8Array; readonly key: Uint8Array },
  own: Hello,
): Result<Hello, HelloRefusal> {
  if (frame[0] !== HELLO_TYPE || frame.length < HEAD_BYTES) {
    return fail("PEER_MALFORMED", "the first frame is not a hello");
  }
  const version = uint16.deserialize(frame.subarray(1, HEAD_BYTES));
  if (version !== own.protocolVersion) {
    const step =
      version < own.protocolVersion
        ? "The peer is older than 0.3.0: upgrade it, one release at a time"
        : "Upgrade this node";
    const versions = `the peer speaks version ${version}, this node ${own.protocolVersion}`;
    return fail("PEER_PROTOCOL_VERSION", `${versions}. ${step}`);
  }
  const decoded = decodeHello(frame);
  if (!decoded.ok) return decoded;
  const { hello, bodyBytes, signature } = decoded.value;
  const signed = signedBytes(headOf(version), bodyBytes, channel.exported);
  if (!verifySignature(signature, signed, channel.key)) {
    return fail("PEER_IDENTITY", "the hello is not signed by the peer's key for this channel");
  }
  if (hello.dialler === own.dialler) {
    return fail("PEER_IDENTITY", "the hello is of the other direction");
  }
  return sameChain(hello, own);
}

function sameChain(hello: Hello, own: Hello): Result<Hello, HelloRefusal> {
  if (hello.chainId !== own.chainId) {
    // A genesis chain id is plain text, but a peer's may hold anything, so it is not echoed.
    const shown = /^[a-z0-9-]+$/.test(hello.chainId) ? `"${hello.chainId}"` : "an unreadable id";
    return fail("PEER_CHAIN_MISMATCH", `the peer is of chain ${shown}, this node "${own.chainId}"`);
  }
  if (!equalBytes(hello.genesisHash, own.genesisHash)) {
    return fail(
      "PEER_GENESIS_MISMATCH",
      `the peer's genesis of "${own.chainId}" hashes to ${shortHash(hello.genesisHash)}, this node's to ${shortHash(own.genesisHash)}`,
    );
  }
  return ok(hello);
}

interface DecodedHello {
  readonly hello: Hello;
  readonly bodyBytes: Uint8Array;
  readonly signature: Uint8Array;
}

function decodeHello(frame: Uint8Array): Result<DecodedHello, HelloRefusal> {
  try {
    const wire = decodeSsz(HelloSchema, frame.subarray(HEAD_BYTES), "hello", MAX_HELLO_BYTES);
    const role = ROLES[wire.body.role];
    if (role === undefined || wire.body.dialler > 1) {
      return fail("PEER_MALFORMED", "hello: unknown role or direction");
    }
    const hello: Hello = {
      protocolVersion: uint16.deserialize(frame.subarray(1, HEAD_BYTES)),
      chainId: fromText.decode(wire.body.chainId),
      genesisHash: wire.body.genesisHash,
      role,
      dialler: wire.body.dialler === 1,
      session: wire.body.session,
      listenAddress: fromText.decode(wire.body.listenAddress),
    };
    const bodyBytes = BodySchema.serialize(wire.body);
    return ok({ hello, bodyBytes, signature: wire.signature });
  } catch (error) {
    // decodeSsz throws CodedErrors, the text decoder TypeErrors; anything else is our own fault.
    if (error instanceof CodedError) return fail("PEER_MALFORMED", error.message);
    if (error instanceof TypeError) return fail("PEER_MALFORMED", "hello: not UTF-8");
    throw error;
  }
}

function headOf(protocolVersion: number): Uint8Array {
  return concatBytes(Uint8Array.of(HELLO_TYPE), uint16.serialize(protocolVersion));
}

function signedBytes(head: Uint8Array, body: Uint8Array, exported: Uint8Array): Uint8Array {
  return concatBytes(DOMAINS.hello, exported, head, body);
}

const shortHash = (hash: Uint8Array): string => toHex(hash.subarray(0, 6));
