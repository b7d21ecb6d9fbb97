// The SDK across a restore that undoes blocks, each case by itself. e2e/harness/payments/restore-trial.ts mixes them on
// real nodes.

import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { connect, type Network, type Payment, type PaymentStore } from "@timecoin/sdk";
import { codeOf } from "@timecoin/sdk/client/error-code";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { WebSocketServer } from "ws";
import { NODE, RICH, VALIDATOR } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { type MemoryCli, memoryFetch } from "../../test/memory-cli.ts";
import { paymentView, requireOnChain } from "./payment-view.ts";

const TIME = 100_000_000n;
const TO = addressOf(NODE.publicKey, "testnet");
const ELSEWHERE = addressOf(VALIDATOR.publicKey, "testnet");

let node: LedgerNode;
let entries: Map<string, string>;
let intercept: NonNullable<MemoryCli["intercept"]>;
let network: Network;

const store: PaymentStore = {
  get: (name) => entries.get(name),
  add: (name, text) => !entries.has(name) && Boolean(entries.set(name, text)),
};

function open(url = "http://node.invalid"): Promise<Network> {
  const fetch = memoryFetch({ node, intercept: (...call) => intercept(...call) }, () =>
    node.settle(),
  );
  return connect(url, { store, fetch });
}

beforeEach(async () => {
  [node, entries, intercept] = [new LedgerNode(), new Map(), () => undefined];
  node.reward(RICH, 100n * TIME);
  network = await open();
});

/** The amount is its idempotency key. */
const job = (amount: number, timeoutMs?: number) =>
  network.send({ from: RICH, to: TO, amount: `${amount}`, idempotencyKey: `${amount}`, timeoutMs });
const payElsewhere = () => network.send({ from: RICH, to: ELSEWHERE, amount: "1" });

/** What the receiver has after all these transactions were submitted again. */
function received(...replayed: readonly string[]): readonly number[] {
  for (const hex of replayed) node.submit(decodePayment(hex));
  node.settle();
  const own = node.utxos.filter(
    ({ address }) => toHex(address) === toHex(keyHashOf(NODE.publicKey)),
  );
  return own.map(({ value }) => Number(value / TIME)).toSorted((a, b) => a - b);
}

function grow(blocks: number): void {
  for (let block = 0; block < blocks; block++) node.settle();
}

describe("an undone payment", () => {
  it.each([1, 20])(
    "is sent again by its connection, %i blocks after the restore",
    async (blocks) => {
      const restore = node.backUp();
      grow(10);
      const { txid, hex } = await job(1);
      restore();
      grow(blocks);
      const { height, blockhash } = await job(1);
      expect([height, blockhash]).toEqual([blocks + 1, node.api.blockHashAt?.(height)]);
      const written = entries.size;
      expect(await network.submit(hex)).toEqual({ txid, height, blockhash });
      expect([received(hex), entries.size]).toEqual([[1], written]);
    },
  );

  it("can be cancelled once the undone payment that created its coin is back", async () => {
    const restore = node.backUp();
    const lost = [await job(1), await job(2)];
    restore();
    grow(3);
    await job(1);
    const cancel = { from: RICH, idempotencyKey: "2" };
    expect(await network.cancel(cancel)).toMatchObject({ status: "cancelled" });
    expect(received(...lost.map(({ hex }) => hex))).toEqual([1]);
  });

  it.each([
    ["repeated", () => job(2, 0)],
    ["cancelled", () => network.cancel({ from: RICH, idempotencyKey: "2", timeoutMs: 0 })],
  ])("brings back no other undone payment if it is %s", async (_, command) => {
    const restore = node.backUp();
    const mistake = await network.send({ from: RICH, to: TO, amount: "50" });
    await job(2);
    restore();
    grow(1);
    await expect(command()).rejects.toThrow(`descend from transaction ${mistake.txid}`);
    expect(received()).toEqual([]);
  });

  it("is not brought back by a sweep, because each sweep of the same coins is another transaction", async () => {
    const sweep = () => network.send({ from: RICH, to: network.addressOf(RICH), amount: "all" });
    const restore = node.backUp();
    // Two random fees are equal once in 10,000 times.
    const txids = new Set<string>();
    for (let restores = 0; restores < 3; restores++) {
      restore();
      grow(1);
      txids.add((await sweep()).txid);
    }
    expect(txids.size).toBeGreaterThan(1);
  });

  it("is never built again after a cancellation that stays open", async () => {
    const restore = node.backUp();
    const first = await payElsewhere();
    await payElsewhere();
    await job(1);
    restore();
    grow(1);
    await network.send({ from: RICH, to: network.addressOf(RICH), amount: "all" });
    const cancel = network.cancel({ from: RICH, idempotencyKey: "1", timeoutMs: 0 });
    await expect(cancel).rejects.toThrow("descend from transaction");
    await expect(network.submit(first.hex)).rejects.toMatchObject({ code: "PAYMENT_CONFLICT" });
    await expect(job(1)).rejects.toMatchObject({ code: "PAYMENT_CANCELLED" });
    expect(received()).toEqual([]);
  });

  it("is built again once an earlier payment is left undone by spending all coins", async () => {
    const restore = node.backUp();
    const lost = [await job(50), await job(2)];
    restore();
    grow(1);
    await network.send({ from: RICH, to: network.addressOf(RICH), amount: "all" });
    await job(2);
    expect(received(...lost.map(({ hex }) => hex))).toEqual([2]);
  });

  it.each([
    ["are free", false, true],
    ["were taken since", true, true],
    ["are free, with the records of 0.2.0", false, false],
    ["were taken since, with the records of 0.2.0", true, false],
  ])(
    "pays once, after a first pass in the wrong order, if its first coins %s",
    async (_, isTaken, hasMakers) => {
      const restore = node.backUp();
      const lost = [await job(1), await job(2)];
      const keyless = hasMakers ? await payElsewhere() : undefined;
      lost.push(await job(3), await job(4));
      for (const name of entries.keys())
        if (!hasMakers && name.startsWith("makers/")) entries.delete(name);
      restore();
      grow(1);
      if (isTaken) await payElsewhere();
      for (const amount of [4, 2, 3, 1]) await job(amount, 0).catch(codeOf);
      for (const amount of [1, 2]) await job(amount);
      if (keyless !== undefined) await network.submit(keyless.hex).catch(codeOf);
      for (const amount of [3, 4]) await job(amount);
      expect(received(...lost.map(({ hex }) => hex))).toEqual([1, 2, 3, 4]);
    },
  );

  it.each([
    ["is free", false, "final"],
    ["was taken since", true, "PAYMENT_CONFLICT"],
  ])("ends after two payments without a key, if the first coin %s", async (_, isTaken, result) => {
    const restore = node.backUp();
    const lost = [await job(1), await payElsewhere(), await payElsewhere(), await job(2)];
    restore();
    grow(1);
    network = await open();
    if (isTaken) await payElsewhere();
    await job(1);
    for (const { hex } of lost.slice(1, 3))
      expect(await network.submit(hex).then(() => "final", codeOf)).toBe(result);
    await job(2);
    expect(received(...lost.map(({ hex }) => hex))).toEqual([1, 2]);
  });

  it("is not built again because of a node that lags or denies it", async () => {
    const { txid } = await job(1);
    intercept = (method) =>
      /^get(blockhash|lightblock|transaction)|^waitfor/.test(method)
        ? Promise.reject({ code: "RPC_NOT_FOUND", message: "no" })
        : undefined;
    await expect(job(1, 0)).rejects.toMatchObject({ code: "PAYMENT_PENDING", details: { txid } });
    expect(received()).toEqual([1]);
  });
});

describe("a payment whose conflict is undone", () => {
  /** Its two transactions share no coin, and the restore makes both valid. */
  async function builtTwice() {
    node.reward(RICH, 5n * TIME);
    const restore = node.backUp();
    const rival = await network.prepare({ from: RICH, to: ELSEWHERE, amount: "4.5" });
    const sent = new Set<string>();
    intercept = (method, { hex }) => {
      if (method !== "sendrawtransaction" || sent.add(String(hex)).size > 1) return;
      node.submit(decodePayment(rival.hex));
      node.settle();
    };
    await job(1);
    intercept = () => undefined;
    restore();
    grow(1);
    expect(sent.size).toBe(2);
    return [...sent];
  }

  it("cancels the first transaction before it sends the second", async () => {
    const sent = await builtTwice();
    await expect(network.submit(sent[1] ?? "", { timeoutMs: 0 })).rejects.toMatchObject({
      code: "PAYMENT_UNKNOWN",
    });
    expect(received()).toEqual([]);
    await job(1);
    expect(received(...sent)).toEqual([1]);
  });

  it("cancels the second if someone has submitted the first", async () => {
    const [first = "", second = ""] = await builtTwice();
    received(first);
    const paid = { txid: decodePayment(first).txid };
    expect([await job(1), await job(1)]).toMatchObject([paid, paid]);
    expect(received(second)).toEqual([1]);
  });

  it("is cancelled again before it is reported as cancelled", async () => {
    const restore = node.backUp();
    const { hex } = await job(1);
    const cancel = () => network.cancel({ from: RICH, idempotencyKey: "1" });
    for (let restores = 0; restores < 2; restores++) {
      restore();
      grow(1);
      expect(await cancel()).toMatchObject({ status: "cancelled" });
      expect(received(hex)).toEqual([]);
    }
  });
});

it("names an archive for a payment whose block is pruned and whose outputs are spent", async () => {
  await job(1);
  node.utxos.length = 0;
  const gone = () => undefined;
  Object.assign(node.api.store, { base: () => 2, transaction: gone, block: gone, header: gone });
  const error = { details: { prunedBelow: 2 }, action: expect.stringContaining("archive") };
  await expect(job(1, Infinity)).rejects.toMatchObject(error);
  const cancel = network.cancel({ from: RICH, idempotencyKey: "1", timeoutMs: Infinity });
  await expect(cancel).rejects.toMatchObject(error);
});

it("cancels a payment that waits for its signer, and never sends it", async () => {
  const [asked, approved] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const sign = (message: Uint8Array) => {
    asked.resolve();
    return approved.promise.then(() => signWithSeed(RICH.seed, message));
  };
  const order = { from: { publicKey: RICH.publicKey, sign }, idempotencyKey: "1" };
  const sent = network.send({ ...order, to: TO, amount: "1" }).catch((error: unknown) => error);
  await asked.promise;
  const action = expect.stringContaining("cancel() again");
  await expect(network.cancel({ ...order, timeoutMs: 0 })).rejects.toMatchObject({ action });
  const cancelled = network.cancel(order);
  approved.resolve();
  expect([await cancelled, await sent]).toMatchObject([
    { status: "cancelled" },
    { code: "PAYMENT_CANCELLED" },
  ]);
  await expect(job(1)).rejects.toMatchObject({ code: "PAYMENT_CANCELLED" });
  expect(received()).toEqual([]);
});

/** The first transaction of each block, as a payment. */
const paymentsOfChain = (): readonly Payment[] =>
  node.blocks.flatMap(({ block: { header, transactions } }) =>
    transactions.slice(0, 1).map(({ body }) => {
      const place = { height: header.height, position: 0, timeMs: header.timestampMs };
      const facts = { txid: txidOf(body), change: 1n, isSender: false, fee: 0n, from: [], to: [] };
      return paymentView(node.api, { kind: "transaction", ...place, ...facts, references: [] });
    }),
  );

it("lets a node refuse a cursor whose block is undone, below and above its height", async () => {
  await job(1);
  const restore = node.backUp();
  grow(5);
  await job(2);
  const [kept, lost] = paymentsOfChain();
  const check = (after: string | undefined) => () => requireOnChain(node.api, { after });
  const refusal = (code: string) => expect.objectContaining({ code });
  restore();
  expect(check(lost?.blockCursor)).toThrow(refusal("NODE_BEHIND"));
  grow(1);
  expect(check(lost?.networkCursor)).toThrow(refusal("NODE_BEHIND"));
  expect(check(lost?.blockCursor)).toThrow(refusal("CURSOR_UNDONE"));
  grow(10);
  expect(check(lost?.blockCursor)).toThrow(refusal("CURSOR_UNDONE"));
  expect(check(kept?.blockCursor)).not.toThrow();
});

describe("at a node that names no block in its events", () => {
  /** Each connection gets the payments that the chain has after its start, and no later ones. */
  async function serve(): Promise<WebSocketServer> {
    const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
    server.on("connection", (socket) =>
      socket.on("message", (text: Buffer) => {
        const { after = "0:0", fromHeight = Number(/^(\d+):0/.exec(after)?.[1]) + 1 } = JSON.parse(
          text.toString(),
        ).params;
        const send = (message: object): void => socket.send(JSON.stringify(message));
        try {
          requireOnChain(node.api, { after });
        } catch (error) {
          const data = { code: codeOf(error), action: "" };
          return send({ id: 1, error: { code: -1, message: "", data } });
        }
        send({ id: 1, result: { subscription: 1, genesisHash: network.genesisHash } });
        for (const { blockCursor: _, ...data } of paymentsOfChain())
          if (data.height >= fromHeight)
            send({ method: "event", params: { subscription: 1, data } });
      }),
    );
    await once(server, "listening");
    onTestFinished(() => server.close());
    network = await open(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    return server;
  }

  it.each([1, 20])("every iterator fails %i blocks after a restore", async (blocks) => {
    const server = await serve();
    await job(1);
    const restore = node.backUp();
    grow(5);
    await job(2);
    const running = network.payments(TO, { fromHeight: 0 });
    const cursorOf = async () => (await running.next()).value?.networkCursor ?? "";
    const [kept, lost] = [await cursorOf(), await cursorOf()];
    const quiet = [network.payments(TO), network.blocks()];
    await payElsewhere();
    restore();
    grow(blocks);
    for (const socket of server.clients) socket.terminate();
    const undone = { code: "CURSOR_UNDONE" };
    for (const iterator of [running, network.payments(TO, { after: lost }), ...quiet])
      await expect(iterator.next()).rejects.toMatchObject(undone);
    expect([await network.isUndone(kept), await network.isUndone(lost)]).toEqual([false, true]);
    await expect(network.isUndone("1:0")).rejects.toMatchObject({ code: "SDK_USAGE" });

    const { txid } = await job(2);
    const resumed = network.payments(TO, { after: kept });
    expect((await resumed.next()).value).toMatchObject({ txid, height: blocks + 2 });
    await resumed.return();
  });

  it("continues from the restored height if the last surviving sale is pruned", async () => {
    await serve();
    await job(1);
    const running = network.payments(TO, { fromHeight: 0 });
    const kept = (await running.next()).value?.networkCursor ?? "";
    await running.return();
    grow(2);
    const { txid } = await job(2);
    const { block, header } = node.api.store;
    Object.assign(node.api.store, {
      base: () => 2,
      block: (height: number) => (height < 2 ? undefined : block(height)),
      header: (height: number) => (height < 2 ? undefined : header(height)),
    });
    await expect(network.isUndone(kept)).rejects.toMatchObject({
      code: "RPC_NOT_FOUND",
      action: expect.stringContaining("the next height as fromHeight"),
    });
    const resumed = network.payments(TO, { fromHeight: 4 });
    expect((await resumed.next()).value).toMatchObject({ txid, height: 4 });
    await resumed.return();
  });
});
