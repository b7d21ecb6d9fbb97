// A shop with one address and a reference for each order, on a real history: through the RPC, the SDK and time-cli.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import {
  type PaymentChoice,
  payment,
  payOnce,
  sampleGenesis,
} from "@timecoin/protocol/test/ledger-fixtures";
import { connect, generateKey, generateReference, type Payment } from "@timecoin/sdk";
import { describe, expect, it } from "vitest";
import { FakeNode } from "../../test/fake-node.ts";
import { addressOf, chainOf, FEE, SOON } from "../../test/history-chain.ts";
import { serveHistory, take } from "../../test/history-rpc.ts";
import { runInMemory } from "../../test/memory-cli.ts";
import { finished } from "../daemon/open-chain.ts";

const [SHOP, OTHER_SHOP] = [5, 20];
const textOf = (wallet: number): string => encodeAddress(addressOf(wallet), "testnet");
const shop = textOf(SHOP);
const [A, B, UNPAID] = ["a", "b", "c"].map((digit) => digit.repeat(32)) as [string, string, string];
const timeOfBlock = (height: number): number => sampleGenesis().timeMs + 1_000 * height;
const refusal = (code: string) => expect.objectContaining({ code });

type Line = readonly [wallet: number, satoshi: bigint, reference?: string];

async function openShop() {
  const chain = await chainOf(4);
  const history = await chain.open();
  const url = await serveHistory(chain.store, history);
  const add: typeof chain.add = async (...transactions) => {
    await chain.add(...transactions);
    await chain.caughtUp(history);
  };
  /** Makes a block. The change goes to the first wallet. */
  const pay = async (
    wallets: readonly number[],
    lines: readonly Line[],
    choice?: PaymentChoice,
  ) => {
    const coins = (await Promise.all(wallets.map((one) => chain.coinsOf(addressOf(one))))).flat();
    const outputs = lines.map(([wallet, value]) => ({ address: addressOf(wallet), value }));
    const sumOf = (all: typeof outputs) => all.reduce((sum, { value }) => sum + value, 0n);
    const fee = FEE + 1_000n * BigInt(lines.length);
    const change = {
      address: addressOf(wallets[0] ?? 0),
      value: sumOf(coins) - sumOf(outputs) - fee,
    };
    const references = lines.flatMap(([, , reference], index) =>
      reference === undefined ? [] : [{ index, reference: fromHex(reference) }],
    );
    const tx = payment(coins, [...outputs, change], { references, ...choice });
    await add(tx);
    return idsOf(tx).txidHex;
  };
  const network = await connect(url, { timeoutMs: 0 });
  const orderOf = (reference: string): string => network.addressOf(shop, { reference });
  const cli = (...args: string[]) =>
    runInMemory(["-r", url, ...args], { node: new FakeNode(), io: { fetch } });
  return { chain, history, network, add, pay, orderOf, cli };
}

/** Two sales, and then three transactions that the shop signs, each of which pays A. */
async function openBusyShop() {
  const opened = await openShop();
  const { pay } = opened;
  const txids = [
    await pay(
      [0],
      [
        [SHOP, 1_000n, A],
        [SHOP, 2_000n, B],
        [OTHER_SHOP, 4_000n, A],
        [SHOP, 8_000n, A],
        [SHOP, 16_000n],
      ],
    ),
    await pay([1, 2], [[SHOP, 32_000n, B]], { payer: addressOf(3) }),
    // A refund to an address of the shop itself.
    await pay([SHOP], [[SHOP, 64_000n, A]]),
    await pay([1, SHOP], [[SHOP, 15_000_000n, A]]),
    await pay([0], [[SHOP, 128_000n, A]], { payer: addressOf(SHOP) }),
  ];
  return { ...opened, txids };
}

const paid = (reference: string, satoshi: number) => ({
  reference,
  amount: (satoshi / 1e8).toFixed(8).replace(/0+$/, ""),
  satoshi: String(satoshi),
});
const SALES = [[paid(A, 9_000), paid(B, 2_000)], [paid(B, 32_000)], [], [], []];
const referencesIn = (payments: readonly Pick<Payment, "references">[]) =>
  payments.map(({ references }) => references);

describe("references", () => {
  it("credit each order alike in events, lists and proofs, and never for what the shop signs", async () => {
    const { chain, network, txids } = await openBusyShop();
    const { payments } = await network.call("listpayments", { address: shop, fromHeight: 1 });
    expect(referencesIn(payments)).toEqual(SALES);
    expect(payments.map(({ kind, receivedFromOthers }) => [kind, receivedFromOthers])).toEqual([
      ["transaction", "0.00027"],
      ["transaction", "0.00032"],
      ["transaction", "0"],
      ["transfer", "0"],
      ["transfer", "0"],
    ]);
    expect(payments[1]?.from).toEqual([textOf(1), textOf(2)]);
    expect(await take(network.payments(shop, { fromHeight: 1 }), 5)).toEqual(payments);
    const listed = await take(network.payments([shop, textOf(OTHER_SHOP)], { fromHeight: 1 }), 6);
    expect(referencesIn(listed)).toEqual(SALES.toSpliced(1, 0, [paid(A, 4_000)]));
    // The list's other address is the payer.
    const own = await take(network.payments([shop, textOf(3)], { fromHeight: 2 }), 1);
    expect(own).toMatchObject([{ kind: "transfer", references: [] }]);

    const trust = { height: 5, hash: toHex(chain.store.head()?.blockHash ?? new Uint8Array()) };
    for (const [index, txid] of txids.entries()) {
      const { references, receivedFromOthers } = payments[index] ?? expect.unreachable();
      const proof = await network.verify({ txid, address: shop, trust });
      expect(proof).toMatchObject({ references, receivedFromOthers });
    }
  });

  it("in an address show only that order's money, or are refused", async () => {
    const { chain, network, orderOf, txids } = await openBusyShop();
    const address = orderOf(B);
    const { payments } = await network.call("listpayments", { address });
    expect(payments).toMatchObject([
      { amount: "0.00002", receivedFromOthers: "0.00002", references: [paid(B, 2_000)] },
      { amount: "0.00032", receivedFromOthers: "0.00032", references: [paid(B, 32_000)] },
    ]);
    expect(await take(network.payments(address, { fromHeight: 0 }), 2)).toEqual(payments);
    const ofA = await network.call("listpayments", { address: orderOf(A), order: "desc" });
    expect(ofA.payments.map((one) => one.receivedFromOthers)).toEqual(["0", "0", "0", "0.00009"]);
    expect((await network.call("listpayments", { address: orderOf(UNPAID) })).payments).toEqual([]);

    const trust = { height: 5, hash: toHex(chain.store.head()?.blockHash ?? new Uint8Array()) };
    const prove = (reference: string) =>
      network.verify({ txid: txids[0], address: orderOf(reference), trust });
    expect(await prove(B)).toMatchObject({
      received: "0.00002",
      receivedFromOthers: "0.00002",
      references: [paid(B, 2_000)],
    });
    expect(await prove(UNPAID)).toMatchObject({
      received: "0",
      receivedFromOthers: "0",
      references: [],
    });

    const refused = refusal("ADDRESS_REFERENCE");
    await expect(network.balance(address)).rejects.toEqual(refused);
    await expect(network.call("getbalance", { address })).rejects.toEqual(refused);
    expect(() => network.payments([address])).toThrow(refused);
    const { addresses } = await network.call("findreference", { reference: A });
    const atOtherShop = network.addressOf(textOf(OTHER_SHOP), { reference: A });
    expect(addresses.toSorted()).toEqual([orderOf(A), atOtherShop].toSorted());
  });

  it("are made from a key or an address, by the SDK and by time-cli", async () => {
    const { network, orderOf, cli } = await openShop();
    const [key, reference] = [generateKey(), generateReference()];
    const address = network.addressOf(key, { reference });
    expect(address).toHaveLength(60);
    expect(network.addressOf(network.addressOf(key), { reference })).toBe(address);
    const uuid = "AAAAAAAA-AAAA-AAAA-AAAA-AAAAAAAAAAAA";
    expect(orderOf(uuid)).toBe(orderOf(A));
    for (const bad of ["17", "f".repeat(32), `${A}a`, undefined as never])
      expect(() => orderOf(bad)).toThrow(refusal("SDK_USAGE"));
    expect(() => network.addressOf(address, { reference })).toThrow(refusal("ADDRESS_REFERENCE"));

    expect(await cli("order-address", shop, uuid)).toEqual({
      code: 0,
      out: `${orderOf(A)}\n`,
      err: "",
    });
    const made = await cli("order-address", shop);
    expect(made.out).toBe(`${orderOf(made.err.slice(-33))}\n`);
    expect((await cli("order-address", shop, "f".repeat(32))).code).toBe(2);
  });

  it("end a page early if its payments have too many", async () => {
    const { network, pay } = await openShop();
    const lines = Array.from(
      { length: 500 },
      (_, i): Line => [SHOP, 546n, String(i).padStart(32, "0")],
    );
    for (let i = 0; i < 21; i++) await pay([i % 4], lines);
    const first = await network.call("listpayments", { address: shop, fromHeight: 1 });
    const second = await network.call("listpayments", { address: shop, after: first.next });
    expect([first, second].map(({ payments }) => payments.length)).toEqual([20, 1]);
    expect(await take(network.payments(shop, { fromHeight: 21 }), 1)).toEqual(second.payments);
  });
});

describe("the books", () => {
  it("end at a height or a time, and meet the balance without a gap or an overlap", async () => {
    const { network, pay, cli } = await openBusyShop();
    const list = (params: object) => network.call("listpayments", { address: shop, ...params });
    const heightsIn = ({ payments }: Awaited<ReturnType<typeof list>>) =>
      payments.map(({ height }) => height);
    for (const end of [
      { toHeight: 2 },
      { toTimeMs: timeOfBlock(2) },
      { toTimeMs: timeOfBlock(3) - 1 },
    ]) {
      const day = await list(end);
      expect([heightsIn(day), day.endHeight]).toEqual([[0, 1, 2], 2]);
      expect(heightsIn(await list({ after: day.endCursor }))).toEqual([3, 4, 5]);
      expect(heightsIn(await list({ ...end, order: "desc" }))).toEqual([2, 1, 0]);
      expect((await list({ ...end, after: day.endCursor })).endCursor).toBe(day.endCursor);
    }
    expect((await list({ toTimeMs: timeOfBlock(5) })).endHeight).toBe(5);
    expect((await list({ toTimeMs: timeOfBlock(1) - 1 })).endHeight).toBe(0);
    for (const incomplete of [{ limit: 1 }, { order: "desc" }, { fromHeight: 4, toHeight: 2 }])
      expect(await list(incomplete)).not.toHaveProperty("endCursor");
    for (const future of [{ toHeight: 6 }, { toTimeMs: timeOfBlock(5) + 1 }])
      await expect(list(future)).rejects.toEqual(refusal("NODE_BEHIND"));
    for (const wrong of [{ toHeight: 1, toTimeMs: timeOfBlock(1) }, { toTimeMs: 1_000 }])
      await expect(list(wrong)).rejects.toEqual(refusal("RPC_INVALID_PARAMS"));

    const balance = await network.balanceWithHeight(shop);
    expect(balance).toMatchObject({ amount: await network.balance(shop), height: 5 });
    await pay([2, 0], [[SHOP, 1_000n, B]]);
    const { payments } = await list({ toHeight: balance.height });
    expect(payments.reduce((sum, one) => sum + BigInt(one.satoshi), 0n)).toBe(
      BigInt(balance.satoshi),
    );
    expect(heightsIn(await list({ after: balance.cursor }))).toEqual([6]);

    const { out } = await cli(
      "list-payments",
      shop,
      "--to-time",
      new Date(timeOfBlock(1)).toISOString(),
    );
    expect(out).toMatch(
      new RegExp(
        `\n\nheight +reference +amount +txid\n1 +${A} +0.00009 .*\n1 +${B} +0.00002 .*\n$`,
      ),
    );
    expect((await cli("list-payments", shop, "--to-time", "2027-01-31T12:00:00")).code).toBe(2);
  });
});

describe.each([
  ["an address", shop],
  ["a list", [shop]],
])("the progress of %s", (_what, followed) => {
  const address = followed as string;

  it("lets a quiet shop restart at a node that has pruned its last sale", async () => {
    const { chain, history, network, add, pay } = await openShop();
    await pay([0], [[SHOP, 1_000n, A]]);
    for (let i = 0; i < 3; i++) await add(payOnce(await chain.coinsOf(addressOf(1)), 1));
    const plain = network.payments(address, { fromHeight: 1 });
    const [sale, progress] = await take(
      network.payments(address, { fromHeight: 1, progress: true }),
      2,
    );
    expect(sale).toEqual((await plain.next()).value);
    const nextOfPlain = plain.next();
    expect(progress).toMatchObject({
      kind: "progress",
      height: 4,
      timeMs: timeOfBlock(4),
      references: [],
    });

    await add();
    await finished((done) => chain.store.prune(4, done));
    await add();
    await expect.poll(() => history.range?.from, SOON).toBe(4);
    const resume = (after?: string) => take(network.payments(address, { after }), 1);
    await expect(resume(sale?.cursor)).rejects.toEqual(refusal("HISTORY_INCOMPLETE"));
    await pay([0], [[SHOP, 2_000n, B]]);
    const [second] = await resume(progress?.cursor);
    expect(second).toMatchObject({ height: 7, references: [paid(B, 2_000)] });
    expect((await nextOfPlain).value).toEqual(second);
    await plain.return();
    const undone = progress?.cursor.replace(/\.\w{16}\./, `.${"0".repeat(16)}.`);
    await expect(resume(undone)).rejects.toEqual(refusal("CURSOR_UNDONE"));
  });

  it("never passes a payment that the loop has not got", async () => {
    const { chain, network, add } = await openShop();
    const read = (async () => {
      const [events, heights] = [network.payments(address, { fromHeight: 1, progress: true }), [0]];
      for await (const { kind, height } of events) {
        if (kind !== "progress") heights.push(height);
        else expect(heights.at(-1)).toBe(height);
        if (kind === "progress" && height === 20) return heights;
      }
      return [];
    })();
    for (let i = 0; i < 20; i++) await add(payOnce(await chain.coinsOf(addressOf(SHOP)), SHOP));
    expect(await read).toEqual(Array.from({ length: 21 }, (_, height) => height));
  });
});
