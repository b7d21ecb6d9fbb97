// Builds and verifies snapshots (docs/design/storage.md#snapshots). A header's state root covers the LtHash of the
// unspent outputs, the fee pot, the supply and the validators. LtHash is a sum, so a manifest that lists each chunk's
// sum can be verified against the header alone, and each chunk against its sum, whoever sent it. A manifest that shifts
// sums between chunks passes the first check, but no chunk can pass the second.
//
// A list that would not fit into a frame ends in one sum for the rest. The next part splits that sum, and is verified
// against it in the same way.

import { compareBytes, equalBytes } from "../codec/bytes.ts";
import { encodeFrame } from "../codec/frames.ts";
import { toHex } from "../codec/hex.ts";
import { decodePart, encodePart } from "../codec/snapshot-frames.ts";
import { sha256 } from "../crypto/hash.ts";
import { blockHashOf } from "../crypto/ids.ts";
import { LtHash } from "../crypto/lthash.ts";
import type { BlockHeader, OutPoint } from "../types/chain.ts";
import { CodedError, fail, ok, type Result } from "../types/errors.ts";
import type { ChainHead, Utxo } from "../types/ledger.ts";
import {
  MAX_CHUNK_OUTPUTS,
  MAX_FRAME_BYTES,
  MAX_PART_CHUNKS,
  MAX_SNAPSHOT_CHUNKS,
} from "../types/limits.ts";
import {
  type ChunkList,
  type ChunkRange,
  chunkCountOf,
  type Snapshot,
  type SnapshotChunk,
  type SnapshotManifest,
  type SnapshotRest,
} from "../types/snapshot.ts";
import { stateRootOf, utxoElement } from "./state-root.ts";

const compareOutPoints = (a: OutPoint, b: OutPoint): number =>
  compareBytes(a.txid, b.txid) || a.index - b.index;

export type SnapshotFault = "SNAPSHOT_TOO_LARGE" | "STORE_CORRUPT";

/** How outputs are split. Nodes offer the same manifest only if they use the same figures. */
export interface SnapshotLimits {
  readonly chunkOutputs: number;
  readonly manifestChunks: number;
  readonly partChunks: number;
}

const LIMITS: SnapshotLimits = {
  chunkOutputs: MAX_CHUNK_OUTPUTS,
  manifestChunks: MAX_SNAPSHOT_CHUNKS,
  partChunks: MAX_PART_CHUNKS,
};

/** Splits outputs, added in order, into chunks and sums each chunk (ports.ts, SnapshotSums). */
export class ManifestSums {
  readonly #head: ChainHead;
  readonly #limits: SnapshotLimits;
  readonly #chunks: SnapshotChunk[] = [];
  #first: OutPoint | undefined;
  #sum = LtHash.empty();
  #count = 0;

  constructor(head: ChainHead, limits: SnapshotLimits = LIMITS) {
    this.#head = head;
    this.#limits = limits;
  }

  add(utxo: Utxo): void {
    this.#first ??= utxo.outPoint;
    this.#sum.add(utxoElement(utxo));
    this.#count++;
    if (this.#count === this.#limits.chunkOutputs) this.#endChunk();
  }

  /**
   * Fails with STORE_CORRUPT if the added outputs do not match the head, and with SNAPSHOT_TOO_LARGE if the
   * validators' state alone fills a frame.
   */
  finish(): Result<Snapshot, SnapshotFault> {
    this.#endChunk();
    const { height, blockHash, feePot, supply, validatorState, utxoAccumulator } = this.#head;
    const [chunks, { chunkOutputs }] = [this.#chunks, this.#limits];
    if (!equalBytes(sumOf({ chunks }).toBytes(), utxoAccumulator))
      return fail("STORE_CORRUPT", `the unspent outputs on disk are not those of block ${height}`);
    const state = { height, blockHash, feePot, supply, validatorState };
    if (chunks.length <= this.#limits.manifestChunks && fitsFrame({ ...state, chunks }))
      return ok({ manifest: { ...state, chunks }, pieces: rangesOf({ chunks }), chunkOutputs });
    // The manifest then lists no chunk itself, which leaves the frame to the validators' state.
    const { rest, pieces } = inParts(chunks, this.#limits.partChunks);
    const manifest = { ...state, chunks: [], rest };
    return fitsFrame(manifest)
      ? ok({ manifest, pieces, chunkOutputs })
      : fail(
          "SNAPSHOT_TOO_LARGE",
          `the validators' state of block ${height} does not fit into a frame`,
        );
  }

  #endChunk(): void {
    if (this.#first === undefined) return;
    this.#chunks.push({ first: this.#first, accumulator: this.#sum.toBytes() });
    this.#first = undefined;
    this.#sum = LtHash.empty();
    this.#count = 0;
  }
}

const fitsFrame = (manifest: SnapshotManifest): boolean =>
  encodeFrame({ type: "snapshot", requestId: 0, manifest }).length <= MAX_FRAME_BYTES;

/** The chunks of a list, and then its rest. */
const entriesOf = ({ chunks, rest }: ChunkList): readonly SnapshotChunk[] =>
  rest === undefined ? chunks : [...chunks, rest];

/** Where the outputs after chunk `index` begin. */
const endOf = ({ chunks, rest }: ChunkList, index: number): OutPoint | undefined =>
  (chunks[index + 1] ?? rest)?.first;

const rangesOf = (list: ChunkList): ChunkRange[] =>
  list.chunks.map(({ first }, index) => ({ first, end: endOf(list, index) }));

function sumOf(list: ChunkList): LtHash {
  const sum = LtHash.empty();
  for (const { accumulator } of entriesOf(list)) sum.addSet(accumulator);
  return sum;
}

function isAscending(list: ChunkList): boolean {
  return list.chunks.every(({ first }, index) => {
    const end = endOf(list, index);
    return end === undefined || compareOutPoints(first, end) < 0;
  });
}

/** Builds the last part first, because each part holds the hash of the next. */
function inParts(
  all: readonly SnapshotChunk[],
  partChunks: number,
): Pick<ChunkList, "rest"> & Pick<Snapshot, "pieces"> {
  const groups: Snapshot["pieces"][] = [];
  let rest: SnapshotRest | undefined;
  for (const [at, { first }] of [...all.entries()].reverse()) {
    if (at % partChunks !== 0) continue;
    const part = { chunks: all.slice(at, at + partChunks), rest };
    const bytes = encodePart(part);
    groups.push([bytes, ...rangesOf(part)]);
    const accumulator = sumOf(part).toBytes();
    rest = { first, accumulator, count: chunkCountOf(part), partHash: sha256(bytes) };
  }
  return { rest, pieces: groups.reverse().flat() };
}

/**
 * The chain head that the manifest describes, if it matches the state root of `header`. The caller must trust the
 * header.
 */
export function headOfSnapshot(
  manifest: SnapshotManifest,
  header: BlockHeader,
): Result<ChainHead, "SNAPSHOT_FALSE"> {
  const blockHash = blockHashOf(header);
  const { chunks, rest, ...state } = manifest;
  if (state.height !== header.height || !equalBytes(state.blockHash, blockHash))
    return fail("SNAPSHOT_FALSE", `it is of another block than ${toHex(blockHash)}`);
  if (!isAscending({ chunks, rest }))
    return fail("SNAPSHOT_FALSE", "its chunks are not in the order of outpoints");
  const sum = sumOf({ chunks, rest });
  const { stateRoot, timestampMs } = header;
  if (!equalBytes(stateRootOf(sum, state, state.validatorState), stateRoot))
    return fail("SNAPSHOT_FALSE", "it is not the state that the block's header names");
  return ok({ ...state, timestampMs, stateRoot, utxoAccumulator: sum.toBytes() });
}

/** The part that `bytes` encode, if it is the one that `rest` stands for. */
export function partOfSnapshot(
  rest: SnapshotRest,
  bytes: Uint8Array,
): Result<ChunkList, "SNAPSHOT_FALSE"> {
  if (!equalBytes(sha256(bytes), rest.partHash))
    return fail("SNAPSHOT_FALSE", "it does not have the hash that the manifest leads to");
  let part: ChunkList;
  try {
    part = decodePart(bytes);
  } catch (error) {
    if (error instanceof CodedError) return fail("SNAPSHOT_FALSE", error.message);
    throw error;
  }
  // Every part lists a chunk, so the count falls, and the parts end.
  const [start] = part.chunks;
  if (start === undefined || chunkCountOf(part) !== rest.count)
    return fail("SNAPSHOT_FALSE", `it does not continue with the ${rest.count} remaining chunks`);
  if (compareOutPoints(start.first, rest.first) !== 0 || !isAscending(part))
    return fail("SNAPSHOT_FALSE", "its chunks are not in the order of outpoints");
  return equalBytes(sumOf(part).toBytes(), rest.accumulator)
    ? ok(part)
    : fail("SNAPSHOT_FALSE", "its chunks are not those of its sum");
}

/** Why these outputs are not chunk `index` of the list; undefined if they are. */
export function refuseChunk(
  list: ChunkList,
  index: number,
  utxos: readonly Utxo[],
): string | undefined {
  const chunk = list.chunks[index];
  if (chunk === undefined) return `there is no chunk ${index}`;
  const sum = LtHash.empty();
  const end = endOf(list, index);
  let before: OutPoint | undefined;
  for (const utxo of utxos) {
    const { outPoint } = utxo;
    // A duplicate output, in this chunk or another, would count twice in the sum.
    const follows =
      before === undefined
        ? compareOutPoints(outPoint, chunk.first) === 0
        : compareOutPoints(outPoint, before) > 0;
    if (!follows || (end !== undefined && compareOutPoints(outPoint, end) >= 0))
      return "its outputs are not in the order of outpoints";
    sum.add(utxoElement(utxo));
    before = outPoint;
  }
  return equalBytes(sum.toBytes(), chunk.accumulator)
    ? undefined
    : "its outputs are not those of its sum";
}
