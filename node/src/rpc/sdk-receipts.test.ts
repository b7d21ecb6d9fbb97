// With a genesis, the SDK reports a payment as final only if the validators have signed its block.

import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatGenesis } from "@timecoin/protocol/genesis";
import { type ConnectOptions, connect } from "@timecoin/sdk";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import { beforeEach, expect, it } from "vitest";
import { NODE, RICH, VALIDATOR } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { type MemoryCli, memoryFetch } from "../../test/memory-cli.ts";

const TIME = 100_000_000n;
const ORDER = { from: RICH, to: addressOf(NODE.publicKey, "testnet"), amount: "1" };
const UNPROVEN = { code: "PAYMENT_PENDING", details: { lastError: "CHAIN_UNPROVEN" } };

let node: LedgerNode;
let intercept: NonNullable<MemoryCli["intercept"]>;
let calls: string[];

function open(options: ConnectOptions = {}) {
  const record: typeof intercept = (method, params) => {
    calls.push(method);
    return intercept(method, params);
  };
  const fetch = memoryFetch({ node, intercept: record }, () => node.settle());
  return connect("http://node.invalid", {
    genesis: formatGenesis(node.genesis),
    fetch,
    ...options,
  });
}

const countOf = (method: string): number => calls.filter((one) => one === method).length;

beforeEach(() => {
  [node, intercept, calls] = [new LedgerNode(4), () => undefined, []];
  node.blockSigner = VALIDATOR;
  node.reward(RICH, 10n * TIME);
});

/** It accepts every payment, passes none on, and reports each as final in the real block 1. */
function dropPayments(dropped: string): void {
  if (node.blocks.length === 0) node.settle();
  const place = { height: 1, blockhash: toHex(node.api.head().blockHash) };
  const head = { height: 1, timeMs: node.api.head().timestampMs };
  intercept = (method, { payer, paymentId, hex }) => {
    if (method === "sendrawtransaction") return (dropped = String(hex)) && "00".repeat(32);
    if (method !== "getpayment") return undefined;
    const payment = { payer: [payer].flat()[0], paymentId, hex: dropped };
    return { status: "final", ...payment, ...place, head, completeFromMs: 0 };
  };
}

it("returns no receipt for a payment that a gateway has dropped, and pays it once later", async () => {
  const network = await open({ timeoutMs: 0 });
  const prepared = await network.prepare(ORDER);
  dropPayments("");
  await expect(network.send(ORDER)).rejects.toMatchObject(UNPROVEN);
  dropPayments(prepared.hex);
  await expect(network.submit(prepared)).rejects.toMatchObject(UNPROVEN);
  await expect(network.cancel({ from: RICH, payment: prepared })).rejects.toMatchObject({
    details: { lastError: "CHAIN_UNPROVEN" },
  });
  expect(await (await open({ trustNode: true })).submit(prepared)).toMatchObject({ height: 1 });

  intercept = () => undefined;
  const { height, blockhash } = await network.submit(prepared, { timeoutMs: 60_000 });
  expect([height, blockhash]).toEqual([2, node.api.blockHashAt?.(2)]);
});

it("returns no receipt for a block that others have signed", async () => {
  const prepared = await (await open()).prepare(ORDER);
  node.blockSigner = NODE;
  await (await open({ trustNode: true })).submit(prepared);
  await expect((await open()).submit(prepared, { timeoutMs: 0 })).rejects.toMatchObject(UNPROVEN);
  const trust = { height: 1, hash: toHex(node.api.head().blockHash) };
  expect(await (await open({ trust })).submit(prepared)).toMatchObject({ blockhash: trust.hash });
});

it("believes neither an expiry nor a payment without its block, which no signature proves", async () => {
  const [network, trusting] = [await open({ timeoutMs: 0 }), await open({ trustNode: true })];
  const named = { ...ORDER, idempotencyKey: "a" };
  const { txid } = await trusting.send(named);
  const prepared = await network.prepare(ORDER);
  node.delayMs += 7 * 86_400_000;
  node.settle();
  await expect(network.submit(prepared)).rejects.toMatchObject({
    code: "PAYMENT_UNKNOWN",
    details: { lastError: "CHAIN_UNPROVEN" },
  });
  await expect(trusting.submit(prepared)).rejects.toMatchObject({ code: "PAYMENT_CONFLICT" });
  Object.assign(node.api.store, { base: () => 2 });
  await expect(network.send(named)).rejects.toMatchObject({ code: "CHAIN_UNPROVEN" });
  expect(await trusting.send(named)).toMatchObject({ txid, repeated: true });
});

it("reads a block once for all its payments", async () => {
  const network = await open();
  const payments = [];
  for (let count = 0; count < 5; count++) {
    node.reward(RICH, 10n * TIME);
    const prepared = await network.prepare(ORDER);
    await network.call("sendrawtransaction", { hex: prepared.hex });
    payments.push(prepared);
  }
  node.settle();
  const receipts = await Promise.all(payments.map((one) => network.submit(one)));
  expect(receipts.map(({ height }) => height)).toEqual([1, 1, 1, 1, 1]);
  expect([countOf("getlightblock"), countOf("getblock")]).toEqual([1, 1]);
});

it("proves the block that a restore has put in the place of a proven one", async () => {
  const network = await open();
  const restore = node.backUp();
  const lost = await network.send(ORDER);
  restore();
  node.submit(decodePayment(lost.hex));
  node.settle();
  const { blockhash } = await network.submit(lost);
  expect([blockhash, blockhash === lost.blockhash]).toEqual([node.api.blockHashAt?.(1), false]);
});

it("gets a light block that is older than the node's record of validators", async () => {
  Object.assign(node.genesis.parameters, { maxEvidenceAgeBlocks: 1, maxEvidenceAgeMs: 1 });
  for (let count = 0; count < 5; count++) node.settle();
  const network = await open({ genesis: undefined });
  expect(await network.call("getlightblock", { height: 1 })).toHaveProperty("hex");
});
