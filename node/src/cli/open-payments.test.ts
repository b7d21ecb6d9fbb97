// The three results of a payment, idempotency keys and cancellation, each case by itself. e2e/process/exactly-once.test.ts
// mixes them on real nodes.

import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf, encodeAddress } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { formatGenesis } from "@timecoin/protocol/genesis";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { type ErrorCode, fail } from "@timecoin/protocol/types/errors";
import { signTransfer } from "@timecoin/sdk/draft/sign-transfer";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { fakeHash, NODE, RICH, VALIDATOR } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { type MemoryCli, runInMemory } from "../../test/memory-cli.ts";

const TIME = 100_000_000n;
const TO = addressOf(NODE.publicKey, "testnet");
const SEND = `send ${TO} 1 --key @key`;

let node: LedgerNode;
let directory: string;

const path = (name: string): string => join(directory, name);

beforeEach(() => {
  const made = mkdtempSync(join(tmpdir(), "timecoin-open-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  [node, directory] = [new LedgerNode(4), made];
  writeFileSync(path("key"), formatSeed(RICH.seed), { mode: 0o600 });
  node.reward(RICH, 5n * TIME, 9n * TIME);
});

/** @name is a file in the test's directory. */
async function run(line: string, setup: Omit<MemoryCli, "node"> = {}) {
  const args = line.split(" ").map((word) => word.replace(/^@(.*)/, (_, name) => path(name)));
  const { code, out, err } = await runInMemory(["--json", ...args], { node, ...setup });
  const { error } = JSON.parse(err.trim().split("\n").at(-1) || "{}");
  return { code, err, error, errorCode: error?.code, ...JSON.parse(out || "{}") };
}

const makingBlocks = { onWait: () => node.settle() };
const DOWN = { io: { fetch: () => Promise.reject(new TypeError("fetch failed")) } };

const coinsOfReceiver = (): number =>
  node.utxos.filter(({ address }) => toHex(address) === toHex(keyHashOf(NODE.publicKey))).length;

function rejectingAll(code: ErrorCode): Disposable {
  const { submit } = node;
  node.submit = () => fail(code, "no");
  return { [Symbol.dispose]: () => void (node.submit = submit) };
}

/** A payment that no node has. */
async function openPayment(more = "") {
  let hex: unknown;
  const intercept = (_method: string, params: Record<string, unknown>) =>
    void (hex ??= params["hex"]);
  using _ = rejectingAll("MEMPOOL_FULL");
  const open = await run(`${SEND} --timeout 1${more}`, { intercept });
  expect(open).toMatchObject({ code: 4, errorCode: "PAYMENT_UNKNOWN", status: "open" });
  writeFileSync(path("open.json"), `\uFEFF${JSON.stringify(open)}\r\n`);
  return { ...open, hex };
}

/** Spends the coins of a transaction otherwise, in version 1. */
function rivalOf({ body }: Transaction, genesisHash = node.genesisHash): Transaction {
  const { terms: _terms, ...plain } = body;
  const outputs = [{ address: keyHashOf(VALIDATOR.publicKey), value: 4n * TIME }];
  return signTransfer({ ...plain, version: 1, outputs }, RICH, genesisHash);
}

/** Makes a transaction final, without checking it. */
function commit(transaction: Transaction): string {
  const txid = toHex(txidOf(transaction.body));
  node.pending.clear();
  node.pending.set(txid, transaction);
  node.settle();
  return txid;
}

const decode = (hex: string): Transaction => decodeTransaction(fromHex(hex));

describe("a rejection", () => {
  it.each(["TX_KNOWN", "TX_CONFLICT", "TX_INPUT_MISSING", "MEMPOOL_FULL", "TX_SIGNATURE"] as const)(
    "with %s of a payment that was accepted leads to no second one",
    async (code) => {
      const rejected = Promise.reject({ code, message: "no" });
      rejected.catch(() => undefined);
      const intercept = (method: string, { hex }: Record<string, unknown>) =>
        method === "sendrawtransaction" ? (node.submit(decode(String(hex))), rejected) : undefined;
      const paid = await run(SEND, { intercept, ...makingBlocks });
      expect([paid.code, paid.status, coinsOfReceiver()]).toEqual([0, "final", 1]);
    },
  );

  it("that lasts ends the wait early, and leaves the payment open", async () => {
    using _ = rejectingAll("TX_FEE_TOO_LOW");
    let waits = 0;
    const open = await run(SEND, { onWait: () => void waits++ });
    expect([open.status, waits]).toEqual(["open", 2]);
    expect(open.error.message).toMatch(/may still become final.*TX_FEE_TOO_LOW/);
    expect(open.error.details).toMatchObject({ replacedCode: "TX_FEE_TOO_LOW" });
    expect(open.error.action).toMatch(/^Do not pay again.*resume-payment/);
  });
});

describe("a payment that loses its coin", () => {
  it("is signed again with another, and pays once", async () => {
    const { submit } = node;
    const sent: Transaction[] = [];
    node.submit = (own) => {
      if (sent.push(own) === 1) submit(rivalOf(own));
      return submit(own);
    };
    expect(await run(SEND, makingBlocks)).toMatchObject({ code: 0, status: "final" });
    expect(sent.at(-1)?.body.inputs).not.toEqual(sent[0]?.body.inputs);
    expect(coinsOfReceiver()).toBe(1);
  });

  it("stays open for resume-payment until it has expired", async () => {
    const { hex, expiresAtMs } = await openPayment();
    commit(rivalOf(decode(hex)));
    expect(await run("resume-payment @open.json --timeout 2")).toMatchObject({ status: "open" });
    node.delayMs = expiresAtMs - node.api.head().timestampMs;
    node.settle();
    expect(await run("resume-payment @open.json")).toMatchObject({ code: 5, status: "conflict" });
  });
});

describe("under older rules, a payment that loses its coin", () => {
  beforeEach(() => void (node.rulesVersion = 3));

  it("is reported with the transaction that took it", async () => {
    const { txid, hex } = await openPayment();
    const conflictTxid = commit(rivalOf(decode(hex)));
    const expected = {
      code: 5,
      errorCode: "PAYMENT_CONFLICT",
      status: "conflict",
      error: { details: { replacedCode: "TX_INPUT_MISSING" } },
    };
    for (const payment of [hex, "@open.json"])
      expect(await run(`resume-payment ${payment}`)).toMatchObject({
        ...expected,
        txid,
        conflictTxid,
      });
  });

  it("stays open if that transaction is signed for another network", async () => {
    commit(rivalOf(decode((await openPayment()).hex), fakeHash(1)));
    expect(await run("resume-payment @open.json")).toMatchObject({ status: "open" });
  });

  it("stays open, given a genesis, if no validators have signed that block", async () => {
    commit(rivalOf(decode((await openPayment()).hex)));
    writeFileSync(path("genesis.json"), formatGenesis(node.genesis));
    const resume = "resume-payment @open.json --genesis @genesis.json --timeout 2";
    expect(await run(resume)).toMatchObject({
      status: "open",
      error: { action: expect.stringContaining("the same --genesis") },
    });
    expect(await run(`${resume} --trust-node`)).toMatchObject({ status: "conflict" });
  });
});

it("proves a result from --trust if the first validators have not signed its block", async () => {
  node.blockSigner = NODE;
  writeFileSync(path("genesis.json"), formatGenesis(node.genesis));
  const { txid, height, blockhash } = await run(`${SEND} --idempotency-key a`, makingBlocks);
  const trust = `--trust ${height}:${blockhash}`;
  for (const command of [SEND, "find-payment @key", "cancel-payment --key @key"]) {
    const line = `${command} --idempotency-key a --genesis @genesis.json`;
    expect((await run(line)).error, command).toMatchObject({
      message: expect.stringContaining("Give a recent block as --trust"),
      action: expect.stringContaining("Do not pay again"),
    });
    expect(await run(`${line} ${trust}`), command).toMatchObject({ txid, blockhash });
    const forked = await run(`${line} --trust ${height}:${"0".repeat(64)}`);
    expect(forked.errorCode, command).toBe("CHAIN_UNPROVEN");
  }
  expect(await run(`resume-payment ${txid} --genesis @genesis.json ${trust}`)).toMatchObject({
    status: "final",
  });
  expect(await run(`${SEND} ${trust}`)).toMatchObject({ errorCode: "CLI_USAGE" });
});

it("refuses an idempotency key under older rules, and names the vote", async () => {
  node.rulesVersion = 3;
  for (const line of [SEND, "cancel-payment --key @key", "find-payment @key"]) {
    const { code, errorCode, error } = await run(`${line} --idempotency-key a`, makingBlocks);
    expect([code, errorCode, error.action]).toEqual([
      5,
      "RULES_TOO_OLD",
      expect.stringMatching(/vote/i),
    ]);
  }
  expect([node.pending.size, coinsOfReceiver()]).toEqual([0, 0]);
});

it("makes two payments of two equal runs, also from one coin", async () => {
  node.utxos.pop();
  for (let n = 0; n < 2; n++) await run(`${SEND} --no-wait`);
  node.settle();
  expect(coinsOfReceiver()).toBe(2);
});

it("pays an address with a reference, from arguments and from a CSV file", async () => {
  const reference = new Uint8Array(16).fill(7);
  const order = encodeAddress(keyHashOf(NODE.publicKey), "testnet", reference);
  writeFileSync(path("list"), `address,amount\n${order},2\n`);
  const row = { address: order, amount: "2", reference: toHex(reference) };
  for (const [name, line] of [
    ["a", `send ${order} 2`],
    ["b", "send-many --csv @list"],
  ]) {
    const keyed = `${line} --key @key --idempotency-key ${name}`;
    expect((await run(`${keyed} --preview`)).rows).toEqual([row]);
    expect(await run(keyed, makingBlocks)).toMatchObject({ status: "final", to: order });
    const { outputs } = await run(`find-payment @key --idempotency-key ${name}`);
    expect(outputs[0]).toMatchObject({ amount: "2", reference: row.reference });
  }
});

it("resumes nothing that is not signed for the node's network, and keeps it open without a node", async () => {
  const { hex, txid } = await openPayment();
  expect(await run(`resume-payment ${hex}`, DOWN)).toMatchObject({ errorCode: "PAYMENT_UNKNOWN" });
  const damaged = hex.replace(/.$/, (digit: string) => (digit === "0" ? "1" : "0"));
  expect(await run(`resume-payment ${damaged}`)).toMatchObject({ errorCode: "TX_SIGNATURE" });
  expect(await run(`resume-payment ${hex.slice(0, 80)}`)).toMatchObject({ code: 2 });
  expect(await run(`resume-payment ${txid}`)).toMatchObject({ errorCode: "PAYMENT_UNKNOWN" });
  node.submit(decode(hex));
  expect(await run(`resume-payment ${txid}`, makingBlocks)).toMatchObject({ status: "final" });
  expect(await run("resume-payment @missing")).toMatchObject({ code: 3 });
});

it("knows a final payment at a node that has pruned its block", async () => {
  const { hex, txid } = await openPayment();
  commit(decode(hex));
  Object.assign(node.api.store, {
    base: () => 2,
    transaction: () => undefined,
    block: () => undefined,
  });
  expect(await run("resume-payment @open.json")).toMatchObject({
    txid,
    status: "final",
    height: 1,
  });
});

describe("an idempotency key", () => {
  const KEYED = `${SEND} --idempotency-key ../Rechnung/17`;

  it("pays once from any copy of the key, and stores nothing", async () => {
    const { hex } = await openPayment(" --request-id ../Rechnung/17");
    cpSync(path("key"), path("copy"));
    const { txid, status } = await run(KEYED.replace("@key", "@copy"), makingBlocks);
    expect(status).toBe("final");
    expect(await run(KEYED)).toMatchObject({ code: 0, txid, status, repeated: true });
    node.submit(decode(hex));
    node.settle();
    expect(coinsOfReceiver()).toBe(1);
    expect(readdirSync(directory).toSorted()).toEqual(["copy", "key", "open.json"]);
  });

  it("pays once for runs at the same time, and for rows in another order", async () => {
    const other = addressOf(VALIDATOR.publicKey, "testnet");
    const lines = [`${TO} 1 ${other} 2`, `${other} 2.0 ${TO} 1`, `${TO} 1 ${other} 2`].map(
      (rows) => `send-many ${rows} --key @key --idempotency-key a`,
    );
    const results = await Promise.all(lines.map((line) => run(line, makingBlocks)));
    expect(results.map(({ status }) => status)).toEqual(["final", "final", "final"]);
    expect([new Set(results.map(({ txid }) => txid)).size, coinsOfReceiver()]).toEqual([1, 1]);
  });

  it("is refused for another amount, and if it is empty", async () => {
    const { txid } = await run(KEYED, makingBlocks);
    expect(await run(KEYED.replace(" 1 ", " 2 "))).toMatchObject({
      code: 2,
      errorCode: "IDEMPOTENCY_MISMATCH",
      error: { message: expect.stringContaining(txid) },
    });
    expect(await run(`${SEND} --idempotency-key=`)).toMatchObject({ code: 2 });
    expect(node.pending.size).toBe(0);
  });

  it("is not final after a restore, until it has paid again", async () => {
    const restore = node.backUp();
    await run(`send ${addressOf(RICH.publicKey, "testnet")} all --key @key`, makingBlocks);
    await run(KEYED, makingBlocks);
    restore();
    node.settle();
    const open = await run(`${KEYED} --timeout 1`);
    expect(open).toMatchObject({ status: "open", code: 7 });
    expect(open.error.action).toMatch(/^Run the same command again/);
    const paid = { txid: open.txid, status: "final", height: 2 };
    expect([await run(KEYED, makingBlocks), coinsOfReceiver()]).toMatchObject([paid, 1]);
  });

  it("is found without the paying key, and only a final payment gives exit code 0", async () => {
    const find = (name: string) =>
      run(`find-payment ${addressOf(RICH.publicKey, "testnet")} --idempotency-key ${name}`);
    expect(await find("a")).toMatchObject({ code: 6, status: "unknown" });
    const { txid } = await run(`${SEND} --idempotency-key a --no-wait`);
    expect(await find("a")).toMatchObject({ code: 7, status: "pending", txid });
    node.settle();
    expect(await find("a")).toMatchObject({ code: 0, status: "final", txid, height: 1 });
    const unused = await run("cancel-payment --key @key --idempotency-key b", makingBlocks);
    expect(unused).toMatchObject({ status: "cancelled", txid: "" });
    expect(await find("b")).toMatchObject({ code: 5, status: "cancelled" });
  });
});

describe("a record of 0.3.0", () => {
  const ENTRY = "key.payments/payment-stored-0.972eefcac948301d1c68f5e0dfed75c6";
  const KEYED = `${SEND} --idempotency-key stored`;

  beforeEach(() => {
    cpSync(new URL("../../../fixtures/payment-1.json", import.meta.url), path(ENTRY));
  });

  it.each([1, 4])("pays once by any path to it, under rules version %i", async (version) => {
    node.rulesVersion = version;
    const { txid } = JSON.parse(readFileSync(path(ENTRY), "utf8")).transfer;
    symlinkSync(path("key"), path("link"));
    cpSync(path("key"), path("copy"));
    const paid = { code: 0, txid, status: "final" };
    for (const key of ["@link", "@key", "@copy --payments-dir @key.payments"])
      expect(await run(KEYED.replace("@key", key), makingBlocks)).toMatchObject(paid);
    expect(await run("find-payment @key --idempotency-key stored")).toMatchObject(paid);
    expect(coinsOfReceiver()).toBe(1);
  });

  it("is cancelled, and then never pays", async () => {
    const cancelled = await run("cancel-payment --key @key --idempotency-key stored", makingBlocks);
    expect(cancelled).toMatchObject({ code: 0, status: "cancelled" });
    const again = await run(KEYED, makingBlocks);
    expect([again.errorCode, coinsOfReceiver()]).toEqual(["PAYMENT_CANCELLED", 0]);
  });

  it("pays nothing if it is damaged, of a later release, or cannot be read", async () => {
    const text = readFileSync(path(ENTRY), "utf8");
    for (const damaged of ["", text.replace(/("hex": ?"\w{40})\w\w/, "$1zz")]) {
      writeFileSync(path(ENTRY), damaged);
      expect(await run(KEYED)).toMatchObject({ code: 3, errorCode: "PAYMENT_STORE" });
    }
    writeFileSync(path(ENTRY), text.replace("payment/1", "payment/3"));
    expect(await run(KEYED)).toMatchObject({ errorCode: "FORMAT_VERSION" });
    expect((await run(`${KEYED} --payments-dir @key/x`)).errorCode).toBe("PAYMENT_STORE");
    expect(node.pending.size).toBe(0);
  });
});

describe("a cancellation", () => {
  it("replaces a pending payment, whose key then never pays", async () => {
    const { txid, hex } = await run(`${SEND} --idempotency-key a --no-wait`);
    const cancel = "cancel-payment --key @key --idempotency-key a";
    const action = expect.stringContaining("cancel-payment again");
    expect(await run(`${cancel} --timeout 1`)).toMatchObject({
      txid,
      status: "open",
      error: { action },
    });
    const { conflictTxid, ...cancelled } = await run(cancel, makingBlocks);
    expect(cancelled).toMatchObject({ code: 0, status: "cancelled" });
    const back = node.utxos.find(({ outPoint }) => toHex(outPoint.txid) === conflictTxid);
    expect(back?.address).toEqual(keyHashOf(RICH.publicKey));
    const again = await run(`${SEND} --idempotency-key a`, makingBlocks);
    expect(again).toMatchObject({ code: 5, errorCode: "PAYMENT_CANCELLED", conflictTxid });
    expect([node.submit(decode(hex)).ok, coinsOfReceiver()]).toEqual([false, 0]);
  });

  it.each(["@open.json", "HEX", "TXID"])("by %s also ends the payment's key", async (form) => {
    const { txid, hex } = await openPayment(" --idempotency-key a");
    node.submit(decode(hex));
    const named = form.replace("HEX", hex).replace("TXID", txid);
    const { status } = await run(`cancel-payment ${named} --key @key`, makingBlocks);
    expect(status).toBe("cancelled");
    const again = await run(`${SEND} --idempotency-key a`, makingBlocks);
    expect([again.errorCode, coinsOfReceiver()]).toEqual(["PAYMENT_CANCELLED", 0]);
  });

  it("of a transaction that a later run has replaced reports what that one paid", async () => {
    const { hex } = await openPayment(" --idempotency-key a");
    commit(rivalOf(decode(hex)));
    const { txid } = await run(`${SEND} --idempotency-key a`, makingBlocks);
    expect(await run("resume-payment @open.json")).toMatchObject({ txid, status: "final" });
    for (const named of ["@open.json", hex])
      expect(await run(`cancel-payment ${named} --key @key`)).toMatchObject({
        txid,
        status: "paid",
      });
  });

  it("reports a payment that became final first", async () => {
    const { txid, hex } = await run(`${SEND} --no-wait`);
    node.settle();
    const late = await run(`cancel-payment ${hex} --key @key`, makingBlocks);
    expect(late).toMatchObject({ code: 5, errorCode: "PAYMENT_FINAL", txid, status: "paid" });
  });

  it("needs the key that paid", async () => {
    await openPayment();
    writeFileSync(path("other"), formatSeed(NODE.seed), { mode: 0o600 });
    const { errorCode } = await run("cancel-payment @open.json --key @other");
    expect([errorCode, node.pending.size]).toEqual(["KEY_NOT_OWNER", 0]);
  });
});

it("lists every row in a dry run", async () => {
  const rows = ["1", "0.5", "2.25"].map((amount) => ({ address: TO, amount }));
  const words = rows.flatMap(({ address, amount }) => [address, amount]);
  const args = ["send-many", ...words, "--key", path("key"), "--dry-run"];
  expect((await run(args.join(" "))).rows).toEqual(rows);
  const { out } = await runInMemory(args, { node });
  for (const { amount } of rows) expect(out).toMatch(new RegExp(`${TO} +${amount}\\s*$`, "m"));
});
