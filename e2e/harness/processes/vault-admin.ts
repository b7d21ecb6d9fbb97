// What the administrator of a test's Vault does, with requests of its own, so a test does not depend on the client that
// it tests.

import { waitFor } from "../../../tools/programs/wait-for.ts";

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
  secrets = { keys: [""], root_token: "" };

  constructor(url: string) {
    this.url = url;
  }

  /** Initializes and unseals a new server, and mounts the transit engine. */
  async initialize(): Promise<void> {
    await this.#waitFor("sys/seal-status");
    this.secrets = await this.request("sys/init", { secret_shares: 1, secret_threshold: 1 });
    await this.unseal();
    await this.#waitFor("sys/health");
    await this.request("sys/mounts/transit", { type: "transit" });
  }

  /** Joins the Raft cluster of `leader`, which this server reaches at `address`. */
  async join(leader: VaultAdmin, address = leader.url): Promise<void> {
    this.secrets = leader.secrets;
    await this.#waitFor("sys/seal-status");
    await this.request("sys/storage/raft/join", { leader_api_addr: address });
    await this.unseal();
  }

  async seal(): Promise<void> {
    await this.request("sys/seal", {});
  }

  async unseal(): Promise<void> {
    await this.#waitFor("sys/seal-status");
    await this.request("sys/unseal", { key: this.secrets.keys[0] });
    await this.#waitFor("sys/health?standbyok=true");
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
      headers: { "x-vault-token": this.secrets.root_token },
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

/** Waits until one of `servers` is the active server of its cluster. */
export const activeOf = <T extends VaultAdmin>(servers: readonly T[]): Promise<T> =>
  waitFor("a Vault server is active", WAIT_MS, async () => ({
    done: await Promise.any(servers.map((each) => each.request("sys/health").then(() => each))),
  }));

/** Returns the server that it has sealed. A standby refuses to be sealed, so an election causes another attempt. */
export const sealActive = (servers: readonly VaultAdmin[]): Promise<VaultAdmin> =>
  waitFor("the active Vault server is sealed", WAIT_MS, async () => {
    const active = await activeOf(servers);
    await active.seal();
    return { done: active };
  });

/** Joins `others` to an initialized server, and waits until the cluster can lose a server. */
export async function formCluster(
  first: VaultAdmin,
  others: readonly VaultAdmin[],
  address = first.url,
): Promise<void> {
  await first.request("sys/storage/raft/autopilot/configuration", {
    server_stabilization_time: "1s",
  });
  await Promise.all(others.map((each) => each.join(first, address)));
  await waitFor("every Vault server is a voter", WAIT_MS, async () => {
    const { data } = await first.request<{ data: { config: { servers: { voter: boolean }[] } } }>(
      "sys/storage/raft/configuration",
    );
    const voters = data.config.servers.filter(({ voter }) => voter).length;
    return voters > others.length ? { done: true } : { waiting: `${voters} voters` };
  });
}
