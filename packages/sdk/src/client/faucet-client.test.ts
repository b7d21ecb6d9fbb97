import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it } from "vitest";
import { requestFunds } from "./faucet-client.ts";
import { fetchThrough } from "./http-request.ts";

const PAID = { txid: "ab".repeat(32), address: "TIME0", amount: "1", height: 1 };

const refusal = (code: string, seconds = 0): Response =>
  Response.json(
    { error: { code, message: "no", action: "wait" } },
    { status: 429, headers: { "retry-after": `${seconds}` } },
  );

/** The result or the error's code, and the bodies that were sent. */
async function exchange(...responses: Response[]) {
  const bodies: unknown[] = [];
  const fetch = fetchThrough((_, { body }) => {
    bodies.push(body);
    return Promise.resolve(responses.shift() ?? Response.json(PAID));
  });
  const options = { timeoutMs: 60_000, fetch };
  const outcome = await requestFunds("http://faucet.invalid", { address: "TIME0" }, options).catch(
    ({ code }: { readonly code: string }) => code,
  );
  return { outcome, bodies };
}

it("repeats a request that a busy faucet or a proxy refused, with the same id", async () => {
  const ofProxy = new Response("slow down", { status: 429, headers: { "retry-after": "0" } });
  const { outcome, bodies } = await exchange(refusal("FAUCET_BUSY"), ofProxy);
  expect(outcome).toEqual(PAID);
  expect(bodies).toEqual(Array(3).fill(bodies[0]));
  expect(bodies[0]).toContain("requestId");
});

it.each([
  ["a limit of the period", refusal("FAUCET_LIMIT"), "FAUCET_LIMIT"],
  ["a wait beyond its timeout", refusal("FAUCET_BUSY", 60), "FAUCET_BUSY"],
  ["a proxy's timeout", new Response("", { status: 504 }), "FAUCET_PENDING"],
  ["a proxy's lost connection", new Response("", { status: 502 }), "FAUCET_PENDING"],
])("does not repeat it after %s", async (_, response, code) => {
  expect(await exchange(response)).toEqual({ outcome: code, bodies: [expect.any(String)] });
});

it("reports a connection that breaks after the request as perhaps paid, and a refused one as not", async () => {
  const server = createServer((request) => request.resume().on("end", () => request.socket.end()));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ask = () => requestFunds(url, { address: "TIME0" }, { timeoutMs: 60_000 });
  await expect(ask()).rejects.toMatchObject({
    code: "FAUCET_PENDING",
    details: { replacedCode: "FAUCET_UNREACHABLE" },
  });
  await once(server.close(), "close");
  await expect(ask()).rejects.toMatchObject({ code: "FAUCET_UNREACHABLE" });
});
