// The double-sign guard's rule: what may be signed after the last signature. The file signer and
// its in-memory twin share it, so the simulator tests the rule that the daemon runs.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { comparePositions, positionText, type SignRequest, type SignResult } from "../../ports.ts";

/** The last signature that this key released, or may have released. */
export interface LastSignature extends SignRequest {
  readonly signature: Uint8Array;
}

/** Either permission to sign, or the complete result: the stored signature or a refusal. */
export type GuardVerdict =
  { readonly sign: true } | { readonly sign: false; readonly result: SignResult };

/** @param minHeight nothing is signed at or below this height, whatever was signed before. */
export function guardSigning(
  last: LastSignature | undefined,
  minHeight: number,
  request: SignRequest,
): GuardVerdict {
  if (request.height <= minHeight) {
    return refuse(
      "SIGN_REGRESSION",
      `${positionText(request)} is not above the floor, height ${minHeight}`,
    );
  }
  if (last === undefined) return { sign: true };
  const order = comparePositions(request, last);
  if (order > 0) return { sign: true };
  if (order < 0) {
    return refuse(
      "SIGN_REGRESSION",
      `${positionText(request)} is before ${positionText(last)}, the last one signed`,
    );
  }
  return equalBytes(request.signBytes, last.signBytes)
    ? { sign: false, result: { ok: true, signature: last.signature } }
    : refuse("SIGN_CONFLICT", `other bytes were signed at ${positionText(last)}`);
}

function refuse(code: "SIGN_REGRESSION" | "SIGN_CONFLICT", reason: string): GuardVerdict {
  return { sign: false, result: { ok: false, code, reason } };
}
