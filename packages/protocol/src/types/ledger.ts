// The ledger's state: unspent outputs, the chain head, and one block's changes. The ledger computes them, and the store
// writes them.

import type { CertifiedBlock, Height, OutPoint, Satoshi, UnixMs } from "./chain.ts";
import type { ValidatorState } from "./validator-state.ts";

export interface Utxo {
  readonly outPoint: OutPoint;
  readonly value: Satoshi;
  /** 20 bytes. */
  readonly address: Uint8Array;
  /** The block that made it; 0 for genesis allocations. */
  readonly height: Height;
}

/** The last block and the state after it, which its stateRoot covers. */
export interface ChainHead {
  readonly height: Height;
  /** 32 bytes; the genesis hash at height 0. */
  readonly blockHash: Uint8Array;
  readonly timestampMs: UnixMs;
  readonly stateRoot: Uint8Array;
  /** 2,048 bytes: the LtHash accumulator of the UTXO set. */
  readonly utxoAccumulator: Uint8Array;
  /** Fees taken and not yet paid out. */
  readonly feePot: Satoshi;
  /** Sum of all unspent outputs. */
  readonly supply: Satoshi;
  readonly validatorState: ValidatorState;
}

/** A block as it is stored, with its index keys. */
export interface StoredBlock {
  readonly certified: CertifiedBlock;
  readonly blockHash: Uint8Array;
  /** txid of each transaction, in block order. */
  readonly txids: readonly Uint8Array[];
}

/** All changes of one block: written in one atomic, synced batch, or not at all. */
export interface BlockCommit extends StoredBlock {
  /**
   * The net change, in block order: an output made and spent within the block is in neither list. Both lists also have
   * the rows of markers (isMarkerRow). A row that changes is in both, so apply `spent` first.
   */
  readonly created: readonly Utxo[];
  readonly spent: readonly Utxo[];
  readonly head: ChainHead;
}

export interface TxLocation {
  readonly height: Height;
  readonly index: number;
}
