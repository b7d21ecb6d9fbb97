// A shop that reads a real history through the RPC and the SDK.

import { once } from "node:events";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import type { Genesis } from "@timecoin/protocol/genesis";
import { GENESIS_HASH, payAll, transfer } from "@timecoin/protocol/test/ledger-fixtures";
import { connect, type Payment } from "@timecoin/sdk";
import { createRpcClient } from "@timecoin/sdk/client/rpc-client";
import { classifyPayment } from "@timecoin/sdk/follow/report-payment";
import { describe, expect, it } from "vitest";
import { WebSocket } from "ws";
import { addressOf, chainOf, FEE } from "../../test/history-chain.ts";
import { serveHistory, take } from "../../test/history-rpc.ts";

const PRICE = 100_000n;
/** More orders than `from` has room for. */
const ORDERS = Array.from({ length: 20 }, (_, i) => 10 + i);
const [FIRST, LAST, TREASURY] = [10, 29, 30];
const textOf = (wallet: number): string => encodeAddress(addressOf(wallet), "testnet");

async function openShop(state?: Genesis["state"]) {
  const chain = await chainOf();
  const history = await chain.open();
  const url = await serveHistory(chain.store, history, state);

  const coinsOf = async (wallets: readonly number[]) =>
    (await Promise.all(wallets.map((one) => chain.coinsOf(addressOf(one))))).flat();
  const coins = await coinsOf([0]);
  const sales = ORDERS.map((order) => ({ address: addressOf(order), value: PRICE }));
  const change = (coins[0]?.value ?? 0n) - BigInt(ORDERS.length) * PRICE - FEE;
  await chain.add(transfer(coins, [...sales, { address: addressOf(0), value: change }]));
  await chain.add(payAll(await coinsOf(ORDERS), LAST, FEE));
  await chain.add(payAll(await coinsOf([LAST]), TREASURY, FEE));
  await chain.caughtUp(history);
  const client = createRpcClient(url, { timeoutMs: 60_000 });
  const listAtNode = (wallet: number, after?: string) =>
    client.call("listpayments", { address: textOf(wallet), after }) as Promise<{
      payments: Payment[];
    }>;
  return { url, network: await connect(url), listAtNode };
}

const arrivalsIn = (payments: readonly Payment[]) =>
  payments
    .filter(({ satoshi }) => BigInt(satoshi) > 0n)
    .map(({ kind, receivedFromOthers }) => [kind, receivedFromOthers]);

const [SALE, TRANSFER] = [
  ["transaction", "0.001"],
  ["transfer", "0"],
];

describe("a shop's own coins", () => {
  it("are no sale in a list, whether they are merged or swept", async () => {
    const { network } = await openShop();
    const events = network.payments([...ORDERS, TREASURY].map(textOf), { fromHeight: 0 });
    expect(arrivalsIn(await take(events, 42))).toEqual([
      ...ORDERS.map(() => SALE),
      TRANSFER,
      TRANSFER,
    ]);
  });

  it("are no sale at one address, although `from` lacks it", async () => {
    const { network, listAtNode } = await openShop();
    const address = textOf(LAST);
    const { payments } = await network.call("listpayments", { address });
    expect(payments[1]?.from).not.toContain(address);
    expect(arrivalsIn(payments)).toEqual([SALE, TRANSFER]);
    expect(await take(network.payments(address, { fromHeight: 0 }), 3)).toEqual(payments);

    // Clients of 0.3.0 know no other kind, and nodes of 0.3.0 send no receivedFromOthers.
    const sent = (await listAtNode(LAST)).payments;
    expect(arrivalsIn(sent)).toEqual([SALE, ["transaction", "0"]]);
    const older = sent.map(({ receivedFromOthers: _omitted, references: _too, ...rest }) =>
      classifyPayment(rest, address),
    );
    expect(arrivalsIn(older)).toEqual([SALE, TRANSFER]);
  });
});

describe("a cursor", () => {
  const hash = new Uint8Array(32);
  const state = {
    genesisHash: hash,
    height: 9,
    blockHash: hash,
    outputs: 0,
    supply: 0n,
    chunks: [],
  };
  const network = `@${toHex(GENESIS_HASH).slice(0, 16)}`;

  it("of a node keeps the short forms, which clients of 0.3.0 require", async () => {
    const { url } = await openShop();
    const client = createRpcClient(url, { timeoutMs: 60_000 });
    expect(await client.call("listpayments", { address: textOf(FIRST), limit: 1 })).toMatchObject({
      payments: [{ cursor: "1:0", networkCursor: `1:0${network}` }],
      next: "1:0",
    });
  });

  it("of the SDK names its block in every field, and holds for another address", async () => {
    const shop = await openShop(state);
    const address = textOf(FIRST);
    const { payments, next } = await shop.network.call("listpayments", { address, limit: 1 });
    expect(next).toMatch(new RegExp(`^1:0${network}\\.\\w{16}\\.\\d+$`));
    expect(payments).toMatchObject([{ cursor: next, networkCursor: next, blockCursor: next }]);
    const events = shop.network.payments(textOf(TREASURY), { after: next ?? "" });
    expect(await take(events, 1)).toMatchObject([{ height: 3 }]);
  });

  it.each([
    ["1:0", undefined, "CURSOR_UNDONE"],
    ["1:0", state, "CURSOR_NETWORK"],
    [`1:0${network}`, state, "CURSOR_UNDONE"],
  ])(
    "%s continues only where the address has that payment (%#)",
    async (after, inherited, code) => {
      const { url, listAtNode } = await openShop(inherited);
      expect((await listAtNode(FIRST, after)).payments).toMatchObject([{ cursor: "2:0" }]);
      await expect(listAtNode(TREASURY, after)).rejects.toMatchObject({ code });

      const firstMessageFor = async (wallet: number): Promise<unknown> => {
        const socket = new WebSocket(url);
        const messages: { method?: string }[] = [];
        socket.on("message", (data: Buffer) => messages.push(JSON.parse(data.toString())));
        await once(socket, "open");
        const params = { topic: "address", address: textOf(wallet), after };
        socket.send(JSON.stringify({ jsonrpc: "2.0", id: 1, method: "subscribe", params }));
        const found = () => messages.find(({ method }) => method === "event" || method === "ended");
        while (found() === undefined) await once(socket, "message");
        socket.close();
        return found();
      };
      expect(await firstMessageFor(FIRST)).toMatchObject({ params: { data: { cursor: "2:0" } } });
      expect(await firstMessageFor(TREASURY)).toMatchObject({
        params: { error: { data: { code } } },
      });
    },
  );

  it("without a network is refused by the SDK only on a chain with an inherited state", async () => {
    const [address, after] = [textOf(FIRST), "1:0"];
    const plain = (await openShop()).network;
    expect(await take(plain.payments(address, { after }), 1)).toMatchObject([{ height: 2 }]);
    const successor = (await openShop(state)).network;
    const refusal = expect.objectContaining({ code: "CURSOR_NETWORK" });
    expect(() => successor.payments(address, { after })).toThrow(refusal);
    expect(() => successor.payments([address], { after })).toThrow(refusal);
    await expect(successor.call("listpayments", { address, after })).rejects.toEqual(refusal);
  });
});
