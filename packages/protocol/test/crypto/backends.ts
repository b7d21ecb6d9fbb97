// The three implementations of the verification rule, for differential tests.

import { verifyPure } from "../../src/crypto/pure-keys.ts";
import { type VerifyFunction, verifySignature } from "../../src/crypto/verify/verify.ts";
import { verifyByOpenSsl } from "./verify-openssl.ts";

export const BACKENDS: readonly (readonly [name: string, verify: VerifyFunction])[] = [
  ["libsodium", verifySignature],
  ["OpenSSL with pre-checks", verifyByOpenSsl],
  ["point arithmetic", verifyPure],
];
