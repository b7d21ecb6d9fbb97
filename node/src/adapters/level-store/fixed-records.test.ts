import { describe, expect, it } from "vitest";
import {
  balanceIn,
  balanceRecord,
  type FixedRecord,
  listedRecord,
  locationRecord,
  outputAt,
  outputRecord,
} from "./fixed-records.ts";
import { BalanceRecord, KEYS, LocationRecord, seal, UtxoRecord } from "./records.ts";

const bytesFrom = (first: number, length: number): Uint8Array =>
  Uint8Array.from({ length }, (_, i) => first + 7 * i);

function expectRecord(record: FixedRecord, key: Uint8Array, payload: Uint8Array): void {
  expect([...record.key]).toEqual([...key]);
  expect([...record.sealed()]).toEqual([...seal(key, payload)]);
}

describe.each([
  [0n, 0, 0],
  [0x0102_0304_0506_0708n, 0x01_8203_0405, 0x0102_0304],
  [2n ** 64n - 1n, Number.MAX_SAFE_INTEGER, 2 ** 32 - 1],
])("with the value %s, the height %s and the index %s", (value, height, index) => {
  const [txid, address] = [bytesFrom(200, 32), bytesFrom(100, 20)];
  const utxo = { outPoint: { txid, index }, value, address, height };

  it("an output has the bytes that the format defines, in both tables", () => {
    const payload = UtxoRecord.serialize(utxo);
    expectRecord(outputRecord(utxo), KEYS.utxo(utxo.outPoint), payload);
    expectRecord(listedRecord(), KEYS.ofAddress(utxo), payload);
    expect(outputAt(utxo.outPoint)).toEqual(utxo);
  });

  it("a balance and a transaction's location have them too", () => {
    const balance = { balance: value, count: height };
    expectRecord(
      balanceRecord(address, balance),
      KEYS.balance(address),
      BalanceRecord.serialize(balance),
    );
    expect(balanceIn(balanceRecord(address, balance))).toEqual(balance);
    expectRecord(
      locationRecord(txid, height, index),
      KEYS.tx(txid),
      LocationRecord.serialize({ height, index }),
    );
  });
});
