// Signs with cosign and a key. The passphrase reaches cosign only through its own variable COSIGN_PASSWORD. Nothing
// goes to a transparency log: that would publish the digests of a private release.

import { chmodSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { ToolingError } from "../programs/coded-error.ts";
import { run } from "../programs/run-command.ts";
import type { Pushed } from "./registry.ts";

const PUBLIC_KEY_FILE = "cosign.pub";
export const CHECKSUMS_FILE = "SHA256SUMS";
export const SIGNATURE_FILE = `${CHECKSUMS_FILE}.sigstore.json`;

const MIN_MAJOR = 3;
const OPTIONS = { timeoutMs: 120_000, failure: { code: "RELEASE_SIGN" } } as const;
const WITHOUT_LOG = ["--yes", "--use-signing-config=false", "--tlog-upload=false"];

export interface SigningKey {
  /** A path, or a URI that cosign knows, such as env://NAME. */
  readonly reference: string;
  readonly publicKeyPem: string;
}

/** Proves that cosign can use the key. Errors: RELEASE_INPUT, RELEASE_SIGN, RUN_NOT_FOUND. */
export async function openSigningKey(key: string, cwd: string): Promise<SigningKey> {
  if (key === "" || key.includes("PRIVATE KEY")) {
    throw new ToolingError({
      code: "RELEASE_INPUT",
      thing: "--key",
      place: "the command line",
      reason: "expected the path of a key file, or env://NAME for a key in a variable",
    });
  }
  const { stdout } = await run("cosign", ["version"], OPTIONS);
  const major = /GitVersion:\s*v?(\d+)\./.exec(stdout)?.[1];
  if (major !== undefined && Number(major) < MIN_MAJOR) {
    throw new ToolingError({
      code: "RELEASE_SIGN",
      thing: "cosign",
      place: "PATH",
      reason: `version ${major} is older than ${MIN_MAJOR}`,
    });
  }
  const reference = key.includes("://") ? key : resolve(cwd, key);
  const publicKey = await run("cosign", ["public-key", "--key", reference], OPTIONS);
  return { reference, publicKeyPem: publicKey.stdout };
}

/** Signs each by its digest. The signatures go to the same repositories. */
export async function signPushed(key: SigningKey, pushed: readonly Pushed[]): Promise<void> {
  const references = pushed.map(({ repository, digest }) => `${repository}@${digest}`);
  await run("cosign", ["sign", "--key", key.reference, ...WITHOUT_LOG, ...references], OPTIONS);
}

/** Signs the checksums in `folder`, and so every file that they list. */
export async function signChecksums(key: SigningKey, folder: string): Promise<void> {
  const args = ["--key", key.reference, ...WITHOUT_LOG, "--bundle", SIGNATURE_FILE];
  await run("cosign", ["sign-blob", ...args, CHECKSUMS_FILE], { ...OPTIONS, cwd: folder });
  // cosign writes it for its owner only, and a web server must read it.
  chmodSync(join(folder, SIGNATURE_FILE), 0o644);
  writeFileSync(join(folder, PUBLIC_KEY_FILE), key.publicKeyPem);
}
