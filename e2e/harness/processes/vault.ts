// A real Vault on loopback. It stores in files, so it can be sealed and restarted. Vault is under the Business Source
// License: it is fetched for tests and benchmarks, and never shipped.

import { randomUUID } from "node:crypto";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { scratchFolder } from "../../../tools/cluster/cache.ts";
import { ensureCondaPrograms } from "../../../tools/cluster/packages/conda-programs.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import type { Progress } from "../../../tools/programs/progress.ts";
import { run } from "../../../tools/programs/run-command.ts";
import { freePort } from "./free-port.ts";
import { LoggedProgram } from "./logged-program.ts";
import { VaultAdmin } from "./vault-admin.ts";

/** A failed server is noticed after 2 s, instead of 5 s. */
const FAST_ELECTIONS = { performance_multiplier: "2" };

/** The path of the program. Errors: RUN_NOT_FOUND without micromamba. */
export async function ensureVault(progress: Progress): Promise<string> {
  const request = { packages: { vault: versions.condaVault }, programs: ["vault"], what: "Vault" };
  return join(await ensureCondaPrograms(progress, request), "vault");
}

/** @param listeners the settings of each TCP listener. */
const vaultConfig = (dataPath: string, listeners: readonly object[]): string =>
  JSON.stringify({
    storage: { file: { path: dataPath } },
    listener: listeners.map((tcp) => ({ tcp })),
    disable_mlock: true,
    disable_clustering: true,
  });

/** As `vaultConfig`, for a server of a Raft cluster. It promotes new servers to voters sooner than by default. */
export const raftConfig = (
  dataPath: string,
  listeners: readonly object[],
  settings: object,
  raft: object = {},
): string =>
  JSON.stringify({
    storage: {
      raft: {
        path: dataPath,
        ...raft,
        autopilot_reconcile_interval: "1s",
        autopilot_update_interval: "1s",
      },
    },
    listener: listeners.map((tcp) => ({ tcp })),
    disable_mlock: true,
    ...settings,
  });

/**
 * Writes a certificate for a name such as `DNS:vault`, and returns a listener's settings for it.
 * @param issuer the folder of the certificate that signs it. Without one, the certificate is self-signed.
 */
export async function writeCertificate(folder: string, name: string, issuer?: string) {
  mkdirSync(folder, { recursive: true });
  const signing = issuer ? ["-CA", join(issuer, "tls.crt"), "-CAkey", join(issuer, "tls.key")] : [];
  const [cert, key] = [join(folder, "tls.crt"), join(folder, "tls.key")];
  const request = `req -x509 -newkey ed25519 -nodes -days 1 -subj /CN=${randomUUID()} -addext subjectAltName=${name}`;
  await run("openssl", [...request.split(" "), ...signing, "-keyout", key, "-out", cert], {
    timeoutMs: 60_000,
  });
  return { tls_cert_file: cert, tls_key_file: key };
}

export class LocalVault extends VaultAdmin implements AsyncDisposable {
  readonly #folder = scratchFolder("vault");
  readonly #program: string;
  #process: LoggedProgram;

  private constructor(program: string, address: string, configOf: (dataPath: string) => string) {
    super(`http://${address}`);
    mkdirSync(join(this.#folder, "data"));
    writeFileSync(join(this.#folder, "config.json"), configOf(join(this.#folder, "data")));
    this.#program = program;
    this.#process = this.#run();
  }

  /** @param listeners beside the one of `url`, which has no TLS. */
  static async start(program: string, listeners: readonly object[] = []): Promise<LocalVault> {
    const address = `127.0.0.1:${await freePort()}`;
    const all = [{ address, tls_disable: true }, ...listeners];
    const vault = new LocalVault(program, address, (dataPath) => vaultConfig(dataPath, all));
    try {
      await vault.initialize();
      return vault;
    } catch (error) {
      await vault[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** A server with Raft storage, which has yet to be initialized or to join a cluster. Addresses are HOST:PORT. */
  static ofCluster(program: string, address: string, clusterAddress: string): LocalVault {
    const listener = { address, cluster_address: clusterAddress, tls_disable: true };
    const addresses = { api_addr: `http://${address}`, cluster_addr: `https://${clusterAddress}` };
    return new LocalVault(program, address, (dataPath) =>
      raftConfig(dataPath, [listener], addresses, FAST_ELECTIONS),
    );
  }

  signal(signal: NodeJS.Signals): void {
    this.#process.signal(signal);
  }

  async kill(): Promise<void> {
    await this.#process.end("SIGKILL");
  }

  /** Starts and unseals it after `kill`. */
  async restart(): Promise<void> {
    this.#process = this.#run();
    await this.unseal();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #run(): LoggedProgram {
    const args = ["server", `-config=${join(this.#folder, "config.json")}`];
    // None of this machine's Vault or cloud settings, and no metadata service is asked.
    const env = { HOME: this.#folder, AWS_EC2_METADATA_DISABLED: "true" };
    return new LoggedProgram(`vault-${new URL(this.url).hostname}`, this.#program, args, env);
  }
}
