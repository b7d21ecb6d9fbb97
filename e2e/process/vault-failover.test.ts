// The signer's back end against three real Vault servers with Raft storage. In each test, the server to which the
// signer is connected stops serving, but closes no connection.

import dns, { type LookupAddress } from "node:dns";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { TransitBackend } from "@timecoin/node/signer/vault/transit-backend";
import { vaultSettingsOf } from "@timecoin/node/signer/vault/vault-flags";
import { VirtualClock } from "@timecoin/node/test/memory/virtual-clock";
import { orThrow } from "@timecoin/protocol/types/errors";
import { afterAll, assert, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { disposableFolder } from "../../tools/cluster/cache.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { ensureVault, LocalVault } from "../harness/processes/vault.ts";
import { activeOf, formCluster, sealActive } from "../harness/processes/vault-admin.ts";

const WAIT_MS = 120_000;
const HOSTS = ["127.0.0.11", "127.0.0.12", "127.0.0.13"];
const OK = { ok: true };

const held = new AsyncDisposableStack();
const vaultTokenFile = join(held.use(disposableFolder("vault-failover")).path, "token");
let servers: LocalVault[];
let port: number;

beforeAll(async () => {
  const program = await ensureVault(new Progress());
  port = await freePort();
  const clusterPort = await freePort();
  servers = HOSTS.map((host) =>
    held.use(LocalVault.ofCluster(program, `${host}:${port}`, `${host}:${clusterPort}`)),
  );
  const [first, ...others] = servers;
  assert(first);
  await first.initialize();
  writeFileSync(vaultTokenFile, await first.tokenFor("val-0"), { mode: 0o600 });
  await formCluster(first, others);
});
afterAll(() => held.disposeAsync());

/** Like a Service that includes unready pods: new connections go to each server in turn, beginning with `first`. */
async function startBalancer(first: LocalVault) {
  const sockets: Socket[] = [];
  let turn = servers.indexOf(first);
  const forward = (from: Socket, to: Socket): void => {
    sockets.push(from);
    from.on("error", () => to.destroy()).pipe(to);
  };
  const listener = createServer((client) => {
    const upstream = connect(port, HOSTS[turn++ % HOSTS.length]);
    forward(client, upstream);
    forward(upstream, client);
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    listener.close();
    for (const socket of sockets) socket.destroy();
  });
  return { url: `http://127.0.0.1:${(listener.address() as AddressInfo).port}`, sockets };
}

/** Connects a back end, and returns a function that signs with it. */
async function connectSigner(vaultAddress: string) {
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const settings = vaultSettingsOf({ vaultAddress, vaultKey: "val-0", vaultTokenFile }, log);
  assert(settings);
  const backend = new TransitBackend({ ...settings, clock: new VirtualClock(), log });
  onTestFinished(() => backend.close());
  const key = await waitFor("the key exists", WAIT_MS, async () => ({
    done: orThrow(await backend.create(1)),
  }));
  return () => backend.sign(key, new Uint8Array([1]));
}

it("leaves all of its connections after one timeout if they are cut off", async () => {
  const { url, sockets } = await startBalancer(await activeOf(servers));
  const sign = await connectSigner(url);
  await expect.poll(() => Promise.all([sign(), sign()])).toMatchObject([OK, OK]);
  const cutOff = sockets.map((socket) => socket.unpipe().resume());
  expect(await sign()).toMatchObject({ reason: expect.stringContaining("in time") });
  const ofSigner = cutOff.filter((_socket, index) => index % 2 === 0);
  await expect.poll(() => ofSigner.every(({ destroyed }) => destroyed)).toBe(true);
  await expect.poll(sign).toMatchObject(OK);
});

it("leaves a sealed server, behind a balancer or a name with several addresses", async () => {
  // The resolver always gives the same order, and the first server founded the cluster.
  const active = await activeOf(servers);
  const records = HOSTS.map((address) => ({ address, family: 4 }));
  const { url } = await startBalancer(active);
  const resolve = (
    _name: string,
    _options: object,
    done: (error: null, all: LookupAddress[]) => void,
  ) => process.nextTick(done, null, records);
  using _resolver = vi.spyOn(dns, "lookup").mockImplementation(resolve as typeof dns.lookup);
  const signers = [await connectSigner(url), await connectSigner(`http://vault.invalid:${port}`)];
  const sealed = await sealActive(servers);
  for (const sign of signers) await expect.poll(sign).toMatchObject(OK);
  await sealed.unseal();
});

it("leaves an active server that is frozen", async () => {
  const active = await activeOf(servers);
  const sign = await connectSigner((await startBalancer(active)).url);
  active.signal("SIGSTOP");
  onTestFinished(() => active.signal("SIGCONT"));
  await expect.poll(sign).toMatchObject(OK);
});
