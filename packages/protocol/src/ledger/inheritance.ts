// How a chain inherits the coins of another chain (docs/reference/protocol.md#inherited-state). Before block 1 they are
// one output, the remainder, at an address that has no key. Each transaction of the first blocks spends the remainder
// without a signature or a fee, and pays some owners and a new remainder. The genesis names the txRoot of each of those
// blocks, so no other transaction is exempt. Afterwards the coins are ordinary outputs of ordinary blocks. Further
// such blocks carry the markers of named payments (inherited-markers.ts).

import { equalBytes, isZero } from "../codec/bytes.ts";
import { txidOf, witnessIdOf } from "../crypto/ids.ts";
import { merkleRoot, rootOfPath } from "../crypto/merkle.ts";
import type { Height, OutPoint, Satoshi, Transaction, TxOutput, UnixMs } from "../types/chain.ts";
import { fail, invariant, ok, type Result } from "../types/errors.ts";
import type { Utxo } from "../types/ledger.ts";
import {
  COIN_CHUNK_TXS,
  MAX_TX_LIFETIME_MS,
  MAX_TX_OUTPUTS,
  NAMED_MARKER_MS,
} from "../types/limits.ts";
import type { BlockState } from "./block-state.ts";
import { countStateBlocks, decodeMarkers, pathIn, pathTransactionOf } from "./inherited-markers.ts";
import { type LedgerParams, type StateBlocks, TX_VERSION } from "./params.ts";
import { findSpent, type IdentifiedTx } from "./validate-transaction.ts";

const NOBODY = new Uint8Array(20);
/** An inherited marker does not state its end, so it lasts as long as any can. */
const INHERITED_MARKER_MS = MAX_TX_LIFETIME_MS + NAMED_MARKER_MS;

export interface StateSource {
  /** 32 bytes: the block of the other chain after which the state was taken. */
  readonly blockHash: Uint8Array;
  readonly supply: Satoshi;
}

/**
 * One output, or none if nothing is inherited. Its txid cannot be the genesis hash, which covers the transaction that
 * spends it.
 */
export const firstRemainderOf = ({ blockHash, supply }: StateSource): Utxo[] =>
  supply === 0n
    ? []
    : [{ outPoint: { txid: blockHash, index: 0 }, value: supply, address: NOBODY, height: 0 }];

/** The txRoot of a block with these transactions. */
export const chunkHashOf = (chunk: readonly Transaction[]): Uint8Array =>
  merkleRoot(chunk.map(witnessIdOf));

const sumOf = (coins: readonly TxOutput[]): Satoshi =>
  coins.reduce((sum, { value }) => sum + value, 0n);

/** Whether these are exactly the transactions that the genesis fixes for this block. */
export function isChunkOf(
  state: StateBlocks,
  height: Height,
  chunk: readonly Transaction[],
): boolean {
  const { chunks, markerRoot } = state;
  const listed = chunks[height - 1];
  if (listed !== undefined) return equalBytes(chunkHashOf(chunk), listed);
  const at = { index: height - 1 - chunks.length, size: countStateBlocks(state) - chunks.length };
  const last = chunk.at(-1);
  if (markerRoot === undefined || last === undefined || at.index >= at.size) return false;
  const path = pathIn(last);
  // The root does not cover the last transaction, so that may hold nothing but the path.
  if (!equalBytes(witnessIdOf(last), witnessIdOf(pathTransactionOf(path)))) return false;
  const root = rootOfPath(chunkHashOf(chunk.slice(0, -1)), path, at);
  return root !== undefined && equalBytes(root, markerRoot);
}

/** Applies a chunk that the genesis names. Whatever it names, a chunk can only split a coin or add markers. */
export function applyChunk(
  chunk: readonly IdentifiedTx[],
  {
    state,
    height,
    timeMs,
  }: { readonly state: BlockState; readonly height: Height; readonly timeMs: UnixMs },
  { inherited }: LedgerParams,
): Result<undefined, "BLOCK_TRANSACTION"> {
  if (height <= (inherited?.chunks.length ?? 0)) {
    for (const [i, identified] of chunk.entries())
      if (!splitCoin(identified, state))
        return fail("BLOCK_TRANSACTION", `transaction ${i} does not split the inherited coins`);
    return ok(undefined);
  }
  for (const [i, { tx }] of chunk.slice(0, -1).entries())
    if (!addMarkers(tx, state, timeMs + INHERITED_MARKER_MS))
      return fail("BLOCK_TRANSACTION", `transaction ${i} has malformed or repeated markers`);
  return ok(undefined);
}

function splitCoin(identified: IdentifiedTx, state: BlockState): boolean {
  const { inputs, outputs, payload, terms } = identified.tx.body;
  const spent = findSpent(identified.tx, state);
  const isSplit = inputs.length === 1 && payload.length === 0 && terms === undefined;
  if (!isSplit || !spent.ok || sumOf(spent.value) !== sumOf(outputs)) return false;
  state.apply({ ...identified, fee: 0n }, spent.value);
  return true;
}

function addMarkers(tx: Transaction, state: BlockState, endMs: UnixMs): boolean {
  const markers = decodeMarkers(tx);
  if (markers === undefined) return false;
  for (const { at, named } of markers) {
    // The key of zeros ends a list of markers.
    if (isZero(at.txid) || state.utxo(at) !== undefined) return false;
    state.markers.add(at, { height: 0, position: 0, named }, endMs);
  }
  return true;
}

/** Turns coins into chunks, and holds one chunk at a time. The same coins in the same order give the same chunks. */
export class ChunkMaker {
  #remainder: OutPoint;
  #unpaid: Satoshi;
  readonly #outputs: TxOutput[] = [];
  readonly #chunk: Transaction[] = [];

  constructor({ blockHash, supply }: StateSource) {
    this.#remainder = { txid: blockHash, index: 0 };
    this.#unpaid = supply;
  }

  /** Every coin has been added, and the last chunk has been returned. */
  get isFinished(): boolean {
    return this.#unpaid === 0n;
  }

  /** Returns the chunk that this coin completes. The coin that exhausts the supply completes the last one. */
  add({ value, address }: TxOutput): readonly Transaction[] | undefined {
    invariant(
      value > 0n && value <= this.#unpaid,
      "the coins have values, which sum to the supply",
    );
    this.#unpaid -= value;
    this.#outputs.push({ value, address });
    if (this.isFinished || this.#outputs.length === MAX_TX_OUTPUTS - 1) this.#endTransaction();
    if (!this.isFinished && this.#chunk.length < COIN_CHUNK_TXS) return undefined;
    return this.#chunk.splice(0);
  }

  #endTransaction(): void {
    const outputs = this.#outputs.splice(0);
    if (!this.isFinished) outputs.push({ value: this.#unpaid, address: NOBODY });
    const inputs = [this.#remainder];
    const body = { version: TX_VERSION, inputs, outputs, payload: new Uint8Array(0) };
    this.#chunk.push({ body, witnesses: [] });
    this.#remainder = { txid: txidOf(body), index: outputs.length - 1 };
  }
}
