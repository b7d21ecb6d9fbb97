import { once } from "node:events";
import type { IncomingMessage, Server } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { afterEach, beforeEach, expect, it } from "vitest";
import { LevelControl } from "./level-control.ts";
import { closeLevelPort, openLevelPort } from "./level-port.ts";
import { request } from "./node-http.ts";

let levels: LevelControl;
let server: Server | undefined;
let warnings: string[];

const log = {
  setLevel: () => undefined,
  warn: (_fields: object, message: string) => void warnings.push(message),
};
const address = () => server?.address() as AddressInfo;

beforeEach(async () => {
  warnings = [];
  levels = new LevelControl({ configured: "info", log });
  server = await openLevelPort({ levels, log, port: 0 });
});
afterEach(() => closeLevelPort(server));

async function ask(line: string, body?: string, host = "127.0.0.1") {
  const [method, path] = line.split(" ");
  const options = { host: "127.0.0.1", port: address().port, method, path, headers: { host } };
  const [response] = (await once(request(options).end(body), "response")) as [IncomingMessage];
  return { status: response.statusCode, body: await json(response) };
}

it("listens on loopback only", () => {
  expect(address().address).toBe("127.0.0.1");
});

it("shows and sets the level", async () => {
  expect(await ask("PUT /log-level", '{"level":"debug","durationMs":600000}')).toEqual({
    status: 200,
    body: { level: "debug", configured: "info", remainingMs: expect.any(Number) },
  });
  expect((await ask("GET /log-level")).body).toMatchObject({ level: "debug" });
  expect(warnings).toEqual(["log level port: log level"]);
});

it.each([
  ["PUT /log-level", "{", 400],
  ["PUT /log-level", "null", 400],
  ["PUT /log-level", '{"level":"loud"}', 400],
  ["PUT /log-level", '{"level":"debug","for":5}', 400],
  ["PUT /log-level", '{"level":"debug","durationMs":0}', 400],
  ["PUT /log-level", '{"level":"debug","durationMs":"5"}', 400],
  ["PUT /log-level", '{"level":"debug","durationMs":4000000000}', 400],
  ["POST /log-level", '{"level":"debug"}', 400],
  ["PUT /drain", '{"level":"debug"}', 400],
])("refuses %s %s", async (line, body, status) => {
  expect(await ask(line, body)).toMatchObject({
    status,
    body: { error: { code: "ADMIN_REQUEST" } },
  });
  expect(levels.state().level).toBe("info");
});

it("refuses a long body, and a request for another host", async () => {
  const body = '{"level":"debug"}';
  expect((await ask("PUT /log-level", body.padEnd(2_000))).status).toBe(413);
  expect((await ask("PUT /log-level", body, "node.example:24005")).status).toBe(403);
  expect(levels.state().level).toBe("info");
});

it("only warns if the port is taken", async () => {
  expect(await openLevelPort({ levels, log, port: address().port })).toBeUndefined();
  expect(warnings).toEqual(["the log level port cannot be opened"]);
});
