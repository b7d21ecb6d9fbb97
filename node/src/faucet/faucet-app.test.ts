import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { createFaucetApp } from "./faucet-app.ts";
import { Funds } from "./funds.ts";

it("is healthy while its node hangs, asks that node once, and is not ready without it", async () => {
  const response = Promise.withResolvers<string>();
  let requests = 0;
  const balance = (): Promise<string> => {
    requests++;
    return response.promise;
  };
  const app = createFaucetApp({
    faucet: { describe: () => ({ chainId: "test-1" }), fund: () => expect.unreachable() },
    funds: new Funds({ balance, amount: 1n }),
    corsOrigins: [],
    log: { info: () => undefined, warn: () => undefined },
  });
  const server = createServer(app).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const get = async (path: string): Promise<unknown> => {
    const result = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
    return [result.status, await result.json()];
  };
  const healthy = [200, { ok: true, chainId: "test-1" }];
  expect(await Promise.all(["/health", "/"].map(get))).toEqual([healthy, healthy]);
  expect(requests).toBe(1);
  response.reject(new Error("the node is gone"));
  expect(await get("/ready")).toMatchObject([503, { error: { code: "FAUCET_FAILED" } }]);
  expect(await get("/health")).toEqual(healthy);
});
