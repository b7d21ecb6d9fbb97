// A verifier that remembers valid signatures. The nodes of a test file share it, which halves the time of their tests.

import { type VerifyFunction, verifySignature } from "@timecoin/protocol/crypto/verify/verify";

const valid = new Set<string>();

export const rememberingVerify: VerifyFunction = (...signed) => {
  const key = signed.map((bytes) => Buffer.from(bytes).toString("base64")).join(" ");
  if (!valid.has(key) && verifySignature(...signed)) valid.add(key);
  return valid.has(key);
};
