// sendtoaddress and mergeutxos. e2e/process/wallet-guide.test.ts calls them on a real node.

import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { fail } from "@timecoin/protocol/types/errors";
import { signTransfer } from "@timecoin/sdk/draft/sign-transfer";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { NODE, RICH } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { methodNamed } from "../rpc/method-table.ts";
import type { NodeWallet } from "../rpc/node-api.ts";
import { type NodeWalletOptions, nodeWallet } from "./node-wallet.ts";
import { readSentPayments, SENT_PAYMENTS_FILE, writeSentPayments } from "./sent-payments.ts";

const TO = addressOf(NODE.publicKey, "testnet");
const TIME = 100_000_000n;

let node: LedgerNode;
let dataDir: string;
let wallet: NodeWallet | undefined;

function start(allowPayments = true): void {
  const admin = { walletKeyFile: join(dataDir, "key.json"), allowPayments };
  const config = { admin, dataDir } as NodeWalletOptions["config"];
  wallet = nodeWallet({ config, api: node.api, log: { info: () => undefined } });
}

async function call(name: string, params: unknown): Promise<unknown> {
  const context = { signal: node.stopping.signal, takeWaitingSlot: () => undefined };
  const api = { ...node.api, ...(wallet && { wallet }) };
  return await methodNamed(name)
    ?.call(api, params, context)
    .catch(({ code }: { code: string }) => code);
}

const send = (amount: unknown, requestId?: string) =>
  call("sendtoaddress", { address: TO, amount, requestId });
const paid = () => [...node.pending.values()].map(({ body }) => body.outputs[0]?.value);

beforeEach(() => {
  const made = mkdtempSync(join(tmpdir(), "timecoin-payments-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  [node, dataDir] = [new LedgerNode(), made];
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
  expect(paid()).toEqual([]);
});

it("converts a number exactly or refuses it, and spends pending change", async () => {
  for (const amount of [0.1 + 0.2, 1e-9, -1, 0, 1e7, "1e3"])
    expect(await send(amount)).toBe("AMOUNT_INVALID");
  expect(await call("sendtoaddress", [TO, 1, "a comment"])).toBe("AMOUNT_INVALID");
  await Promise.all([call("sendtoaddress", [TO, 0.29]), send(1.1), send("2.00000001")]);
  expect(paid()).toEqual([29_000_000n, 110_000_000n, 200_000_001n]);
});

it("pays once for a request id, also after a restart that lost the transaction", async () => {
  const [txid, again] = await Promise.all([send(1, "a"), send("1.0", "a")]);
  expect([again, await send(2, "a")]).toEqual([txid, "RPC_INVALID_PARAMS"]);
  node.pending.clear();
  start();
  expect([await send(1, "a"), ...node.pending.keys()]).toEqual([txid, txid]);
  node.settle();
  await send(1, "b");
  expect([await send(1, "a"), paid()]).toEqual([txid, [TIME]]);
});

it("pays a request id again after a restore, once the payment whose change it spent is repeated", async () => {
  const restore = node.backUp();
  const txids = [];
  for (const id of ["a", "b", "c"]) {
    txids.push(await send(1, id));
    node.settle();
  }
  restore();
  expect([await send(1, "b"), node.pending.size]).toEqual(["NODE_PAYMENT_UNKNOWN", 0]);
  expect([await send(1, "a"), await send(1, "b")]).toEqual(txids.slice(0, 2));
  expect([...node.pending.keys()]).toEqual(txids.slice(0, 2));
  node.settle();
  // Release 0.2.0 kept no bytes of a final payment.
  writeSentPayments(
    dataDir,
    readSentPayments(dataDir).map(({ hex: _hex, ...sent }) => sent),
  );
  expect([await send(1, "a"), await send(1, "c")]).toEqual([txids[0], "NODE_PAYMENT_UNKNOWN"]);
});

it("builds the payment of a request id again only after another one has spent its coin", async () => {
  const txid = await send(1, "a");
  const { body } = node.pending.get(String(txid)) ?? expect.unreachable();
  const outputs = [{ address: keyHashOf(RICH.publicKey), value: 9n * TIME }];
  node.pending.clear();
  node.submit(signTransfer({ ...body, outputs }, RICH, node.genesisHash));
  expect(await send(1, "a")).toBe("NODE_PAYMENT_UNKNOWN");
  node.settle();
  const replacement = await send(1, "a");
  expect([await send(1, "a"), ...node.pending.keys()]).toEqual([replacement, replacement]);
  expect([replacement === txid, paid()]).toEqual([false, [TIME]]);
});

it("refuses an equal call without an id for ten minutes, unless the first was rejected", async () => {
  const { submit } = node;
  node.submit = () => fail("MEMPOOL_FULL", "full");
  expect(await send(1)).toBe("MEMPOOL_FULL");
  node.submit = submit;
  await send(1);
  node.settle();
  expect(await send(1)).toBe("PAYMENT_REPEATED");
  writeSentPayments(
    dataDir,
    readSentPayments(dataDir).map((sent) => ({ ...sent, atMs: sent.atMs - 600_000 })),
  );
  await send(1);
  expect(paid()).toEqual([TIME]);
});

it("reads a record of version 1, and pays nothing if the record is damaged", async () => {
  const record = join(dataDir, SENT_PAYMENTS_FILE);
  cpSync(new URL("../../../fixtures/sent-payments-1.json", import.meta.url), record);
  const [stored] = readSentPayments(dataDir);
  expect([await send(1, "stored"), ...node.pending.keys()]).toEqual([stored?.txid, stored?.txid]);
  writeFileSync(record, "{");
  expect([await send(1, "stored"), paid()]).toEqual(["WALLET_RECORD", [TIME]]);
});

it("merges the smallest coins, once while that is pending", async () => {
  start(false);
  node.reward(RICH, TIME, 2n * TIME, 3n * TIME);
  expect(await call("mergeutxos", [5])).toBe("NOTHING_TO_MERGE");
  expect(await call("mergeutxos", [2, 2, TO])).toBe("KEY_NOT_OWNER");
  const merged = await call("mergeutxos", [2, 2, null]);
  expect(merged).toMatchObject({
    merged_count: 2,
    total_value: 3e8,
    final_value: Number(paid()[0]),
  });
  expect(await call("mergeutxos", [2, 2])).toEqual(merged);
  node.settle();
  expect(await call("mergeutxos", [])).toMatchObject({ merged_count: 3 });
});

it("spends a coin whose transaction the node has pruned", async () => {
  node.fund(7, 50n * TIME);
  await send(20);
  expect(paid()).toEqual([20n * TIME]);
});
