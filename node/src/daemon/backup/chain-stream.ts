// The chain at one height as a stream of frames (docs/reference/bucket-backups.md#the-format). A node sends
// `about`, `genesis`, the chain, and `end` or `failure`. The chain is `head`, then `outputs`, then each `block`. If
// it is asked for blocks, a node sends only `about`, some blocks, and `end` or `failure`.
//
//   frame = kind (1) ‖ length (4, big-endian) ‖ payload

import { concatBytes } from "@timecoin/protocol/codec/bytes";
import { DOMAINS } from "@timecoin/protocol/codec/domains";
import { fromHex } from "@timecoin/protocol/codec/hex";
import {
  encodeValidatorState,
  validatorStateFromWire,
} from "@timecoin/protocol/codec/validator-state";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import { PAYMENT_ID_RULES, rulesVersionOf } from "@timecoin/protocol/types/rules";
import { STORED_FORMATS, type StoredFormat } from "@timecoin/protocol/types/stored-formats";
import { Backup } from "@timecoin/sdk/node/backup";
import * as z from "zod";
import {
  EncodedHeadRecord,
  HeadRecord,
  type StoredHead,
} from "../../adapters/level-store/records.ts";

export const CHAIN_STREAM_TYPE = "application/vnd.timecoin.chain";

export const FRAME = {
  head: 1,
  outputs: 2,
  block: 3,
  about: 4,
  genesis: 5,
  end: 6,
  failure: 7,
  lightBlock: 8,
} as const;

const HEADER_BYTES = 5;
/** The largest frame is a genesis file. */
export const MAX_PAYLOAD_BYTES = 8 * 1024 * 1024;

/** A message of blocks ends with the block that reaches this size. */
export const BLOCKS_AT_ONCE_BYTES = 1024 * 1024;

export interface Frame {
  readonly kind: number;
  readonly payload: Uint8Array;
}

const hex = (sizeBytes: number) => z.string().regex(new RegExp(`^[0-9a-f]{${2 * sizeBytes}}$`));

export const BACKUP_FORMATS = [
  STORED_FORMATS.bucketBackup,
  STORED_FORMATS.bucketBackupWithVotes,
  STORED_FORMATS.bucketBackupWithMarkers,
] as const;

/** An earlier release would take the approvals of members, markers and transactions of version 2 for damage. */
export function backupTypeOf({ validatorState }: ChainHead): StoredFormat {
  const rulesVersion = rulesVersionOf(validatorState);
  if (rulesVersion >= PAYMENT_ID_RULES) return STORED_FORMATS.bucketBackupWithMarkers;
  return rulesVersion >= MEMBER_VOTES_RULES
    ? STORED_FORMATS.bucketBackupWithVotes
    : STORED_FORMATS.bucketBackup;
}

export const isBackupType = (type: unknown): boolean => BACKUP_FORMATS.some((one) => one === type);

/** What a node says of the chain that it sends. Its node key signs the two hashes. */
export const About = Backup.pick({
  genesisHash: true,
  firstHeight: true,
  height: true,
  blockHash: true,
  blockTime: true,
}).extend({
  type: z.string(),
  nodeKey: hex(32),
  signature: hex(64),
});
export type About = z.infer<typeof About>;

export const aboutSignBytes = (about: Pick<About, "genesisHash" | "blockHash">): Uint8Array =>
  concatBytes(DOMAINS.backup, fromHex(about.genesisHash, 32), fromHex(about.blockHash, 32));

/** A node's response to old blocks. It names its lowest block, and that block's parent. */
export const OldBlocksReceipt = z.object({ firstHeight: z.int().min(1), parentHash: hex(32) });
export type OldBlocksReceipt = z.infer<typeof OldBlocksReceipt>;

export function encodeFrame({ kind, payload }: Frame): Buffer {
  const bytes = Buffer.allocUnsafe(HEADER_BYTES + payload.length);
  bytes.writeUInt8(kind);
  bytes.writeUInt32BE(payload.length, 1);
  bytes.set(payload, HEADER_BYTES);
  return bytes;
}

export type StreamedHead = Pick<StoredHead, "head" | "utxoCount">;

export const encodeHead = ({ head, utxoCount }: StreamedHead): Uint8Array =>
  EncodedHeadRecord.serialize({
    ...head,
    validatorState: encodeValidatorState(head.validatorState),
    utxoCount,
  });

/** @throws Error if the bytes are no head. */
export function decodeHead(payload: Uint8Array): StreamedHead {
  const { utxoCount, ...head } = HeadRecord.deserialize(payload);
  const validatorState = validatorStateFromWire(head.validatorState, head.height);
  return { head: { ...head, validatorState }, utxoCount };
}

/**
 * The frames in chunks that are cut anywhere. Each payload has its own memory.
 * @throws CodedError CODEC_MALFORMED if a frame is too large or cut off.
 */
export async function* framesOf(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<Frame> {
  const header = Buffer.alloc(HEADER_BYTES);
  /** The header or payload that is being filled. */
  let target: Uint8Array = header;
  let filled = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length || filled === target.length;) {
      const piece = chunk.subarray(at, at + target.length - filled);
      target.set(piece, filled);
      at += piece.length;
      filled += piece.length;
      if (filled < target.length) break;
      filled = 0;
      if (target === header) target = payloadFor(header);
      else {
        yield { kind: header.readUInt8(), payload: target };
        target = header;
      }
    }
  }
  if (filled > 0 || target !== header)
    throw new CodedError("CODEC_MALFORMED", "the data ends within a frame");
}

function payloadFor(header: Buffer): Uint8Array {
  const sizeBytes = header.readUInt32BE(1);
  if (sizeBytes > MAX_PAYLOAD_BYTES)
    throw new CodedError("CODEC_MALFORMED", `a frame claims ${sizeBytes} bytes`);
  return new Uint8Array(sizeBytes);
}
