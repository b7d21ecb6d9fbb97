// A network that resets the first connections of a command, as some do for a new pod.

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { FirstConnection } from "../adapters/http/first-connection.ts";
import { Bucket } from "../adapters/s3/bucket.ts";
import { WebIdentity } from "../adapters/s3/web-identity.ts";
import { waitMsOf } from "./bucket-options.ts";
import { withChainOf } from "./source.ts";

const signal = new AbortController().signal;
afterEach(() => void vi.restoreAllMocks());

/** Each reset connection takes a second of the clock. Afterwards, the server refuses every request with 401. */
async function admitsAfter(seconds: number) {
  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const server = createServer((_, response) => response.writeHead(401).end());
  server.on("connection", (socket) => {
    if (nowMs >= seconds * 1_000) return;
    nowMs += 1_000;
    socket.resetAndDestroy();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return { url, seconds: () => nowMs / 1_000 };
}

function byDefault() {
  const waitMs = waitMsOf({ bucket: "", endpoint: "" });
  const firstConnection = new FirstConnection({ waitMs, pauseMs: 0 });
  return { firstConnection, backoffMs: 0, signal };
}

const CLIENTS = {
  node: (from: URL) => withChainOf({ ...byDefault(), from, token: "" }, async () => undefined),
  store: (endpoint: URL) =>
    new Bucket({
      ...byDefault(),
      endpoint,
      name: "backups",
      region: "us-east-1",
      isVirtualHosted: false,
      credentials: () => ({ accessKeyId: "id", secretAccessKey: "unused" }),
    }).get("key", 1),
  STS: (endpoint: URL) =>
    new WebIdentity({
      ...byDefault(),
      endpoint,
      roleArn: "arn:role",
      token: () => "unused",
    }).credentials(signal),
};

describe.each(Object.entries(CLIENTS))("a request to the %s", (_, send) => {
  it("gets through if the network admits it within 30 s", async () => {
    const { url } = await admitsAfter(29);
    await expect(send(url)).rejects.toThrow(/HTTP 401|does not accept the token/);
  });

  it("fails soon after that time", async () => {
    const { url, seconds } = await admitsAfter(Number.POSITIVE_INFINITY);
    await expect(send(url)).rejects.toThrow(/ECONNRESET|EPIPE|socket hang up/);
    expect(seconds()).toBeLessThan(35);
  });
});

it.each([
  ["to an unknown host", "ENOTFOUND", false],
  ["after the first response", "ECONNREFUSED", true],
])("does not repeat a request %s", async (_, code, hasResponded) => {
  const { firstConnection } = byDefault();
  if (hasResponded) await firstConnection.send(async () => undefined, signal);
  const request = vi.fn(() => Promise.reject(Object.assign(new Error("failed"), { code })));
  await expect(firstConnection.send(request, signal)).rejects.toMatchObject({ code });
  expect(request).toHaveBeenCalledOnce();
});
