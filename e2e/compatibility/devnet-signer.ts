// The `timed signer` of a fixture's devnet. It holds the key of the third node, and its files are in the folder `signer`.

import { join } from "node:path";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { DaemonProcess } from "../harness/processes/daemon-process.ts";

/** Relative to the devnet's directory. */
export const SIGNER_FILES = {
  identity: "signer/identity.json",
  admin: "signer/admin-key.json",
  key: "signer/validator-key.json",
  reference: "node-3/key-reference.json",
} as const;

export class DevnetSigner extends DaemonProcess {
  readonly #directory: string;
  readonly #port: number;

  constructor(directory: string, port: number) {
    super(join(directory, "signer/node.log"));
    this.#directory = directory;
    this.#port = port;
  }

  get address(): string {
    return `${this.#idOf(SIGNER_FILES.identity)}@127.0.0.1:${this.#port}`;
  }

  /** The flags with which `time-cli signer` reaches this signer from the devnet's directory. */
  get adminFlags(): readonly string[] {
    return ["--signer", this.address, "--signer-identity", SIGNER_FILES.admin];
  }

  /** @param timed the arguments with which Node.js runs `timed`. */
  start(...timed: readonly string[]): void {
    this.run(process.execPath, [
      ...timed,
      "signer",
      `--data-dir=${join(this.#directory, "signer/data")}`,
      `--identity=${join(this.#directory, SIGNER_FILES.identity)}`,
      `--key=${join(this.#directory, SIGNER_FILES.key)}`,
      `--node=${this.#idOf("node-3/node-key.json")}`,
      `--admin=${this.#idOf(SIGNER_FILES.admin)}`,
      `--port=${this.#port}`,
    ]);
  }

  #idOf(keyFile: string): string {
    return nodeIdOf(readKeyFile(join(this.#directory, keyFile)).publicKey);
  }
}
