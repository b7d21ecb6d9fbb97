// The SDK against a real devnet, through proxies that lose and falsify messages.

import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import {
  type CodedError,
  connect,
  formatKey,
  generateKey,
  generatePhrase,
  isPaymentOpen,
  isTimeCoinError,
  keyFromPhrase,
  type Network,
  type Payment,
  parseKey,
  RemoteError,
  satoshiOf,
  timeOf,
} from "@timecoin/sdk";
import { startDevnet, type TestDevnet } from "@timecoin/sdk/testing";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { type Mishap, UnreliableProxy } from "../tools/processes/unreliable-proxy.ts";
import { programPath } from "../tools/program-path.ts";

let devnet: TestDevnet;
let proxies: UnreliableProxy[];
let network: Network;

const misbehave = (mishapOf: (method: string) => Mishap): void => {
  for (const proxy of proxies) proxy.mishapOf = mishapOf;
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
  const mishaps: Mishap[] = ["lose response", undefined, "lose request", "bad gateway", undefined];
  let submissions = 0;
  misbehave((method) =>
    method === "sendrawtransaction" ? mishaps[submissions++ % mishaps.length] : undefined,
  );
  const cut = (): void => proxies[submissions % 2]?.cut();
  const seen = take(network.payments(to), count, cut);
  const receipts = await Promise.all(
    Array.from({ length: count }, () => network.send({ from, to, amount: "1" })),
  );
  const txidsOf = (all: readonly { txid: string }[]) => all.map(({ txid }) => txid).toSorted();
  expect(new Set(txidsOf(receipts)).size).toBe(count);
  expect(txidsOf(await seen)).toEqual(txidsOf(receipts));
  // Whatever else was submitted is final or void once the last coin is spent.
  misbehave(() => undefined);
  const rest = await network.send({ from, to, amount: "all" });
  const fees = [...receipts, rest].reduce((sum, { fee }) => sum + satoshiOf(fee), 0n);
  expect(rest.amount).toBe(timeOf(satoshiOf(`${100 - count}`) - fees));
});

it("says that a payment may be made if no response arrives, and finishes it with the same bytes", async () => {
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

it("waits as a busy node asks", async () => {
  const [from, to] = [await keyWith("5"), newAddress()];
  const prepared = await network.prepare({ from, to, amount: "1" });
  const data = { code: "RPC_BUSY", action: "", retryAfterMs: 1 };
  const busy = JSON.stringify({
    jsonrpc: "2.0",
    id: 1,
    error: { code: -12, message: "busy", data },
  });
  let refusals = 3;
  misbehave((method) =>
    method === "sendrawtransaction" && refusals-- > 0 ? () => busy : undefined,
  );
  expect(await network.submit(prepared)).toMatchObject({ txid: prepared.txid });
  expect(refusals).toBeLessThan(0);
});

it("pays many from several keys, merges, and reports a history that sums up to the balance", async () => {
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

it("verifies a payment from a trusted block, and is not fooled by a node", async () => {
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
  // The node places a transaction that it invented in that block.
  const real = { jsonrpc: "2.0", id: 1, result: await network.call("gettransaction", { txid }) };
  const invent = (response: string): string => JSON.stringify([JSON.parse(response)[0], real]);
  misbehave((method) => (method === "gettransaction" ? invent : undefined));
  expect(await codeOf({ txid: "ab".repeat(32) })).toBe("CHAIN_UNPROVEN");
});

it("uses no node of another network", async () => {
  const [liar, honest] = proxies;
  if (liar === undefined || honest === undefined) throw new Error("two proxies are needed");
  const methods: string[] = [];
  liar.mishapOf = (method) => (
    methods.push(method), (text) => text.replace(network.genesisHash, "ab".repeat(32))
  );
  const genesis = `\uFEFF${readFileSync(devnet.genesisFile, "utf8")}`;
  await expect(connect(liar.url, { genesis })).rejects.toMatchObject({
    code: "CLI_CHAIN_MISMATCH",
  });
  expect(await (await connect([liar.url, honest.url], { genesis })).balance(newAddress())).toBe(
    "0",
  );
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
    [() => network.fund(to), "SDK_USAGE", "faucet"],
    [() => network.payments(to, { after: "x" }), "SDK_USAGE", "cursor"],
    [() => network.call("getblok" as "uptime"), "RPC_METHOD_UNKNOWN", "getblock"],
  ];
  for (const [call, code, words] of cases) {
    const error = await Promise.resolve()
      .then(call)
      .catch((cause: unknown) => cause);
    expect(error, String(call)).toMatchObject({ code, message: expect.stringContaining(words) });
    expect(isTimeCoinError(error) && !isPaymentOpen(error)).toBe(true);
    if (code !== "RPC_METHOD_UNKNOWN")
      expect((error as CodedError).action, code).not.toMatch(/time-cli| --/);
    expect(inspect(error)).not.toMatch(new RegExp(`${secret}|hunter2`));
  }
  await expect(network.call("getblockhash", { height: 1e9 })).rejects.toThrow(RemoteError);
  expect(inspect(from) + JSON.stringify(from)).not.toContain("seed");
});
