// The SDK against a real devnet, through proxies that lose and falsify messages.

import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import { signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import {
  browserStore,
  type CodedError,
  connect,
  formatKey,
  generateKey,
  generatePhrase,
  isPaymentConflict,
  isPaymentOpen,
  isTimeCoinError,
  keyFromPhrase,
  type Network,
  type Payment,
  type PaymentStore,
  parseKey,
  RemoteError,
  type Signer,
  type SigningRequest,
  satoshiOf,
  timeOf,
} from "@timecoin/sdk";
import { startDevnet, type TestDevnet } from "@timecoin/sdk/testing";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { programPath } from "../../tools/programs/program-path.ts";
import { type ProxyFault, UnreliableProxy } from "../harness/processes/unreliable-proxy.ts";

let devnet: TestDevnet;
let proxies: UnreliableProxy[];
let network: Network;

const misbehave = (faultOf: (method: string) => ProxyFault): void => {
  for (const proxy of proxies) proxy.faultOf = faultOf;
};
const newAddress = (): string => network.addressOf(generateKey());

/** A key with one coin. */
async function keyWith(amount: string) {
  const key = generateKey();
  const from = devnet.accounts[0]?.key ?? expect.unreachable("no account");
  const { txid } = await devnet.network.send({ from, to: network.addressOf(key), amount });
  for (const { rpcUrl } of devnet.nodes)
    await (await connect(rpcUrl)).call("waitfortransaction", { txid });
  return key;
}

async function take<T>(events: AsyncIterable<T>, count: number, each?: () => void): Promise<T[]> {
  const taken: T[] = [];
  for await (const event of events) {
    if (taken.push(event) === count) break;
    each?.();
  }
  return taken;
}

beforeAll(async () => {
  devnet = await startDevnet({ validators: 2, timed: [process.execPath, programPath("timed")] });
  proxies = await Promise.all(devnet.nodes.map(({ rpcUrl }) => UnreliableProxy.start(rpcUrl)));
});
beforeEach(async () => {
  misbehave(() => undefined);
  // The first URL is of a port on which nothing listens.
  const gone = await UnreliableProxy.start("http://127.0.0.1:1");
  const urls = [gone.url, ...proxies.map(({ url }) => url)];
  gone.close();
  network = await connect(urls, { timeoutMs: 200_000 });
});
afterAll(async () => {
  for (const proxy of proxies) proxy.close();
  await devnet.stop();
});

it("pays each of many equal payments once, and reports each once, while calls and connections fail", async () => {
  const [from, to] = [await keyWith("100"), newAddress()];
  const count = 12;
  const faults: ProxyFault[] = [
    "lose response",
    undefined,
    "lose request",
    "bad gateway",
    undefined,
  ];
  let submissions = 0;
  misbehave((method) =>
    method === "sendrawtransaction" ? faults[submissions++ % faults.length] : undefined,
  );
  const cut = (): void => proxies[submissions % 2]?.cut();
  const seen = take(network.payments(to), count, cut);
  const receipts = await Promise.all(
    Array.from({ length: count }, () => network.send({ from, to, amount: "1" })),
  );
  const txidsOf = (all: readonly { txid: string }[]) => all.map(({ txid }) => txid).toSorted();
  expect(new Set(txidsOf(receipts)).size).toBe(count);
  expect(txidsOf(await seen)).toEqual(txidsOf(receipts));
  // Spending the last coin makes every other submission either final or invalid.
  misbehave(() => undefined);
  const rest = await network.send({ from, to, amount: "all" });
  const fees = [...receipts, rest].reduce((sum, { fee }) => sum + satoshiOf(fee), 0n);
  expect(rest.amount).toBe(timeOf(satoshiOf(`${100 - count}`) - fees));
});

it("reports an unknown outcome if no response arrives, and finishes the payment with the same bytes", async () => {
  const [from, to] = [await keyWith("5"), newAddress()];
  const stop = new AbortController();
  misbehave((method) => {
    if (method !== "sendrawtransaction") return undefined;
    return (response) => (stop.abort(), response);
  });
  const error = (await network
    .send({ from, to, amount: "2", signal: stop.signal })
    .catch((cause: unknown) => cause)) as CodedError;
  expect(error).toMatchObject({
    code: "PAYMENT_UNKNOWN",
    action: expect.stringContaining("submit("),
  });
  if (!isPaymentOpen(error)) throw error;
  misbehave(() => undefined);
  const { hex } = error.details;
  const final = await network.submit(hex);
  expect(await network.submit({ hex })).toEqual(final);
  expect([final.txid, await network.balance(to)]).toEqual([error.details["txid"], "2"]);
});

it("keeps a payment open if submit() reaches no node", async () => {
  const prepared = await network.prepare({
    from: await keyWith("5"),
    to: newAddress(),
    amount: "1",
  });
  misbehave(() => "bad gateway");
  for (const wait of [{ timeoutMs: 200 }, { signal: AbortSignal.abort() }])
    await expect(network.submit(prepared, wait)).rejects.toMatchObject({
      code: "PAYMENT_UNKNOWN",
      details: { hex: prepared.hex },
    });
});

it("names the conflict of the second of two equal prepared payments with a fixed fee", async () => {
  const order = { from: await keyWith("5"), to: newAddress(), amount: "1" };
  const prepare = () => network.prepare({ ...order, fee: "0.05", maxFee: "0.05" });
  const [first, second] = [await prepare(), await prepare()];
  await network.submit(first);
  const error = await network.submit(second).catch((cause: unknown) => cause);
  expect(isPaymentConflict(error) && error.details).toEqual({
    txid: second.txid,
    conflictTxid: first.txid,
    replacedCode: "TX_INPUT_MISSING",
  });
});

it("ends a queued payment by its timeout or signal, and does not queue another key's", async () => {
  const [key, other, to] = [await keyWith("5"), await keyWith("5"), newAddress()];
  const [requested, allowed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const requests: SigningRequest[] = [];
  const sign = async (message: Uint8Array, request: SigningRequest) => {
    requests.push(request);
    requested.resolve();
    await allowed.promise;
    return signWithSeed(key.seed, message);
  };
  const first = network.send({ from: { publicKey: key.publicKey, sign }, to, amount: "1" });
  await requested.promise;
  const order = { from: key, to, amount: "2" };
  await expect(network.send({ ...order, timeoutMs: 50 })).rejects.toMatchObject({
    code: "PAYMENT_NOT_STARTED",
  });
  await expect(network.send({ ...order, signal: AbortSignal.timeout(50) })).rejects.toMatchObject({
    name: "TimeoutError",
  });
  await network.send({ from: other, to, amount: "0.5" });
  allowed.resolve();
  const { txid } = await first;
  expect(requests).toMatchObject([{ txid, genesisHash: network.genesisHash }]);
  expect(JSON.parse(`${requests[0]?.draft}`).coins).toMatchObject([{ amount: "5" }]);
  // It waits for every earlier call of the key.
  await network.send({ from: key, to: newAddress(), amount: "all" });
  expect(await network.balance(to)).toBe("1.5");
});

it("sends nothing if its signer fails, signs wrongly or is too late", async () => {
  const [key, to] = [await keyWith("5"), newAddress()];
  const methods: string[] = [];
  misbehave((method) => void methods.push(method));
  const codeOf = (sign: Signer["sign"], timeoutMs?: number) =>
    network
      .send({ from: { publicKey: key.publicKey, sign }, to, amount: "1", timeoutMs })
      .catch(({ code }: CodedError) => code);
  expect(await codeOf(() => Promise.reject(new Error("declined")))).toBe("SIGNER_FAILED");
  expect(await codeOf((text) => signWithSeed(generateKey().seed, text))).toBe("SIGNER_FAILED");
  expect(await codeOf(() => new Promise(() => undefined), 300)).toBe("PAYMENT_NOT_STARTED");
  expect(methods).not.toContain("sendrawtransaction");
});

it("pays once through the caller's own store, and nothing through one that loses entries", async () => {
  const order = { from: await keyWith("5"), to: newAddress(), amount: "1", idempotencyKey: "a" };
  const through = async (store: PaymentStore) =>
    (await connect(`${proxies[0]?.url}`, { store, timeoutMs: 200_000 })).send(order);
  const refused = { code: "PAYMENT_STORE" };
  await expect(through({ get: () => null, add: () => true })).rejects.toMatchObject(refused);
  await expect(through({ get: () => null, add: (() => 1) as never })).rejects.toMatchObject(
    refused,
  );
  const hanging = { get: () => new Promise<never>(() => undefined), add: () => true };
  const aborted = { ...order, signal: AbortSignal.abort() };
  await expect(
    (await connect(`${proxies[0]?.url}`, { store: hanging })).send(aborted),
  ).rejects.toMatchObject({ name: "AbortError" });
  const entries = new Map<string, string>();
  const store: PaymentStore = {
    get: (name) => entries.get(name),
    add: (name, text) => !entries.has(name) && entries.set(name, text).has(name),
  };
  const receipts = await Promise.all([through(store), through(store), through(store)]);
  expect(receipts.filter(({ repeated }) => repeated)).toHaveLength(2);
  const { idempotencyKey, ...plain } = order;
  const stored = await connect(`${proxies[0]?.url}`, { store });
  expect(await stored.send(plain, { idempotencyKey })).toMatchObject({ repeated: true });
  expect(await network.call("listunspent", { address: order.to })).toHaveLength(1);

  const stop = new AbortController();
  misbehave((method) =>
    method === "sendrawtransaction" ? (stop.abort(), "lose request") : undefined,
  );
  const second = { ...order, idempotencyKey: "b" };
  const open = await stored.send({ ...second, signal: stop.signal }).catch((error) => error);
  misbehave(() => undefined);
  const cancelled = await stored.cancel({ from: order.from, payment: open.details.hex });
  expect(cancelled).toMatchObject({ status: "cancelled", txid: open.details.txid });
  await expect(stored.send(second)).rejects.toMatchObject({ code: "PAYMENT_CANCELLED" });
});

it("pays many from several keys, merges, and reports a history that adds up to the balance", async () => {
  const [first, second] = [await keyWith("3"), await keyWith("3")];
  const phrase = generatePhrase();
  const key = parseKey(formatKey(keyFromPhrase(phrase, 1)));
  const to = network.addressOf(keyFromPhrase(phrase, 1));
  const receivers = ["1", "2", "2.5"].map((amount) => ({ to, amount }));
  expect(await network.send({ from: [first, second], receivers })).toMatchObject({
    inputs: 2,
    receivers: 3,
    amount: "5.5",
  });
  const merged = await network.merge({ from: key });
  expect(await network.call("listunspent", { address: to })).toMatchObject([
    { amount: merged.amount },
  ]);
  const payments: Payment[] = await take(network.payments(to, { fromHeight: 0 }), 2);
  expect(payments.map(({ amount }) => amount)).toEqual(["5.5", `-${merged.fee}`]);
  expect(await take(network.payments(to, { after: payments[0]?.cursor }), 1)).toEqual(
    payments.slice(1),
  );
  await expect(network.merge({ from: key })).rejects.toMatchObject({ code: "NOTHING_TO_MERGE" });
});

it("follows blocks without a gap across broken connections, and ends with its signal", async () => {
  const stop = new AbortController();
  const heights: number[] = [];
  const last = (await network.call("getblockcount")) + 2;
  for await (const { height } of network.blocks({ fromHeight: 1, signal: stop.signal })) {
    heights.push(height);
    if (height === last) stop.abort();
    if (height >= last - 2) for (const proxy of proxies) proxy.cut();
  }
  expect(heights).toEqual(Array.from({ length: last }, (_, i) => i + 1));
  expect(await take(network.rounds(), 1)).toMatchObject([{ leader: expect.any(String) }]);
});

it("verifies a payment from a trusted block, and detects a node's false claim", async () => {
  const from = await keyWith("5");
  const { blocks: height, bestblockhash: hash } = await network.call("getblockchaininfo");
  const [trust, address] = [{ height, hash }, newAddress()];
  const { txid, blockhash } = await network.send({ from, to: address, amount: "2" });
  expect(await network.verify({ txid, address, trust })).toMatchObject({
    hash: blockhash,
    received: "2",
  });
  const codeOf = (options: object) =>
    network.verify({ txid, trust, ...options }).catch(({ code }: CodedError) => code);
  expect(await codeOf({ trust: `${height}:${blockhash}\n` })).toBe("TRUST_MISMATCH");
  expect(await codeOf({ trustPeriodMs: 0 })).toBe("TRUST_OLD");
  expect(await codeOf({ trust: undefined })).toBe("SDK_USAGE");
  // The node claims that this block holds a transaction that does not exist.
  const real = { jsonrpc: "2.0", id: 1, result: await network.call("gettransaction", { txid }) };
  const invent = (response: string): string => JSON.stringify([JSON.parse(response)[0], real]);
  misbehave((method) => (method === "gettransaction" ? invent : undefined));
  expect(await codeOf({ txid: "ab".repeat(32) })).toBe("CHAIN_UNPROVEN");
});

it("uses no node of another network", async () => {
  const [otherNetwork, honest] = proxies;
  if (otherNetwork === undefined || honest === undefined) throw new Error("two proxies are needed");
  const methods: string[] = [];
  otherNetwork.faultOf = (method) => (
    methods.push(method), (text) => text.replace(network.genesisHash, "ab".repeat(32))
  );
  const genesis = `\uFEFF${readFileSync(devnet.genesisFile, "utf8")}`;
  await expect(connect(otherNetwork.url, { genesis })).rejects.toMatchObject({
    code: "CLI_CHAIN_MISMATCH",
  });
  expect(
    await (await connect([otherNetwork.url, honest.url], { genesis })).balance(newAddress()),
  ).toBe("0");
  expect(new Set(methods)).toEqual(new Set(["getblockchaininfo"]));
});

it("refuses bad arguments with a code, and shows no secret", async () => {
  const [from, to] = [generateKey(), newAddress()];
  const secret = Buffer.from(from.seed).toString("hex");
  const cases: [() => unknown, string, string][] = [
    [() => connect(undefined as never), "SDK_USAGE", "URLs of nodes"],
    [() => connect("localhost:24101"), "SDK_USAGE", "http://"],
    [() => connect("http://me:hunter2@127.0.0.1"), "SDK_USAGE", "password"],
    [() => connect(`${proxies[0]?.url}`, { fauzet: "" } as never), "SDK_USAGE", "fauzet"],
    [() => network.send({ from, to, amount: 1.5 as never }), "AMOUNT_INVALID", "string"],
    [() => network.send({ from, to, amount: "1,5" }), "AMOUNT_INVALID", "1,5"],
    [() => network.send({ from, to, amount: -1n }), "AMOUNT_INVALID", "negative"],
    [() => network.send({ from: secret as never, to, amount: "1" }), "SDK_USAGE", "generateKey"],
    [() => network.send({ from, to: from as never, amount: "1" }), "SDK_USAGE", "address"],
    [() => network.send({ from, to: to.slice(0, -1), amount: "1" }), "ADDRESS_LENGTH", "37"],
    [() => network.send({ from, receivers: [] }), "SDK_USAGE", "receivers"],
    [() => network.send({ from, to, amount: "1" }), "FUNDS_INSUFFICIENT", "0 TIME"],
    [() => network.submit("zz"), "CODEC_MALFORMED", "hex"],
    [() => network.verify({ address: to }), "SDK_USAGE", "txid"],
    [() => browserStore(), "SDK_USAGE", "fileStore()"],
    [() => network.fund(to), "SDK_USAGE", "faucet"],
    [() => network.payments(to, { after: "x" }), "SDK_USAGE", "cursor"],
    [() => network.call("getblok" as "uptime"), "RPC_METHOD_UNKNOWN", "getblock"],
  ];
  for (const [call, code, text] of cases) {
    const error = await Promise.resolve()
      .then(call)
      .catch((cause: unknown) => cause);
    expect(error, String(call)).toMatchObject({ code, message: expect.stringContaining(text) });
    expect(isTimeCoinError(error) && !isPaymentOpen(error)).toBe(true);
    if (code !== "RPC_METHOD_UNKNOWN")
      expect((error as CodedError).action, code).not.toMatch(/time-cli| --/);
    expect(inspect(error)).not.toMatch(new RegExp(`${secret}|hunter2`));
  }
  await expect(network.call("getblockhash", { height: 1e9 })).rejects.toThrow(RemoteError);
  expect(inspect(from) + JSON.stringify(from)).not.toContain("seed");
});
