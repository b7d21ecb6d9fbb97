// The port to whatever holds a signer's keys, and its simplest adapter: key files.

import { toHex } from "@timecoin/protocol/codec/hex";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { HeldKey } from "@timecoin/runtime/signer/signer-protocol";
import { readSeedFile } from "../adapters/signer/seed-file.ts";

export type BackendResult<T> = Promise<Result<T, "SIGNER_BACKEND">>;

/** No call rejects or waits without a limit, and no reason holds a secret. */
export interface KeyBackend {
  /** Asks again each time, so it also shows whether the back end works. */
  keys(): BackendResult<readonly HeldKey[]>;
  /** `key` is one that keys() or create() has returned. */
  sign(key: HeldKey, message: Uint8Array): BackendResult<Uint8Array>;
  /** The key of this version, which is created if there is none. */
  create?(version: number): BackendResult<HeldKey>;
  close(): void;
}

/** @throws CodedError KEY_FILE_*. */
export function fileBackend(paths: readonly string[]): KeyBackend {
  const opened = paths.map((path) => openSigningKey(readSeedFile(path).seed));
  const keys = new Map(opened.map((key) => [toHex(key.publicKey), key]));
  const held = [...keys.keys()].map((publicKey) => ({ publicKey, backend: "file" }));
  return {
    keys: () => Promise.resolve(ok(held)),
    sign({ publicKey }, message) {
      const signature = keys.get(publicKey)?.sign(message);
      return Promise.resolve(
        signature ? ok(signature) : fail("SIGNER_BACKEND", "the signer is stopping"),
      );
    },
    close() {
      keys.clear();
      for (const key of opened) key.destroy();
    },
  };
}
