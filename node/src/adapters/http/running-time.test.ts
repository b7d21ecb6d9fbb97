// The timeouts of a listener while its process stalls. Each stall is longer than the timeout that it tests.

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import type { RequestListener } from "node:http";
import { connect, type Socket } from "node:net";
import { setImmediate as checkPhase } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { pinnedTlsSettings } from "@timecoin/runtime/pinned-tls";
import { expect, it, onTestFinished } from "vitest";
import { type HttpOptions, listenHttp } from "./http-server.ts";

const HEADERS_TIMEOUT_MS = 250;
const REQUEST = "GET / HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n";
const LAST_REQUEST = REQUEST.replace("\r\n", "\r\nconnection: close\r\n");
const tls = pinnedTlsSettings(new Uint8Array(32).fill(1));

/** Blocks the process. If it is called in the check phase, timers run before any socket is read. */
const stall = (durationMs: number): void =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);

const respond: RequestListener = (_request, response) => response.end();

/** A connection that a new listener has just accepted. */
async function accepted(more: Partial<HttpOptions>, handler = respond): Promise<Socket> {
  const options = { what: "ops", host: "127.0.0.1", port: 0, headersTimeoutMs: HEADERS_TIMEOUT_MS };
  const listener = await listenHttp(handler, { ...options, ...more });
  onTestFinished(() => listener.close(0));
  const { promise, resolve } = Promise.withResolvers<unknown>();
  subscribe("net.server.socket", resolve);
  const socket = connect(listener.port, "127.0.0.1");
  await Promise.all([promise, once(socket, "connect")]);
  unsubscribe("net.server.socket", resolve);
  await checkPhase();
  return socket;
}

const statusesFrom = async (socket: Socket): Promise<readonly string[]> =>
  (await socket.toArray()).join("").match(/(?<=HTTP\/1.1 )\d+/g) ?? [];

it("responds to a request that arrived during a stall", async () => {
  const socket = await accepted({});
  socket.write(LAST_REQUEST);
  stall(2 * HEADERS_TIMEOUT_MS);
  expect(await statusesFrom(socket)).toEqual(["200"]);
});

it("does so on a connection that was idle", async () => {
  const socket: Socket = await accepted({ idleTimeoutMs: 1 }, (request, response) => {
    if (request.headers.connection !== "close")
      response.once("close", () =>
        setImmediate(() => {
          socket.write(LAST_REQUEST);
          // Node adds a second to the idle timeout.
          stall(1_100);
        }),
      );
    response.end();
  });
  socket.write(REQUEST);
  expect(await statusesFrom(socket)).toEqual(["200", "200"]);
});

it("completes a TLS handshake that a stall has interrupted", async () => {
  const socket = await accepted({ tls, headersTimeoutMs: 1_000 });
  const secure = connectTls({ socket, rejectUnauthorized: false });
  secure.write(LAST_REQUEST);
  stall(1_100);
  expect(await statusesFrom(secure)).toEqual(["200"]);
});

it("still closes a connection that stays silent", async () => {
  expect(await statusesFrom(await accepted({}))).toEqual(["408"]);
  expect(await statusesFrom(await accepted({ tls }))).toEqual([]);
  const idle = await accepted({ idleTimeoutMs: 1 });
  idle.write(REQUEST);
  expect(await statusesFrom(idle)).toEqual(["200"]);
});
