// A real Vault on loopback. It stores in files, so it can be sealed and restarted. Vault is under the Business Source
// License: it is fetched for tests and benchmarks, and never shipped.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { scratchFolder } from "../cluster/cache.ts";
import { ensureCondaPrograms } from "../cluster/packages/conda-programs.ts";
import { versions } from "../cluster/versions.ts";
import type { Progress } from "../progress.ts";
import { run } from "../run-command.ts";
import { freePort } from "./free-port.ts";
import { LoggedProgram } from "./logged-program.ts";
import { VaultAdmin } from "./vault-admin.ts";

/** The path of the program. Errors: RUN_NOT_FOUND without micromamba. */
export async function ensureVault(progress: Progress): Promise<string> {
  const request = { packages: { vault: versions.condaVault }, programs: ["vault"], what: "Vault" };
  return join(await ensureCondaPrograms(progress, request), "vault");
}

/** @param listeners the settings of each TCP listener. */
export const vaultConfig = (dataPath: string, listeners: readonly object[]): string =>
  JSON.stringify({
    storage: { file: { path: dataPath } },
    listener: listeners.map((tcp) => ({ tcp })),
    disable_mlock: true,
    disable_clustering: true,
  });

/** Writes a self-signed certificate for a name such as `DNS:vault`, and returns a listener's settings for it. */
export async function writeCertificate(folder: string, name: string) {
  const [cert, key] = [join(folder, "tls.crt"), join(folder, "tls.key")];
  const request = `req -x509 -newkey ed25519 -nodes -days 1 -subj /CN=vault -addext subjectAltName=${name}`;
  await run("openssl", [...request.split(" "), "-keyout", key, "-out", cert], {
    timeoutMs: 60_000,
  });
  return { tls_cert_file: cert, tls_key_file: key };
}

export class LocalVault extends VaultAdmin implements AsyncDisposable {
  readonly #folder = scratchFolder("vault");
  readonly #program: string;
  #process: LoggedProgram;

  private constructor(program: string, address: string, listeners: readonly object[]) {
    super(`http://${address}`);
    const config = vaultConfig(join(this.#folder, "data"), [
      { address, tls_disable: true },
      ...listeners,
    ]);
    writeFileSync(join(this.#folder, "config.json"), config);
    this.#program = program;
    this.#process = this.#run();
  }

  /** @param listeners beside the one of `url`, which has no TLS. */
  static async start(program: string, listeners: readonly object[] = []): Promise<LocalVault> {
    const vault = new LocalVault(program, `127.0.0.1:${await freePort()}`, listeners);
    try {
      await vault.initialize();
      return vault;
    } catch (error) {
      await vault[Symbol.asyncDispose]();
      throw error;
    }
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
    return new LoggedProgram("vault", this.#program, args, env);
  }
}
