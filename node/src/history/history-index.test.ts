// The history of a real store.

import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { GENESIS_HASH, payAll } from "@timecoin/protocol/test/ledger-fixtures";
import { ClassicLevel } from "classic-level";
import { expect, it } from "vitest";
import {
  ADDRESSES,
  addressOf,
  BOND,
  chainOf,
  everything,
  FEE,
  listOf,
  play,
  SOON,
} from "../../test/history-chain.ts";
import { seal } from "../adapters/level-store/records.ts";
import { finished } from "../daemon/open-chain.ts";
import { addressName } from "./api.ts";
import { addressRecord, encodeGroup, KEYS } from "./records.ts";

it.each([1, 2, 4])(
  "sums to every balance under rules %i, whether built live or later",
  async (version) => {
    const chain = await chainOf(version);
    const live = await chain.open();
    await play(chain);
    await chain.caughtUp(live);
    const lists = await everything(live);
    const sums = lists.map((list) => list.reduce((sum, { change }) => sum + change, 0n));
    expect(sums).toEqual(ADDRESSES.map((address) => chain.store.balanceOf(address)));
    for (const { kind, fee } of lists.flat()) expect(fee).toBe(kind === "transaction" ? FEE : 0n);
    expect(lists[2]?.[1]).toMatchObject({ from: [addressOf(0), addressOf(1)], to: [addressOf(2)] });
    expect(lists[3]?.[1]).toMatchObject({ change: -BOND - FEE, to: [] });
    expect(lists[4]?.slice(0, 2)).toMatchObject([
      { kind: "genesis" },
      { kind: "payout", change: BOND },
    ]);
    expect(await everything(await chain.open(join(chain.root, "later")))).toEqual(lists);
    for (const limit of [1, 7]) {
      expect(await listOf(live, addressOf(1), false, limit)).toEqual(lists[1]);
      expect(await listOf(live, addressOf(1), true, limit)).toEqual(lists[1]?.toReversed());
    }
    for (const [i, address] of ADDRESSES.entries())
      expect(live.isQuiet(address, lists[i]?.at(-1)?.height ?? 0)).toBe(false);
    expect(chain.rebuilds()).toBe(0);
  },
);

const FIRST = KEYS.checkpoint(0);
it.each<[string, (db: ClassicLevel<Uint8Array, Uint8Array>) => Promise<void>]>([
  ["a write was lost", (db) => db.put(FIRST, seal(FIRST, new Uint8Array(8)))],
  ["a payment is lost", (db) => db.del(KEYS.group(1, 0))],
  ["a record is damaged", (db) => db.put(KEYS.address(addressName(addressOf(1)), 1), FIRST)],
  [
    "it has another version",
    (db) => db.clear().then(() => db.put(FIRST, seal(FIRST, Uint8Array.of(0, 3)))),
  ],
])("resumes after a pause, and is built again if %s", async (_what, harm) => {
  const chain = await chainOf();
  await (await chain.open()).close();
  await play(chain);
  const resumed = await chain.open();
  const lists = await everything(resumed);
  await resumed.close();
  expect(chain.rebuilds()).toBe(0);
  const encodings = { keyEncoding: "view", valueEncoding: "view" };
  const db = new ClassicLevel<Uint8Array, Uint8Array>(join(chain.root, "history"), encodings);
  await harm(db);
  await db.close();
  const index = await chain.open();
  await expect.poll(() => everything(index), SOON).toEqual(lists);
  expect(chain.rebuilds()).toBe(1);
});

it("is built again beside a chain that lacks its last block", async () => {
  const [longer, restored] = [await chainOf(), await chainOf()];
  await play(longer);
  await (await longer.open()).close();
  const index = await restored.open(join(longer.root, "history"));
  expect(await listOf(index, addressOf(1))).toMatchObject([{ kind: "genesis" }]);
});

it("drops what the chain prunes, and begins after the head if it cannot execute old blocks", async () => {
  const chain = await chainOf();
  const index = await chain.open();
  await play(chain);
  await finished((done) => chain.store.prune(5, done));
  await chain.add();
  await expect.poll(() => index.range?.from, SOON).toBe(5);
  expect((await listOf(index, addressOf(1))).map(({ height }) => height)).toEqual([12]);
  const request = {
    address: addressOf(1),
    start: { height: 4, position: 0 },
    isDescending: false,
    limit: 1,
  };
  await expect(index.read(request)).rejects.toMatchObject({ code: "HISTORY_INCOMPLETE" });
  await index.close();
  const db = new ClassicLevel<Uint8Array>(join(chain.root, "history"), {
    keyEncoding: "view",
  });
  expect(await db.hasMany([KEYS.group(1, 0), KEYS.address(addressName(addressOf(1)), 1)])).toEqual([
    false,
    false,
  ]);
  await db.close();

  await chain.add(payAll(await chain.coinsOf(addressOf(3)), 5, FEE));
  expect((await chain.open()).range).toEqual({ from: 18, to: 17 });
});

it("writes payments in format 1", () => {
  const coin = (byte: number) => ({ address: new Uint8Array(20).fill(byte), value: BigInt(byte) });
  const entry = { txid: GENESIS_HASH, fee: 1n, inputs: [coin(3)], outputs: [coin(2)] };
  const head = `0000000000000009 00 ${"67".repeat(32)} 0000000000000001 0001 0001`;
  const coins = `${"03".repeat(20)} 0000000000000003 ${"02".repeat(20)} 0000000000000002`;
  expect(toHex(encodeGroup(9, [{ kind: "transaction", ...entry }]))).toBe(
    (head + coins).replaceAll(" ", ""),
  );
  expect(toHex(KEYS.group(258, 17))).toBe("650000000001020001");
  const [name, height] = [addressName(coin(200).address), 2 ** 40 + 2 ** 31 + 1];
  const record = addressRecord(name, height, [1, 258]);
  expect(toHex(record.key)).toBe(`61${"c8".repeat(20)}010080000001`);
  expect(toHex(record.value)).toBe(
    toHex(seal(KEYS.address(name, height), Uint8Array.of(0, 1, 1, 2))),
  );
});
