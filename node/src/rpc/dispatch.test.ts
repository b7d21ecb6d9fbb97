import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { DOUBLE_PRECOMMIT, VALIDATORS } from "@timecoin/protocol/test/sample-messages";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { CodedError, fail, InvariantError } from "@timecoin/protocol/types/errors";
import { resultOf } from "@timecoin/sdk/client/rpc-client";
import * as fc from "fast-check";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { FakeNode, fakeHash, RICH } from "../../test/fake-node.ts";
import { namingFullDisk } from "../adapters/disk-full.ts";
import { CallScheduler } from "./call-scheduler.ts";
import { dispatch } from "./dispatch.ts";
import { methodNamed, RPC_METHODS } from "./method-table.ts";
import { MAX_BODY_VALUES } from "./raw-ids.ts";
import { RESPONSE_LIMITS, ResponseBuffer } from "./response-buffer.ts";

let node: FakeNode;
let places: number;
let gone: AbortController;
let logged: string[];
let buffer: ResponseBuffer;
let nowMs: number;
const RICH_ADDRESS = addressOf(RICH.publicKey, "testnet");

beforeEach(() => {
  node = new FakeNode();
  places = 1;
  gone = new AbortController();
  logged = [];
  nowMs = 0;
  buffer = new ResponseBuffer(RESPONSE_LIMITS);
});

const transfer = (n: number): Transaction => ({
  body: {
    version: 1,
    inputs: [{ txid: fakeHash(n), index: 0 }],
    outputs: [{ value: 150_000_000n, address: keyHashOf(RICH.publicKey) }],
    payload: new Uint8Array(),
  },
  witnesses: [{ publicKey: RICH.publicKey, signature: new Uint8Array(64) }],
});

interface Reply {
  readonly id: unknown;
  readonly result?: unknown;
  readonly error?: { code: number; message: string; data: { code: string; action: string } };
}

async function send(body: string): Promise<unknown> {
  const text = await sendText(body);
  return text === undefined ? undefined : JSON.parse(text);
}

function sendText(body: string): Promise<string | undefined> {
  const ignore = (): void => {};
  return dispatch(
    body,
    {
      client: "here",
      signal: gone.signal,
      buffer: buffer.open(),
      takeWaitingSlot: () => (places-- > 0 ? () => places++ : undefined),
    },
    {
      api: node.api,
      log: {
        debug: ignore,
        info: ignore,
        warn: ignore,
        error: (_f, message) => logged.push(message),
      },
      metrics: { count: ignore, gauge: ignore, observe: ignore },
      maxBatch: 3,
      monotonicMs: () => 0,
      turns: new CallScheduler(() => nowMs),
    },
  );
}

const call = async (method: string, params?: unknown): Promise<Reply> =>
  (await send(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }))) as Reply;

/** The result, which must fit the schema that the reference shows. */
async function result(method: string, params?: unknown): Promise<Record<string, unknown>> {
  const reply = await call(method, params);
  expect(reply.error).toBeUndefined();
  return methodNamed(method)?.result.parse(reply.result) as Record<string, unknown>;
}

async function error(method: string, params?: unknown): Promise<[number, string]> {
  const reply = await call(method, params);
  if (reply.error === undefined) throw new Error("expected an error");
  expect(reply.error.data.action).not.toBe("");
  return [reply.error.code, reply.error.data.code];
}

describe("JSON-RPC 2.0", () => {
  it("responds with the id that was sent, whatever its type", async () => {
    for (const id of ["a", 7, null, 1.5]) {
      const body = JSON.stringify({ jsonrpc: "2.0", id, method: "getblockcount" });
      expect(await send(body)).toEqual({ jsonrpc: "2.0", id, result: 0 });
    }
  });

  it("echoes an id digit for digit, even if a number cannot hold it", async () => {
    for (const id of ["12345678901234567890123", "-9007199254740993", "1.50", "1e400"]) {
      const text = await sendText(`{"jsonrpc":"2.0","id":${id},"method":"getblockcount"}`);
      expect(text).toBe(`{"jsonrpc":"2.0","id":${id},"result":0}`);
    }
    const refused = await sendText('{"jsonrpc":"2.0","id":12345678901234567890123,"method":7}');
    expect(refused).toContain('"id":12345678901234567890123,');
  });

  it("speaks 1.x with the wallets that do: both members, one of them null", async () => {
    const body = '{"version":"1.1","method":"getblockcount","params":[],"id":7}';
    expect(await send(body)).toEqual({ result: 0, error: null, id: 7 });
    expect(await send('{"jsonrpc":"1.0","method":"no","id":"a"}')).toMatchObject({
      result: null,
      error: { code: -32601 },
      id: "a",
    });
    expect(await send('{"method":"getblockcount","id":null}')).toBeUndefined();
  });

  it("yields between the calls of a batch", async () => {
    let turn = 0;
    let isRunning = true;
    const count = (): void => {
      turn++;
      if (isRunning) setImmediate(count);
    };
    const seen: number[] = [];
    const api = node.api as { head: () => ReturnType<typeof node.api.head> };
    const { head } = api;
    api.head = () => {
      seen.push(turn);
      nowMs += 4;
      return head();
    };
    count();
    const one = { jsonrpc: "2.0", id: 1, method: "getblockcount" };
    await send(JSON.stringify([one, one, one]));
    isRunning = false;
    const [first = 0, , third = 0] = seen;
    expect(third).toBeGreaterThan(first);
  });

  it("yields within a long response", async () => {
    node.commit(Array.from({ length: 200 }, (_, n) => transfer(n % 256)));
    let turns = 0;
    let isRunning = true;
    const count = (): void => {
      turns++;
      if (isRunning) setImmediate(count);
    };
    count();
    await call("getblockcount");
    const short = turns;
    await call("getblock", { block: 1, verbosity: 2 });
    isRunning = false;
    expect(turns - short).toBeGreaterThan(short + 1);
  });

  it("bounds a response's size, counting a batch as one", async () => {
    buffer = new ResponseBuffer({ maxResponseBytes: 100, maxPendingBytes: 1000 });
    const one = { jsonrpc: "2.0", id: 1, method: "getblockcount" };
    expect(await send(JSON.stringify([one, one, one]))).toMatchObject([
      { result: 0 },
      { result: 0 },
      { error: { data: { code: "RPC_ANSWER_TOO_LARGE" } } },
    ]);
  });

  it("runs nothing for a client that disconnected before its turn", async () => {
    let calls = 0;
    const api = node.api as { head: () => ReturnType<typeof node.api.head> };
    const { head } = api;
    api.head = () => {
      calls++;
      return head();
    };
    const reply = send('{"jsonrpc":"2.0","id":1,"method":"getblockcount"}');
    gone.abort();
    await reply;
    expect(calls).toBe(0);
  });

  it("is busy while too many bytes wait to be read", async () => {
    buffer = new ResponseBuffer({ maxResponseBytes: 100, maxPendingBytes: 50 });
    const unread = buffer.open();
    unread.add(50);
    expect(await error("getblockcount")).toEqual([-12, "RPC_BUSY"]);
    unread.end();
    expect(await call("getblockcount")).toMatchObject({ result: 0 });
  });

  it("sends no response to notifications", async () => {
    expect(await send('{"jsonrpc":"2.0","method":"getblockcount"}')).toBeUndefined();
    expect(await send('{"jsonrpc":"2.0","method":"nothing"}')).toBeUndefined();
    expect(await send('[{"jsonrpc":"2.0","method":"uptime"}]')).toBeUndefined();
  });

  it("refuses outputs that name an address twice, of which JSON would keep one", async () => {
    const body = '{"id":1,"method":"createrawtransaction","params":[[],{"A":"1","A":"2"}]}';
    expect(await send(body)).toMatchObject({
      error: { code: -32600, message: expect.stringContaining("a name twice") },
    });
  });

  it("refuses what is not JSON, and what is not a request", async () => {
    for (const body of ["", "{", '{"jsonrpc":"2.0","method":"getblockcount","id":1}x']) {
      expect(await send(body)).toMatchObject({ id: null, error: { code: -32700 } });
    }
    const requests = [
      "1",
      "null",
      "{}",
      '{"jsonrpc":"3.0","id":1,"method":"uptime"}',
      '{"jsonrpc":"2.0","id":1,"method":5}',
      '{"jsonrpc":"2.0","id":{},"method":"uptime"}',
      '{"jsonrpc":"2.0","id":1,"method":"uptime","params":"x"}',
      '{"jsonrpc":"2.0","id":1,"method":"uptime","params":null}',
    ];
    for (const body of requests) {
      expect(await send(body), body).toMatchObject({ error: { code: -32600 } });
    }
  });

  it("responds to a batch in order, each request independently", async () => {
    const batch = [
      { jsonrpc: "2.0", id: "a", method: "getblockcount" },
      { jsonrpc: "2.0", method: "uptime" },
      5,
    ];
    expect(await send(JSON.stringify(batch))).toMatchObject([
      { id: "a", result: 0 },
      { id: null, error: { code: -32600 } },
    ]);
  });

  it("bounds batches, and refuses an empty one", async () => {
    const one = { jsonrpc: "2.0", id: 1, method: "uptime" };
    expect(await send(JSON.stringify([one, one, one]))).toHaveLength(3);
    expect(await send(JSON.stringify([one, one, one, one]))).toMatchObject({
      error: { code: -32600, data: { code: "RPC_BATCH_TOO_LARGE" } },
    });
    expect(await send("[]")).toMatchObject({ error: { code: -32600 } });
  });

  it("knows unknown methods, also those of every object", async () => {
    for (const name of ["shutdown", "constructor", "__proto__", "toString", "x".repeat(10_000)]) {
      expect(await error(name)).toEqual([-32601, "RPC_METHOD_UNKNOWN"]);
    }
    const reply = await call("getblockcont");
    expect(reply.error?.message).toContain("did you mean getblockcount?");
  });

  it("takes parameters by position and by name, and no others", async () => {
    node.commit([]);
    expect(await result("getblockhash", [1])).toEqual(await result("getblockhash", { height: 1 }));
    for (const params of [[], [1, 2], ["1"], { height: 1, x: 1 }, {}, [-1], [1.5]]) {
      expect(await error("getblockhash", params)).toEqual([-32602, "RPC_INVALID_PARAMS"]);
    }
  });

  it("explains that a height given as text must be a number", async () => {
    const reply = JSON.stringify(await call("getblock", ["5"]));
    expect(reply).toContain("expected a height as a number, or 64 hex digits");
  });

  it("refuses a body of very many values before it is read", async () => {
    const params = `[${"0,".repeat(MAX_BODY_VALUES)}0]`;
    const body = `{"jsonrpc":"2.0","id":1,"method":"getblockcount","params":${params}}`;
    expect(await send(body)).toMatchObject({
      id: null,
      error: { code: -32600, message: "the body holds more than 20000 values" },
    });
  });

  it("hides the message of an unexpected error, and logs it", async () => {
    const api = node.api as { head: unknown };
    api.head = () => {
      throw new Error("the disk is on fire");
    };
    const reply = await call("getblockcount");
    expect(reply.error).toMatchObject({ code: -32603, data: { code: "RPC_INTERNAL" } });
    expect(JSON.stringify(reply)).not.toContain("fire");
    expect(logged).toEqual(["RPC method failed"]);
  });

  it("reports a full disk with the number and the name of the code that it replaces", async () => {
    const cause = Object.assign(new Error("write"), { code: "ENOSPC" });
    (node.api as { head: unknown }).head = () => {
      throw namingFullDisk(new CodedError("WALLET_RECORD", "not saved", { cause }));
    };
    const reply = await call("getblockcount");
    const data = { code: "STORE_DISK_FULL", details: { replacedCode: "WALLET_RECORD" } };
    expect(reply.error).toMatchObject({ code: -4, data });
    expect(() => resultOf(JSON.stringify({ ...reply, id: 1 }), "node")).toThrow(
      expect.objectContaining(data),
    );
  });

  it("lets a broken invariant through: it ends the process", async () => {
    const api = node.api as { head: unknown };
    api.head = () => {
      throw new InvariantError("x");
    };
    await expect(call("getblockcount")).rejects.toThrow(InvariantError);
  });

  it("responds to any text with valid JSON-RPC or nothing", async () => {
    const value = fc.oneof(
      fc.json(),
      fc.string(),
      fc.json().map((j) => `{"jsonrpc":"2.0","id":1,"method":"getblock","params":${j}}`),
    );
    await fc.assert(
      fc.property(value, async (body) => {
        const replies = [await send(body)].flat() as Reply[];
        for (const reply of replies) {
          if (reply === undefined) continue;
          expect(reply).toMatchObject({ jsonrpc: "2.0" });
          expect("result" in reply).not.toBe("error" in reply);
          expect(reply.error?.code).not.toBe(-32603);
        }
      }),
    );
  });
});

describe("methods", () => {
  it("describe the chain and its blocks", async () => {
    node.commit([transfer(1)]);
    node.commit([]);
    expect(await result("getblockchaininfo")).toMatchObject({
      chain: "test",
      chainId: "fake-1",
      genesisHash: toHex(node.genesisHash),
      blocks: 2,
      caughtUp: true,
    });
    expect(await call("getblockcount")).toMatchObject({ result: 2 });
    const block = await result("getblock", [1]);
    const txid = toHex(txidOf(transfer(1).body));
    expect(block).toMatchObject({ height: 1, confirmations: 2, nTx: 1, tx: [txid] });
    expect(await result("getblock", [block.hash])).toEqual(block);
    expect(block.nextblockhash).toBe((await call("getblockhash", [2])).result);
    expect(await result("getblock", { block: 1, verbosity: 2 })).toMatchObject({
      tx: [{ txid, vout: [{ n: 0, address: RICH_ADDRESS, amount: "1.5", satoshi: "150000000" }] }],
    });
    expect((await call("getblock", [1, 0])).result).toMatch(/^[0-9a-f]+$/);
    expect((await call("getblockhash", [0])).result).toBe(toHex(node.genesisHash));
  });

  it("know what does not exist", async () => {
    expect(await error("getblock", [3])).toEqual([-5, "RPC_NOT_FOUND"]);
    expect(await error("getblock", [0])).toEqual([-5, "RPC_NOT_FOUND"]);
    expect(await error("getblock", [toHex(fakeHash(8))])).toEqual([-5, "RPC_NOT_FOUND"]);
    expect(await error("getblockhash", [3])).toEqual([-5, "RPC_NOT_FOUND"]);
    expect(await error("gettransaction", [toHex(fakeHash(8))])).toEqual([-5, "RPC_NOT_FOUND"]);
  });

  it("give balances and outputs of an address", async () => {
    node.fund(1, 123_456_789n);
    node.fund(2, 1n);
    node.commit([]);
    expect(await result("getbalance", [RICH_ADDRESS])).toEqual({
      address: RICH_ADDRESS,
      amount: "1.2345679",
      satoshi: "123456790",
      height: node.api.head().height,
      timeMs: node.api.head().timestampMs,
      cursor: expect.stringMatching(/^\d+:65535@/),
    });
    node.submit(transfer(2));
    const unspent = await call("listunspent", [RICH_ADDRESS]);
    expect(methodNamed("listunspent")?.result.parse(unspent.result)).toMatchObject([
      { vout: 0, satoshi: "123456789", confirmations: 2, spentByPending: false },
      { satoshi: "1", spentByPending: true },
    ]);
    expect((await call("listunspent", [RICH_ADDRESS, 1])).result).toHaveLength(1);
    expect(await error("getbalance", ["TIME1x"])).toEqual([-8, "ADDRESS_LENGTH"]);
    expect(await error("listunspent", [RICH_ADDRESS, 10_001])).toEqual([
      -32602,
      "RPC_INVALID_PARAMS",
    ]);
  });

  it("show no output as free that a block spent while the list was read", async () => {
    node.fund(1, 500_000n);
    const store = node.api.store as { utxosOf: typeof node.api.store.utxosOf };
    store.utxosOf = (_address, _limit, done) => {
      const listed = node.utxos.splice(0);
      node.commit([transfer(1)]);
      done(undefined, listed);
    };
    const { result: listed } = await call("listunspent", [RICH_ADDRESS]);
    expect(listed).toMatchObject([{ confirmations: 1, spentByPending: true }]);
  });

  it("validate addresses", async () => {
    expect(await result("validateaddress", [RICH_ADDRESS])).toEqual({
      isvalid: true,
      address: RICH_ADDRESS,
      plainAddress: RICH_ADDRESS,
      keyHash: toHex(keyHashOf(RICH.publicKey)),
    });
    expect(await result("validateaddress", [addressOf(RICH.publicKey, "mainnet")])).toMatchObject({
      isvalid: false,
      code: "ADDRESS_NETWORK",
    });
  });

  it("take, find and finalize a transaction", async () => {
    const hex = toHex(encodeTransaction(transfer(1)));
    const { result: txid } = await call("sendrawtransaction", [hex]);
    expect((await call("getrawmempool")).result).toEqual([txid]);
    expect(await result("gettransaction", [txid])).toMatchObject({
      status: "pending",
      confirmations: 0,
      finality: { final: false },
      hex,
    });
    expect(await result("getmempoolinfo")).toMatchObject({ size: 1, minFeeSatoshi: "1000" });
    node.commit([transfer(1)]);
    node.commit([]);
    expect(await result("gettransaction", [txid])).toMatchObject({
      status: "final",
      confirmations: 2,
      finality: { final: true, height: 1, signers: 1, validators: 1 },
    });
  });

  it.each(["TX_INPUT_MISSING", "TX_MEMBERSHIP"] as const)(
    "return the txid of a final transaction that the ledger refuses with %s",
    async (code) => {
      const hex = toHex(encodeTransaction(transfer(1)));
      const txid = await result("sendrawtransaction", [hex]);
      node.submit = () => fail(code, "it has had its effect");
      expect(await error("sendrawtransaction", [hex])).toEqual([-26, "TX_KNOWN"]);
      node.commit([transfer(1)]);
      expect(await result("sendrawtransaction", [hex])).toBe(txid);
      expect(await error("sendrawtransaction", [hex, true])).toEqual([-26, "TX_KNOWN"]);
    },
  );

  it("know a final transaction of a dropped block by its output, or admit their doubt", async () => {
    const hex = toHex(encodeTransaction(transfer(1)));
    const id = txidOf(transfer(1).body);
    node.api.store.base = () => 50;
    node.submit = () => fail("TX_INPUT_MISSING", "spent");
    expect((await call("sendrawtransaction", [hex])).error).toMatchObject({
      message: expect.stringMatching(/from height 50 on, so it may be final/) as string,
      data: { action: expect.stringMatching(/^Do not pay again/) as string },
    });
    const outPoint = { txid: id, index: 0 };
    node.utxos.push({ outPoint, value: 1_000n, address: new Uint8Array(20), height: 7 });
    expect(await result("sendrawtransaction", [hex])).toBe(toHex(id));
    for (const params of [[toHex(id)], [toHex(id), 0]]) {
      const method = params.length === 1 ? "gettransaction" : "waitfortransaction";
      expect(JSON.stringify(await call(method, params))).toContain("is final in block 7");
    }
  });

  it("take hashes and addresses as people paste them", async () => {
    const hex = toHex(encodeTransaction(transfer(1)));
    const txid = toHex(txidOf(transfer(1).body));
    expect(await result("sendrawtransaction", [`0x${hex.toUpperCase()}\n`])).toBe(txid);
    expect(await result("gettransaction", [` 0X${txid.toUpperCase()}`])).toMatchObject({ txid });
    const address = addressOf(RICH.publicKey, "testnet");
    expect(await result("getbalance", [` ${address}\r\n`])).toMatchObject({ address });
  });

  it("refuse a transaction with the ledger's code, and malformed bytes", async () => {
    node.submit = () => fail("TX_CONFLICT", "an input is spent already");
    const hex = toHex(encodeTransaction(transfer(1)));
    expect(await error("sendrawtransaction", [hex])).toEqual([-26, "TX_CONFLICT"]);
    expect(await error("sendrawtransaction", ["zz"])).toEqual([-8, "CODEC_MALFORMED"]);
    // The low byte of U+0430 is the digit 0.
    for (const text of [`${hex}0`, `${hex}zz`, hex.replace("0", "\u0430")])
      expect(await error("sendrawtransaction", [text])).toEqual([-8, "CODEC_MALFORMED"]);
    expect(await error("sendrawtransaction", [hex.slice(2)])).toEqual([-8, "CODEC_MALFORMED"]);
    expect(await error("sendrawtransaction", ["00".repeat(70_000)])).toEqual([
      -32602,
      "RPC_INVALID_PARAMS",
    ]);
  });

  it("show who is banned", async () => {
    const ban = { target: "10.1.0.0/16", by: "node", sinceMs: 1, untilMs: 2, reason: "x" } as const;
    node.bans.push(ban);
    const { result: listed } = await call("listbanned");
    expect(methodNamed("listbanned")?.result.parse(listed)).toEqual([ban]);
  });

  it("describe the node", async () => {
    expect(await call("uptime")).toMatchObject({ result: 90 });
    expect(await result("getnetworkinfo")).toMatchObject({ connections: 1, connections_out: 1 });
    const peers = methodNamed("getpeerinfo")?.result.parse((await call("getpeerinfo")).result);
    expect(peers).toMatchObject([
      { inbound: false, height: 4, role: "full", addr: "127.0.0.2:24100", linkIp: "127.0.0.1" },
    ]);
    expect(peers).toMatchObject([{ pingWaitMs: 7_000 }]);
    expect(await result("getconsensusinfo")).toMatchObject({
      height: 1,
      totalPower: 1,
      quorumPower: 1,
      toleratedPower: 0,
    });
  });
});

describe("evidence", () => {
  it("shows in its block, and its culprit among the ejected", async () => {
    node.commit([]);
    const [certified] = node.blocks;
    const [validator] = VALIDATORS;
    if (certified === undefined || validator === undefined) throw new Error("there is one of each");
    const block = { ...certified.block, evidence: [DOUBLE_PRECOMMIT] };
    node.blocks[0] = { ...certified, block };
    node.ejected.push({ validator, height: 1 });
    const { kind, height, round } = DOUBLE_PRECOMMIT;
    const publicKey = toHex(DOUBLE_PRECOMMIT.publicKey);
    expect((await result("getblock", [1])).evidence).toEqual([{ kind, publicKey, height, round }]);
    const consensus = await call("getconsensusinfo");
    expect(methodNamed("getconsensusinfo")?.result.parse(consensus.result)).toMatchObject({
      validators: [{ mayLead: true }],
      ejected: [{ publicKey: toHex(validator.publicKey), height: 1, outFrom: 3 }],
    });
  });
});

describe("waitfortransaction", () => {
  const txid = toHex(txidOf(transfer(1).body));

  it("returns at the commit", async () => {
    const reply = result("waitfortransaction", [txid]);
    await expect.poll(() => node.listeners.size).toBe(1);
    node.commit([]);
    node.commit([transfer(1)]);
    expect(await reply).toMatchObject({ status: "final", finality: { height: 2 } });
    expect(node.listeners.size).toBe(0);
    expect(places).toBe(1);
  });

  it("reads nothing from the store while it waits, nor for its response", async () => {
    const reply = result("waitfortransaction", [txid]);
    await expect.poll(() => node.listeners.size).toBe(1);
    const reads = [vi.spyOn(node.api.store, "transaction"), vi.spyOn(node.api.store, "block")];
    node.commit([transfer(2)]);
    node.commit([transfer(3), transfer(1)]);
    const answered = await reply;
    for (const read of reads) expect(read).not.toHaveBeenCalled();
    expect(answered).toEqual(await result("gettransaction", [txid]));
  });

  it("returns at once for a transaction that is already final", async () => {
    node.commit([transfer(1)]);
    expect(await result("waitfortransaction", [txid, 0])).toMatchObject({ status: "final" });
  });

  it("times out with -11, also when the client goes away", async () => {
    expect(await error("waitfortransaction", [txid, 1])).toEqual([-11, "RPC_TIMEOUT"]);
    const reply = error("waitfortransaction", [txid, 120_000]);
    await expect.poll(() => node.listeners.size).toBe(1);
    gone.abort();
    expect(await reply).toEqual([-11, "RPC_TIMEOUT"]);
    expect(node.listeners.size).toBe(0);
  });

  it("has distinct messages for a stopping node and an unknown transaction", async () => {
    const reply = call("waitfortransaction", [txid, 120_000]);
    await expect.poll(() => node.listeners.size).toBe(1);
    node.stopping.abort();
    const { error: stopped } = await reply;
    expect(stopped).toMatchObject({ code: -28, data: { code: "RPC_STOPPING" } });
    expect(stopped?.message).not.toContain("ms");
    expect(node.listeners.size).toBe(0);
    expect(await error("waitfortransaction", [txid, 1000])).toEqual([-28, "RPC_STOPPING"]);
    node.commit([transfer(1)]);
    expect(await result("waitfortransaction", [txid])).toMatchObject({ status: "final" });
  });

  it("names that another node at the same address may know the transaction", async () => {
    const { error: unknown } = await call("waitfortransaction", [txid, 1]);
    expect(unknown?.message).toContain("another one may know it");
    node.submit(transfer(1));
    const { error: pending } = await call("waitfortransaction", [txid, 1]);
    expect(pending?.message).toContain("still pending after 1 ms");
  });

  it("refuses when all slots are taken, and when the wait is too long", async () => {
    places = 0;
    expect(await error("waitfortransaction", [txid, 1])).toEqual([-12, "RPC_BUSY"]);
    expect(await error("waitfortransaction", [txid, 120_001])).toEqual([
      -32602,
      "RPC_INVALID_PARAMS",
    ]);
  });
});

it("describes every method", () => {
  for (const { name, summary, params } of RPC_METHODS) {
    expect(name).toMatch(/^(rpc\.)?[a-z]+$/);
    expect(summary).toMatch(/\.$/);
    for (const schema of Object.values(params.shape)) {
      expect((schema as { description?: string }).description, name).toBeTruthy();
    }
  }
});
