// Which coins concurrent payments get from selectcoins, and how many calls they need.

import { generateKey, type Network } from "@timecoin/sdk";
import { beforeEach, expect, it } from "vitest";
import { RICH } from "../../test/fake-node.ts";
import { ORDER, PAYER, PayingClient, TIME, TO } from "../../test/paying-client.ts";

let client: PayingClient;
let network: Network;

beforeEach(async () => {
  client = new PayingClient();
  network = await client.connect();
});

const give = (count: number, value: bigint): void =>
  client.node.reward(RICH, ...Array<bigint>(count).fill(value));
const sendMany = (count: number, order = {}) =>
  Promise.all(Array.from({ length: count }, () => network.send({ ...ORDER, ...order })));
const countCoins = async (): Promise<number> =>
  (await network.call("listunspent", { address: PAYER })).length;

it("gives 50 payments different coins in two calls, and reads only a part of them", async () => {
  give(3_000, 5n * TIME);
  const { store } = client.node.api;
  const [{ utxosOf }, limits] = [store, [] as number[]];
  Object.assign(store, {
    utxosOf: (...call: Parameters<typeof utxosOf>) => limits.push(call[1]) && utxosOf(...call),
  });
  // One block takes them all.
  client.isHalted = true;
  client.intercept = () => void (client.node.pending.size === 50 && client.node.settle());
  await sendMany(50);
  expect([client.sent.length, await network.balance(TO)]).toEqual([50, "50"]);
  expect(client.countOf("selectcoins")).toBeLessThanOrEqual(2);
  expect(Math.max(...limits)).toBeLessThan(1_000);
});

it("chains 30 payments from one coin, beyond the limit of pending ancestors", async () => {
  give(1, 100n * TIME);
  client.isHalted = true;
  client.intercept = () => void (client.sent.length > 26 && client.node.settle());
  await sendMany(30);
  expect([new Set(client.sent).size, await network.balance(TO)]).toEqual([30, "30"]);
  expect(client.countOf("selectcoins")).toBeLessThan(40);
});

it("pays from a wallet of 100 keys in three calls", async () => {
  const from = Array.from({ length: 100 }, generateKey);
  for (const key of from) client.node.reward(key, TIME);
  expect(await network.send({ ...ORDER, from, amount: "20.5" })).toMatchObject({ inputs: 21 });
  expect(client.calls).toHaveLength(3);
});

it("offers separate clients different coins", async () => {
  give(200, 5n * TIME);
  const offers = await Promise.all(
    Array.from({ length: 20 }, () =>
      network.call("selectcoins", { addresses: [PAYER], satoshi: "1" }),
    ),
  );
  expect(new Set(offers.map(({ coins }) => coins[0]?.txid)).size).toBeGreaterThan(10);
});

it("spends small coins at no cost, but leaves a key its 100 largest", async () => {
  give(100, 5n * TIME);
  expect(await network.send(ORDER)).toMatchObject({ inputs: 1 });
  give(400, 2_000n);
  expect(await network.send(ORDER)).toMatchObject({ inputs: 5, fee: "0.00001" });
  expect(await countCoins()).toBe(496);
  expect(await network.merge({ from: RICH, maxCoins: 396 })).toMatchObject({ amount: "0.00791" });
});

it("tells a lack of funds from coins that are too small", async () => {
  give(600, TIME);
  await expect(network.send({ ...ORDER, amount: "601" })).rejects.toMatchObject({
    code: "FUNDS_INSUFFICIENT",
  });
  for (const amount of ["500", "550", "all"])
    await expect(network.send({ ...ORDER, amount })).rejects.toMatchObject({
      code: "FUNDS_FRAGMENTED",
    });
  expect(await network.send({ ...ORDER, amount: "400" })).toMatchObject({ amount: "400" });
});

it("pays all coins after the earlier payments, with their change", async () => {
  give(3, 5n * TIME);
  await Promise.all([sendMany(2), network.send({ ...ORDER, amount: "all" })]);
  expect([await countCoins(), await network.balance(TO)]).toEqual([0, "14.99997"]);
});

it("fails those of several payments for which the funds do not suffice", async () => {
  give(1, 2n * TIME + TIME / 2n);
  const results = await Promise.allSettled([1, 2, 3].map(() => network.send(ORDER)));
  expect(results).toMatchObject([
    { status: "fulfilled" },
    { status: "fulfilled" },
    { reason: { code: "FUNDS_INSUFFICIENT" } },
  ]);
});
