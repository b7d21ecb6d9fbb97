import { readFileSync } from "node:fs";
import { orThrow } from "@timecoin/protocol/types/errors";
import { afterEach, beforeEach, expect, it } from "vitest";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../test/recorded-metrics.ts";
import { type HttpListener, listenHttp } from "../adapters/http/http-server.ts";
import { createAdminApp } from "../ops/admin-app.ts";
import type { AdminControls } from "../ops/admin-controls.ts";
import { BearerToken } from "../ops/bearer-token.ts";
import type { Log } from "../ports.ts";
import { Faults } from "./open-faults.ts";

const TOKEN = "t".repeat(32);
const silent = (): void => {};
const log: Log = { debug: silent, info: silent, warn: silent, error: silent };
const token = orThrow(BearerToken.read(TOKEN));

let listener: HttpListener;

async function open(faults: Faults | undefined): Promise<void> {
  const app = createAdminApp({
    controls: {} as AdminControls,
    token: () => token,
    log,
    addMore: faults && ((routes) => faults.addRoutes(routes)),
  });
  listener = await listenHttp(app, { what: "admin", host: "127.0.0.1", port: 0 });
}

beforeEach(() =>
  open(
    new Faults({
      clock: new VirtualClock(0),
      log,
      metrics: new RecordedMetrics(),
      genesisHash: new Uint8Array(32),
      key: undefined,
    }),
  ),
);
afterEach(() => listener.close(0));

async function ask(method: string, path: string, body?: object, shown = TOKEN) {
  const response = await fetch(listener.url + path, {
    method,
    headers: { authorization: `Bearer ${shown}` },
    body: body === undefined ? null : JSON.stringify(body),
  });
  return { status: response.status, body: await response.json() };
}

const LISTED = {
  id: "cut",
  fault: { partition: { direction: "Both" } },
  startedAtMs: 0,
  endsAtMs: 5,
  hits: 0,
  counts: {},
};

it("begins, lists and ends faults", async () => {
  expect(await ask("PUT", "/faults/cut", { ttlMs: 5, partition: {} })).toEqual({
    status: 200,
    body: LISTED,
  });
  expect(await ask("GET", "/faults")).toMatchObject({ body: { faults: [LISTED] } });
  expect(await ask("DELETE", "/faults/cut")).toMatchObject({ body: { ended: 1 } });
  expect(await ask("DELETE", "/faults/cut")).toEqual({ status: 200, body: { ended: 0 } });
  expect(await ask("DELETE", "/faults")).toMatchObject({ body: { ended: 0 } });
  expect(await ask("GET", "/links")).toMatchObject({ body: { links: [] } });
});

it("asks for the token as everything else does", async () => {
  expect(await ask("PUT", "/faults/cut", { ttlMs: 5, partition: {} }, "wrong")).toMatchObject({
    status: 401,
  });
  expect(await ask("GET", "/faults")).toMatchObject({ body: { faults: [] } });
});

it("reports what is wrong with a request", async () => {
  const error = { code: "ADMIN_REQUEST" };
  expect(await ask("PUT", "/faults/cut", { ttlMs: 5 })).toMatchObject({
    status: 400,
    body: { error },
  });
  const byzantine = { behaviour: "Nil" };
  expect(await ask("PUT", "/faults/liar", { ttlMs: 5, byzantine })).toMatchObject({
    status: 409,
    body: { error: { code: "FAULT_REFUSED" } },
  });
  expect(await ask("PUT", "/faults/a%20b", { ttlMs: 5, partition: {} })).toMatchObject({
    status: 400,
    body: { error: { ...error, message: expect.stringContaining('"a b"') as string } },
  });
});

it("refuses the faults that would hit the other nodes of a shared process", async () => {
  await listener.close(0);
  const ports = { clock: new VirtualClock(0), log, metrics: new RecordedMetrics() };
  await open(
    new Faults({ ...ports, genesisHash: new Uint8Array(32), key: undefined, sharesProcess: true }),
  );
  for (const fault of [
    { process: { action: "Pause" } },
    { disk: { action: "Slow", delayMs: 1 } },
    { stress: { cpuPercent: 1 } },
  ])
    expect(await ask("PUT", "/faults/one", { ttlMs: 5, ...fault })).toMatchObject({
      status: 409,
      body: { error: { message: expect.stringContaining("a process for each node") as string } },
    });
  expect((await ask("PUT", "/faults/cut", { ttlMs: 5, partition: {} })).status).toBe(200);
});

it("is not there on a node that can have no faults", async () => {
  await listener.close(0);
  await open(undefined);
  expect(await ask("GET", "/faults")).toMatchObject({ status: 400 });
  expect(await ask("PUT", "/faults/cut", { ttlMs: 5, partition: {} })).toMatchObject({
    status: 400,
  });
});

it("is described, request by request", () => {
  const page = readFileSync(`${import.meta.dirname}/../../../docs/reference/admin.md`, "utf8");
  const source = readFileSync(`${import.meta.dirname}/fault-routes.ts`, "utf8");
  const routes = [...source.matchAll(/app\.(get|put|post|delete)\("([^"]+)"/g)];
  expect(routes).toHaveLength(7);
  for (const [, method = "", path = ""] of routes)
    expect(page).toContain(`| ${method.toUpperCase()} ${path} |`);
});
