// The name and content of one object of shipped blocks (docs/reference/bucket-backups.md#shipped-blocks).

import { gunzipSync, gzipSync } from "node:zlib";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeCertifiedBlock } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import type { BlockHeader, CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { blockVersionOf, PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import {
  refuseOtherVersion,
  STORED_FORMATS,
  typeInJson,
} from "@timecoin/protocol/types/stored-formats";
import { type LastBlock, MAX_NOTE_BYTES } from "@timecoin/sdk/node/backup";
import * as z from "zod";
import {
  BLOCKS_AT_ONCE_BYTES,
  encodeFrame,
  FRAME,
  framesOf,
  MAX_PAYLOAD_BYTES,
} from "../../daemon/backup/chain-stream.ts";
import { bodyMatchesHeader } from "../../driver/chain/verify-message.ts";
import { jsonBytes, MAX_MANIFEST_BYTES } from "../layout.ts";

/** The blocks of one response, of which the last may be the largest possible, with their frames and a note. */
export const MAX_OBJECT_BYTES = 2 * BLOCKS_AT_ONCE_BYTES + MAX_PAYLOAD_BYTES + MAX_MANIFEST_BYTES;

/** What the name of an object says. */
export interface BlockRange extends LastBlock {
  readonly firstHeight: Height;
}

const NAME = /^(\d{12})-(\d{12})-(\d{1,14})-([0-9a-f]{64})\.gz$/;

const FORMATS = [STORED_FORMATS.shippedBlocks, STORED_FORMATS.shippedBlocksWithTerms] as const;

const Label = z.object({
  type: z.enum(FORMATS),
  note: z.string().max(MAX_NOTE_BYTES).optional(),
});

/** It sorts before the name of every object whose last block has this height or a greater one. */
export const namesFrom = (height: Height): string => String(height).padStart(12, "0");

/** The hash is in the name, so the blocks of another branch never replace an object. */
export const nameOf = ({ height, firstHeight, blockTime, blockHash }: BlockRange): string =>
  `${namesFrom(height)}-${namesFrom(firstHeight)}-${Date.parse(blockTime)}-${blockHash}.gz`;

/** Undefined for any other name. */
export function parseName(name: string): BlockRange | undefined {
  const [, last, first, timeMs, blockHash] = NAME.exec(name) ?? [];
  const [height, firstHeight] = [Number(last), Number(first)];
  if (blockHash === undefined || firstHeight < 1 || firstHeight > height) return undefined;
  return { firstHeight, height, blockHash, blockTime: new Date(Number(timeMs)).toISOString() };
}

export const lastBlockOf = ({ height, blockHash, blockTime }: LastBlock): LastBlock => ({
  height,
  blockHash,
  blockTime,
});

export const blockNamedBy = (header: BlockHeader): LastBlock => ({
  height: header.height,
  blockHash: toHex(blockHashOf(header)),
  blockTime: new Date(header.timestampMs).toISOString(),
});

/** @throws Error unless there is a block, each is the child of the one before, and each body matches its header. */
export function rangeOf(blocks: readonly CertifiedBlock[]): BlockRange {
  let parent: BlockHeader | undefined;
  for (const { block } of blocks) {
    const { height, parentHash } = block.header;
    if (!bodyMatchesHeader(block)) throw new Error(`block ${height} does not match its header`);
    const isChild =
      parent === undefined ||
      (height === parent.height + 1 && equalBytes(parentHash, blockHashOf(parent)));
    if (!isChild) throw new Error(`block ${height} does not follow the block before it`);
    parent = block.header;
  }
  if (parent === undefined) throw new Error("it has no block");
  return { ...blockNamedBy(parent), firstHeight: parent.height - blocks.length + 1 };
}

/** @param last the header of the last block. 0.3.0 would take a transaction of version 2 for damage. */
export function encodeObject(
  blocks: readonly Uint8Array[],
  last: BlockHeader,
  note?: string,
): Buffer {
  const type =
    last.version < blockVersionOf(PAYMENT_ID_RULES)
      ? STORED_FORMATS.shippedBlocks
      : STORED_FORMATS.shippedBlocksWithTerms;
  const label = jsonBytes({ type, note });
  const frames = [
    { kind: FRAME.about, payload: label },
    ...blocks.map((payload) => ({ kind: FRAME.block, payload })),
  ];
  return gzipSync(Buffer.concat(frames.map(encodeFrame)), { level: 1 });
}

export interface ObjectContent {
  /** Their certificates are not verified yet. */
  readonly blocks: readonly CertifiedBlock[];
  readonly note: string | undefined;
}

/**
 * @param url names the object in an error.
 * @throws CodedError FORMAT_VERSION, and any Error if the bytes are not the blocks of `range`.
 */
export async function decodeObject(
  bytes: Buffer,
  range: BlockRange,
  url: string,
): Promise<ObjectContent> {
  const unpacked = gunzipSync(bytes, { maxOutputLength: MAX_OBJECT_BYTES });
  const [first, ...frames] = await Array.fromAsync(framesOf([unpacked]));
  const label = Buffer.from(first?.payload ?? []).toString();
  refuseOtherVersion(url, FORMATS, typeInJson(label));
  const { note } = Label.parse(JSON.parse(label));
  const blocks = frames.map(({ payload }) => decodeCertifiedBlock(payload));
  if (nameOf(rangeOf(blocks)) !== nameOf(range))
    throw new Error("it has other blocks than its name says");
  return { blocks, note };
}
