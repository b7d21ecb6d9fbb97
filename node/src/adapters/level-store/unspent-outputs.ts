// Reads unspent outputs and balances through a cache, and computes how a commit changes them. The
// reads show the state before a staged change until `written` is called, whatever the database has.
// An output that is created and spent within one commit is never written.
//
// Bounds: CACHED_OUTPUTS and CACHED_BALANCES, 12.5 MiB together.

import { toHex } from "@timecoin/protocol/codec/hex";
import { outPointKey } from "@timecoin/protocol/codec/out-point";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { ChangedOutputs } from "./changed-outputs.ts";
import {
  BALANCE,
  type Balance,
  balanceIn,
  balanceKey,
  balanceRecord,
  OUTPUT,
  outputAt,
  outputKey,
  outputRecord,
} from "./fixed-records.ts";
import type { OutputChange, PendingChange } from "./pending-change.ts";
import { RecordCache } from "./record-cache.ts";
import { RecordList } from "./record-list.ts";
import { corrupt, keyName } from "./records.ts";
import type { Batch } from "./writes.ts";

/** Several times the inputs of a full mempool. Change is often spent while it is still here. */
const CACHED_OUTPUTS = 131_072;
const CACHED_BALANCES = 16_384;

const NO_BALANCE: Balance = { balance: 0n, count: 0 };

/** The records of a change. */
export interface StagedChange {
  readonly outputs: ChangedOutputs;
  readonly balances: RecordList;
}

/** The payload under `key`, or undefined. @throws CodedError STORE_CORRUPT if it is damaged. */
type ReadPayload = (key: Uint8Array) => Uint8Array | undefined;

export class UnspentOutputs {
  readonly #read: ReadPayload;
  readonly #outputs = new RecordCache(OUTPUT, CACHED_OUTPUTS);
  readonly #balances = new RecordCache(BALANCE, CACHED_BALANCES);
  /** The change that is being written. */
  #pending: PendingChange | undefined;
  #balancesBefore: RecordList | undefined;
  /** The same by address, built at the first read that needs it. */
  #beforeByAddress: ReadonlyMap<string, Balance> | undefined;

  constructor(read: ReadPayload) {
    this.#read = read;
  }

  utxo(outPoint: OutPoint): Utxo | undefined {
    return this.#loadOutput(outPoint) ? outputAt(outPoint) : undefined;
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
   * Adds the change of the outputs, their index by address and the balances to a batch.
   * @throws CodedError STORE_CORRUPT if a spent output is missing, or a balance cannot be right.
   */
  stage(batch: Batch, change: PendingChange): StagedChange {
    const outputs = new ChangedOutputs(change);
    change.spent.forEach(({ outPoint }, index) => {
      outputs.at(index);
      if (!this.#outputs.load() && !this.#loadOutput(outPoint))
        throw corrupt(`the spent output ${keyName(OUTPUT.key)} is missing`);
    });
    batch.changeOutputs(outputs);
    const balancesBefore = new RecordList(BALANCE, outputs.addressCount);
    const balances = new RecordList(BALANCE, outputs.addressCount);
    outputs.forEachAddress((address, gain) => {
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
    this.#pending = change;
    this.#balancesBefore = balancesBefore;
    return { outputs, balances };
  }

  /** The batch is written, and reads see it from now on. */
  written({ outputs, balances }: StagedChange): void {
    this.#pending = this.#balancesBefore = this.#beforeByAddress = undefined;
    for (let index = 0; index < outputs.length; index++) {
      outputs.at(index);
      if (outputs.isSpent(index)) this.#outputs.delete();
      else this.#outputs.save();
    }
    for (let index = 0; index < balances.length; index++) {
      balances.at(index);
      this.#balances.save();
    }
  }

  /** Fills OUTPUT. False if there is no such output. */
  #loadOutput(outPoint: OutPoint): boolean {
    const record = outputKey(outPoint);
    if (this.#outputs.load()) return true;
    const before = this.#pending?.before(outPoint);
    if (before === "absent") return false;
    const payload = before === undefined ? this.#read(record.key) : outputRecord(before).payload;
    if (payload === undefined) return false;
    record.payload.set(payload);
    this.#outputs.save();
    return true;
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
