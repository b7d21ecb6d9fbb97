// What the administrator of a test's Vault does, with requests of its own, so a test does not depend on the client that
// it tests.

import { waitFor } from "../wait-for.ts";

const WAIT_MS = 120_000;

/** The least that a signer needs. `key` may be a template, and may end with `*`, which also covers its rotation. */
export const signerPolicy = (key: string): string => `path "transit/keys/${key}" {
  capabilities       = ["read", "update"]
  allowed_parameters = { type = ["ed25519"] }
}
${key.endsWith("*") ? "" : `path "transit/keys/${key}/rotate" { capabilities = ["update"] }`}
path "transit/sign/${key}" { capabilities = ["update"] }
path "auth/token/renew-self" { capabilities = ["update"] }
`;

export class VaultAdmin {
  readonly url: string;
  #secrets = { keys: [""], root_token: "" };

  constructor(url: string) {
    this.url = url;
  }

  /** Initializes and unseals a new server, and mounts the transit engine. */
  async initialize(): Promise<void> {
    await this.#waitFor("sys/seal-status");
    this.#secrets = await this.request("sys/init", { secret_shares: 1, secret_threshold: 1 });
    await this.unseal();
    await this.request("sys/mounts/transit", { type: "transit" });
  }

  async seal(): Promise<void> {
    await this.request("sys/seal", {});
  }

  async unseal(): Promise<void> {
    await this.#waitFor("sys/seal-status");
    await this.request("sys/unseal", { key: this.#secrets.keys[0] });
    await this.#waitFor("sys/health");
  }

  /** A token whose only policy is that of one key's signer. The policy is named like the key. */
  async tokenFor(key: string, settings: object = { period: "1h" }): Promise<string> {
    await this.request(`sys/policies/acl/${key}`, { policy: signerPolicy(key) });
    const wanted = { policies: [key], no_default_policy: true, ...settings };
    const { auth } = await this.request<{ auth: { client_token: string } }>(
      "auth/token/create-orphan",
      wanted,
    );
    return auth.client_token;
  }

  /** With the root token. */
  async request<T>(path: string, body?: object, method = body ? "POST" : "GET"): Promise<T> {
    const response = await fetch(`${this.url}/v1/${path}`, {
      method,
      headers: { "x-vault-token": this.#secrets.root_token },
      signal: AbortSignal.timeout(WAIT_MS),
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return JSON.parse(text || "{}") as T;
  }

  async #waitFor(path: string): Promise<void> {
    await waitFor(`Vault serves ${path}`, WAIT_MS, async () => ({
      done: await this.request(path),
    }));
  }
}
