// Reads unspent outputs and balances through a cache, and computes how a commit changes them. The
// reads show the state before a staged change until `written` is called, whatever the database has.
// An output that is created and spent within one commit is never written.
//
// Bounds: CACHED_OUTPUTS and CACHED_BALANCES, 12.5 MiB together.

import { outPointKey } from "@timecoin/protocol/codec/out-point";
import type { OutPoint, Satoshi } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import {
  BALANCE,
  type Balance,
  balanceIn,
  balanceKey,
  balanceRecord,
  OUTPUT,
  outputIn,
  outputKey,
  outputRecord,
} from "./fixed-records.ts";
import type { OutputChange, PendingChange } from "./pending-change.ts";
import { RecordCache } from "./record-cache.ts";
import { corrupt, keyName } from "./records.ts";
import type { Batch } from "./writes.ts";

/** Several times the inputs of a full mempool. Change is often spent while it is still here. */
const CACHED_OUTPUTS = 131_072;
const CACHED_BALANCES = 16_384;

const NO_BALANCE: Balance = { balance: 0n, count: 0 };

interface AddressBalance {
  readonly address: Uint8Array;
  readonly before: Balance;
  balance: Satoshi;
  count: number;
}

/** A change, with the new balance of each address in it. */
export interface StagedChange extends OutputChange {
  readonly balances: readonly AddressBalance[];
}

/** The payload under `key`, or undefined. @throws CodedError STORE_CORRUPT if it is damaged. */
type ReadPayload = (key: Uint8Array) => Uint8Array | undefined;

/** An address as a map key: its 20 bytes as 10 UTF-16 code units. */
function nameOf(address: Uint8Array): string {
  const pair = (at: number): number => (address[at] ?? 0) | ((address[at + 1] ?? 0) << 8);
  return String.fromCharCode(
    pair(0),
    pair(2),
    pair(4),
    pair(6),
    pair(8),
    pair(10),
    pair(12),
    pair(14),
    pair(16),
    pair(18),
  );
}

export class UnspentOutputs {
  readonly #read: ReadPayload;
  readonly #outputs = new RecordCache(OUTPUT, CACHED_OUTPUTS);
  readonly #balances = new RecordCache(BALANCE, CACHED_BALANCES);
  /** The change that is being written. */
  #pending: PendingChange | undefined;
  #pendingBalances: ReadonlyMap<string, AddressBalance> | undefined;

  constructor(read: ReadPayload) {
    this.#read = read;
  }

  utxo(outPoint: OutPoint): Utxo | undefined {
    return this.#loadOutput(outPoint) ? outputIn(OUTPUT, outPoint) : undefined;
  }

  balanceOf(address: Uint8Array): Balance {
    const record = balanceKey(address);
    if (!this.#balances.load()) {
      const before = this.#pendingBalances?.get(nameOf(address))?.before;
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
    const { created, spent } = change;
    const balances = new Map<string, AddressBalance>();
    for (const utxo of spent) {
      if (!this.#loadOutput(utxo.outPoint))
        throw corrupt(`the spent output ${keyName(OUTPUT.key)} is missing`);
      const sum = this.#sumOf(balances, utxo.address);
      sum.balance -= utxo.value;
      sum.count--;
    }
    for (const utxo of created) {
      const sum = this.#sumOf(balances, utxo.address);
      sum.balance += utxo.value;
      sum.count++;
    }
    const sums = [...balances.values()];
    const wrong = sums.find(({ balance, count }) => count < 0 || balance < 0n);
    if (wrong !== undefined)
      throw corrupt(`the balance ${keyName(balanceKey(wrong.address).key)} is wrong`);
    batch.deleteOutputs(spent);
    batch.putOutputs(created);
    batch.setBalances(sums);
    this.#pending = change;
    this.#pendingBalances = balances;
    return { created, spent, balances: sums };
  }

  /** The batch is written, and reads see it from now on. */
  written({ created, spent, balances }: StagedChange): void {
    this.#pending = this.#pendingBalances = undefined;
    for (const { outPoint } of spent) {
      outputKey(outPoint);
      this.#outputs.delete();
    }
    for (const utxo of created) {
      outputRecord(utxo);
      this.#outputs.save();
    }
    for (const sum of balances) {
      balanceRecord(sum.address, sum.count === 0 ? NO_BALANCE : sum);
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

  #sumOf(balances: Map<string, AddressBalance>, address: Uint8Array): AddressBalance {
    const name = nameOf(address);
    let sum = balances.get(name);
    if (sum === undefined) {
      const before = this.balanceOf(address);
      sum = { address, before, balance: before.balance, count: before.count };
      balances.set(name, sum);
    }
    return sum;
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
