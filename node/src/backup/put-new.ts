// Writes an object under a key that nobody else uses.

import type { Bucket } from "../adapters/s3/bucket.ts";
import { isRefused } from "../adapters/s3/refusals.ts";

/**
 * If a response is lost, the client repeats its request. A store that allows one write for each key refuses that
 * request, although the object is written.
 * @throws what the bucket does.
 */
export async function putNew(bucket: Bucket, key: string, bytes: Buffer): Promise<void> {
  try {
    await bucket.put(key, bytes);
  } catch (error) {
    if (!isRefused(error)) throw error;
    const stored = await bucket.get(key, bytes.length).catch(() => undefined);
    if (stored?.equals(bytes) !== true) throw error;
  }
}
