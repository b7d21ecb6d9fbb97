// The flags, and responses that only a proxy or another server gives. e2e/process/vault.test.ts has the real Vault.

import { once } from "node:events";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, assert, describe, expect, it, onTestFinished, vi } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { TransitBackend } from "./transit-backend.ts";
import { type VaultFlags, vaultSettingsOf } from "./vault-flags.ts";

const TOKEN = `hvs.${"x".repeat(24)}`;
const KEY = { publicKey: "00".repeat(32), backend: "vault", version: 1 };
const folder = mkdtempDisposableSync(join(tmpdir(), "vault flags "));
afterAll(() => folder.remove());

function fileOf(name: string, text: string): string {
  writeFileSync(join(folder.path, name), text, { mode: 0o600 });
  return join(folder.path, name);
}

const tokenFile = fileOf("token", `\uFEFF ${TOKEN}\r\n`);
const FLAGS = { vaultAddress: "https://vault.invalid", vaultKey: "a", vaultTokenFile: tokenFile };
const LOGIN = { vaultTokenFile: undefined, vaultRole: "signer", vaultJwtFile: tokenFile };
const newLog = () => ({ debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() });

describe("the flags", () => {
  it.each<[VaultFlags, string]>([
    [{ vaultAddress: undefined }, "needs both"],
    [{ vaultKey: undefined }, "needs both"],
    [{ vaultAddress: "vault.invalid:8200" }, "--vault-address must"],
    [{ vaultAddress: "https://a:b@vault.invalid" }, "--vault-address must"],
    [{ vaultKey: "a/config" }, "--vault-key takes"],
    [{ vaultMount: "a/../b" }, "--vault-mount takes"],
    [{ vaultNamespace: "a\nb" }, "--vault-namespace takes"],
    [{ vaultRole: "signer" }, "exactly one"],
    [{ vaultTokenFile: undefined }, "exactly one"],
    [{ vaultJwtFile: tokenFile }, "need --vault-role"],
    [{ vaultTokenFile: TOKEN }, "not the token itself"],
    [{ vaultTokenFile: folder.path }, "not a plain file"],
    [{ vaultTokenFile: fileOf("empty", "\n") }, "one token"],
    [{ vaultTokenFile: fileOf("key", '{"seed":"00"}') }, "one token"],
    [{ vaultCaFile: tokenFile }, "no certificate"],
    [{ vaultCaFile: tokenFile, vaultAddress: "http://localhost" }, "needs an https"],
  ])("refuse %o", (flags, reason) => {
    expect(() => vaultSettingsOf({ ...FLAGS, ...flags }, newLog())).toThrow(reason);
  });

  it("take mounts as Vault prints them", () => {
    const flags = { ...FLAGS, ...LOGIN, vaultMount: " a/b/", vaultAuthMount: "auth/c/" };
    expect(vaultSettingsOf(flags, newLog())).toMatchObject({ mount: "a/b", login: { mount: "c" } });
  });

  it.each([
    ["http://127.0.0.1:8200", 0],
    ["http://[::1]", 0],
    ["https://vault.invalid", 0],
    ["http://127.vault.invalid", 1],
  ])("warn of plain http only beyond loopback: %s", (vaultAddress, warnings) => {
    const log = newLog();
    vaultSettingsOf({ ...FLAGS, vaultAddress }, log);
    expect(log.warn).toHaveBeenCalledTimes(warnings);
  });
});

async function backendAt(respond: RequestListener, flags: VaultFlags = {}, timeoutMs = 60_000) {
  const server = createServer(respond).listen(0, "127.0.0.1");
  await once(server, "listening");
  const vaultAddress = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const log = newLog();
  const settings = vaultSettingsOf({ ...FLAGS, ...flags, vaultAddress }, log);
  assert(settings);
  const backend = new TransitBackend({ ...settings, clock: new VirtualClock(), log, timeoutMs });
  onTestFinished(() => {
    backend.close();
    server.close().closeAllConnections();
  });
  return backend;
}

const failure = (text: string) => ({ ok: false, reason: expect.stringContaining(text) });

describe.each([
  ["a token file", {}],
  ["a login", LOGIN],
])("with %s, a call", (_, flags) => {
  it.each([
    [307, "never follows", ""],
    [404, "not from Vault's API", "<html>"],
    [200, "unknown form", "<html>"],
    [200, "more than", " ".repeat(5_000_000)],
    [500, "bad [redacted] here", JSON.stringify({ errors: [`bad ${TOKEN}\n\u001bhere`] })],
  ])("fails after one request if it gets %d: %s", async (status, reason, body) => {
    const respond = vi.fn<RequestListener>((_request, response) => {
      response.writeHead(status, { location: "/elsewhere" }).end(body);
    });
    expect(await (await backendAt(respond, flags)).keys()).toMatchObject(failure(reason));
    expect(respond).toHaveBeenCalledOnce();
  });

  it("ends although the response does not", async () => {
    const backend = await backendAt((_request, response) => void response.write("{"), flags, 50);
    const calls = [backend.create(1), backend.create(2), backend.sign(KEY, new Uint8Array(1))];
    for (const call of calls) expect(await call).toMatchObject(failure("in time"));
  });
});

it("refuses a signature of another version", async () => {
  const data = { signature: `vault:v2:${Buffer.alloc(64).toString("base64")}` };
  const backend = await backendAt((_, response) => void response.end(JSON.stringify({ data })));
  expect(await backend.sign(KEY, new Uint8Array(1))).toMatchObject(failure("signed with v2"));
});

it("keeps its connection, and repeats a request that finds it closed", async () => {
  const seen: Parameters<RequestListener>[0][] = [];
  const respond: RequestListener = (request, response) => {
    if (seen.push(request) === 3) request.socket.destroy();
    else response.writeHead(404).end('{"errors":[]}');
  };
  const backend = await backendAt(respond, { vaultNamespace: "team/a/" });
  for (let call = 0; call < 3; call++)
    expect(await backend.keys()).toEqual({ ok: true, value: [] });
  expect(new Set(seen.map(({ socket }) => socket)).size).toBe(2);
  expect(seen[3]?.headers).toMatchObject({ "x-vault-token": TOKEN, "x-vault-namespace": "team/a" });
});

it.each([
  [307, 1],
  [500, 1],
  [503, 3],
])(
  "never uses a connection again after status %d, and makes %d attempts",
  async (status, attempts) => {
    const sockets = new Set<unknown>();
    const backend = await backendAt((request, response) => {
      sockets.add(request.socket);
      response.writeHead(status).end('{"errors":[]}');
    });
    for (let call = 0; call < 2; call++) expect(await backend.keys()).toMatchObject({ ok: false });
    expect(sockets.size).toBe(2 * attempts);
  },
);
