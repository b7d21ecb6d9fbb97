// The history under rules version 4: markers, named payments and references.

import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import { markerOutPointOf, paymentIdOf } from "@timecoin/protocol/crypto/payment-id";
import { countMarkers } from "@timecoin/protocol/ledger/markers";
import {
  GENESIS_HASH,
  ledgerWorld,
  payment,
  payOnce,
  sampleGenesis,
} from "@timecoin/protocol/test/ledger-fixtures";
import { ClassicLevel } from "classic-level";
import { expect, it } from "vitest";
import {
  ADDRESSES,
  addressOf,
  chainOf,
  everything,
  FEE,
  listOf,
  SOON,
} from "../../test/history-chain.ts";
import { finished } from "../daemon/open-chain.ts";
import { HistoryDatabase } from "./history-database.ts";
import type { HistoryIndex } from "./history-index.ts";
import { encodeCheckpoint, encodeGroup, entryIn, groupsOf, KEYS, markerKeyOf } from "./records.ts";

const [A, B] = [new Uint8Array(16).fill(0xa), new Uint8Array(16).fill(0xb)];
const bytes = (length: number, byte: number) => new Uint8Array(length).fill(byte);
const PLAIN = {
  kind: "transaction",
  txid: GENESIS_HASH,
  fee: 1n,
  inputs: [],
  outputs: [{ address: bytes(20, 2), value: 2n }],
} as const;
const payer = addressOf(0);
const markerOf = (name: string) => markerOutPointOf({ payer, paymentId: paymentIdOf(payer, name) });

async function paidTo(index: HistoryIndex, wallet: number, reference: Uint8Array) {
  const request = { address: addressOf(wallet), start: undefined, isDescending: false, limit: 9 };
  return (await index.read({ ...request, reference })).payments;
}

/** Wallet 0 names a payment from the coins of wallets 1 and 2. It pays A twice and B once at wallet 5, and A at wallet 4. */
async function payReferences({ add, coinsOf }: Awaited<ReturnType<typeof chainOf>>) {
  const coins = [...(await coinsOf(addressOf(1))), ...(await coinsOf(addressOf(2)))];
  const rest = coins.reduce((sum, { value }) => sum + value, -FEE - 15_000n);
  const outputs = [5, 5, 5, 4, 5, 0].map((wallet, index) => ({
    address: addressOf(wallet),
    value: wallet === 0 ? rest : 1_000n * BigInt(index + 1),
  }));
  const references = [A, B, A, A].map((reference, index) => ({ index, reference }));
  const named = payment(coins, outputs, { name: "invoice", payer, references });
  await add(
    named,
    payOnce(await coinsOf(addressOf(3)), 3, { expiresAtMs: sampleGenesis().timeMs + 1_000 }),
  );
  return named;
}

it("indexes references and named payments alike live and later, while markers come and go", async () => {
  const chain = await chainOf(4);
  const live = await chain.open();
  const { txid } = idsOf(await payReferences(chain));
  while (countMarkers(chain.store) > 1) await chain.add();
  await chain.caughtUp(live);
  const later = await chain.open(join(chain.root, "later"));
  const lists = await everything(live);
  expect(await everything(later)).toEqual(lists);
  const sums = lists.map((list) => list.reduce((sum, { change }) => sum + change, 0n));
  expect(sums).toEqual(ADDRESSES.map((address) => chain.store.balanceOf(address)));
  expect(lists[0]?.[1]).toMatchObject({ isSender: true, from: [addressOf(1), addressOf(2)] });
  const [paidA, paidB] = [
    { reference: A, value: 4_000n },
    { reference: B, value: 2_000n },
  ];
  expect(lists[5]?.[1]).toMatchObject({ change: 11_000n, references: [paidA, paidB] });
  for (const index of [live, later]) {
    expect(await paidTo(index, 5, A)).toMatchObject([{ change: 4_000n, references: [paidA] }]);
    expect(await paidTo(index, 4, B)).toEqual([]);
    expect((await index.receiversOf(A, 9)).map(toHex)).toEqual(
      [4, 5].map(addressOf).map(toHex).sort(),
    );
    expect(await index.receiversOf(B, 9)).toEqual([addressOf(5)]);
    expect(index.findNamed(markerOf("invoice"))).toMatchObject({ height: 1, position: 0, txid });
    expect(index.findNamed(markerOf("other"))).toBeUndefined();
  }
  expect(chain.rebuilds()).toBe(0);
});

it("keeps the later of two payments with one name when it prunes the earlier", async () => {
  const { root } = await chainOf();
  const db = await HistoryDatabase.open(join(root, "twice"), false);
  const marker = markerOf("invoice");
  const named = { key: markerKeyOf(marker), orderHash: new Uint8Array(8) };
  const extras = { payer: undefined, named, references: [] };
  const blocks = [1, 2].map((height) => ({
    groups: groupsOf(height, 9, [{ ...PLAIN, extras }]),
    payouts: [],
    spentRewards: [],
  }));
  const { head } = ledgerWorld();
  await db.add(blocks, { from: 0, head });
  await db.prune(0, { from: 2, head });
  expect(db.named(marker)).toEqual({ height: 2, position: 0 });
  await db.close();
});

it("deletes the name of a pruned payment, and resumes a history that began late", async () => {
  const chain = await chainOf(4);
  const first = await chain.open();
  await payReferences(chain);
  for (let i = 0; i < 4; i++) await chain.add();
  await finished((done) => chain.store.prune(3, done));
  await chain.add();
  await expect.poll(() => first.findNamed(markerOf("invoice")), SOON).toBeUndefined();

  // The rewards of the blocks that it misses include rewards from before its beginning.
  const directory = join(chain.root, "late");
  const live = await chain.open(join(chain.root, "live"));
  await (await chain.open(directory)).close();
  for (let i = 0; i < 4; i++) await chain.add();
  await chain.caughtUp(live);
  expect(await listOf(live, ADDRESSES[6] ?? payer)).toHaveLength(2);
  expect(await everything(await chain.open(directory))).toEqual(await everything(live));
  expect(chain.rebuilds()).toBe(0);
  await first.close();
  const db = new ClassicLevel<Uint8Array>(join(chain.root, "history"), { keyEncoding: "view" });
  expect(await db.keys({ gte: Buffer.from("n"), lt: Buffer.from("p") }).all()).toEqual([]);
  await db.close();
});

it("writes format 2 only under rules version 4", () => {
  const versionUnder = (rulesVersion: number) =>
    encodeCheckpoint({ from: 0, head: ledgerWorld(sampleGenesis(1, { rulesVersion })).head })[1];
  expect([3, 4].map(versionUnder)).toEqual([1, 2]);
  const extras = {
    payer: bytes(20, 3),
    named: { key: bytes(16, 4), orderHash: bytes(8, 5) },
    references: [{ index: 0, reference: A }],
  };
  const group = encodeGroup(9, [{ ...PLAIN, extras }, PLAIN]);
  const rest = `${"67".repeat(32)} 0000000000000001 0000 0001 ${"02".repeat(20)} 0000000000000002`;
  const added = `${"03".repeat(20)} ${"04".repeat(16)} ${"05".repeat(8)} 0001 0000 ${toHex(A)}`;
  expect(toHex(group)).toBe(`0000000000000009 e0 ${rest} ${added} 00 ${rest}`.replaceAll(" ", ""));
  expect([0, 1, 2].map((index) => entryIn(Uint8Array.from(group), index))).toEqual([
    { ...PLAIN, extras, timeMs: 9 },
    { ...PLAIN, timeMs: 9 },
    undefined,
  ]);
  expect(toHex(KEYS.named(A))).toBe(`6e${toHex(A)}`);
  expect(toHex(KEYS.reference(A, bytes(20, 2), 258))).toBe(
    `6f${toHex(A)}${"02".repeat(20)}000000000102`,
  );
});
