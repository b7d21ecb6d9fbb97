// Serves the console on loopback (docs/guides/production/console.md). It keeps no data, and reads nothing while no page is open.

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { CodedError, ERRORS, reasonOf } from "@timecoin/protocol/types/errors";
import { createServer } from "@timecoin/runtime/node-http";
import * as z from "zod";
import { admittedPath, HEADERS } from "./guards.ts";
import { relaySubscriptions } from "./relay.ts";
import { type Reply, Routes } from "./routes.ts";
import type { ConsoleSource } from "./source.ts";

export interface RunningConsole {
  /** With the token. Whoever has it reads what the console's user may read. */
  readonly url: string;
  close(): void;
}

const HOST = "127.0.0.1";
const TOKEN_BYTES = 16;
const MAX_CONNECTIONS = 256;
const STATUS: Readonly<Record<string, number>> = { CONSOLE_FORBIDDEN: 403, CONSOLE_NOT_FOUND: 404 };

const Coded = z.object({ code: z.string(), message: z.string(), action: z.string() });

function send(response: ServerResponse, status: number, { type, text, policy }: Reply): void {
  response.writeHead(status, {
    ...HEADERS,
    ...(policy === undefined ? {} : { "content-security-policy": policy }),
    "content-type": `${type}; charset=utf-8`,
  });
  response.end(text);
}

/** As a node's error, so that the SDK reads it. A browser that navigates gets a sentence. */
function refuse(request: IncomingMessage, response: ServerResponse, cause: unknown): void {
  const unexpected = {
    code: "CONSOLE_SOURCE",
    message: reasonOf(cause),
    action: ERRORS.CONSOLE_SOURCE.action,
  };
  const { code, message, action } = Coded.safeParse(cause).data ?? unexpected;
  const error = { code: -32_603, message, data: { code, action } };
  const reply = request.headers.accept?.startsWith("text/html")
    ? { type: "text/plain", text: `${code}: ${message}\n${action}\n` }
    : { type: "application/json", text: JSON.stringify({ jsonrpc: "2.0", id: 1, error }) };
  send(response, STATUS[code] ?? 502, reply);
}

/**
 * @param port 0 for any free one.
 * @throws CodedError PORT_IN_USE
 */
export async function startConsole(source: ConsoleSource, port: number): Promise<RunningConsole> {
  const token = randomBytes(TOKEN_BYTES).toString("hex");
  const routes = new Routes(source, token);
  const upgraded = new Set<Duplex>();
  const respond = async (request: IncomingMessage) =>
    await routes.respond(request, admittedPath(request, token));
  const relay = async (request: IncomingMessage, socket: Duplex) =>
    await relaySubscriptions(routes.rpcOf(admittedPath(request, token)), request, socket);

  const server = createServer((request, response) => {
    respond(request).then(
      (reply) => send(response, 200, reply),
      (cause: unknown) => refuse(request, response, cause),
    );
  });
  server.maxConnections = MAX_CONNECTIONS;
  server.on("upgrade", (request, socket) => {
    upgraded.add(
      socket.on("error", () => socket.destroy()).once("close", () => upgraded.delete(socket)),
    );
    relay(request, socket).catch((cause: unknown) => {
      const status = STATUS[Coded.safeParse(cause).data?.code ?? ""] ?? 502;
      socket.end(`HTTP/1.1 ${status} Refused\r\nconnection: close\r\n\r\n`, () => socket.destroy());
    });
  });
  await once(server.listen(port, HOST), "listening").catch((cause: unknown) => {
    throw new CodedError(
      "PORT_IN_USE",
      `the console cannot listen on ${HOST}:${port}: ${reasonOf(cause)}`,
      { cause, action: "Choose another port with --port, or on a devnet with --console-port." },
    );
  });
  return {
    url: `http://${HOST}:${(server.address() as AddressInfo).port}/${token}/`,
    close() {
      server.close().closeAllConnections();
      for (const socket of upgraded) socket.destroy();
      routes.close();
    },
  };
}
