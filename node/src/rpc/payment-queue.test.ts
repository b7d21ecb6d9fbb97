// The payment queue as clients see it, through dispatch. The fake node's queue has 6 slots, 4 for
// an address. Its window is closed at first.

import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { FakeNode, fakeHash, RICH } from "../../test/fake-node.ts";
import { CallScheduler } from "./call-scheduler.ts";
import { dispatch } from "./dispatch.ts";
import type { NodeApi } from "./node-api.ts";
import { SLOT_CHARACTERS } from "./payment-queue.ts";
import { RESPONSE_LIMITS, ResponseBuffer } from "./response-buffer.ts";

let node: FakeNode;
let api: NodeApi;
let turns: CallScheduler;
/** The numbers of the submitted payments, in order. */
let admitted: number[];

const numberOf = ({ body }: Transaction): number => body.inputs[0]?.index ?? -1;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  node = new FakeNode();
  api = node.api;
  node.windowTxs = 0;
  turns = new CallScheduler(() => 0);
  admitted = [];
  const { submit } = node;
  node.submit = (transaction) => {
    admitted.push(numberOf(transaction));
    return submit(transaction);
  };
});
afterEach(() => void vi.useRealTimers());

function pay(index: number) {
  const body = {
    version: 1,
    inputs: [{ txid: fakeHash(1), index }],
    outputs: [{ value: 1_000n, address: new Uint8Array(20) }],
    payload: new Uint8Array(),
  };
  const witnesses = [{ publicKey: RICH.publicKey, signature: new Uint8Array(64) }];
  const params = [toHex(encodeTransaction({ body, witnesses }))];
  return { method: "sendrawtransaction", params };
}

interface Reply {
  readonly result?: unknown;
  readonly error?: { readonly data: { readonly code: string } };
}

const ignore = (): void => {};

/** One connection from an address. */
function connect(client: string, hasSpace = (): boolean => true) {
  const closed = new AbortController();
  const replies = async (calls: readonly object[], padding = 0): Promise<readonly Reply[]> => {
    const body = JSON.stringify(calls.map((call, id) => ({ jsonrpc: "2.0", id, ...call })));
    const buffer = { ...new ResponseBuffer(RESPONSE_LIMITS).open(), hasSpace };
    const text = await dispatch(
      body + " ".repeat(padding),
      { client, signal: closed.signal, buffer, takeWaitingSlot: () => ignore },
      {
        api,
        log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
        metrics: { count: ignore, gauge: ignore, observe: ignore },
        maxBatch: 100,
        monotonicMs: () => 0,
        turns,
      },
    );
    return JSON.parse(text ?? "[]") as Reply[];
  };
  const codes = async (calls: readonly object[], padding = 0): Promise<string> =>
    (await replies(calls, padding)).map(({ error }) => error?.data.code ?? "ok").join(" ");
  const send = (...numbers: number[]): Promise<string> => codes(numbers.map(pay));
  return { replies, codes, send, close: () => closed.abort() };
}

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Commits what is pending, and opens the window for this many payments. */
async function block(windowTxs: number): Promise<void> {
  await settle();
  node.windowTxs = windowTxs;
  node.commit([...node.pending.values()]);
  await settle();
}

async function pass(delayMs: number): Promise<void> {
  await settle();
  node.monotonicMs += delayMs;
  vi.advanceTimersByTime(delayMs);
  await settle();
}

it("admits no more than the window holds, however many calls arrive together", async () => {
  node.windowTxs = 2;
  const sent = [1, 2, 3, 4, 5].map((n) => connect(`client ${n}`).send(n));
  await settle();
  expect(admitted).toEqual([1, 2]);
  await block(2);
  expect(admitted).toEqual([1, 2, 3, 4]);
  await block(2);
  expect(await Promise.all(sent)).toEqual(["ok", "ok", "ok", "ok", "ok"]);
  expect([node.listeners.size, vi.getTimerCount()]).toEqual([0, 0]);
});

it("refuses after the wait with a time to retry, and never admits that payment", async () => {
  const sent = connect("a").replies([pay(1)]);
  await pass(1_900);
  const info = { method: "getmempoolinfo" };
  expect(await connect("a").replies([info])).toMatchObject([
    { result: { windowBytes: 4_096, waitingCalls: 1, refusedCalls: 0 } },
  ]);
  await pass(100);
  expect(await sent).toMatchObject([
    { error: { code: -12, data: { code: "RPC_BUSY", retryAfterMs: 1_500 } } },
  ]);
  await block(10);
  expect(admitted).toEqual([]);
  expect(await connect("a").replies([info])).toMatchObject([
    { result: { waitingCalls: 0, refusedCalls: 1 } },
  ]);
});

it.each([
  { afterMs: 1_400, waitMs: 4_000 },
  { afterMs: 1_500, waitMs: 2_000 },
])(
  "holds a retry after $afterMs of 1500 ms for $waitMs ms, unless it pays more",
  async ({ afterMs, waitMs }) => {
    node.skipsQueue = (transaction) => numberOf(transaction) === 2;
    const own = connect("a");
    await Promise.all([own.send(1), pass(2_000)]);
    await pass(afterMs);
    expect(await own.send(2)).toBe("ok");
    const again = own.send(1);
    await pass(waitMs - 100);
    expect(api.paymentQueue.size).toBe(1);
    await pass(100);
    expect(await again).toBe("RPC_BUSY");
  },
);

it("lets a batch wait once, refuses its remaining payments, and runs its other calls", async () => {
  const sent = connect("a").codes([pay(1), pay(2), { method: "uptime" }, pay(3)]);
  await pass(1_500);
  await block(1);
  node.skipsQueue = () => true;
  await pass(500);
  expect(await sent).toBe("ok RPC_BUSY ok RPC_BUSY");
  expect(admitted).toEqual([1]);
});

it("refuses the rest of a batch together, each with its own id, and counts every call", async () => {
  const sent = connect("a").replies([1, 2, 3, 4].map(pay));
  await block(1);
  await pass(2_000);
  const [admittedOne, refused, ...rest] = await sent;
  expect(admittedOne).toHaveProperty("result");
  expect(refused).toMatchObject({ id: 1, error: { data: { code: "RPC_BUSY" } } });
  expect(rest).toEqual([2, 3].map((id) => ({ ...refused, id })));
  expect(api.paymentQueue.refused).toBe(3);
});

it("serves addresses in turn, and the connections of an address in turn", async () => {
  const sent = [connect("a").send(1, 2, 3), connect("a").send(11, 12), connect("b").send(21, 22)];
  await block(100);
  await Promise.all(sent);
  expect(admitted).toEqual([1, 21, 11, 22, 2, 12, 3]);
  expect(vi.getTimerCount()).toBe(0);
});

it("gives a batch every third turn beside an address with many batches", async () => {
  node.windowTxs = 100;
  const flood = [10, 20, 30, 40, 50, 60].map((n) => connect("a").send(n, n + 1, n + 2));
  await Promise.all([...flood, connect("b").send(1, 2, 3, 4)]);
  const turnOf = (n: number): number => admitted.indexOf(n);
  expect([2, 3, 4].map((n) => turnOf(n) - turnOf(n - 1))).toEqual([3, 3, 3]);
});

it("lets a higher fee pass the queue, but not a payment of its own connection", async () => {
  node.skipsQueue = (transaction) => numberOf(transaction) >= 10;
  const own = connect("a");
  const sent = [own.send(1, 10), own.send(11)];
  await settle();
  expect(await connect("a").send(12)).toBe("ok");
  await block(100);
  await Promise.all(sent);
  expect(admitted).toEqual([12, 1, 10, 11]);
});

it("refuses the requests that wait behind a refused one on its connection", async () => {
  const own = connect("a");
  const parent = own.send(1);
  await pass(1_000);
  const child = own.send(2);
  await pass(1_000);
  expect([await parent, await child]).toEqual(["RPC_BUSY", "RPC_BUSY"]);
});

it("reports a malformed call, and a missing wallet, without waiting", async () => {
  const malformed = { method: "sendrawtransaction", params: ["00"] };
  const calls = [malformed, { method: "sendrawtransaction" }, { method: "readyvalidator" }];
  expect(await connect("a").codes(calls)).toBe(
    "CODEC_MALFORMED RPC_INVALID_PARAMS WALLET_NEEDS_TOKEN",
  );
});

it("starts a wallet's work only when the window is open", async () => {
  const request = vi.fn(() => Promise.resolve({ publicKey: "", status: "done" as const }));
  api = { ...node.api, wallet: { request, pay: vi.fn(), keyHash: vi.fn() } };
  const refused = connect("a").codes([{ method: "readyvalidator" }]);
  await pass(2_000);
  expect([await refused, request.mock.calls.length]).toEqual(["RPC_BUSY", 0]);
  const served = connect("a").codes([{ method: "readyvalidator" }]);
  await block(1);
  expect(await served).toBe("ok");
});

it("refuses at once beyond its bound, but makes space for another address", async () => {
  const first = [1, 2, 3, 4].map((n) => connect("a").send(n));
  expect(await connect("a").send(5)).toBe("RPC_BUSY");
  const others = [connect("b").send(6), connect("b").send(7), connect("c").send(8)];
  await settle();
  expect([api.paymentQueue.size, vi.getTimerCount()]).toEqual([6, 1]);
  await block(100);
  expect((await Promise.all(first)).toSorted()).toEqual(["RPC_BUSY", "ok", "ok", "ok"]);
  expect(await Promise.all(others)).toEqual(["ok", "ok", "ok"]);
});

it("makes space for a modest connection behind the address of a flood", async () => {
  const flood = [10, 20, 30, 40].map((n) => connect("proxy").send(n, n + 1));
  await settle();
  const modest = connect("proxy").send(1);
  await block(100);
  expect(await modest).toBe("ok");
  expect(await Promise.all(flood)).toContain("RPC_BUSY RPC_BUSY");
});

it("counts a large body as several requests", async () => {
  const large = connect("a").codes([pay(1)], 3 * SLOT_CHARACTERS);
  await settle();
  expect(await connect("a").codes([pay(2)], 3 * SLOT_CHARACTERS)).toBe("RPC_BUSY");
  await block(100);
  expect(await large).toBe("ok");
});

it("admits nothing for a client that has disconnected, and serves the next one", async () => {
  const gone = connect("a");
  const sent = [gone.send(1), connect("b").send(2)];
  await settle();
  gone.close();
  await block(1);
  expect(await Promise.all(sent)).toEqual(["RPC_BUSY", "ok"]);
  expect(admitted).toEqual([2]);
});

it("ends every wait when the node stops", async () => {
  const sent = connect("a").send(1, 2);
  await settle();
  node.stopping.abort();
  expect([await sent, await connect("b").send(3)]).toEqual(["RPC_BUSY RPC_BUSY", "RPC_BUSY"]);
  expect([admitted, node.listeners.size, vi.getTimerCount()]).toEqual([[], 0, 0]);
});

it("yields to the rest of the node while it drains", async () => {
  turns = new CallScheduler(() => admitted.length);
  const sent = connect("a").send(...Array.from({ length: 50 }, (_, n) => n));
  await block(100);
  expect(admitted.length).toBeLessThan(15);
  await sent;
  expect(admitted).toHaveLength(50);
});

it.each([0, 10])(
  "refuses the rest of a batch after a full response buffer, with a window of %i at first",
  async (windowTxs) => {
    node.windowTxs = windowTxs;
    let checks = 0;
    const sent = connect("a", () => checks++ > 0).replies([pay(1), pay(2)]);
    const other = connect("b").send(3);
    await block(10);
    const busy = { error: { data: { code: "RPC_BUSY", retryAfterMs: 1_500 } } };
    expect(await sent).toMatchObject([busy, busy]);
    expect([await other, admitted]).toEqual(["ok", [3]]);
    expect([api.paymentQueue.refused, api.paymentQueue.size]).toEqual([2, 0]);
  },
);
