// Each result of a payment under rules version 4, without any store.

import { readFileSync } from "node:fs";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import {
  generateKey,
  isPaymentConflict,
  isPaymentOpen,
  type Network,
  type OpenPayment,
  type SigningRequest,
} from "@timecoin/sdk";
import { parseDraft, reviewDraft } from "@timecoin/sdk/draft/review-draft";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import { beforeEach, describe, expect, it } from "vitest";
import { NODE, RICH } from "../../test/fake-node.ts";
import {
  ELSEWHERE,
  ORDER,
  PAYER,
  PayingClient,
  refusal,
  TIME,
  TO,
} from "../../test/paying-client.ts";

const DAY_MS = 86_400_000;
const NAMED = { ...ORDER, idempotencyKey: "invoice-17" };
const BY_KEY = { from: RICH, idempotencyKey: "invoice-17" };
const REFERENCE = "ab".repeat(16);
const ORDER_ADDRESS = encodeAddress(
  keyHashOf(NODE.publicKey),
  "testnet",
  new Uint8Array(16).fill(0xab),
);
const EXPIRED = { code: "PAYMENT_CONFLICT", details: { replacedCode: "TX_EXPIRED" } };

let client: PayingClient;
let network: Network;
let rewardId: string;

beforeEach(async () => {
  client = new PayingClient();
  client.node.delayMs = Date.now() - client.node.genesis.timeMs;
  client.node.reward(RICH, 100n * TIME);
  rewardId = toHex(client.node.utxos[0]?.outPoint.txid ?? new Uint8Array());
  client.node.settle();
  network = await client.connect();
});

const find = () => network.findPayment({ payer: PAYER, idempotencyKey: "invoice-17" });

/** The payment is pending when its call ends. */
async function leaveOpen(order: typeof ORDER | typeof NAMED): Promise<OpenPayment> {
  const error: unknown = await network.send({ ...order, timeoutMs: 0 }).catch((thrown) => thrown);
  if (!isPaymentOpen(error)) throw error;
  return error.details;
}

/** The first transaction that is submitted has lost its coin. */
function loseFirstCoin(): void {
  client.node.reward(RICH, 100n * TIME);
  client.intercept = (method, { hex }) => {
    if (method === "sendrawtransaction" && client.sent.length === 1)
      client.loseCoinsOf(String(hex));
  };
}

/** A LedgerNode keeps no history, so this lists all its transactions for any address. */
function serveHistory(): void {
  client.intercept = (method) => {
    if (method !== "listpayments") return undefined;
    const payments = client.node.blocks
      .toReversed()
      .flatMap(({ block: { header, transactions } }) =>
        transactions.map(({ body }) => ({
          txid: toHex(txidOf(body)),
          networkCursor: `${header.height}:0`,
          kind: "transaction",
          height: header.height,
          timeMs: header.timestampMs,
          satoshi: "0",
          from: [PAYER],
          references: body.terms?.references.map((one) => ({ reference: toHex(one.reference) })),
        })),
      );
    const reward = {
      txid: rewardId,
      networkCursor: "0:0",
      kind: "payout",
      height: 0,
      timeMs: Date.now(),
      satoshi: "0",
      from: [],
    };
    return { payments: [...payments, reward], next: null, completeFrom: 0 };
  };
}

describe("a payment with an idempotency key", () => {
  it("pays once for clients that share nothing, one after the other and at once", async () => {
    client.node.reward(RICH, 100n * TIME, 100n * TIME);
    const send = async () => (await client.connect()).send(NAMED);
    // Within one millisecond, both sign the same transaction, and neither is a repeat.
    const [own, other] = (await Promise.all([send(), send()])).toSorted(
      (a, b) => Number(a.repeated ?? 0) - Number(b.repeated ?? 0),
    );
    expect(own).toMatchObject({
      from: PAYER,
      to: TO,
      amount: "1",
      fee: "0.00001",
      change: "98.99999",
    });
    expect(other).toMatchObject({ ...own });
    expect(await send()).toEqual({ ...own, repeated: true });
    expect(await client.replay()).toBe("1");
  });

  it("is found under any of the keys, and has the first as its payer even without coins", async () => {
    const empty = generateKey();
    const { txid, from } = await network.send({ ...NAMED, from: [empty, RICH] });
    expect(from).toBe(network.addressOf(empty));
    expect(await network.send({ ...NAMED, from: [RICH, empty] })).toMatchObject({
      txid,
      from,
      repeated: true,
    });
  });

  it.each([
    ["amount", { amount: "2" }],
    ["receiver", { to: ELSEWHERE }],
    ["reference", { to: ORDER_ADDRESS }],
    ["open amount", { amount: "all" }],
  ])("refuses another %s, while it is pending and once it is final", async (_, change) => {
    const mismatch = {
      code: "IDEMPOTENCY_MISMATCH",
      details: { txid: (await leaveOpen(NAMED)).txid },
    };
    await expect(network.send({ ...NAMED, ...change })).rejects.toMatchObject(mismatch);
    client.node.settle();
    await expect(network.send({ ...NAMED, ...change })).rejects.toMatchObject(mismatch);
    expect(client.sent).toHaveLength(1);
  });

  it("waits for a pending attempt, unless it offers a higher fee", async () => {
    const { txid } = await leaveOpen(NAMED);
    expect(await leaveOpen(NAMED)).toMatchObject({ txid });
    expect(await find()).toMatchObject({ status: "pending", txid });
    expect(await network.send({ ...NAMED, fee: "0.000015" })).toMatchObject({ fee: "0.00002" });
    expect(await client.replay()).toBe("1");
  });

  it("is signed again after its expiry, although its bytes alone stay open", async () => {
    const open = await leaveOpen(NAMED);
    client.passTo(open.expiresAtMs);
    await expect(network.submit(open, { timeoutMs: Infinity })).rejects.toMatchObject({
      code: "PAYMENT_UNKNOWN",
      details: { lastError: "TX_EXPIRED" },
      action: expect.stringContaining("the same idempotencyKey"),
    });
    const { txid, paymentId } = await network.send(NAMED);
    expect([paymentId, (await network.submit(open)).txid]).toEqual([open.paymentId, txid]);
  });

  it("has a receipt of only what is known if its block is pruned", async () => {
    const { txid, height, paymentId } = await network.send(NAMED);
    client.node.settle();
    client.prune();
    const known = { txid, height, paymentId, from: PAYER, to: TO, amount: "1", repeated: true };
    expect(await network.send(NAMED)).toEqual({
      ...known,
      hex: "",
      fee: "",
      change: "",
      blockhash: expect.any(String),
    });
    await expect(network.send({ ...NAMED, amount: "2" })).rejects.toMatchObject({
      code: "IDEMPOTENCY_MISMATCH",
    });
  });

  it("is neither paid nor cancelled if it is older than what the node remembers, while a new one is paid", async () => {
    const createdAtMs = client.node.api.head().timestampMs;
    const { hex } = await network.send({ ...NAMED, createdAtMs });
    client.pass(36 * DAY_MS);
    // The ledger would need 300 blocks to pass this many seconds, and to delete the marker.
    client.node.utxos.splice(0, Infinity, ...client.node.utxos.filter(({ value }) => value > 0n));
    const [{ from, idempotencyKey }, refused] = [NAMED, { code: "HISTORY_INCOMPLETE" }];
    await expect(network.send({ ...NAMED, createdAtMs })).rejects.toMatchObject(refused);
    await expect(network.cancel({ from, idempotencyKey, createdAtMs })).rejects.toMatchObject(
      refused,
    );
    await expect(network.cancel({ from, payment: hex })).rejects.toMatchObject({
      code: "PAYMENT_UNKNOWN",
      message: expect.stringContaining("the last 35 days"),
    });
    await network.send({ ...NAMED, idempotencyKey: "new" });
    expect(await network.balance(TO)).toBe("2");
  });

  it("is found without the paying key", async () => {
    expect(await find()).toMatchObject({ status: "unknown", payer: PAYER });
    const { txid, height, blockhash, hex, paymentId, expiresAtMs, fee } = await network.send({
      ...NAMED,
      to: ORDER_ADDRESS,
    });
    const outputs = [
      { address: TO, amount: "1", reference: REFERENCE },
      { address: PAYER, amount: "98.99999" },
    ];
    expect(await find()).toEqual({
      status: "final",
      payer: PAYER,
      txid,
      height,
      blockhash,
      hex,
      paymentId,
      expiresAtMs,
      fee,
      outputs,
    });
  });
});

describe("a payment without an idempotency key", () => {
  it("needs three calls, and differs from an equal one even without change", async () => {
    const all = { ...ORDER, amount: "all" };
    const [first, second] = [await network.prepare(all), await network.prepare(all)];
    client.calls.length = 0;
    const { txid } = await network.send(all);
    expect(client.calls).toEqual(["selectcoins", "sendrawtransaction", "getpayment"]);
    expect(new Set([first.txid, second.txid, txid]).size).toBe(3);
    const error: unknown = await network.submit(first).catch((thrown) => thrown);
    expect(isPaymentConflict(error) && error.details).toEqual({
      txid: first.txid,
      conflictTxid: txid,
      replacedCode: "TX_INPUT_MISSING",
    });
    serveHistory();
    await expect(network.submit(second, { timeoutMs: 0 })).rejects.toMatchObject({
      details: { conflictTxid: txid },
    });
  });

  it.each([
    [0, 120_000],
    [300_000, 360_000],
    [Infinity, 3_600_000],
  ])(
    "with a timeout of %d ms expires %d ms after a block that is ahead of the clock",
    async (timeoutMs, lifetimeMs) => {
      client.pass(DAY_MS);
      const { timestampMs } = client.node.api.head();
      expect((await network.prepare(ORDER)).expiresAtMs).toBe(timestampMs + 6 * DAY_MS);
      await network.send({ ...ORDER, timeoutMs }).catch(isPaymentOpen);
      expect(decodePayment(client.sent[0] ?? "").body.terms?.expiresAtMs).toBe(
        timestampMs + lifetimeMs,
      );
    },
  );

  it("keeps its id and expiry after a lost coin, and either attempt finds the result", async () => {
    loseFirstCoin();
    const { txid, paymentId, expiresAtMs, height } = await network.send(ORDER);
    const [lost = ""] = client.sent;
    const { terms } = decodePayment(lost).body;
    expect([toHex(terms?.paymentId ?? new Uint8Array()), terms?.expiresAtMs]).toEqual([
      paymentId,
      expiresAtMs,
    ]);
    expect(await network.submit(lost)).toMatchObject({ txid, height });
    client.pass(3_600_000);
    await expect(network.submit(lost)).rejects.toMatchObject({
      code: "PAYMENT_UNKNOWN",
      details: { lastError: "HISTORY_INCOMPLETE" },
    });
    serveHistory();
    expect(await network.submit(lost)).toMatchObject({ txid, height });
  });

  it("stays open after a lost coin, because another attempt may exist, until it has expired", async () => {
    const open = await leaveOpen(ORDER);
    client.node.pending.clear();
    await network.send({ ...ORDER, to: ELSEWHERE });
    await expect(network.submit(open, { timeoutMs: 0 })).rejects.toMatchObject({
      code: "PAYMENT_UNKNOWN",
    });
    client.passTo(open.expiresAtMs);
    await expect(network.submit(open)).rejects.toMatchObject(EXPIRED);
    client.pass(3_600_000);
    await expect(network.submit(open)).rejects.toMatchObject({ code: "PAYMENT_UNKNOWN" });
    serveHistory();
    await expect(network.submit(open)).rejects.toMatchObject(EXPIRED);
    expect(await network.cancel({ from: RICH, payment: open })).toEqual({
      status: "cancelled",
      txid: open.txid,
      conflictTxid: "",
    });
  });

  it("fetches no other order's payment to show that it has expired", async () => {
    const open = await leaveOpen(ORDER);
    client.node.pending.clear();
    await network.send({ ...ORDER, to: ORDER_ADDRESS });
    client.pass(3_600_000);
    serveHistory();
    client.calls.length = 0;
    await expect(network.submit(open)).rejects.toMatchObject(EXPIRED);
    expect(client.calls).not.toContain("getrawtransaction");
  });

  it("is not renewed by its own call", async () => {
    client.intercept = (method) =>
      method === "sendrawtransaction" ? client.pass(2 * 3_600_000) : undefined;
    await expect(network.send({ ...ORDER, timeoutMs: Infinity })).rejects.toMatchObject(EXPIRED);
    expect(new Set(client.sent).size).toBe(1);
  });

  it("names an archive if its block is pruned and its outputs are spent", async () => {
    const { hex, txid } = await network.send({ ...ORDER, amount: "all" });
    client.node.settle();
    client.prune();
    expect(await network.submit(hex)).toMatchObject({ txid });
    await network.send({ from: NODE, to: ELSEWHERE, amount: "all" });
    const error = { details: { prunedBelow: 3 }, action: expect.stringContaining("archive") };
    await expect(network.submit(hex, { timeoutMs: Infinity })).rejects.toMatchObject(error);
  });

  it("sends the same bytes after a lost response", async () => {
    client.intercept = (method) =>
      method === "sendrawtransaction" && client.sent.length === 1
        ? refusal("RPC_INTERNAL")
        : undefined;
    const { hex } = await network.send(ORDER);
    expect(client.sent).toEqual([hex, hex]);
  });

  it("reports a lack of funds only once its attempt is excluded", async () => {
    const rival = await network.prepare({ ...ORDER, to: ELSEWHERE, amount: "all" });
    client.intercept = (method) => {
      if (method === "sendrawtransaction" && client.sent.length === 1)
        client.node.submit(decodePayment(rival.hex));
      if (method === "gettxout" && client.countOf(method) === 2) client.node.settle();
    };
    await expect(network.send(ORDER)).rejects.toMatchObject({ code: "FUNDS_INSUFFICIENT" });
    expect([client.node.pending.size, await client.replay()]).toEqual([0, "0"]);
  });
});

describe("a cancellation", () => {
  it.each([ORDER, NAMED])("replaces a pending payment that spends the only coin", async (order) => {
    const open = await leaveOpen(order);
    const cancelled = await network.cancel({ from: RICH, payment: open });
    expect(cancelled).toEqual({
      status: "cancelled",
      txid: open.txid,
      conflictTxid: decodePayment(client.sent[1] ?? "").txid,
    });
    expect(await network.cancel({ from: RICH, payment: open.hex })).toEqual(cancelled);
    await expect(network.submit(open)).rejects.toMatchObject({ code: "PAYMENT_CANCELLED" });
    expect([await client.replay(), await network.balance(PAYER)]).toEqual(["0", "99.99998"]);
  });

  it.each(["getpayment", "selectcoins"])(
    "pays no high fee because of a false result of %s",
    async (lying) => {
      const { hex, paymentId } = await leaveOpen(NAMED);
      const { body, witnesses } = decodePayment(hex);
      const terms = body.terms && { ...body.terms, fee: 50n * TIME };
      const state = await network.call("getpayment", { payer: PAYER, paymentId: `${paymentId}` });
      const replaces = decodePayment(hex).txid;
      const offer = await network.call("selectcoins", {
        addresses: [PAYER],
        satoshi: "1",
        replaces,
      });
      const result =
        lying === "getpayment"
          ? { ...state, hex: toHex(encodeTransaction({ body: { ...body, terms }, witnesses })) }
          : { ...offer, minFeeSatoshi: `${50n * TIME}` };
      client.intercept = (method) => (method === lying ? result : undefined);
      const lastError = lying === "getpayment" ? "TX_SIGNATURE" : "FEE_TOO_HIGH";
      await expect(network.cancel({ ...BY_KEY, timeoutMs: 0 })).rejects.toMatchObject({
        details: { lastError },
      });
      expect(client.sent).toEqual([hex]);
    },
  );

  it("leaves its coin at its address if the payer is another one", async () => {
    await network.cancel({ ...BY_KEY, from: [NODE, RICH] });
    expect([await network.balance(PAYER), await network.balance(TO)]).toEqual(["99.99999", "0"]);
  });

  it("works before the payment is made", async () => {
    expect(await network.cancel(BY_KEY)).toMatchObject({ status: "cancelled", txid: "" });
    await expect(network.send(NAMED)).rejects.toMatchObject({ code: "PAYMENT_CANCELLED" });
    expect(await find()).toMatchObject({ status: "cancelled" });
  });

  it("reports a payment that is final, and needs the payer's key", async () => {
    const { txid, height, blockhash, hex } = await network.send(NAMED);
    expect(await network.cancel(BY_KEY)).toEqual({ status: "paid", txid, height, blockhash });
    await expect(network.cancel({ from: NODE, payment: hex })).rejects.toMatchObject({
      code: "KEY_NOT_OWNER",
    });
    expect(client.sent).toHaveLength(1);
  });

  it("needs no coin if the prepared payment has lost its own", async () => {
    const prepared = await network.prepare(ORDER);
    const { txid } = await network.send({ ...ORDER, to: ELSEWHERE, amount: "all" });
    expect(await network.cancel({ from: RICH, payment: prepared })).toMatchObject({
      conflictTxid: txid,
    });
  });

  it("stops a payment that waits for its signer", async () => {
    const [asked, approved] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const sign = (message: Uint8Array) => {
      asked.resolve();
      return approved.promise.then(() => signWithSeed(RICH.seed, message));
    };
    const from = { publicKey: RICH.publicKey, sign };
    const sent = network.send({ ...NAMED, from }).catch((error: unknown) => error);
    await asked.promise;
    const cancelled = network.cancel({ ...BY_KEY, from });
    approved.resolve();
    expect([await cancelled, await sent]).toMatchObject([
      { status: "cancelled" },
      { code: "PAYMENT_CANCELLED" },
    ]);
    expect([client.sent.length, await client.replay()]).toEqual([1, "0"]);
  });
});

describe("a draft", () => {
  const terms = { own: [PAYER], genesis: undefined, maxFee: undefined, isTrusted: false };

  it("shows a signer the terms and each reference", async () => {
    let shown = "";
    const sign = (message: Uint8Array, { draft }: SigningRequest) => {
      shown = draft;
      return signWithSeed(RICH.seed, message);
    };
    const receivers = [ELSEWHERE, ORDER_ADDRESS].map((to) => ({ to, amount: "2" }));
    const { paymentId, expiresAtMs, fee } = await network.send({
      from: { publicKey: RICH.publicKey, sign },
      receivers,
    });
    expect(JSON.parse(shown)).toMatchObject({
      terms: { payer: PAYER, paymentId, expiresAtMs, fee },
      outputs: [{ address: ELSEWHERE }, { address: TO, reference: REFERENCE }, { address: PAYER }],
    });
    expect(await network.send({ ...ORDER, to: ORDER_ADDRESS, amount: "all" })).toMatchObject({
      to: ORDER_ADDRESS,
    });
  });

  it("of the second format opens without proofs, unless it states anything that its transaction does not", () => {
    const text = readFileSync(new URL("../../../fixtures/draft-2.json", import.meta.url), "utf8");
    const review = (file: string) => reviewDraft(parseDraft(file, "draft"), terms);
    expect(review(text)).toMatchObject({
      unproven: 0,
      receivers: [{ to: ELSEWHERE }, { to: ORDER_ADDRESS, amount: 2n * TIME }],
    });
    const changes = [
      [`"${REFERENCE}"`, `"${"cd".repeat(16)}"`],
      ['"amount": "2"', '"amount": "1"'],
      ['"amount": "100"', '"amount": "101"'],
    ] as const;
    for (const [from, to] of changes)
      expect(() => review(text.replace(from, to))).toThrow(
        expect.objectContaining({ code: "DRAFT_INVALID" }),
      );
  });
});
