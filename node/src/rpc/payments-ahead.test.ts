// What the verification threads get of clients' payments, through dispatch. The last tests use real threads.

import { setTimeout as sleep } from "node:timers/promises";
import { encodeTransaction, transactionSizeBytes } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import {
  GENESIS_HASH,
  ledgerWorld,
  payAll,
  sampleGenesis,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { fail, ok } from "@timecoin/protocol/types/errors";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { FakeNode, fakeHash, RICH } from "../../test/fake-node.ts";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import { MANY_SIGNATURES, VerifyThreads } from "../adapters/verify-threads/verify-threads.ts";
import type { Verifier } from "../ports.ts";
import { CallScheduler } from "./call-scheduler.ts";
import { dispatch } from "./dispatch.ts";
import type { NodeApi } from "./node-api.ts";
import { MAX_AHEAD_BYTES, PaymentsAhead, REGROWTH } from "./payments-ahead.ts";
import { RESPONSE_LIMITS, ResponseBuffer } from "./response-buffer.ts";

const payment = (index: number): Transaction => ({
  body: {
    version: 1,
    inputs: [{ txid: fakeHash(1), index }],
    outputs: [{ value: 1_000n, address: new Uint8Array(20) }],
    payload: new Uint8Array(),
  },
  witnesses: [{ publicKey: RICH.publicKey, signature: new Uint8Array(64) }],
});

const MOST_AHEAD = Math.ceil(MAX_AHEAD_BYTES / transactionSizeBytes(payment(0)));
const ignore = (): void => {};
const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };

let node: FakeNode;
let api: NodeApi;
let turns: CallScheduler;
let verifyAhead: Verifier["verifyAhead"];
let isValid: (tx: Transaction) => boolean;
let announced: Transaction[];
/** For each submitted payment, how many had been announced by then. */
let announcedAtSubmit: Map<Transaction, number>;
let numbers: number;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  node = new FakeNode();
  turns = new CallScheduler(() => 0);
  [announced, announcedAtSubmit, numbers] = [[], new Map(), 0];
  verifyAhead = (transactions) => announced.push(...transactions.map(({ tx }) => tx));
  isValid = () => true;
  const admission = { ...node.api.admission };
  const paymentsAhead = new PaymentsAhead({
    verifyAhead: (transactions) => verifyAhead(transactions),
    isPending: (txid) => node.pending.has(txid),
  });
  api = { ...node.api, admission, paymentsAhead };
  node.submit = (tx) => {
    const { txid, txidHex, sizeBytes } = idsOf(tx);
    announcedAtSubmit.set(tx, announced.length);
    if (node.pending.has(txidHex)) return fail("TX_KNOWN", "it is pending");
    if (!isValid(tx)) return fail("TX_SIGNATURE", "it is forged");
    node.pending.set(txidHex, tx);
    admission.pendingBytes += sizeBytes;
    return ok(txid);
  };
});
afterEach(() => void vi.useRealTimers());

const callOf = (tx: Transaction) => ({
  method: "sendrawtransaction",
  params: [toHex(encodeTransaction(tx))],
});

const newPayments = (length: number): object[] =>
  Array.from({ length }, () => callOf(payment(numbers++)));

/** Sends a batch or a single call on a new connection, and returns the code of each response. */
async function send(calls: object | object[], client = "a"): Promise<string[]> {
  const request = (call: object): object => ({ jsonrpc: "2.0", id: 1, ...call });
  const text = await dispatch(
    JSON.stringify(Array.isArray(calls) ? calls.map(request) : request(calls)),
    {
      client,
      signal: new AbortController().signal,
      buffer: new ResponseBuffer(RESPONSE_LIMITS).open(),
      takeWaitingSlot: () => ignore,
    },
    { api, log, metrics: new RecordedMetrics(), maxBatch: 1_000, monotonicMs: () => 0, turns },
  );
  const replies = [JSON.parse(text ?? "")].flat() as { error?: { data: { code: string } } }[];
  return replies.map(({ error }) => error?.data.code ?? "ok");
}

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

it("announces a batch before its first payment runs, and submits the same decoded objects", async () => {
  const calls = [{ method: "getblockchaininfo" }, ...newPayments(20)];
  expect(new Set(await send(calls))).toEqual(new Set(["ok"]));
  expect(announced.map((tx) => announcedAtSubmit.get(tx))).toEqual(Array(20).fill(20));
});

it("announces the single calls of one turn of the event loop before the first of them runs", async () => {
  const sent: Promise<string[]>[] = [];
  // Like sockets, each is read after the promises of the one before have run.
  for (const call of newPayments(10)) setImmediate(() => sent.push(send(call, `${sent.length}`)));
  await settle();
  await Promise.all(sent);
  expect(announced.map((tx) => announcedAtSubmit.get(tx))).toEqual(Array(10).fill(10));
});

it("announces a bounded number of waiting payments, and the others as those are admitted", async () => {
  node.windowTxs = 0;
  const sent = ["a", "b", "c"].map((client) => send(newPayments(300), client));
  await settle();
  expect(announced.length).toBeGreaterThan(MOST_AHEAD / 2);
  node.windowTxs = Number.POSITIVE_INFINITY;
  node.commit([]);
  await Promise.all(sent);
  const leads = [...announcedAtSubmit.values()].map((count, submitted) => count - submitted);
  expect(Math.max(...leads)).toBeLessThanOrEqual(MOST_AHEAD);
  expect(announced).toHaveLength(numbers);
});

it("announces nothing behind a call that may wait for long", async () => {
  const wait = { method: "waitfortransaction", params: [toHex(fakeHash(7))] };
  const sent = send([...newPayments(2), wait, ...newPayments(3)]);
  await expect.poll(() => node.listeners.size).toBe(1);
  expect(announced).toHaveLength(2);
  node.stopping.abort();
  await sent;
  expect(announced).toHaveLength(5);
});

it("announces no payment that is pending, malformed or refused at once", async () => {
  const calls = newPayments(1);
  await send(calls);
  announced = [];
  const malformed = { method: "sendrawtransaction", params: ["00"] };
  expect(await send([malformed, ...calls])).toEqual(["CODEC_MALFORMED", "TX_KNOWN"]);
  node.windowTxs = 0;
  node.stopping.abort();
  expect(await send(newPayments(2))).toEqual(["RPC_BUSY", "RPC_BUSY"]);
  expect(announced).toEqual([]);
});

it.each(["TX_SIGNATURE", "RPC_BUSY"])(
  "stops announcing a flood that ends in %s, and recovers with admitted payments",
  async (code) => {
    [isValid, node.windowTxs] = [() => false, code === "RPC_BUSY" ? 0 : 1];
    for (let count = 0; count < 6; count++) {
      const sent = send(newPayments(300));
      await settle();
      node.monotonicMs += 2_000;
      vi.advanceTimersByTime(2_000);
      expect(new Set(await sent)).toEqual(new Set([code]));
    }
    expect(announced.length).toBeLessThanOrEqual(MOST_AHEAD);
    [isValid, node.windowTxs] = [() => true, Number.POSITIVE_INFINITY];
    await send(newPayments(200));
    [isValid, announced] = [() => false, []];
    await send(newPayments(200));
    expect(announced.length / (200 * REGROWTH)).toBeCloseTo(1, 0);
  },
);

it.each([
  { form: "batches", sendAll: (calls: object[]) => send(calls) },
  {
    form: "single calls",
    sendAll: async (calls: object[]) => (await Promise.all(calls.map((call) => send(call)))).flat(),
  },
])("starts real threads with $form alone, and takes their verdicts", async ({ sendAll }) => {
  const { utxos } = ledgerWorld(sampleGenesis(20));
  const signed = utxos.map((utxo, n) => payAll([utxo], n, 30_000n));
  const forged = { ...payment(MANY_SIGNATURES), witnesses: signed[0]?.witnesses ?? [] };
  const metrics = new RecordedMetrics();
  const options = { genesisHash: GENESIS_HASH, clock: new VirtualClock(), metrics, log };
  const threads = new VerifyThreads({ ...options, threads: () => 1 });
  onTestFinished(() => threads.stop());
  ({ verifyAhead } = threads);
  for (let sent = 0; sent < MANY_SIGNATURES; sent += 100) await sendAll(newPayments(100));
  expect(metrics.value("verify_threads")).toBe(1);
  isValid = (tx) =>
    tx.witnesses.every(({ signature, publicKey }) =>
      threads.verify(signature, txSignBytes(GENESIS_HASH, idsOf(tx).txid), publicKey),
    );
  const calls = [...signed, forged].map(callOf);
  const expected = [...signed.map(() => "ok"), "TX_SIGNATURE"];
  // The thread has hardly begun to load, and no call waits for it.
  expect(await sendAll(calls)).toEqual(expected);
  // While the calls wait for their turn, the thread gets to them sooner or later.
  for (let waitMs = 1; metrics.value("verified_ahead_total") === 0; waitMs *= 2) {
    node.pending.clear();
    const held = turns.run("other", () => sleep(waitMs), false);
    expect(await sendAll(calls)).toEqual(expected);
    await held;
  }
});
