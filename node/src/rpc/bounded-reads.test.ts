// What the methods do at their bounds, which a small real network does not reach.

import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeMemberRequest } from "@timecoin/protocol/codec/member-request";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { changeIdOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { HEADER, REGISTER } from "@timecoin/protocol/test/sample-messages";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import type { MemberRequest } from "@timecoin/protocol/types/member-request";
import { expect, it } from "vitest";
import { FakeNode, fakeHash, RICH } from "../../test/fake-node.ts";
import { methodNamed } from "./method-table.ts";
import type { NodeApi } from "./node-api.ts";

const ADDRESS = addressOf(RICH.publicKey, "testnet");

async function call(api: NodeApi, name: string, ...params: unknown[]): Promise<unknown> {
  const context = { signal: api.stopping, takeWaitingSlot: () => undefined };
  return await methodNamed(name)?.call(api, params, context);
}

const spending = (inputs: readonly OutPoint[], value: bigint): Transaction => ({
  body: {
    version: 1,
    inputs,
    outputs: [{ value, address: keyHashOf(RICH.publicKey) }],
    payload: new Uint8Array(),
  },
  witnesses: inputs.map(() => ({ publicKey: RICH.publicKey, signature: new Uint8Array(64) })),
});

it("shows a fee only if it knows every input, from at most eight blocks", async () => {
  const node = new FakeNode();
  const coins = Array.from({ length: 9 }, (_, n) => {
    const parent = spending([{ txid: fakeHash(n), index: 0 }], 1_000n);
    node.commit([parent]);
    return { txid: txidOf(parent.body), index: 0 };
  });
  const viewOf = (inputs: readonly OutPoint[]): Promise<unknown> => {
    const transaction = spending(inputs, 700n);
    node.commit([transaction]);
    return call(node.api, "gettransaction", toHex(txidOf(transaction.body)));
  };
  expect(await viewOf(coins.slice(1))).toMatchObject({ fee: { satoshi: "7300" } });
  expect(await viewOf(coins)).not.toHaveProperty("fee");
  const reward = { txid: fakeHash(99), index: 0 };
  const partly = await viewOf([...coins.slice(8), reward]);
  expect(partly).not.toHaveProperty("fee");
  expect(partly).toHaveProperty("vin.0.amount", "0.00001");
  expect(partly).not.toHaveProperty("vin.1.amount");
});

it("shows the amounts of a pending transaction's inputs without their blocks", async () => {
  const node = new FakeNode();
  node.fund(1, 5_000n);
  const parent = spending([{ txid: fakeHash(2), index: 0 }], 1_000n);
  const inputs = [fakeHash(1), txidOf(parent.body)].map((txid) => ({ txid, index: 0 }));
  const child = spending(inputs, 700n);
  for (const transaction of [parent, child]) node.submit(transaction);
  expect(await call(node.api, "gettransaction", toHex(txidOf(child.body)))).toMatchObject({
    vin: [{ satoshi: "5000" }, { satoshi: "1000" }],
  });
});

it("names each kind of request, and none for a payment or a malformed payload", async () => {
  const { api } = new FakeNode();
  const decode = (payload: Uint8Array): Promise<unknown> => {
    const { body, witnesses } = spending([{ txid: fakeHash(1), index: 0 }], 700n);
    const hex = toHex(encodeTransaction({ body: { ...body, payload }, witnesses }));
    return call(api, "decoderawtransaction", hex);
  };
  const { publicKey, signature } = REGISTER;
  const key = fakeHash(7);
  const change = { version: 2, activationHeight: 9, parameters: { minFee: 5n } };
  const voted = { id: toHex(changeIdOf(change)), parameters: { minFee: "5" } };
  const bond = { satoshi: String(10n * api.genesis.parameters.validatorBond) };
  const signed = { publicKey, signature };
  const cases: readonly (readonly [MemberRequest, object])[] = [
    [
      { ...REGISTER, tier: "Silver" },
      { tier: "Silver", bond },
    ],
    [{ kind: "ready", ...signed, blockHash: key }, {}],
    [{ kind: "exit", ...signed }, {}],
    [{ kind: "rotate", ...signed, newKey: key, newSignature: signature }, { newKey: toHex(key) }],
    [{ kind: "approve", ...signed, change }, { change: voted }],
    [{ kind: "report", ...signed, header: HEADER, round: 0 }, { height: HEADER.height }],
  ];
  for (const [request, shown] of cases)
    expect(await decode(encodeMemberRequest(request))).toMatchObject({
      request: { kind: request.kind, publicKey: toHex(publicKey), ...shown },
    });
  for (const payload of [new Uint8Array(), Uint8Array.of(7, 1)])
    expect(await decode(payload)).not.toHaveProperty("request");
});

it("counts as a block's signers those of its certificate and of the next block's", async () => {
  const node = new FakeNode();
  for (const _ of [1, 2]) node.commit([]);
  const block: NodeApi["store"]["block"] = (height) => {
    const own = node.blocks[height - 1];
    if (own === undefined) return undefined;
    const signedBy = (...signers: boolean[]) => ({ ...own.certificate, signers });
    const lastCommit = signedBy(false, true, false);
    return { block: { ...own.block, lastCommit }, certificate: signedBy(true, false, false) };
  };
  const api = { ...node.api, store: { ...node.api.store, block } };
  expect(await call(api, "getblock", 1)).toMatchObject({ signed: "110" });
  expect(await call(api, "getblockheader", 2)).toMatchObject({ signed: "100" });
});

it("does not count a registration's bond as a fee", async () => {
  const node = new FakeNode();
  const bond = node.genesis.parameters.validatorBond;
  const parent = spending([{ txid: fakeHash(1), index: 0 }], bond + 1_000n);
  const { body, witnesses } = spending([{ txid: txidOf(parent.body), index: 0 }], 700n);
  const payload = encodeMemberRequest({ ...REGISTER, tier: "Bronze" });
  const registration = { body: { ...body, payload }, witnesses };
  node.commit([parent, registration]);
  const view = await call(node.api, "gettransaction", toHex(txidOf(registration.body)));
  expect(view).toMatchObject({ fee: { satoshi: "300" } });
});

it("refuses a list in the original's form instead of cutting it", async () => {
  const node = new FakeNode();
  for (let n = 0; n < 10_000; n++) node.fund(n, 1_000n);
  expect(await call(node.api, "listunspent", 1, 9_999_999, [ADDRESS])).toHaveLength(10_000);
  node.fund(0, 1_000n);
  const tooLarge = { code: "RPC_ANSWER_TOO_LARGE" };
  await expect(call(node.api, "listunspent", 1, 9, [ADDRESS])).rejects.toMatchObject(tooLarge);
  const crowded = { ...node.api, mempool: { ...node.api.mempool, size: 20_001 } };
  await expect(call(crowded, "getrawmempool", false)).rejects.toMatchObject(tooLarge);
});

it("lists coins with more confirmations than Bitcoin's default maxconf", async () => {
  const node = new FakeNode();
  node.fund(1, 1_000n);
  const old = { ...node.api, head: () => ({ ...node.api.head(), height: 20_000_000 }) };
  expect(await call(old, "listunspent", 1, 9_999_999, [ADDRESS])).toHaveLength(1);
  expect(await call(old, "listunspent", 1, 9_999_998, [ADDRESS])).toEqual([]);
});

it.each([
  { what: "many heights", transactions: 0, base: 1, blocks: 100 },
  { what: "full blocks", transactions: 5_000, base: 1, blocks: 4 },
  { what: "a pruned chain", transactions: 0, base: 140, blocks: 10 },
])("reports where it cut the heartbeats of $what", async ({ transactions, base, blocks }) => {
  const node = new FakeNode();
  for (let height = 1; height <= 150; height++) node.commit([]);
  const full = Array.from<Transaction>({ length: transactions }).fill(spending([], 1n));
  const block: NodeApi["store"]["block"] = (height) => {
    const own = height < base ? undefined : node.blocks[height - 1];
    const lastCommit = node.blocks[height - 2]?.certificate;
    return own && { ...own, block: { ...own.block, lastCommit, transactions: full } };
  };
  const api = { ...node.api, store: { ...node.api.store, block } };
  const stats = await call(api, "getattestationstats", 1_000_000);
  expect(stats).toMatchObject({ blocks, verified_heartbeats: blocks, truncated: true });
  expect(await call(api, "getattestationstats", 3)).toMatchObject({ truncated: false });
});

it("counts a late precommit as a heartbeat of the height that it signs", async () => {
  const node = new FakeNode();
  for (let height = 1; height <= 5; height++) node.commit([]);
  const late = { height: 2, round: 0, validatorIndex: 0, signature: new Uint8Array(64) };
  const block: NodeApi["store"]["block"] = (height) => {
    const own = node.blocks[height - 1];
    const lastCommit = own && { ...own.certificate, height: height - 1, signers: [false] };
    const latePrecommits = height === 5 ? [late] : [];
    return own && { ...own, block: { ...own.block, lastCommit, latePrecommits } };
  };
  const api = { ...node.api, store: { ...node.api.store, block } };
  expect(await call(api, "getattestationstats", 2)).toMatchObject({ verified_heartbeats: 0 });
  expect(await call(api, "getattestationstats", 3)).toMatchObject({ verified_heartbeats: 1 });
});

it("names the fee that passes a closed admission window", async () => {
  const node = new FakeNode();
  expect(await call(node.api, "estimatefee", "0.001")).not.toHaveProperty("priorityFee");
  node.windowTxs = 0;
  expect(await call(node.api, "estimatefee", "0.001")).toMatchObject({
    fee: { satoshi: "1000" },
    priorityFee: { satoshi: String(node.api.admission.outbidRate()) },
  });
  expect(await call(node.api, "estimatefee", "0.001", 1, 3)).toMatchObject({
    priorityFee: { satoshi: "4952" },
  });
});
