// Deletes objects with one request each, because some stores lack the bulk request.

const DELETES_AT_ONCE = 8;

/** Stops at the first failure, once no request is under way. */
export async function deleteAll(
  keys: readonly string[],
  remove: (key: string) => Promise<void>,
): Promise<void> {
  for (let at = 0; at < keys.length; at += DELETES_AT_ONCE) {
    const results = await Promise.allSettled(keys.slice(at, at + DELETES_AT_ONCE).map(remove));
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }
}
