import { expect, it } from "vitest";
import { MESSAGES } from "../../test/sample-messages.ts";
import { CodedError } from "../types/errors.ts";
import {
  MAX_FRAME_BYTES,
  MAX_MEMBERS,
  MAX_PART_CHUNKS,
  MAX_SIGNER_COUNTS,
} from "../types/limits.ts";
import type { ChunkList, SnapshotChunk } from "../types/snapshot.ts";
import { equalBytes } from "./bytes.ts";
import { decodeFrame, encodeFrame } from "./frames.ts";
import { ValidatorStateSchema } from "./schemas.ts";
import { decodePart, encodeManifest, encodePart } from "./snapshot-frames.ts";

const { manifest } = MESSAGES.snapshot;
const [chunk, last] = manifest.chunks;
const rest = { ...last, count: 0x01020304, partHash: new Uint8Array(32).fill(7) };
const chunksOf = (length: number): SnapshotChunk[] => Array.from({ length }, () => chunk);

it("a rest follows the fixed part of a manifest, and adds nothing if it is absent", () => {
  const [short, long] = [encodeManifest(manifest), encodeManifest({ ...manifest, rest })];
  expect(encodeManifest({ ...manifest, rest: undefined })).toEqual(short);
  const fields = [
    ...last.first.txid,
    0,
    0,
    0,
    0,
    ...last.accumulator,
    4,
    3,
    2,
    1,
    ...rest.partHash,
  ];
  expect([...long.subarray(64, 64 + fields.length)]).toEqual(fields);
  expect(long.subarray(64 + fields.length)).toEqual(short.subarray(64));
});

it("the largest validator state of rules version 2 or later fits into a frame with a rest", () => {
  const { maxSize, fields } = ValidatorStateSchema;
  // Version 2 keeps at most two counts for each member.
  const unusedBytes =
    (MAX_SIGNER_COUNTS - 2 * MAX_MEMBERS) * fields.signerCounts.elementType.maxSize;
  const inParts = { ...manifest, chunks: [], rest };
  const frame = encodeFrame({ type: "snapshot", requestId: 1, manifest: inParts });
  expect(frame.length + maxSize - unusedBytes).toBeLessThan(MAX_FRAME_BYTES);
});

it("the largest part travels in the response to a chunk request, and no larger one decodes", () => {
  const records = encodePart({ chunks: chunksOf(MAX_PART_CHUNKS), rest });
  const frame = encodeFrame({ type: "snapshotChunk", requestId: 1, records });
  expect(decodeFrame(frame).type).toBe("snapshotChunk");
  expect(decodePart(records).chunks).toHaveLength(MAX_PART_CHUNKS);
  const tooLong = encodePart({ chunks: chunksOf(MAX_PART_CHUNKS + 1) });
  expect(() => decodePart(tooLong)).toThrow(CodedError);
});

it.each<[string, ChunkList]>([
  ["the last part", { chunks: chunksOf(2) }],
  ["a part with a rest", { chunks: chunksOf(1), rest }],
])("%s has one encoding, at every length and with every offset", (_, part) => {
  const bytes = encodePart(part);
  expect(decodePart(bytes)).toEqual(part);
  const longer = Uint8Array.of(...bytes, 0);
  const variants = Array.from({ length: longer.length + 1 }, (_, at) => [
    longer.subarray(0, at),
    bytes.with(0, at & 0xff).with(1, at >> 8),
  ]).flat();
  const isSecondEncoding = (variant: Uint8Array): boolean => {
    try {
      return !equalBytes(encodePart(decodePart(variant)), variant);
    } catch (error) {
      if (error instanceof CodedError) return false;
      throw error;
    }
  };
  expect(variants.filter(isSecondEncoding)).toEqual([]);
});
