// The Random port on the system's cryptographic source: key seeds, session ids, jitter.

import { randomBytes } from "node:crypto";
import type { Random } from "../ports.ts";

export const systemRandom: Random = {
  // Copy: small Buffers share a pool, and the holder of one slice could read the rest.
  bytes: (sizeBytes) => Uint8Array.from(randomBytes(sizeBytes)),
};
