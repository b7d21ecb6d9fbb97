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
import { addressOf } from "@timecoin/protocol/crypto/address";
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
  [node, directory] = [new LedgerNode(), made];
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

/** Spends the coins of a transaction otherwise. */
function rivalOf({ body }: Transaction, genesisHash = node.genesisHash): Transaction {
  const outputs = [{ address: keyHashOf(VALIDATOR.publicKey), value: TIME / 2n }];
  return signTransfer({ ...body, outputs }, RICH, genesisHash);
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
  it("is built again, but only once the other transaction is final", async () => {
    const { submit } = node;
    const sent: Transaction[] = [];
    node.submit = (own) => {
      if (sent.push(own) === 1) submit(rivalOf(own));
      return submit(own);
    };
    let waits = 0;
    const onWait = (): void => {
      if (++waits === 5) expect(new Set(sent.map(({ body }) => toHex(txidOf(body)))).size).toBe(1);
      if (waits >= 5) node.settle();
    };
    expect(await run(SEND, { onWait })).toMatchObject({ code: 0, status: "final" });
    expect(sent.at(-1)?.body.inputs).not.toEqual(sent[0]?.body.inputs);
    expect(coinsOfReceiver()).toBe(1);
  });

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
    expect(await run(resume)).toMatchObject({ status: "open" });
    expect(await run(`${resume} --trust-node`)).toMatchObject({ status: "conflict" });
  });
});

describe("a payment from pending change", () => {
  async function chain() {
    node.utxos.pop();
    const first = await run(`${SEND} --no-wait`);
    await run(`${SEND} --no-wait`);
    const last = await run(`${SEND} --no-wait`);
    expect(last.ancestors.split(" ")).toHaveLength(2);
    return { first, resume: `resume-payment ${last.hex} ${last.ancestors}` };
  }

  it("submits its ancestors again if the node has lost them", async () => {
    const { resume } = await chain();
    node.pending.clear();
    expect([(await run(resume, makingBlocks)).status, coinsOfReceiver()]).toEqual(["final", 3]);
  });

  it("can never be final once an ancestor cannot", async () => {
    const { first, resume } = await chain();
    const conflictTxid = commit(rivalOf(decode(first.hex)));
    expect(await run(resume)).toMatchObject({ status: "conflict", conflictTxid });
  });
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

  it("pays once by any path to the key, and is final only while a node shows that", async () => {
    const { txid } = await openPayment(" --request-id ../Rechnung/17");
    const unreachable = await run(`${KEYED} --timeout 1`, DOWN);
    expect(unreachable).toMatchObject({ txid, status: "open", errorCode: "PAYMENT_UNKNOWN" });
    expect(unreachable.error.action).toMatch(/^Run the same command again/);
    symlinkSync(path("key"), path("link"));
    const paid = { code: 0, txid, status: "final", repeated: true };
    expect(await run(KEYED.replace("@key", "@link"), makingBlocks)).toMatchObject(paid);
    expect(await run(`${KEYED} --timeout 1`, DOWN)).toMatchObject({ txid, status: "open" });
    expect(coinsOfReceiver()).toBe(1);
    expect(readdirSync(directory).toSorted()).toEqual(["key", "key.payments", "link", "open.json"]);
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

  it("is refused for another amount, and on another network", async () => {
    await run(KEYED, makingBlocks);
    const refused = { code: 2, errorCode: "IDEMPOTENCY_MISMATCH" };
    const error = { message: expect.stringContaining("to be final in block 1") };
    expect(await run(KEYED.replace(" 1 ", " 2 "))).toMatchObject({ ...refused, error });
    Object.assign(node.api, { genesisHash: fakeHash(1) });
    const action = expect.stringMatching(/Do not pay with another key or store.*successor/);
    expect(await run(KEYED)).toMatchObject({ ...refused, error: { ...error, action } });
    expect(node.pending.size).toBe(0);
  });

  it("pays nothing if its record is damaged, of a later release, or cannot be written", async () => {
    await openPayment(" --idempotency-key a");
    const [name = ""] = readdirSync(path("key.payments")).filter((one) => one.startsWith("pay"));
    const [file, keyed] = [join(path("key.payments"), name), `${SEND} --idempotency-key a`];
    const text = readFileSync(file, "utf8");
    for (const damaged of ["", text.replace(/("hex":"\w{40})\w\w/, "$1zz")]) {
      writeFileSync(file, damaged);
      expect(await run(keyed)).toMatchObject({ code: 3, errorCode: "PAYMENT_STORE" });
    }
    writeFileSync(file, text.replace("payment/1", "payment/2"));
    expect(await run(keyed)).toMatchObject({ errorCode: "FORMAT_VERSION" });
    expect(await run(`${keyed} --payments-dir @key/x`)).toMatchObject({
      errorCode: "PAYMENT_STORE",
    });
    expect(await run(`${SEND} --idempotency-key=`)).toMatchObject({ code: 2 });
    expect(node.pending.size).toBe(0);
  });

  it("is built again after a restore, once the undone payments before it are repeated", async () => {
    await run(`send ${addressOf(RICH.publicKey, "testnet")} all --key @key`, makingBlocks);
    const restore = node.backUp();
    const other = `send ${addressOf(VALIDATOR.publicKey, "testnet")} 1 --key @key`;
    const { hex } = await run(`${other} --sign-only`);
    for (const line of [`resume-payment ${hex}`, other, `${SEND} --idempotency-key a`])
      await run(line, makingBlocks);
    restore();
    await run(other.replace(" 1 ", " 2 "), makingBlocks);
    const repeated = await run(`resume-payment ${hex} --payments-dir @key.payments`, makingBlocks);
    expect(repeated.errorCode).toBe("PAYMENT_CONFLICT");
    const job = await run(`${SEND} --idempotency-key a`, makingBlocks);
    expect([job.status, coinsOfReceiver()]).toEqual(["final", 1]);
  });

  it("is not final after a restore, until it has paid again", async () => {
    const restore = node.backUp();
    const { txid } = await run(KEYED, makingBlocks);
    restore();
    node.settle();
    expect(await run(`${KEYED} --timeout 1`)).toMatchObject({ txid, status: "open", code: 7 });
    expect(await run(KEYED, makingBlocks)).toMatchObject({ txid, status: "final", height: 2 });
    expect(coinsOfReceiver()).toBe(1);
  });

  it("survives the loss of its older entries", async () => {
    const { txid } = await run(KEYED, makingBlocks);
    const [first = ""] = readdirSync(path("key.payments")).filter((one) =>
      /^payment.*-0\./.test(one),
    );
    rmSync(join(path("key.payments"), first));
    expect(await run(KEYED, makingBlocks)).toMatchObject({ txid, repeated: true });
  });

  it("resumes a record of version 1", async () => {
    const stored = new URL("../../../fixtures/payment-1.json", import.meta.url);
    cpSync(stored, path("stored/payment-stored-0.972eefcac948301d1c68f5e0dfed75c6"));
    const paid = await run(`${SEND} --idempotency-key stored --payments-dir @stored`, makingBlocks);
    expect([paid.status, paid.repeated, coinsOfReceiver()]).toEqual(["final", true, 1]);
  });
});

describe("a cancellation", () => {
  it("returns the coin less a fee, and its key never pays", async () => {
    const { txid, hex } = await openPayment(" --idempotency-key a");
    const cancel = "cancel-payment --key @key --idempotency-key a";
    const action = expect.stringContaining("cancel-payment again");
    expect(await run(`${cancel} --timeout 1`)).toMatchObject({
      txid,
      status: "open",
      error: { action },
    });
    const { conflictTxid, ...cancelled } = await run(cancel, makingBlocks);
    expect(cancelled).toMatchObject({ code: 0, txid, status: "cancelled" });
    const back = node.utxos.find(({ outPoint }) => toHex(outPoint.txid) === conflictTxid);
    expect(back?.address).toEqual(keyHashOf(RICH.publicKey));
    expect(back?.value).toBeGreaterThan(499_000_000n);
    const again = await run(`${SEND} --idempotency-key a`, makingBlocks);
    expect(again).toMatchObject({ code: 5, errorCode: "PAYMENT_CANCELLED", conflictTxid });
    expect([node.submit(decode(hex)).ok, coinsOfReceiver()]).toEqual([false, 0]);
    expect(await run(`${cancel}b`)).toMatchObject({ code: 6, errorCode: "IDEMPOTENCY_UNKNOWN" });
  });

  it.each(["@open.json", "HEX", "TXID"])("by %s also ends the payment's key", async (form) => {
    const { txid, hex } = await openPayment(" --idempotency-key a");
    const named = form.replace("HEX", hex).replace("TXID", txid);
    expect((await run(`cancel-payment ${named} --key @key`, makingBlocks)).status).toBe(
      "cancelled",
    );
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
    const late = await run(`cancel-payment ${hex} --key @key`, makingBlocks);
    expect(late).toMatchObject({ code: 5, errorCode: "PAYMENT_FINAL", txid, status: "paid" });
  });

  it("needs the key that paid", async () => {
    await openPayment();
    writeFileSync(path("other"), formatSeed(NODE.seed), { mode: 0o600 });
    const { status, error } = await run("cancel-payment @open.json --key @other");
    expect([status, error.message]).toEqual(["open", expect.stringContaining("KEY_NOT_OWNER")]);
  });
});

describe("two equal payments from one coin", () => {
  it("differ in their change if the fee is fixed", async () => {
    const line = `${SEND} --fee 0.05 --max-fee 0.05 --sign-only`;
    const [first, second] = [await run(line), await run(line)];
    expect(first).toMatchObject({ amount: "1", fee: "0.05", change: "3.95" });
    expect(second.txid).not.toBe(first.txid);
    expect(node.submit(decode(first.hex)).ok).toBe(true);
  });

  const EXACT = `send ${TO} 4.99 --fee 0.01 --key @key`;

  it("are not one transaction for two keys of a store, if nothing can vary", async () => {
    using _ = rejectingAll("MEMPOOL_FULL");
    await run(`${EXACT} --timeout 0 --idempotency-key a`);
    expect(await run(`${EXACT} --idempotency-key b`)).toMatchObject({ errorCode: "PAYMENT_KNOWN" });
  });

  it("get a warning without a store, if nothing can vary", async () => {
    const { submit } = node;
    node.submit = (equal) => (submit(equal), submit(equal));
    const { status, err } = await run(EXACT, makingBlocks);
    expect([status, err]).toEqual([
      "final",
      expect.stringContaining("both are this one transaction"),
    ]);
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
