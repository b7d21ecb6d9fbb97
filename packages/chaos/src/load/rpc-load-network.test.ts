import { afterEach, expect, it, vi } from "vitest";
import { RpcLoadNetwork } from "./rpc-load-network.ts";

afterEach(() => vi.unstubAllGlobals());

it("reads blocks from the next member where the first one has stopped at its height", async () => {
  vi.stubGlobal("fetch", (url: string, { body }: { body: string }) => {
    const head = url === "http://cut-off" ? 5 : 6;
    const result = body.includes("getblockcount") ? head : { tx: ["paid"] };
    return Promise.resolve(Response.json([{ id: 0, result }]));
  });
  const network = new RpcLoadNetwork([() => "http://cut-off", () => "http://sound"]);
  for (let read = 0; read < 20; read++)
    expect(await network.finalSince(5)).toEqual({ height: 5, txids: [] });
  expect(await network.finalSince(5)).toEqual({ height: 6, txids: ["paid"] });
});

it("reports RPC_BUSY with its time to retry, not as a rejection", async () => {
  const failed = (id: number, data: object) => ({ id, error: { data } });
  const busy = failed(0, { code: "RPC_BUSY", retryAfterMs: 700 });
  vi.stubGlobal("fetch", () =>
    Promise.resolve(Response.json([busy, failed(1, { code: "TX_CONFLICT" })])),
  );
  expect(await new RpcLoadNetwork([() => "http://busy"]).submit(0, ["00", "01"])).toEqual([
    { retryAfterMs: 700 },
    { refusal: "TX_CONFLICT" },
  ]);
});
