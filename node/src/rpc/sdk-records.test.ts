// The SDK beside release 0.3.0: its records, its workers, its nodes, and chains that have not voted for rules version 4.

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Network, PaymentStore, PreparedTransfer } from "@timecoin/sdk";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import { beforeEach, describe, expect, it } from "vitest";
import { NODE, RICH, VALIDATOR } from "../../test/fake-node.ts";
import {
  ELSEWHERE,
  ORDER,
  PAYER,
  PayingClient,
  refusal,
  TIME,
  TO,
} from "../../test/paying-client.ts";

const NAMED = { ...ORDER, idempotencyKey: "stored" };
const BY_KEY = { from: RICH, idempotencyKey: "stored" };
const fixture = (name: string): string =>
  readFileSync(new URL(`../../../fixtures/${name}`, import.meta.url), "utf8");

let client: PayingClient;
let network: Network;
let entries: Map<string, string>;

const store: PaymentStore = {
  get: (name) => entries.get(name),
  add: (name, text) => !entries.has(name) && Boolean(entries.set(name, text)),
};

beforeEach(async () => {
  [client, entries] = [new PayingClient(3), new Map()];
  client.node.reward(RICH, 5n * TIME);
  network = await client.connect({ store });
});

const vote = (): void => void (client.node.rulesVersion = 4);
const find = () => network.findPayment({ payer: PAYER, idempotencyKey: "stored" });

/** Adds the next entry as 0.3.0 does. */
function record(transfer: PreparedTransfer, state: object = {}): void {
  const orderHash = createHash("sha256").update(`${TO} ${TIME}`).digest("hex");
  const { genesisHash } = network;
  const entry = {
    type: "timecoin/payment/1",
    idempotencyKey: "stored",
    genesisHash,
    orderHash,
    transfer,
    isCancelled: false,
    ...state,
  };
  const next = [...entries.keys()].filter((name) => name.startsWith("payment/")).length;
  entries
    .set(`payment/stored/${next}`, JSON.stringify(entry))
    .set(`transaction/${transfer.txid}`, "stored");
  client.sent.push(transfer.hex);
}

const takeCoins = () => network.send({ from: RICH, to: PAYER, amount: "all" });

describe.each([
  ["older rules", /^$/],
  ["a node of 0.3.0", /^(selectcoins|getpayment)$/],
])("with %s", (_, lacking) => {
  beforeEach(() => {
    client.intercept = (method) =>
      lacking.test(method) ? refusal("RPC_METHOD_UNKNOWN") : undefined;
  });

  it("pays in version 1, also several payments at once from one coin", async () => {
    const receipts = await Promise.all([1, 2, 3].map(() => network.send(ORDER)));
    expect(
      receipts.map(({ hex, paymentId }) => [decodePayment(hex).body.version, paymentId]),
    ).toEqual(receipts.map(() => [1, undefined]));
    expect(await client.replay()).toBe("3");
  });

  it("refuses an idempotency key and a reference, names the vote, and claims nothing", async () => {
    const to = encodeAddress(keyHashOf(NODE.publicKey), "testnet", new Uint8Array(16).fill(1));
    for (const call of [
      () => network.send(NAMED),
      () => network.send({ ...ORDER, to }),
      () => network.cancel(BY_KEY),
      find,
    ])
      await expect(call()).rejects.toMatchObject({
        code: "RULES_TOO_OLD",
        message: expect.stringContaining("--rules-version 4"),
      });
    expect([client.sent, entries.size]).toEqual([[], 0]);
  });

  it("resumes a record", async () => {
    const transfer = await network.prepare(ORDER);
    record(transfer);
    expect(await network.send(NAMED)).toMatchObject({ ...transfer, repeated: true });
  });
});

describe("a transaction of version 1", () => {
  it("is the only attempt of its payment", async () => {
    const rival = await network.prepare({ ...ORDER, to: ELSEWHERE });
    client.intercept = (method) => {
      if (method !== "sendrawtransaction") return;
      client.node.submit(decodePayment(rival.hex));
      client.node.settle();
    };
    await expect(network.send(ORDER)).rejects.toMatchObject({
      code: "PAYMENT_CONFLICT",
      details: { conflictTxid: rival.txid },
    });
    expect(client.sent).toHaveLength(1);
  });

  it("spends only coins whose values are proven, and those of pruned blocks last", async () => {
    const { txid } = await network.send(ORDER);
    client.node.settle();
    client.prune();
    await expect(network.send(ORDER)).rejects.toMatchObject({ code: "COIN_UNPROVEN" });
    client.node.reward(RICH, 50n * TIME);
    expect(await network.send(ORDER)).toMatchObject({ change: "48.99999" });
    const row = {
      txid: client.sent.map(decodePayment)[1]?.txid ?? txid,
      vout: 1,
      satoshi: "200000000",
      height: 3,
      spentByPending: false,
    };
    client.intercept = (method) => (method === "listunspent" ? [row] : undefined);
    await expect(network.prepare({ ...ORDER, timeoutMs: 0 })).rejects.toThrow(
      "does not have the value",
    );
  });

  it("finds the change of a payment that becomes final while the node lists the coins", async () => {
    await network.send({ ...ORDER, timeoutMs: 0 }).catch(() => undefined);
    const stale = await network.call("listunspent", { address: PAYER });
    client.node.settle();
    client.intercept = (method) =>
      method === "listunspent" && client.countOf(method) === 1 ? stale : undefined;
    client.calls.length = 0;
    expect(await network.prepare(ORDER)).toMatchObject({ change: "2.99998" });
  });

  it.each([3, 4])(
    "is cancelled by spending its coin, under rules version %i",
    async (rulesVersion) => {
      client.node.reward(RICH, 50n * TIME);
      const payment = await network.prepare(ORDER);
      client.node.rulesVersion = rulesVersion;
      expect(await network.cancel({ from: RICH, payment })).toMatchObject({
        status: "cancelled",
        txid: payment.txid,
      });
      await expect(network.submit(payment)).rejects.toMatchObject({ code: "PAYMENT_CONFLICT" });
    },
  );
});

describe("a key that 0.3.0 has recorded", () => {
  it("is paid by its open transaction, and refuses another order", async () => {
    const transfer = await network.prepare(ORDER);
    record(transfer);
    vote();
    for (let calls = 0; calls < 2; calls++)
      expect(await network.send(NAMED)).toMatchObject({ txid: transfer.txid, repeated: true });
    expect(await network.cancel(BY_KEY)).toMatchObject({ status: "paid" });
    expect(await find()).toMatchObject({ status: "final", txid: transfer.txid });
    await expect(network.send({ ...NAMED, amount: "2" })).rejects.toMatchObject({
      code: "IDEMPOTENCY_MISMATCH",
    });
    expect([await client.replay(), entries.size]).toEqual(["1", 2]);
  });

  it("is not paid again at a node that has pruned its transaction", async () => {
    const { height, blockhash, ...transfer } = await network.send(ORDER);
    record(transfer, { end: { height, blockhash: `${blockhash.slice(1)}x` } });
    vote();
    await takeCoins();
    await network.send({ from: NODE, to: ELSEWHERE, amount: "all" });
    client.prune();
    await expect(network.send(NAMED)).rejects.toMatchObject({
      details: { prunedBelow: 3, txid: transfer.txid },
    });
  });

  it("is paid through the ledger once its transaction is excluded, and only once after a restore", async () => {
    const transfer = await network.prepare(ORDER);
    record(transfer);
    const restore = client.node.backUp();
    await takeCoins();
    vote();
    const { txid } = await network.send(NAMED);
    expect([txid === transfer.txid, await network.submit(transfer.hex)]).toMatchObject([
      false,
      { txid },
    ]);
    restore();
    client.node.settle();
    await network.send(NAMED);
    expect(await client.replay()).toBe("1");
  });

  it("loses its open transaction if a call without the store has paid since", async () => {
    record(await network.prepare(ORDER));
    vote();
    client.node.reward(VALIDATOR, 50n * TIME);
    const from = [RICH, VALIDATOR];
    const held = client.node.utxos.splice(0, 1);
    const { txid } = await (await client.connect()).send({ ...NAMED, from });
    client.node.utxos.push(...held);
    expect(await network.send({ ...NAMED, from })).toMatchObject({ txid });
    expect(await client.replay()).toBe("1");
  });

  it("stays cancelled, whichever release has begun the cancellation", async () => {
    const transfer = await network.prepare(ORDER);
    const restore = client.node.backUp();
    record(transfer, { isCancelled: true });
    vote();
    await expect(network.send(NAMED)).rejects.toMatchObject({ code: "PAYMENT_CANCELLED" });
    expect(await client.replay()).toBe("0");
    restore();
    client.node.settle();
    entries.clear();
    record(transfer);
    expect(await network.cancel({ from: RICH, payment: transfer.hex })).toMatchObject({
      status: "cancelled",
      txid: transfer.txid,
    });
    await expect(network.send(NAMED)).rejects.toMatchObject({ code: "PAYMENT_CANCELLED" });
    expect(await client.replay()).toBe("0");
  });

  it("is found as cancelled once its recorded cancellation is final", async () => {
    const transfer = await network.prepare(ORDER);
    const { txid, height } = await takeCoins();
    record(transfer, { isCancelled: true, end: { conflictTxid: txid, conflictHeight: height } });
    expect(await find()).toMatchObject({ status: "cancelled", txid, height });
    await expect(network.send(NAMED)).rejects.toMatchObject({ code: "PAYMENT_CANCELLED" });
  });

  it.each([
    [
      "of another network",
      (text: string) => text.replace(/"genesisHash": "../, '"genesisHash": "00'),
      "IDEMPOTENCY_MISMATCH",
    ],
    ["damaged", (text: string) => text.replace('"hex": "08', '"hex": "09'), "PAYMENT_STORE"],
    [
      "of a later release",
      (text: string) => text.replace("payment/1", "payment/3"),
      "FORMAT_VERSION",
    ],
  ])("pays nothing if the record is %s", async (_, change, code) => {
    vote();
    entries.set("payment/stored/0", change(fixture("payment-1.json")));
    await expect(network.send(NAMED)).rejects.toMatchObject({ code });
    expect(client.sent).toEqual([]);
  });
});

describe("a claim", () => {
  beforeEach(vote);

  it("is the only entry, and is stored before anything is sent", async () => {
    let atSubmission: readonly string[] = [];
    client.intercept = (method) =>
      void (method === "sendrawtransaction" && (atSubmission = [...entries.values()]));
    await network.send(NAMED);
    await network.send(NAMED);
    const claim = { ...JSON.parse(fixture("payment-2.json")), createdAtMs: expect.any(Number) };
    expect([[...entries.keys()], atSubmission.map((text) => JSON.parse(text))]).toEqual([
      ["payment/stored/0"],
      [claim],
    ]);
  });

  it("gives way to a worker of 0.3.0 that records its transaction first", async () => {
    client.node.rulesVersion = 3;
    const transfer = await network.prepare(ORDER);
    vote();
    client.intercept = (method) =>
      void (method === "selectcoins" && entries.size === 0 && record(transfer));
    expect(await network.send(NAMED)).toMatchObject({ txid: transfer.txid });
    expect(new Set(client.sent).size).toBe(1);
  });

  it("keeps the key with its payer", async () => {
    entries.set("payment/stored/0", fixture("payment-2.json"));
    client.node.reward(VALIDATOR, 50n * TIME);
    const other = { ...NAMED, from: VALIDATOR };
    await expect(network.send(other)).rejects.toMatchObject({ code: "KEY_NOT_OWNER" });
    const { txid } = await network.send({ ...NAMED, from: [VALIDATOR, RICH] });
    expect(await network.send(other)).toMatchObject({ txid, from: PAYER });
  });

  it("refuses a key that is older than what the node remembers", async () => {
    entries.set("payment/stored/0", fixture("payment-2.json"));
    client.pass(40 * 86_400_000);
    await expect(network.send(NAMED)).rejects.toMatchObject({ code: "HISTORY_INCOMPLETE" });
  });
});
