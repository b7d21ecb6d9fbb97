// References, by which one address tells its orders apart (docs/guides/applications/receive-payments.md).

import { toHex } from "@timecoin/protocol/codec/hex";
import { REFERENCE_BYTES } from "@timecoin/protocol/types/limits";

/** A random reference for a new order, as 32 hex digits. */
export const generateReference = (): string =>
  toHex(crypto.getRandomValues(new Uint8Array(REFERENCE_BYTES)));
