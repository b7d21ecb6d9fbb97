// The cache, on a map that stands for the database and counts its reads.

import { toHex } from "@timecoin/protocol/codec/hex";
import { markerOutPointOf } from "@timecoin/protocol/crypto/payment-id";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MarkerFilter } from "./marker-filter.ts";
import { type OutputChange, splitChange } from "./pending-change.ts";
import type { LevelDatabase } from "./reads.ts";
import { BalanceRecord, KEYS, UtxoRecord, unseal } from "./records.ts";
import { UnspentOutputs } from "./unspent-outputs.ts";
import { Batch } from "./writes.ts";

/** Only a byte in the middle differs, so all outputs share one bucket, and all addresses too. */
const colliding = (length: number, i: number): Uint8Array => new Uint8Array(length).fill(i, 9, 10);

const coin = (i: number, owner = i): Utxo => ({
  outPoint: { txid: colliding(32, i), index: 0 },
  value: BigInt(100 + i),
  address: colliding(20, owner),
  height: i,
});

const markerRow = (i: number): Utxo => ({
  ...coin(i),
  outPoint: markerOutPointOf({ payer: colliding(20, 0), paymentId: colliding(16, i) }),
  value: 0n,
});

function world(...stored: Utxo[]) {
  const records = new Map<string, Uint8Array | undefined>();
  const reads: string[] = [];
  const read = (key: Uint8Array): Uint8Array | undefined => {
    reads.push(String.fromCharCode(key[0] ?? 0));
    return records.get(toHex(key));
  };
  /** Returns the function that reports the write. The database has it at once. */
  const stage = (outputs: UnspentOutputs, change: OutputChange): (() => void) => {
    const changed = new Map<string, Uint8Array | undefined>();
    const put = (key: Uint8Array, value: Uint8Array) =>
      changed.set(toHex(key), unseal(key, value).slice());
    const del = (key: Uint8Array) => changed.set(toHex(key), undefined);
    const batch = new Batch({
      batch: () => ({ _put: put, _del: del }),
    } as unknown as LevelDatabase);
    const staged = outputs.stage(batch, splitChange(change));
    for (const [key, payload] of changed) records.set(key, payload);
    return () => outputs.written(staged);
  };
  const filter = new MarkerFilter();
  filter.complete();
  stage(new UnspentOutputs(read, filter), { created: stored, spent: [] })();
  reads.length = 0;
  const outputs = new UnspentOutputs(read, filter);
  return { outputs, reads, records, stage: (change: OutputChange) => stage(outputs, change) };
}

/** Keys and payloads in hex. */
function recordsOf(utxos: readonly Utxo[]): Map<string, string> {
  const records = new Map<string, string>();
  for (const utxo of utxos) {
    for (const key of [KEYS.utxo(utxo.outPoint), KEYS.ofAddress(utxo)])
      records.set(toHex(key), toHex(UtxoRecord.serialize(utxo)));
    const owned = utxos.filter(({ address }) => toHex(address) === toHex(utxo.address));
    const balance = owned.reduce((sum, { value }) => sum + value, 0n);
    const payload = BalanceRecord.serialize({ balance, count: owned.length });
    records.set(toHex(KEYS.balance(utxo.address)), toHex(payload));
  }
  return records;
}

describe("UnspentOutputs", () => {
  it("reads an output and a balance once, and what a commit wrote never", () => {
    const [first, second, third] = [coin(1), coin(2, 1), coin(3, 1)];
    const { outputs, reads, stage } = world(first);
    expect([outputs.utxo(first.outPoint), outputs.utxo(first.outPoint)]).toEqual([first, first]);
    stage({ spent: [first], created: [second] })();
    expect(outputs.utxo(second.outPoint)).toEqual(second);
    stage({ spent: [second], created: [third] })();
    expect(outputs.balanceOf(first.address)).toEqual({ balance: third.value, count: 1 });
    expect(reads).toEqual(["u", "s"]);
  });

  it("shows a change only once it is written, also for what has left the cache or was read meanwhile", () => {
    const [spent, created] = [coin(1), coin(2)];
    const others = [3, 4, 5, 6, 7, 8, 9, 10].map((i) => coin(i));
    const { outputs, stage } = world(spent, ...others);
    const seen = (utxo: Utxo) => [
      outputs.utxo(utxo.outPoint),
      outputs.balanceOf(utxo.address).balance,
    ];
    const complete = stage({ spent: [spent], created: [created] });
    for (const utxo of others) expect(seen(utxo)).toEqual([utxo, utxo.value]);
    expect([...seen(created), ...seen(spent)]).toEqual([undefined, 0n, spent, spent.value]);
    complete();
    expect([...seen(spent), ...seen(created)]).toEqual([undefined, 0n, created, created.value]);
  });

  it("writes a marker's row without an index or a balance, and replaces it in one commit", () => {
    const { outputs, records, stage } = world(markerRow(1));
    const replaced = { ...markerRow(1), address: coin(2).address };
    const complete = stage({ spent: [markerRow(1)], created: [replaced] });
    expect(outputs.utxo(replaced.outPoint)).toEqual(markerRow(1));
    complete();
    expect(outputs.utxo(replaced.outPoint)).toEqual(replaced);
    const [key, payload] = [KEYS.utxo(replaced.outPoint), UtxoRecord.serialize(replaced)];
    expect([...records]).toEqual([[toHex(key), payload]]);
  });

  it("reads neither absent markers nor new ones, and sees them once they are written", () => {
    const { outputs, reads, stage } = world();
    const rows = Array.from({ length: 200 }, (_, i) => markerRow(i));
    const found = () => rows.flatMap(({ outPoint }) => outputs.utxo(outPoint) ?? []);
    expect(found()).toEqual([]);
    expect(() => stage({ spent: [markerRow(1)], created: [] })).toThrow(/is missing/);
    const complete = stage({ spent: [], created: rows });
    expect(found()).toEqual([]);
    complete();
    expect(found()).toEqual(rows);
    expect(reads).toEqual([]);
    stage({ spent: rows, created: [] })();
    expect(found()).toEqual([]);
  });

  it("forgets a spent output and its balance", () => {
    const { outputs, stage } = world(coin(1));
    stage({ spent: [coin(1)], created: [] })();
    expect(outputs.utxo(coin(1).outPoint)).toBeUndefined();
    expect(outputs.balanceOf(coin(1).address)).toEqual({ balance: 0n, count: 0 });
  });

  it("writes the records that the format defines, however addresses and ids resemble each other", async () => {
    const alike = (length: number) =>
      fc
        .tuple(fc.constantFrom(0, 3, 4, length - 1), fc.constantFrom(0, 1, 0x80, 0xff))
        .map(([at, byte]) => new Uint8Array(length).fill(byte, at, at + 1));
    const fate = fc.constantFrom("kept", "spent", "created", "replaced");
    const output = fc.tuple(fate, alike(32), alike(20), fc.bigInt(0n, 2n ** 58n));
    await fc.assert(
      fc.property(fc.array(output, { maxLength: 40, size: "max" }), (all) => {
        const of = (...fates: string[]): Utxo[] =>
          all.flatMap(([one, txid, address, value], index) =>
            fates.includes(one) ? { outPoint: { txid, index }, address, value, height: 7 } : [],
          );
        const { records, stage } = world(...of("kept", "spent", "replaced"));
        stage({ spent: of("spent", "replaced"), created: of("created", "replaced") })();
        const written = [...records].flatMap(([key, payload]) =>
          payload === undefined ? [] : [[key, toHex(payload)] as const],
        );
        expect(new Map(written)).toEqual(recordsOf(of("kept", "created", "replaced")));
      }),
    );
  });

  it("keeps apart the records that share a bucket", () => {
    const coins = [1, 2, 3, 5, 6, 7].map((i) => coin(i));
    const { outputs } = world(...coins);
    for (const utxo of [...coins, ...coins]) {
      expect(outputs.utxo(utxo.outPoint)).toEqual(utxo);
      expect(outputs.balanceOf(utxo.address).balance).toBe(utxo.value);
      expect(outputs.utxo(coin(4).outPoint)).toBeUndefined();
    }
  });
});
