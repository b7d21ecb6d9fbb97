// The unit in which CPU costs are compared across machines: the CPU time of one signature check, as a node makes it.

import { randomBytes } from "node:crypto";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { quantile } from "@timecoin/runtime/pure/quantile";

const SIGNATURES = 500;
const PASSES = 7;

/** In microseconds, on one core: the median of several passes over different payments' signatures. */
export function signatureCheckUs(): number {
  const key = openSigningKey(randomBytes(32));
  const signed = Array.from({ length: SIGNATURES }, () => {
    const message = txSignBytes(randomBytes(32), randomBytes(32));
    return { message, signature: key.sign(message) };
  });
  const passes = Array.from({ length: PASSES }, () => {
    const before = process.cpuUsage();
    for (const { message, signature } of signed) {
      if (!verifySignature(signature, message, key.publicKey)) {
        throw new Error("a valid signature was refused");
      }
    }
    const { user, system } = process.cpuUsage(before);
    return (user + system) / SIGNATURES;
  });
  return quantile(passes, 0.5);
}
