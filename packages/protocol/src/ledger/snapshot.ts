// Builds and verifies snapshots (docs/adr/0025). A header's state root covers the LtHash of the unspent outputs, the
// fee pot, the supply and the validators. LtHash is a sum, so a manifest that lists each chunk's sum can be verified
// against the header alone, and each chunk against its sum, whoever sent it. A manifest that shifts sums between chunks
// passes the first check, but no chunk can pass the second.

import { compareBytes, equalBytes } from "../codec/bytes.ts";
import { encodeFrame } from "../codec/frames.ts";
import { toHex } from "../codec/hex.ts";
import { blockHashOf } from "../crypto/ids.ts";
import { LtHash } from "../crypto/lthash.ts";
import type { BlockHeader, OutPoint } from "../types/chain.ts";
import { fail, ok, type Result } from "../types/errors.ts";
import type { ChainHead, Utxo } from "../types/ledger.ts";
import { MAX_CHUNK_OUTPUTS, MAX_FRAME_BYTES, MAX_SNAPSHOT_CHUNKS } from "../types/limits.ts";
import type { SnapshotChunk, SnapshotManifest } from "../types/snapshot.ts";
import { stateRootOf, utxoElement } from "./state-root.ts";

const compareOutPoints = (a: OutPoint, b: OutPoint): number =>
  compareBytes(a.txid, b.txid) || a.index - b.index;

export type SnapshotFault = "SNAPSHOT_TOO_LARGE" | "STORE_CORRUPT";

/** Splits outputs, added in order, into chunks and sums each chunk (ports.ts, SnapshotSums). */
export class ManifestSums {
  readonly #head: ChainHead;
  readonly #maxChunks: number;
  readonly #chunks: SnapshotChunk[] = [];
  readonly #all = LtHash.empty();
  #first: OutPoint | undefined;
  #sum = LtHash.empty();
  #count = 0;

  constructor(head: ChainHead, maxChunks = MAX_SNAPSHOT_CHUNKS) {
    this.#head = head;
    this.#maxChunks = maxChunks;
  }

  add(utxo: Utxo): void {
    this.#first ??= utxo.outPoint;
    this.#sum.add(utxoElement(utxo));
    this.#count++;
    if (this.#count === MAX_CHUNK_OUTPUTS) this.#endChunk();
  }

  /** Fails with STORE_CORRUPT if the added outputs do not match the head. */
  manifest(): Result<SnapshotManifest, SnapshotFault> {
    this.#endChunk();
    const { height, blockHash, feePot, supply, validatorState, utxoAccumulator } = this.#head;
    if (this.#chunks.length > this.#maxChunks) {
      const most = this.#maxChunks * MAX_CHUNK_OUTPUTS;
      return fail(
        "SNAPSHOT_TOO_LARGE",
        `block ${height} leaves more than ${most} unspent outputs: no snapshot holds so many`,
      );
    }
    const manifest = { height, blockHash, feePot, supply, validatorState, chunks: this.#chunks };
    if (encodeFrame({ type: "snapshot", requestId: 0, manifest }).length > MAX_FRAME_BYTES)
      return fail(
        "SNAPSHOT_TOO_LARGE",
        `the manifest of block ${height} does not fit into a frame`,
      );
    return equalBytes(this.#all.toBytes(), utxoAccumulator)
      ? ok(manifest)
      : fail("STORE_CORRUPT", `the unspent outputs on disk are not those of block ${height}`);
  }

  #endChunk(): void {
    if (this.#first === undefined) return;
    const accumulator = this.#sum.toBytes();
    this.#chunks.push({ first: this.#first, accumulator });
    this.#all.addSet(accumulator);
    this.#first = undefined;
    this.#sum = LtHash.empty();
    this.#count = 0;
  }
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
  const { chunks, ...state } = manifest;
  if (state.height !== header.height || !equalBytes(state.blockHash, blockHash))
    return fail("SNAPSHOT_FALSE", `it is of another block than ${toHex(blockHash)}`);
  const sum = LtHash.empty();
  for (const [i, { first, accumulator }] of chunks.entries()) {
    const before = chunks[i - 1];
    if (before !== undefined && compareOutPoints(before.first, first) >= 0)
      return fail("SNAPSHOT_FALSE", `chunk ${i} does not follow the one before it`);
    sum.addSet(accumulator);
  }
  const { stateRoot, timestampMs } = header;
  if (!equalBytes(stateRootOf(sum, state, state.validatorState), stateRoot))
    return fail("SNAPSHOT_FALSE", "it is not the state that the block's header names");
  return ok({ ...state, timestampMs, stateRoot, utxoAccumulator: sum.toBytes() });
}

/** Why these outputs are not chunk `index`; undefined if they are. */
export function refuseChunk(
  { chunks }: Pick<SnapshotManifest, "chunks">,
  index: number,
  utxos: readonly Utxo[],
): string | undefined {
  const chunk = chunks[index];
  if (chunk === undefined) return `there is no chunk ${index}`;
  const sum = LtHash.empty();
  const end = chunks[index + 1]?.first;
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
