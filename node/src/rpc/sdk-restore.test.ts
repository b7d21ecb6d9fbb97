// The SDK across a restore that undoes blocks, each case by itself. e2e/harness/payments/payment-trial.ts mixes them on
// real nodes.

import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { connect, type Network, type Payment } from "@timecoin/sdk";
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
let intercept: NonNullable<MemoryCli["intercept"]>;
let network: Network;

function open(url = "http://node.invalid"): Promise<Network> {
  const fetch = memoryFetch({ node, intercept: (...call) => intercept(...call) }, () =>
    node.settle(),
  );
  return connect(url, { fetch });
}

beforeEach(async () => {
  [node, intercept] = [new LedgerNode(4), () => undefined];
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
    "is made again by its connection, %i blocks after the restore",
    async (blocks) => {
      const restore = node.backUp();
      grow(10);
      const { hex } = await job(1);
      restore();
      grow(blocks);
      const { txid, height, blockhash } = await job(1);
      expect([height, blockhash]).toEqual([blocks + 1, node.api.blockHashAt?.(height)]);
      expect(await network.submit(hex)).toEqual({ txid, height, blockhash });
      expect(received(hex)).toEqual([1]);
    },
  );

  it("pays once in any order, and brings back no other undone payment", async () => {
    const restore = node.backUp();
    const mistake = await network.send({ from: RICH, to: TO, amount: "50" });
    const lost = [await job(1), await job(2)];
    restore();
    grow(1);
    await job(2);
    await job(1);
    expect(received(mistake.hex, ...lost.map(({ hex }) => hex))).toEqual([1, 2]);
  });

  it("is not paid again because of a node that denies it", async () => {
    const { txid } = await job(1);
    const truth = await network.call("getpayment", {
      payer: network.addressOf(RICH),
      idempotencyKey: "1",
    });
    const { payer, paymentId, head } = truth;
    intercept = (method) =>
      method === "getpayment"
        ? { status: "unknown", payer, paymentId, head, completeFromMs: 0 }
        : undefined;
    await expect(job(1, 0)).rejects.toMatchObject({ details: { lastError: "TX_PAYMENT_ID_USED" } });
    expect([truth.txid, received()]).toEqual([txid, [1]]);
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

  it.each(["1", undefined])(
    "pays once if both its transactions are valid again, with the key %s",
    async (idempotencyKey) => {
      node.reward(RICH, 100n * TIME);
      const restore = node.backUp();
      const sent = new Set<string>();
      intercept = (method, { hex }) => {
        if (method !== "sendrawtransaction" || sent.add(String(hex)).size > 1) return;
        const taken = toHex(decodePayment(String(hex)).body.inputs[0]?.txid ?? new Uint8Array());
        node.utxos.splice(
          node.utxos.findIndex(({ outPoint }) => toHex(outPoint.txid) === taken),
          1,
        );
      };
      await network.send({ from: RICH, to: TO, amount: "1", idempotencyKey });
      restore();
      node.delayMs = 0;
      expect([sent.size, received(...[...sent].toReversed()), received(...sent)]).toEqual([
        2,
        [1],
        [1],
      ]);
    },
  );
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
