// The name and content of a range: one object of the log, with consecutive blocks
// (docs/reference/bucket-backups.md#ranges). The shipped objects of earlier releases are read as ranges too.

import { promisify } from "node:util";
import { createGunzip, gzip } from "node:zlib";
import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { BlockHeaderSchema } from "@timecoin/protocol/codec/schemas";
import { hashEncodedHeader } from "@timecoin/protocol/crypto/ids";
import type { CertifiedBlock, Height, UnixMs } from "@timecoin/protocol/types/chain";
import {
  refuseOtherVersion,
  STORED_FORMATS,
  typeInJson,
} from "@timecoin/protocol/types/stored-formats";
import { type LastBlock, MAX_NOTE_BYTES } from "@timecoin/sdk/node/backup";
import * as z from "zod";
import {
  encodeFrame,
  FRAME,
  type Frame,
  framesOf,
  MAX_PAYLOAD_BYTES,
} from "../../daemon/backup/chain-stream.ts";
import { bodyMatchesHeader } from "../../driver/chain/verify-message.ts";
import { freeDeadBuffers } from "../dead-buffers.ts";
import { jsonBytes, MAX_MANIFEST_BYTES, sha256Of } from "../layout.ts";

/** A range ends with the block that reaches this size, before compression. */
export const RANGE_BYTES = 12 * 1024 * 1024;
export const MAX_RANGE_BYTES = RANGE_BYTES + MAX_PAYLOAD_BYTES + 2 * MAX_MANIFEST_BYTES;

/** How many hex digits of the parent's hash and of the object's own hash a name has. */
const SHORT_HASH = 16;
/** An encoded CertifiedBlock begins with two offsets, and its header follows. */
const HEADER_AT = 8;

/** `blockHash` may be only the beginning of the hash. */
export type BlockId = Pick<LastBlock, "height" | "blockHash">;

export interface BlockAt extends BlockId {
  readonly timeMs: UnixMs;
}

/** What a listing shows of a range. The fields of BlockAt describe its last block. */
export interface Range extends BlockAt {
  readonly firstHeight: Height;
  /** The beginning of the first block's parent hash. Undefined if only the content shows it. */
  readonly parentHash: string | undefined;
  /** Its writer lacked the block before it, so that block was not lost from the bucket. */
  readonly isAfterGap: boolean;
  readonly folder: RangeFolder;
  readonly name: string;
  readonly sizeBytes: number;
}

export interface RangeFolder {
  /** "" for the ranges without a series. */
  readonly series: string;
  /** `old` is the folder of an earlier release. */
  readonly kind: "merged" | "small" | "old";
  readonly prefix: string;
}

/** A block of a range. Only its header is decoded. */
export interface LoggedBlock extends BlockAt {
  readonly parentHash: string;
  /** With a certificate that nothing has verified. */
  readonly bytes: Uint8Array;
  /** The writer's note at the time of this block. */
  readonly note: string | undefined;
}

const NAME =
  /^(\d{14})-(\d{12})-(\d{12})-([0-9a-f]{64})-([0-9a-f]{16})-[0-9a-f]{11}-[0-9a-f]{16}(-gap)?\.gz$/;
const OLD_NAME = /^(\d{12})-(\d{12})-(\d{1,14})-([0-9a-f]{64})\.gz$/;

const FORMATS = [
  STORED_FORMATS.shippedBlocks,
  STORED_FORMATS.shippedBlocksWithTerms,
  STORED_FORMATS.blockRange,
] as const;
const Label = z.object({ type: z.enum(FORMATS), note: z.string().max(MAX_NOTE_BYTES).optional() });

export const paddedHeight = (height: Height): string => String(height).padStart(12, "0");
/** It sorts before the name of every range that ends at this time or later. */
export const namesFrom = (timeMs: UnixMs): string => String(timeMs).padStart(14, "0");

export const keyOf = ({ folder, name }: Range): string => folder.prefix + name;

export const lastBlockOf = ({ height, blockHash, timeMs }: BlockAt): LastBlock => ({
  height,
  blockHash,
  blockTime: new Date(timeMs).toISOString(),
});

export const blockAtOf = ({ height, blockHash, blockTime }: LastBlock): BlockAt => ({
  height,
  blockHash,
  timeMs: Date.parse(blockTime),
});

/** Either hash may be only a beginning. */
export const isSameBlock = (a: BlockId, b: BlockId): boolean =>
  a.height === b.height &&
  (a.blockHash.startsWith(b.blockHash) || b.blockHash.startsWith(a.blockHash));

export const parentOf = ({ height, parentHash }: LoggedBlock): BlockId => ({
  height: height - 1,
  blockHash: parentHash,
});

/** Undefined for any other name. */
export function parseRange(folder: RangeFolder, key: string, sizeBytes: number): Range | undefined {
  // A copy, because a slice would keep the whole page of the listing in memory.
  const name = Buffer.from(key.slice(folder.prefix.length)).toString();
  const [, ...old] = OLD_NAME.exec(name) ?? [];
  const [timeMs, first, last, blockHash, parentHash, gap] =
    folder.kind === "old" ? [old[2], old[1], old[0], old[3]] : (NAME.exec(name)?.slice(1) ?? []);
  const [firstHeight, height, isAfterGap] = [Number(first), Number(last), gap !== undefined];
  if (blockHash === undefined || firstHeight < 1 || firstHeight > height) return undefined;
  const blocks = { firstHeight, height, blockHash, timeMs: Number(timeMs), parentHash, isAfterGap };
  return { ...blocks, folder, name, sizeBytes };
}

/** @throws Error if the bytes do not begin as a block does. */
export function loggedBlockOf(bytes: Uint8Array, note: string | undefined): LoggedBlock {
  const encoded = bytes.subarray(HEADER_AT, HEADER_AT + BlockHeaderSchema.maxSize);
  const { height, parentHash, timestampMs: timeMs } = BlockHeaderSchema.deserialize(encoded);
  const blockHash = toHex(hashEncodedHeader(encoded));
  return { height, blockHash, timeMs, parentHash: toHex(parentHash), bytes, note };
}

/** @throws Error unless it is a block, and its body matches its header. */
export function decodeBlock({ height, bytes }: LoggedBlock): CertifiedBlock {
  const certified = decodeCertifiedBlock(bytes);
  if (!bodyMatchesHeader(certified.block))
    throw new Error(`block ${height} does not match its header`);
  return certified;
}

/** @throws Error unless there is a block, and each is the child of the one before. */
export function endsOf(blocks: readonly LoggedBlock[]): Record<"first" | "last", LoggedBlock> {
  const [first, last] = [blocks[0], blocks.at(-1)];
  if (first === undefined || last === undefined) throw new Error("it has no block");
  blocks.reduce((parent, block) => {
    if (isSameBlock(parent, parentOf(block))) return block;
    throw new Error(`block ${block.height} does not follow the block before it`);
  });
  return { first, last };
}

/** The name has the time of the write and the object's hash, so no other object ever gets it. */
export async function encodeRange(
  blocks: readonly LoggedBlock[],
  isAfterGap: boolean,
): Promise<{ readonly name: string; readonly bytes: Buffer }> {
  const { first, last } = endsOf(blocks);
  const frames = blocks.flatMap(({ bytes: payload, note }, index): Frame[] => {
    const block = { kind: FRAME.block, payload };
    if (index > 0 && note === blocks[index - 1]?.note) return [block];
    return [{ kind: FRAME.about, payload: jsonBytes({ type: FORMATS[2], note }) }, block];
  });
  // Hashes and signatures do not shrink. The fastest level finds what repeats between blocks.
  const bytes = await promisify(gzip)(Buffer.concat(frames.map(encodeFrame)), { level: 1 });
  const parts = [
    namesFrom(last.timeMs),
    paddedHeight(first.height),
    paddedHeight(last.height),
    last.blockHash,
    first.parentHash.slice(0, SHORT_HASH),
    Date.now().toString(16).padStart(11, "0"),
    sha256Of(bytes).slice(0, SHORT_HASH),
    ...(isAfterGap ? ["gap"] : []),
  ];
  return { name: `${parts.join("-")}.gz`, bytes };
}

export const hasHashInName = ({ folder, name }: Range, bytes: Uint8Array): boolean =>
  folder.kind === "old" || name.includes(`-${sha256Of(bytes).slice(0, SHORT_HASH)}`);

/**
 * @param url names the object in an error.
 * @throws CodedError FORMAT_VERSION, and any Error if the bytes are not the blocks that the name of `range` says.
 */
export async function decodeRange(
  bytes: Buffer,
  range: Range,
  url: string,
): Promise<LoggedBlock[]> {
  const blocks: LoggedBlock[] = [];
  let [sizeBytes, note] = [0, undefined as string | undefined];
  const unpacked = createGunzip({ chunkSize: 256 * 1024 }).end(bytes) as AsyncIterable<Buffer>;
  for await (const { kind, payload } of framesOf(unpacked)) {
    sizeBytes += payload.length + 1;
    if (sizeBytes > MAX_RANGE_BYTES) throw new Error(`it has more than ${MAX_RANGE_BYTES} bytes`);
    freeDeadBuffers(payload.length);
    if (kind === FRAME.block) blocks.push(loggedBlockOf(payload, note));
    else {
      const label = Buffer.from(payload).toString();
      refuseOtherVersion(url, FORMATS, typeInJson(label));
      ({ note } = Label.parse(JSON.parse(label)));
    }
  }
  const { first, last } = endsOf(blocks);
  const parent = { height: range.firstHeight - 1, blockHash: range.parentHash ?? "" };
  if (
    isSameBlock(last, range) &&
    last.timeMs === range.timeMs &&
    isSameBlock(parentOf(first), parent)
  )
    return blocks;
  throw new Error("it has other blocks than its name says");
}
