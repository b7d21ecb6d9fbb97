// A validator's keys as the versions of one key in the transit engine of Vault or OpenBao. Each
// signature names its version, so a rotation inside Vault changes nothing.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { invariant, ok } from "@timecoin/protocol/types/errors";
import { type HeldKey, MAX_KEY_VERSION } from "@timecoin/runtime/signer/signer-protocol";
import * as z from "zod";
import type { BackendResult, KeyBackend } from "../key-backend.ts";
import { bodyOf, failed } from "./vault-http.ts";
import { VaultSession, type VaultSessionOptions } from "./vault-session.ts";

/** A node waits 3 s for its signer, and should learn the reason of a failure. */
const TIMEOUT_MS = 2_000;
const TO_CHECK = "the token and its policy, --vault-mount, --vault-key and --vault-namespace";

export interface TransitOptions extends VaultSessionOptions {
  readonly mount: string;
  readonly keyName: string;
  /** For a whole call, with its login and all of its requests. */
  readonly timeoutMs?: number;
}

interface Versions {
  /** 0 if the key does not exist. */
  readonly latest: number;
  readonly usable: readonly HeldKey[];
}

const KindSchema = z.object({
  data: z.object({
    type: z.string().regex(/^[\w-]{1,40}$/),
    derived: z.boolean(),
    exportable: z.boolean(),
    allow_plaintext_backup: z.boolean(),
  }),
});

const VersionsSchema = z.object({
  data: z.object({
    latest_version: z.int().min(1),
    /** Despite its name, also the oldest version that may sign. */
    min_encryption_version: z.int(),
    keys: z.record(
      z.string().regex(/^[1-9]\d*$/),
      z.object({ public_key: z.string().regex(/^[A-Za-z\d+/]{43}=$/) }),
    ),
  }),
});

const SignatureSchema = z.object({
  data: z.object({ signature: z.string().regex(/^vault:v\d{1,9}:[A-Za-z\d+/]{86}==$/) }),
});

export class TransitBackend implements KeyBackend {
  readonly #options: TransitOptions;
  readonly #session: VaultSession;
  readonly #keyPath: string;
  #creating: Promise<unknown> = Promise.resolve();
  #wasExportable = false;

  constructor(options: TransitOptions) {
    this.#options = options;
    this.#session = new VaultSession(options);
    this.#keyPath = `${options.mount}/keys/${options.keyName}`;
  }

  async keys(): BackendResult<readonly HeldKey[]> {
    const versions = await this.#read(this.#deadlineMs());
    return versions.ok ? ok(versions.value.usable) : versions;
  }

  async sign({ publicKey, version }: HeldKey, message: Uint8Array): BackendResult<Uint8Array> {
    invariant(version !== undefined, "a key in Vault has a version");
    const { mount, keyName } = this.#options;
    const sent = await this.#session.send({
      path: `${mount}/sign/${keyName}`,
      body: { input: Buffer.from(message).toString("base64"), key_version: version },
      deadlineMs: this.#deadlineMs(),
    });
    const isOfKey = sent.ok && sent.value.status === 400;
    const body = bodyOf(
      sent,
      SignatureSchema,
      isOfKey ? `version ${version} of the key` : TO_CHECK,
    );
    if (!body.ok) return body;
    const [, used, base64 = ""] = body.value.data.signature.split(":");
    if (used !== `v${version}`)
      return failed(`Vault signed with ${used} of ${this.#keyPath}, not v${version}`);
    const signature = new Uint8Array(Buffer.from(base64, "base64"));
    if (verifySignature(signature, message, fromHex(publicKey))) return ok(signature);
    return failed(
      `version ${version} of ${this.#keyPath} is no longer the key ${publicKey}: it was replaced in Vault`,
    );
  }

  /** Calls take turns. Two processes can still add a spare version, but a version never changes its key. */
  create(version: number): BackendResult<HeldKey> {
    const deadlineMs = this.#deadlineMs();
    const created = this.#creating.then(() => this.#createUpTo(version, deadlineMs));
    this.#creating = created;
    return created;
  }

  close(): void {
    this.#session.close();
  }

  /** The deadline bounds the loop, and a later call continues from there. */
  async #createUpTo(version: number, deadlineMs: number): BackendResult<HeldKey> {
    for (;;) {
      const versions = await this.#read(deadlineMs);
      if (!versions.ok) return versions;
      const { latest, usable } = versions.value;
      const key = usable.find((each) => each.version === version);
      if (key !== undefined) return ok(key);
      if (latest >= version)
        return failed(
          `version ${version} of ${this.#keyPath} is trimmed, or below the key's minimum versions`,
        );
      const write =
        latest === 0
          ? { path: this.#keyPath, body: { type: "ed25519" } }
          : { path: `${this.#keyPath}/rotate`, body: {} };
      const written = bodyOf(
        await this.#session.send({ ...write, deadlineMs }),
        z.unknown(),
        TO_CHECK,
      );
      if (!written.ok) return written;
    }
  }

  async #read(deadlineMs: number): BackendResult<Versions> {
    const path = this.#keyPath;
    const sent = await this.#session.send({ path, deadlineMs });
    // A missing mount is a 404 too, but with a message.
    if (sent.ok && sent.value.status === 404 && sent.value.errors === "")
      return ok({ latest: 0, usable: [] });
    const kind = bodyOf(sent, KindSchema, TO_CHECK);
    if (!kind.ok) return kind;
    const { type, derived, exportable, allow_plaintext_backup } = kind.value.data;
    if (type !== "ed25519" || derived)
      return failed(
        `${path} is ${derived ? "a derived key" : `of type ${type}`}, not plain ed25519: choose another --vault-key`,
      );
    this.#noteExportable(exportable || allow_plaintext_backup);
    const versions = bodyOf(sent, VersionsSchema, TO_CHECK);
    if (!versions.ok) return versions;
    const { keys, latest_version: latest, min_encryption_version: oldest } = versions.value.data;
    const all = Object.entries(keys).map(([version, { public_key }]) => ({
      publicKey: toHex(Buffer.from(public_key, "base64")),
      backend: "vault",
      version: Number(version),
    }));
    return ok({
      latest,
      usable: all.filter(({ version }) => version >= oldest && version <= MAX_KEY_VERSION),
    });
  }

  /** Only a warning: Vault cannot undo these settings, so a refusal would stop the validator permanently. */
  #noteExportable(isExportable: boolean): void {
    if (isExportable && !this.#wasExportable)
      this.#options.log.warn(
        { key: this.#keyPath },
        "the key is exportable or allows a plaintext backup, so copies may exist outside Vault",
      );
    this.#wasExportable = isExportable;
  }

  #deadlineMs(): number {
    return performance.now() + (this.#options.timeoutMs ?? TIMEOUT_MS);
  }
}
