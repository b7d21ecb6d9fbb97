import { toHex } from "@timecoin/protocol/codec/hex";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { expect, it } from "vitest";
import { keysExposedBy } from "./seed-search.ts";

const seed = Buffer.from(sha256(Buffer.from("a seed")));
const publicKey = publicKeyOf(seed);

it.each([
  ["a key file in a Secret", btoa(formatSeed(seed))],
  ["hex within other digits", `SEED${toHex(seed).toUpperCase()}00`],
  ["base64url", `seed=${seed.toString("base64url")}`],
  ["base64 with its public key", Buffer.concat([seed, publicKey]).toString("base64")],
])("finds a seed as %s", (_, text) => {
  expect(keysExposedBy(`{"value":"${text}"}`)).toContain(toHex(publicKey));
});

it("does not take a public key for its seed", () => {
  expect(keysExposedBy(toHex(publicKey))).not.toContain(toHex(publicKey));
});
