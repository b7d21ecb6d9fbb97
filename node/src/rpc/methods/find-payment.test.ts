import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { CANCELLATION_REFERENCE, encodeAddress } from "@timecoin/protocol/crypto/address";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import { orderHashOf, paymentIdOf } from "@timecoin/protocol/crypto/payment-id";
import { type PaymentChoice, payOnce } from "@timecoin/protocol/test/ledger-fixtures";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import { NAMED_MARKER_MS } from "@timecoin/protocol/types/limits";
import { expect, it } from "vitest";
import { FakeNode } from "../../../test/fake-node.ts";
import { addressOf, chainOf } from "../../../test/history-chain.ts";
import type { HistoryRange, PaymentHistory } from "../../history/api.ts";
import type { NodeApi } from "../node-api.ts";
import { GET_PAYMENT } from "./find-payment.ts";

const shown = (wallet: number): string => encodeAddress(addressOf(wallet), "testnet");
const context = { signal: new AbortController().signal, takeWaitingSlot: () => () => undefined };
const RENT = { payer: shown(0), idempotencyKey: "rent" };

/** The RPC of a real store, with the mempool of a FakeNode. */
async function scene() {
  const chain = await chainOf(4);
  const { store } = chain;
  const node = new FakeNode();
  const head = () => store.head() ?? node.api.head();
  const api: NodeApi = { ...node.api, store, head };
  const get = async (params: object, changes: Partial<NodeApi> = {}) =>
    GET_PAYMENT.result.parse(await GET_PAYMENT.call({ ...api, ...changes }, params, context));
  const attempt = async (wallet: number, choice: PaymentChoice = { name: "rent" }) =>
    payOnce(await chain.coinsOf(addressOf(wallet)), 5, choice);
  const commit = async (...transactions: Transaction[]): Promise<void> => {
    await chain.add(...transactions);
    const certified = store.block(head().height);
    invariant(certified !== undefined, "the block is stored");
    node.pending.clear();
    node.listeners.notify(certified, []);
  };
  const pruned = {
    store: Object.assign(Object.create(node.api.store) as NodeApi["store"], {
      base: () => 99,
      utxo: store.utxo.bind(store),
    }),
  };
  return { chain, node, get, attempt, commit, head, pruned };
}

const detailsOf = (tx: Transaction) => ({
  txid: idsOf(tx).txidHex,
  hex: toHex(encodeTransaction(tx)),
  expiresAtMs: tx.body.terms?.expiresAtMs,
});

it("reports a payment as unknown, pending and final, by its key or its id", async () => {
  const { node, get, attempt, commit, head } = await scene();
  const about = { payer: shown(0), paymentId: toHex(paymentIdOf(addressOf(0), "rent")) };
  const atHead = () => ({
    head: { height: head().height, timeMs: head().timestampMs },
    completeFromMs: 0,
  });
  expect(await get(RENT)).toEqual({ status: "unknown", ...about, ...atHead() });
  const tx = await attempt(0);
  const found = { ...about, ...detailsOf(tx), orderHash: toHex(orderHashOf(tx.body.outputs)) };
  node.submit(tx);
  expect(await get(about)).toEqual({ status: "pending", ...found, ...atHead() });
  await commit(await attempt(1), tx);
  const block = { height: 1, blockhash: toHex(head().blockHash), cancelled: false };
  const final = { status: "final", ...found, ...block, ...atHead() };
  expect(await get({ ...RENT, idempotencyKey: " rent " })).toEqual(final);
});

it.each(["rent \ud83d", "M\ufffdller"])(
  "refuses the key %j, which UTF-8 cannot tell from others",
  async (idempotencyKey) => {
    const { get } = await scene();
    await expect(get({ ...RENT, idempotencyKey })).rejects.toMatchObject({
      code: "RPC_INVALID_PARAMS",
    });
  },
);

it("prefers a paid payment to a pending one, and that to a cancelled one", async () => {
  const { node, get, attempt, commit } = await scene();
  const cancellation = await attempt(0, { name: "rent", orderHash: orderHashOf([]) });
  await commit(cancellation, await attempt(2));
  node.submit(await attempt(1));
  const among = (...payers: number[]) => get({ ...RENT, payer: payers.map(shown) });
  expect(await among(0, 1, 2)).toMatchObject({ status: "final", payer: shown(2) });
  expect(await among(0, 1)).toMatchObject({ status: "pending", payer: shown(1) });
  expect(await among(3, 0)).toMatchObject({ cancelled: true, payer: shown(0) });
  expect(await among(3, 4)).toMatchObject({ status: "unknown", payer: shown(3) });
});

it("recognizes both kinds of cancellation, and reports what a marker knows of a pruned block", async () => {
  const { get, attempt, commit, pruned } = await scene();
  const named = await attempt(0, { name: "rent", orderHash: orderHashOf([]) });
  const paymentId = new Uint8Array(16).fill(7);
  const references = [{ index: 0, reference: CANCELLATION_REFERENCE }];
  await commit(named, await attempt(1, { paymentId, references }));
  const unnamed = { payer: shown(1), paymentId: toHex(paymentId) };
  expect([await get(RENT), await get(unnamed)]).toMatchObject([
    { cancelled: true },
    { cancelled: true },
  ]);
  const [ofNamed, ofUnnamed] = [await get(RENT, pruned), await get(unnamed, pruned)];
  expect(ofNamed).toMatchObject({ status: "final", txid: idsOf(named).txidHex, cancelled: true });
  expect(ofNamed).not.toHaveProperty("hex");
  expect(ofUnnamed).toMatchObject({ status: "final", height: 1 });
  expect(ofUnnamed).not.toHaveProperty("txid");
});

it("waits for any transaction of the payment, for the loss of the pending one, or for its timeout", async () => {
  const { node, get, attempt, commit } = await scene();
  const wait = async (timeoutMs: number, then: () => Promise<void>) => {
    const result = get({ ...RENT, timeoutMs });
    await expect.poll(() => node.listeners.size).toBeGreaterThan(0);
    await then();
    return await result;
  };
  node.submit(await attempt(0));
  expect(await get({ ...RENT, timeoutMs: 1 })).toMatchObject({ status: "pending" });
  expect(await wait(120_000, commit)).toMatchObject({ status: "unknown" });
  const other = await attempt(1, { name: "rent", payer: addressOf(0) });
  const final = await wait(120_000, () => commit().then(() => commit(other)));
  expect(final).toMatchObject({ status: "final", ...detailsOf(other) });
  expect(node.listeners.size).toBe(0);
});

it("finds a payment in the history once its marker has ended, and reports how far back it can", async () => {
  const { chain, get, attempt, commit, head } = await scene();
  const tx = await attempt(0);
  await commit();
  await commit(tx);
  const paidMs = head().timestampMs;
  await commit();
  const history = await chain.open();
  const timestampMs = paidMs + NAMED_MARKER_MS + 500;
  const store = {
    base: () => 1,
    headerBase: () => 1,
    utxo: () => undefined,
    block: chain.store.block.bind(chain.store),
    header: chain.store.header.bind(chain.store),
  };
  const later = {
    genesis: { ...new FakeNode().genesis, timeMs: 0 },
    store,
    head: () => ({ ...head(), height: 9, timestampMs }),
  } as unknown as NodeApi;
  const final = {
    status: "final",
    height: 2,
    ...detailsOf(tx),
    cancelled: false,
    completeFromMs: 0,
  };
  expect(await get(RENT, { ...later, history })).toMatchObject(final);
  const covered = async (range?: HistoryRange) => {
    const empty = range && ({ range, findNamed: () => undefined } as unknown as PaymentHistory);
    return (await get(RENT, { ...later, history: empty })) as { completeFromMs: number };
  };
  const ranges = [
    undefined,
    { from: 2, to: 9 },
    { from: 3, to: 9 },
    { from: 0, to: 2 },
    { from: 10, to: 9 },
  ];
  const times = (await Promise.all(ranges.map(covered))).map((one) => one.completeFromMs - paidMs);
  expect(times).toEqual([501, 0, 501, 501, 501]);
});

it.each([{}, { paymentId: "00".repeat(16), idempotencyKey: "rent" }, { paymentId: "00" }])(
  "refuses the name %j",
  async (name) => {
    const call = GET_PAYMENT.call(new FakeNode().api, { payer: shown(0), ...name }, context);
    await expect(call).rejects.toMatchObject({ code: "RPC_INVALID_PARAMS" });
  },
);
