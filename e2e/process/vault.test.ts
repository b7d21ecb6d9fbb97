// The signer's back end against a real Vault, under the least policy. Renewals run on a virtual clock.

import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { TransitBackend } from "@timecoin/node/signer/vault/transit-backend";
import { type VaultFlags, vaultSettingsOf } from "@timecoin/node/signer/vault/vault-flags";
import { VirtualClock } from "@timecoin/node/test/memory/virtual-clock";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { orThrow } from "@timecoin/protocol/types/errors";
import { afterAll, assert, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { disposableFolder } from "../../tools/cluster/cache.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { withNetwork } from "../harness/processes/local-network.ts";
import { ensureVault, LocalVault, writeCertificate } from "../harness/processes/vault.ts";
import { signerPolicy } from "../harness/processes/vault-admin.ts";
import { foundInVault } from "../harness/processes/vault-signers.ts";

const WAIT_MS = 120_000;
const THIRD_OF_HOUR_MS = 1_201_000;
const MESSAGE = new Uint8Array([1, 2, 3]);
const OK = { ok: true };

const held = new AsyncDisposableStack();
const folder = held.use(disposableFolder("vault-test"));
const at = (name: string): string => join(folder.path, name);
const failure = (reason: RegExp) => ({ ok: false, reason: expect.stringMatching(reason) });
let vault: LocalVault;
let tlsPort: number;

beforeAll(async () => {
  const program = await ensureVault(new Progress());
  const certificate = await writeCertificate(folder.path, "IP:127.0.0.1");
  tlsPort = await freePort();
  const tls = { address: `127.0.0.1:${tlsPort}`, ...certificate };
  vault = held.use(await LocalVault.start(program, [tls]));
});
afterAll(() => held.disposeAsync());

/** A back end for the key `name`, with a new token in a file of that name. */
async function open(name: string, flags: VaultFlags = {}, tokenSettings?: object) {
  const token = await vault.tokenFor(name, tokenSettings);
  writeFileSync(at(name), token, { mode: 0o600 });
  const lines: string[] = [];
  const note = (fields: object, text: string) =>
    void lines.push(`${text} ${JSON.stringify(fields)}`);
  const log = { debug: note, info: note, warn: note, error: note };
  const settings = vaultSettingsOf(
    { vaultAddress: vault.url, vaultKey: name, vaultTokenFile: at(name), ...flags },
    log,
  );
  assert(settings);
  const clock = new VirtualClock();
  const backend = new TransitBackend({ ...settings, clock, log, timeoutMs: WAIT_MS });
  onTestFinished(() => {
    backend.close();
    expect(lines.join()).not.toMatch(/hv[sb]\.|eyJ/);
  });
  const logged = (text: string): number => lines.filter((line) => line.includes(text)).length;
  /** Lets renewals become due until `read` returns what is expected. */
  const whileRenewing = <T>(read: () => T) =>
    expect.poll(
      () => {
        clock.advance(THIRD_OF_HOUR_MS);
        return read();
      },
      { interval: 250 },
    );
  return { backend, token, clock, logged, whileRenewing };
}

describe("a transit key", () => {
  it("is created once, and signs with the requested version after a rotation in Vault", async () => {
    const { backend, logged } = await open("versions");
    expect(orThrow(await backend.keys())).toEqual([]);
    const created = await Promise.all(
      [2, 1, 2].map(async (one) => orThrow(await backend.create(one))),
    );
    expect(created[2]).toEqual(created[0]);
    expect(orThrow(await backend.keys())).toEqual(created.slice(1));
    await vault.request("transit/keys/versions/rotate", {});
    for (const key of created)
      expect(
        verifyPure(orThrow(await backend.sign(key, MESSAGE)), MESSAGE, fromHex(key.publicKey)),
      ).toBe(true);
    expect(logged("exportable")).toBe(0);
  });

  it("is the same for signers that create it at once", async () => {
    const all = [await open("race"), await open("race"), await open("race")];
    for (const version of [1, 2]) {
      const keys = await Promise.all(all.map(({ backend }) => backend.create(version)));
      expect(new Set(keys.map((key) => orThrow(key).publicKey)).size).toBe(1);
    }
  });

  it.each([
    ["aes", {}, /of type aes256-gcm96, not plain/],
    ["ecdsa", { type: "ecdsa-p256" }, /of type ecdsa-p256, not plain/],
    ["derived", { type: "ed25519", derived: true }, /a derived key, not plain/],
  ])("is refused if it is %s", async (name, settings, reason) => {
    await vault.request(`transit/keys/${name}`, settings);
    const { backend } = await open(name);
    for (const result of [await backend.keys(), await backend.create(2)])
      expect(result).toMatchObject(failure(reason));
  });

  it.each([
    ["exact.1", "exact.1"],
    ["prefix.1", "prefix.*"],
  ])(
    "cannot be exported or disabled by the token of %s under a policy for %s",
    async (name, pattern) => {
      const { backend, token } = await open(name);
      await vault.request(`sys/policies/acl/${name}`, { policy: signerPolicy(pattern) });
      expect(await backend.sign(orThrow(await backend.create(2)), MESSAGE)).toMatchObject(OK);
      for (const [method, path, body] of [
        ["POST", `keys/${name}`, { type: "ed25519", exportable: true }],
        ["POST", `keys/${name}/config`, { exportable: true }],
        ["POST", `keys/${name}/config`, { min_encryption_version: 2 }],
        ["POST", `keys/${name}/trim`, { min_available_version: 2 }],
        ["DELETE", `keys/${name}`],
        ["GET", `export/signing-key/${name}`],
      ] as const) {
        const request = {
          method,
          headers: { "x-vault-token": token },
          body: body ? JSON.stringify(body) : null,
        };
        expect((await fetch(`${vault.url}/v1/transit/${path}`, request)).status, path).toBe(403);
      }
    },
  );

  it("is reported once if it is exportable", async () => {
    const { backend, logged } = await open("open");
    const settings = { type: "ed25519", exportable: true };
    await vault.request("transit/keys/open", settings);
    expect(await backend.create(2)).toMatchObject(OK);
    expect(logged("exportable")).toBe(1);
  });

  it("does not sign with a version that is disabled, deleted or replaced", async () => {
    const { backend } = await open("old");
    const [first, second] = [orThrow(await backend.create(1)), orThrow(await backend.create(2))];
    await vault.request("transit/keys/old/config", {
      min_encryption_version: 2,
      deletion_allowed: true,
    });
    expect(orThrow(await backend.keys())).toEqual([second]);
    expect(await backend.create(1)).toMatchObject(failure(/minimum versions/));
    expect(await backend.sign(first, MESSAGE)).toMatchObject(failure(/minimum/));
    await vault.request("transit/keys/old/config", {
      min_encryption_version: 0,
      min_decryption_version: 2,
    });
    expect(orThrow(await backend.keys())).toEqual([second]);
    await vault.request("transit/keys/old/config", { min_decryption_version: 1 });
    expect(await backend.sign(first, MESSAGE)).toMatchObject(OK);
    await vault.request("transit/keys/old", undefined, "DELETE");
    expect(await backend.sign(first, MESSAGE)).toMatchObject(failure(/not found/));
    await backend.create(1);
    expect(await backend.sign(first, MESSAGE)).toMatchObject(failure(/replaced in Vault/));
  });
});

it("works over TLS, and names the cause of each wrong setting", async () => {
  const tls = { vaultAddress: `https://127.0.0.1:${tlsPort}`, vaultCaFile: at("tls.crt") };
  expect(await (await open("tls", tls)).backend.create(1)).toMatchObject(OK);
  const cases: readonly [VaultFlags, RegExp, object?][] = [
    [{ vaultAddress: tls.vaultAddress }, /not trusted.*--vault-ca-file/],
    [{ ...tls, vaultAddress: `https://localhost:${tlsPort}` }, /for another name/],
    [{ vaultAddress: `http://127.0.0.1:${tlsPort}` }, /its scheme/],
    [{ vaultAddress: vault.url.replace("http", "https") }, /serves https/],
    [{ vaultKey: "other" }, /keys\/other \(HTTP 403: permission denied\).*policy/],
    [{ vaultMount: "other" }, /403.*--vault-mount/],
    [{ vaultMount: "other" }, /404: no handler.*--vault-mount/, { policies: ["root"] }],
  ];
  for (const [flags, reason, token] of cases)
    expect(await (await open("tls", flags, token)).backend.keys()).toMatchObject(failure(reason));
});

it("follows its CA file to a new intermediate authority, and outlasts a half-written file", async () => {
  const old = readFileSync(at("tls.crt"), "utf8");
  writeFileSync(at("ca.pem"), old);
  const tls = { vaultAddress: `https://127.0.0.1:${tlsPort}`, vaultCaFile: at("ca.pem") };
  const { backend, clock, logged } = await open("authority", tls);
  const keysWith = (authorities: string) => {
    writeFileSync(at("ca.pem"), authorities);
    clock.advance(1_000);
    return backend.keys();
  };
  await writeCertificate(at("root"), "DNS:root");
  await writeCertificate(at("issuing"), "DNS:issuing", at("root"));
  const issuing = readFileSync(at("issuing/tls.crt"), "utf8");
  expect(await keysWith(issuing + old.slice(0, 100))).toMatchObject(OK);
  expect(logged("ends inside a PEM block")).toBe(1);
  expect(await keysWith(issuing)).toMatchObject(failure(/not trusted/));
  await writeCertificate(folder.path, "IP:127.0.0.1", at("issuing"));
  vault.signal("SIGHUP");
  await expect.poll(() => backend.keys()).toMatchObject(OK);
});

describe("a token in a file", () => {
  async function renewedAt(token: string): Promise<number> {
    const { data } = await vault.request<{ data: { last_renewal_time?: number } }>(
      "auth/token/lookup",
      { token },
    );
    return data.last_renewal_time ?? 0;
  }

  it("is renewed repeatedly, and replaced when the file changes", async () => {
    const { token, logged, whileRenewing } = await open("renewed");
    await whileRenewing(() => renewedAt(token)).toBeGreaterThan(0);
    const first = await renewedAt(token);
    await whileRenewing(() => renewedAt(token)).toBeGreaterThan(first);
    const next = await vault.tokenFor("renewed");
    writeFileSync(at("renewed"), next);
    await whileRenewing(() => renewedAt(next)).toBeGreaterThan(0);
    expect(logged("may expire")).toBe(0);
  });

  it("outlasts an empty file, and is read again when it is refused", async () => {
    const { backend, token, clock } = await open("revoked");
    const key = orThrow(await backend.create(1));
    writeFileSync(at("revoked"), "");
    clock.advance(1_000);
    expect(await backend.sign(key, MESSAGE)).toMatchObject(OK);
    await expect.poll(() => renewedAt(token)).toBeGreaterThan(0);
    await vault.request("auth/token/revoke", { token });
    expect(await backend.sign(key, MESSAGE)).toMatchObject(failure(/must hold one token/));
    writeFileSync(at("revoked"), await vault.tokenFor("revoked"));
    expect(await backend.sign(key, MESSAGE)).toMatchObject(OK);
  });

  it.each([
    [{ explicit_max_ttl: "1h" }, "maximum TTL"],
    [{ renewable: false }, "HTTP 400"],
    [{ type: "batch" }, "HTTP 400"],
  ])("works with a warning if it has %o", async (settings, warning) => {
    const { backend, logged, whileRenewing } = await open("ending", {}, { ttl: "1h", ...settings });
    await whileRenewing(() => logged(warning)).toBeGreaterThan(0);
    expect(await backend.create(1)).toMatchObject(OK);
  });
});

describe("a Kubernetes login", () => {
  const account = { name: "signer", uid: randomUUID() };
  const username = `system:serviceaccount:demo:${account.name}`;

  /** As the kubelet does. Vault leaves the signature to the TokenReview, which accepts only the newest token. */
  function projectToken(): void {
    const claims = {
      sub: username,
      aud: ["vault"],
      jti: randomUUID(),
      exp: Math.ceil(Date.now() / 1_000) + 3_600,
      iat: Math.floor(Date.now() / 1_000),
      "kubernetes.io": { namespace: "demo", serviceaccount: account },
    };
    const parts = [{ alg: "RS256" }, claims, "signature"].map((part) =>
      Buffer.from(JSON.stringify(part)).toString("base64url"),
    );
    writeFileSync(at("jwt"), parts.join("."));
  }

  beforeAll(async () => {
    const reviews = createServer((request, response) => {
      void json(request).then((review) => {
        const authenticated =
          (review as { spec: { token: string } }).spec.token === readFileSync(at("jwt"), "utf8");
        const status = {
          authenticated,
          user: { username, uid: account.uid },
          audiences: ["vault"],
        };
        response.end(JSON.stringify({ status }));
      });
    });
    await once(held.use(reviews).listen(0, "127.0.0.1"), "listening");
    projectToken();
    await vault.request("sys/auth/kubernetes", { type: "kubernetes" });
    await vault.request("auth/kubernetes/config", {
      kubernetes_host: `http://127.0.0.1:${(reviews.address() as AddressInfo).port}`,
      kubernetes_ca_cert: readFileSync(at("tls.crt"), "utf8"),
      disable_local_ca_jwt: true,
    });
  });

  const writeRole = (name: string, settings: object = {}) =>
    vault.request(`auth/kubernetes/role/${name}`, {
      bound_service_account_names: account.name,
      bound_service_account_namespaces: "demo",
      audience: "vault",
      token_policies: name,
      token_no_default_policy: true,
      token_ttl: "1h",
      ...settings,
    });

  async function withRole(name: string, settings?: object) {
    await writeRole(name, settings);
    return await open(name, {
      vaultTokenFile: undefined,
      vaultRole: name,
      vaultJwtFile: at("jwt"),
    });
  }

  it("serves concurrent calls, and is repeated with the newest JWT after a revocation", async () => {
    const { backend, clock, logged } = await withRole("login");
    expect(await Promise.all([backend.keys(), backend.create(1)])).toMatchObject([OK, OK]);
    expect(logged("logged in")).toBe(1);
    projectToken();
    await vault.request("sys/leases/revoke-prefix/auth/kubernetes/login", { sync: true });
    clock.advance(10_000);
    expect(await backend.keys()).toMatchObject(OK);
    expect(logged("logged in")).toBe(2);
  });

  it.each([
    ["capped", { token_max_ttl: "1h" }],
    ["batch", { token_type: "batch" }],
  ])("is repeated before a %s token ends", async (name, settings) => {
    const { backend, logged, whileRenewing } = await withRole(name, settings);
    expect(await backend.keys()).toMatchObject(OK);
    await whileRenewing(() => logged("logged in")).toBeGreaterThan(1);
    expect(logged("may expire")).toBe(0);
  });

  it("is not repeated for each call under a wrong role, and recovers when that is fixed", async () => {
    const { backend, clock, logged } = await withRole("wrong", {
      bound_service_account_names: "other",
    });
    expect(await backend.keys()).toMatchObject(failure(/not authorized.*the role wrong/));
    await writeRole("wrong", { token_policies: "other" });
    for (let call = 0; call < 5; call++) {
      clock.advance(1_000);
      expect(await backend.keys()).toMatchObject(failure(/permission denied.*policy/));
    }
    expect(logged("logged in")).toBe(1);
    await writeRole("wrong");
    clock.advance(10_000);
    expect(await backend.keys()).toMatchObject(OK);
  });
});

it("a validator behind `timed signer` signs again after Vault was sealed or killed", () =>
  withNetwork({ validators: 1, emptyBlockIntervalMs: 200 }, async (network) => {
    await using _signers = await foundInVault(network, vault);
    await network.startAndReach(2, WAIT_MS);
    const node = network.node(0);
    const problem = async () => (await node.answer()).self.signer?.problem?.reason;
    await vault.seal();
    await expect.poll(problem).toContain("Vault is sealed");
    await vault.unseal();
    await node.waitForSignature((await node.height()) + 1, WAIT_MS);
    await vault.kill();
    await expect.poll(problem).toContain("ECONNREFUSED");
    await vault.restart();
    await node.waitForSignature((await node.height()) + 1, WAIT_MS);
  }));
