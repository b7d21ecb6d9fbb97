import { expect, it, onTestFinished, vi } from "vitest";
import { busyDelayMs, retryFor } from "./retry-busy.ts";
import { createRpcClient } from "./rpc-client.ts";

/** A client of a node that gives these errors in turn, and then a result. */
function bench(errors: readonly object[], timeoutMs: number) {
  const bodies: (string | undefined)[] = [];
  let nowMs = 0;
  const client = createRpcClient("http://node", {
    timeoutMs: 30_000,
    fetch: (_url, { body }) => {
      const data = errors[bodies.push(body) - 1];
      const error = { code: -12, message: "busy", data: { action: "", ...data } };
      const outcome = data === undefined ? { result: "txid" } : { error };
      return Promise.resolve(Response.json({ jsonrpc: "2.0", id: 1, ...outcome }));
    },
    busy: {
      leftMs: () => timeoutMs - nowMs,
      pause: (delayMs) => {
        nowMs += delayMs;
        return Promise.resolve();
      },
    },
  });
  return { bodies, pay: () => client.call("sendrawtransaction", { hex: "00" }) };
}

const BUSY = { code: "RPC_BUSY", retryAfterMs: 1_000 };

it("sends the same request until the node accepts it", async () => {
  const { pay, bodies } = bench([BUSY, BUSY], 10_000);
  expect(await pay()).toBe("txid");
  expect(bodies).toEqual([bodies[0], bodies[0], bodies[0]]);
});

it("gives up when the next attempt would come after the deadline", async () => {
  const { pay, bodies } = bench([BUSY, BUSY, BUSY], 1_900);
  await expect(pay()).rejects.toMatchObject(BUSY);
  expect(bodies).toHaveLength(2);
});

it.each([
  { code: "RPC_BUSY" },
  { code: "RPC_BUSY", retryAfterMs: "soon" },
  { code: "TX_CONFLICT", retryAfterMs: 1 },
])("does not repeat after %j", async (data) => {
  const { pay, bodies } = bench([data], 10_000);
  await expect(pay()).rejects.toMatchObject({ code: data.code });
  expect(bodies).toHaveLength(1);
});

it("waits the node's time and up to half as much again, within bounds", () => {
  expect([busyDelayMs(1_000, 0), busyDelayMs(1_000, 1)]).toEqual([1_000, 1_500]);
  expect([busyDelayMs(0, 0), busyDelayMs(1e12, 0)]).toEqual([50, 10_000]);
});

it("ends a pause, and all attempts, at an abort", async () => {
  const stop = new AbortController();
  const retry = retryFor(3_600_000, stop.signal);
  const paused = retry.pause(3_600_000);
  stop.abort();
  await paused;
  expect(retry.leftMs()).toBe(0);
});

it("gives a later attempt the time that is left, but enough for the admission wait", async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const timeout = vi.spyOn(AbortSignal, "timeout");
  const respondsAtMs = [20_000.5, 31_000, 33_000];
  const error = { code: -12, message: "busy", data: { ...BUSY, action: "", retryAfterMs: 0 } };
  const client = createRpcClient("http://node", {
    timeoutMs: 30_000,
    fetch: () => {
      nowMs = respondsAtMs.shift() ?? Number.POSITIVE_INFINITY;
      return Promise.resolve(Response.json({ jsonrpc: "2.0", id: 1, error }));
    },
  });
  await expect(client.call("sendrawtransaction", ["00"])).rejects.toMatchObject({
    code: "RPC_BUSY",
  });
  expect(timeout.mock.calls).toEqual([[32_000], [12_000], [3_000]]);
});
