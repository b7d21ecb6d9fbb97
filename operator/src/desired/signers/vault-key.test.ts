// The first version of a keys Secret's record of a key in Vault (fixtures/README.md).

import { readFileSync } from "node:fs";
import { toHex } from "@timecoin/protocol/codec/hex";
import { generateKeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { expect, it } from "vitest";
import { parseVaultKey } from "./vault-key.ts";

const keyOf = (byte: number) => generateKeyPair(new Uint8Array(32).fill(byte)).publicKey;

it("reads a record of version 1, and only beside its node key", () => {
  const text = readFileSync(
    new URL("../../../../fixtures/vault-key-1.json", import.meta.url),
    "utf8",
  );
  const key = parseVaultKey(text, keyOf(2));
  expect(key && [key.name, toHex(key.publicKey)]).toEqual([
    "timecoin.chain.demo-val-0-signer.6a3803d5f059902a",
    toHex(keyOf(1)),
  ]);
  expect(parseVaultKey(text, keyOf(3))).toBeUndefined();
});
