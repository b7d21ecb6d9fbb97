// Reads coins, markers and balances through caches, and computes how a commit changes them. The
// reads show the state before a staged change until `written` is called, whatever the database has.
// An output that is created and spent within one commit is never written.
//
// Bounds: CACHED_COINS, CACHED_MARKER_ROWS and CACHED_BALANCES, 15.4 MiB together.

import { toHex } from "@timecoin/protocol/codec/hex";
import { isMarkerRow, outPointKey } from "@timecoin/protocol/codec/out-point";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { CachedRows, type ReadPayload } from "./cached-rows.ts";
import { ChangedCoins, ChangedRows } from "./changed-outputs.ts";
import { BALANCE, type Balance, balanceIn, balanceKey, balanceRecord } from "./fixed-records.ts";
import type { MarkerFilter } from "./marker-filter.ts";
import type { OutputChange, SplitChange } from "./pending-change.ts";
import { RecordCache } from "./record-cache.ts";
import { RecordList } from "./record-list.ts";
import { corrupt, keyName } from "./records.ts";
import type { Batch } from "./writes.ts";

/** Several times the inputs of a full mempool. Change is often spent while it is still here. */
const CACHED_COINS = 131_072;
/** The rows of as many named markers as a block may delete. */
const CACHED_MARKER_ROWS = 32_768;
const CACHED_BALANCES = 16_384;

const NO_BALANCE: Balance = { balance: 0n, count: 0 };

/** The records of a change. */
export interface StagedChange {
  readonly coins: ChangedCoins;
  readonly markers: ChangedRows;
  readonly balances: RecordList;
}

export class UnspentOutputs {
  readonly #read: ReadPayload;
  readonly #coins: CachedRows;
  readonly #markers: CachedRows;
  readonly #balances = new RecordCache(BALANCE, CACHED_BALANCES);
  /** Those that the change in progress replaces. */
  #balancesBefore: RecordList | undefined;
  /** The same by address, built at the first read that needs it. */
  #beforeByAddress: ReadonlyMap<string, Balance> | undefined;

  constructor(read: ReadPayload, filter: MarkerFilter) {
    this.#read = read;
    this.#coins = new CachedRows(read, CACHED_COINS);
    this.#markers = new CachedRows(read, CACHED_MARKER_ROWS, filter);
  }

  utxo(outPoint: OutPoint): Utxo | undefined {
    return (isMarkerRow(outPoint) ? this.#markers : this.#coins).row(outPoint);
  }

  balanceOf(address: Uint8Array): Balance {
    const record = balanceKey(address);
    if (!this.#balances.load()) {
      const before = this.#balanceBefore(address);
      const payload = before === undefined ? this.#read(record.key) : undefined;
      if (payload === undefined) balanceRecord(address, before ?? NO_BALANCE);
      else record.payload.set(payload);
      this.#balances.save();
    }
    return balanceIn(record);
  }

  /**
   * Adds the change of the rows, the index by address and the balances to a batch.
   * @throws CodedError STORE_CORRUPT if a spent output is missing, or a balance cannot be right.
   */
  stage(batch: Batch, change: SplitChange): StagedChange {
    const [coins, markers] = [new ChangedCoins(change.coins), new ChangedRows(change.markers)];
    this.#coins.stage(change.coins, coins);
    this.#markers.stage(change.markers, markers);
    batch.changeOutputs(coins, markers);
    const balancesBefore = new RecordList(BALANCE, coins.addressCount);
    const balances = new RecordList(BALANCE, coins.addressCount);
    coins.forEachAddress((address, gain) => {
      const before = this.balanceOf(address);
      balancesBefore.push();
      const after = { balance: before.balance + gain.balance, count: before.count + gain.count };
      if (after.count < 0 || after.balance < 0n)
        throw corrupt(`the balance ${keyName(BALANCE.key)} is wrong`);
      // An address without outputs has no record.
      const isEmpty = after.count === 0;
      batch.change(balanceRecord(address, isEmpty ? NO_BALANCE : after), isEmpty);
      balances.push();
    });
    this.#balancesBefore = balancesBefore;
    return { coins, markers, balances };
  }

  /** The batch is written, and reads see it from now on. */
  written({ coins, markers, balances }: StagedChange): void {
    this.#balancesBefore = this.#beforeByAddress = undefined;
    this.#coins.written(coins);
    this.#markers.written(markers);
    for (let index = 0; index < balances.length; index++) {
      balances.at(index);
      this.#balances.save();
    }
  }

  /** Undefined unless the change that is being written has the address. Its key is in BALANCE afterwards. */
  #balanceBefore(address: Uint8Array): Balance | undefined {
    const balances = this.#balancesBefore;
    if (balances === undefined) return undefined;
    this.#beforeByAddress ??= new Map(
      Array.from({ length: balances.length }, (_, index) => {
        const record = balances.at(index);
        return [toHex(record.key), balanceIn(record)];
      }),
    );
    return this.#beforeByAddress.get(toHex(balanceKey(address).key));
  }
}

/** What several blocks change together. */
export function netChange(blocks: readonly OutputChange[]): OutputChange {
  const [only] = blocks;
  if (only !== undefined && blocks.length === 1) return only;
  const created = new Map<string, Utxo>();
  const spent: Utxo[] = [];
  for (const block of blocks) {
    for (const utxo of block.spent) {
      if (!created.delete(outPointKey(utxo.outPoint))) spent.push(utxo);
    }
    for (const utxo of block.created) created.set(outPointKey(utxo.outPoint), utxo);
  }
  return { created: [...created.values()], spent };
}
