// sendtoaddress and mergeutxos, on a virtual clock. e2e/process/wallet-guide.test.ts calls them on a real node.

import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { type CodedError, fail } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { signTransfer } from "@timecoin/sdk/draft/sign-transfer";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { GENESIS_TIME_MS, NODE, RICH } from "../../test/fake-node.ts";
import type { LedgerNode } from "../../test/ledger-node.ts";
import { PayingClient, TIME, TO } from "../../test/paying-client.ts";
import { methodNamed } from "../rpc/method-table.ts";
import type { NodeWallet } from "../rpc/node-api.ts";
import { type NodeWalletOptions, nodeWallet } from "./node-wallet.ts";
import { readSentPayments, SENT_PAYMENTS_FILE, type SentPayment } from "./sent-payments.ts";

const TXID = expect.stringMatching(/^[0-9a-f]{64}$/);
const TEN_MINUTES_MS = 600_000;

let chain: PayingClient;
let node: LedgerNode;
let dataDir: string;
let wallet: NodeWallet | undefined;
/** Of the last call that failed. */
let error: CodedError;

function start(allowPayments = true): void {
  const admin = { walletKeyFile: join(dataDir, "key.json"), allowPayments };
  const config = { admin, dataDir } as NodeWalletOptions["config"];
  wallet = nodeWallet({ config, api: node.api, log: { info: () => undefined } });
}

const makeBlock = (): void => chain.passTo(Date.now() - 1_000);

/** The result, or the error's code. Meanwhile time passes, and the chain makes blocks unless it is halted. */
async function call(name: string, params: unknown): Promise<unknown> {
  const context = { signal: node.stopping.signal, takeWaitingSlot: () => undefined };
  const api = { ...node.api, ...(wallet && { wallet }) };
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const clock = setInterval(() => chain.isHalted || makeBlock(), 1_000);
  void methodNamed(name)
    ?.call(api, params, context)
    .catch((cause: CodedError) => (error = cause).code)
    .then(resolve);
  const waits = Symbol();
  while ((await Promise.race([promise, Promise.resolve(waits)])) === waits)
    await vi.advanceTimersByTimeAsync(100);
  clearInterval(clock);
  return await promise;
}

const send = (amount: unknown, requestId?: string) =>
  call("sendtoaddress", { address: TO, amount, requestId });

/** The receiver's final coins. */
const paid = (): bigint[] =>
  node.utxos
    .filter(({ address }) => toHex(address) === toHex(keyHashOf(NODE.publicKey)))
    .map(({ value }) => value)
    .toSorted((a, b) => Number(a - b));

beforeEach(() => {
  vi.useFakeTimers({ now: GENESIS_TIME_MS + 1_000 });
  const made = mkdtempSync(join(tmpdir(), "timecoin-payments-"));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(made, { recursive: true });
  });
  [chain, dataDir] = [new PayingClient(), made];
  ({ node } = chain);
  writeFileSync(join(made, "key.json"), formatSeed(RICH.seed), { mode: 0o600 });
  node.reward(RICH, 10n * TIME);
  start();
});

it("pays nothing without the token, or unless the configuration allows it", async () => {
  start(false);
  expect(await send(1)).toBe("WALLET_PAYMENTS_OFF");
  wallet = undefined;
  expect([await send(1), await call("mergeutxos", [])]).toEqual(
    Array(2).fill("WALLET_NEEDS_TOKEN"),
  );
  expect([paid(), node.pending.size]).toEqual([[], 0]);
});

it("converts a number exactly or refuses it, and pays concurrent calls from one coin", async () => {
  for (const amount of [0.1 + 0.2, 1e-9, -1, 0, 1e7, "1e3"])
    expect(await send(amount)).toBe("AMOUNT_INVALID");
  expect(await call("sendtoaddress", [TO, 1, "a comment"])).toBe("AMOUNT_INVALID");
  await Promise.all([call("sendtoaddress", [TO, 0.29]), send(1.1), send("2.00000001")]);
  expect(paid()).toEqual([29_000_000n, 110_000_000n, 200_000_001n]);
});

it("pays an address with a reference, from a coin whose transaction is pruned", async () => {
  const reference = new Uint8Array(16).fill(7);
  node.fund(7, 50n * TIME);
  const address = encodeAddress(keyHashOf(NODE.publicKey), "testnet", reference);
  const txid = await call("sendtoaddress", [address, 20]);
  expect(await call("gettransaction", { txid })).toMatchObject({
    vout: expect.arrayContaining([
      expect.objectContaining({ amount: "20", reference: toHex(reference) }),
    ]),
  });
});

describe("a request id", () => {
  it("pays once, also after a restart, and needs no file", async () => {
    const [txid, again] = await Promise.all([send(1, "a"), send("1.0", "a")]);
    expect([txid, again, await send(2, "a")]).toEqual([TXID, txid, "RPC_INVALID_PARAMS"]);
    start();
    expect([await send(1, "b"), await send(1, "a")]).toEqual([TXID, txid]);
    expect([paid(), readdirSync(dataDir)]).toEqual([[TIME, TIME], ["key.json"]]);
  });

  it("is open on a halted chain, and pays once after a restart that lost its transaction", async () => {
    chain.isHalted = true;
    expect(await send(1, "a")).toBe("NODE_PAYMENT_UNKNOWN");
    const [[txid, lost] = expect.unreachable()] = node.pending;
    expect(error).toMatchObject({
      message: expect.stringMatching(/^--request-id a: /),
      details: { txid },
    });
    node.pending.clear();
    chain.isHalted = false;
    start();
    expect(await send(1, "a")).toEqual(TXID);
    expect([node.submit(lost).ok, paid()]).toEqual([false, [TIME]]);
  });

  it("is open if the node stops during the call", async () => {
    chain.isHalted = true;
    setTimeout(() => node.stopping.abort(), 2_000);
    expect(await send(1, "a")).toBe("NODE_PAYMENT_UNKNOWN");
  });

  it("pays again what a restore has undone, in any order, and nothing else", async () => {
    const kept = await send(1, "a");
    const restore = node.backUp();
    for (const amount of [2, 3, 4]) await send(amount, `undone-${amount}`);
    restore();
    start();
    const repeats = [await send(4, "undone-4"), await send(2, "undone-2"), await send(1, "a")];
    expect(repeats).toEqual([TXID, TXID, kept]);
    expect(paid()).toEqual([TIME, 2n * TIME, 4n * TIME]);
  });

  it("is known after its block is pruned", async () => {
    node.reward(RICH, TIME, TIME);
    const merge = () => call("mergeutxos", { max_count: 2, requestId: "m" });
    const [txid] = [await send(1, "a"), await merge()];
    makeBlock();
    chain.prune();
    start();
    expect([await send(1, "a"), await merge(), paid()]).toEqual([txid, "PAYMENT_REPEATED", [TIME]]);
  });

  it("is refused under older rules, with the vote", async () => {
    node.rulesVersion = 3;
    expect([await send(1, "a"), node.pending.size, paid()]).toEqual(["RULES_TOO_OLD", 0, []]);
    expect(error.message + error.action).toMatch(/vote/i);
  });
});

describe.each([3, 4])("a call without a request id, under rules version %i,", (rulesVersion) => {
  beforeEach(() => void (node.rulesVersion = rulesVersion));

  it("refuses an equal one for ten minutes, unless it was rejected", async () => {
    const { submit } = node;
    node.submit = () => fail("MEMPOOL_FULL", "full");
    expect(await send(1)).toBe("MEMPOOL_FULL");
    node.submit = submit;
    const [txid, twin] = await Promise.all([send(1), send(1)]);
    expect([txid, twin]).toEqual([TXID, "PAYMENT_REPEATED"]);
    vi.advanceTimersByTime(TEN_MINUTES_MS - 10_000);
    expect([await send(1), error.message]).toEqual([
      "PAYMENT_REPEATED",
      expect.stringContaining(String(txid)),
    ]);
    vi.advanceTimersByTime(20_000);
    expect([await send(1), paid()]).toEqual([TXID, [TIME, TIME]]);
  });

  it("refuses an equal one for as long as it is pending", async () => {
    chain.isHalted = true;
    expect(await send(1)).toBe("NODE_PAYMENT_UNKNOWN");
    vi.advanceTimersByTime(3 * TEN_MINUTES_MS);
    expect([await send(1), node.pending.size]).toEqual(["PAYMENT_REPEATED", 1]);
  });
});

it.each([undefined, "a"])("completes an expired payment (id: %s) at an equal call", async (id) => {
  chain.isHalted = true;
  expect(await send(1, id)).toBe("NODE_PAYMENT_UNKNOWN");
  node.pending.clear();
  vi.advanceTimersByTime(TEN_MINUTES_MS / 2);
  chain.isHalted = false;
  makeBlock();
  expect([await send(1), paid()]).toEqual(["PAYMENT_REPEATED", [TIME]]);
  expect([await send(1), paid()]).toEqual(["PAYMENT_REPEATED", [TIME]]);
});

it.each([
  [0, "kept"],
  [TEN_MINUTES_MS - 10_000, "kept"],
  [TEN_MINUTES_MS - 10_000, "pruned"],
])("refuses an equal call after a restart %i ms later, with its block %s", async (ms, block) => {
  await send(1);
  vi.advanceTimersByTime(ms);
  makeBlock();
  if (block === "pruned") chain.prune();
  start();
  expect([await send(1), paid()]).toEqual(["PAYMENT_REPEATED", [TIME]]);
});

describe.each([1, 4])("a record of an earlier release, under rules version %i,", (rulesVersion) => {
  let stored: SentPayment & { hex: string };
  const file = (): string => join(dataDir, SENT_PAYMENTS_FILE);

  function startWith(payment: SentPayment): void {
    writeFileSync(
      file(),
      JSON.stringify({ type: STORED_FORMATS.sentPayments, payments: [payment] }),
    );
    start();
  }

  beforeEach(() => {
    node.rulesVersion = rulesVersion;
    cpSync(new URL("../../../fixtures/sent-payments-1.json", import.meta.url), file());
    stored = readSentPayments(dataDir)[0] as SentPayment & { hex: string };
  });

  it("is submitted again if it was left open or undone, and pays once", async () => {
    const restore = node.backUp();
    expect([await send(1, "stored"), await send(2, "stored")]).toEqual([
      stored.txid,
      "RPC_INVALID_PARAMS",
    ]);
    start();
    expect([await send(1, "stored"), paid()]).toEqual([stored.txid, [TIME]]);
    restore();
    start();
    expect([await send(1, "stored"), paid()]).toEqual([stored.txid, [TIME]]);
  });

  it("gets another transaction only after a final one has spent its coin", async () => {
    const { body } = decodePayment(stored.hex);
    const outputs = [{ address: keyHashOf(RICH.publicKey), value: 9n * TIME }];
    const rival = signTransfer({ ...body, outputs }, RICH, node.genesisHash);
    node.submit(rival);
    chain.isHalted = true;
    expect(await send(1, "stored")).toBe("NODE_PAYMENT_UNKNOWN");
    expect([...node.pending.values()].map(encodeTransaction)).toEqual([encodeTransaction(rival)]);
    chain.isHalted = false;
    const replacement = await send(1, "stored");
    start();
    expect([replacement, await send(1, "stored"), paid()]).toEqual(
      rulesVersion === 4 ? [TXID, replacement, [TIME]] : ["RULES_TOO_OLD", "RULES_TOO_OLD", []],
    );
  });

  it("of 0.2.0, which has no bytes, is final only while the chain has it", async () => {
    const restore = node.backUp();
    await send(1, "stored");
    startWith({ ...stored, hex: undefined });
    expect([await send(1, "stored"), paid()]).toEqual([stored.txid, [TIME]]);
    restore();
    expect([await send(1, "stored"), paid()]).toEqual(["NODE_PAYMENT_UNKNOWN", []]);
  });

  it("refuses an equal call without an id while it is pending, or for ten minutes", async () => {
    startWith({ ...stored, requestId: undefined, atMs: Date.now() - TEN_MINUTES_MS });
    node.submit(decodePayment(stored.hex));
    expect([await send(1), paid()]).toEqual(["PAYMENT_REPEATED", [TIME]]);
    startWith({ ...stored, requestId: undefined, atMs: Date.now() });
    expect([await send(1), paid()]).toEqual(["PAYMENT_REPEATED", [TIME]]);
    vi.advanceTimersByTime(TEN_MINUTES_MS);
    expect([await send(1), paid()]).toEqual([TXID, [TIME, TIME]]);
  });

  it("stops all payments while it is damaged", async () => {
    writeFileSync(file(), "{");
    expect([await send(1, "stored"), await send(2), paid()]).toEqual([
      "WALLET_RECORD",
      "WALLET_RECORD",
      [],
    ]);
    rmSync(file());
    expect(await send(2)).toEqual(TXID);
  });
});

it("merges the smallest coins, once for a request id", async () => {
  start(false);
  node.reward(RICH, TIME, 2n * TIME, 3n * TIME);
  expect(await call("mergeutxos", [5])).toBe("NOTHING_TO_MERGE");
  expect(await call("mergeutxos", [2, 2, TO])).toBe("KEY_NOT_OWNER");
  const merge = () => call("mergeutxos", { max_count: 2, address: null, requestId: "m" });
  const merged = await merge();
  expect(merged).toMatchObject({
    merged_count: 2,
    total_value: 3e8,
    final_value: Number(
      node.blocks.flatMap(({ block }) => block.transactions)[0]?.body.outputs[0]?.value,
    ),
  });
  start(false);
  expect(await merge()).toEqual(merged);
  expect(await call("mergeutxos", [])).toMatchObject({ merged_count: 3 });
});
