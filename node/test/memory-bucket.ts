// A bucket in memory, for tests of what the backup commands store. e2e/process/s3-client.test.ts tests the real client.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { Bucket } from "../src/adapters/s3/bucket.ts";

/** Runs before each request for one object. It can delay the request, or throw in its place. To lose only the response, it calls `perform` first. */
export type Gate = (
  method: "GET" | "PUT" | "DELETE",
  key: string,
  perform: () => void,
) => Promise<void> | void;

export const denied = (key: string): CodedError =>
  new CodedError("BUCKET_DENIED", `${key}: HTTP 403 AccessDenied`);

/** Several clients, each with its own gate, may share `objects`. */
export function memoryBucket(objects: Map<string, Buffer>, gate?: Gate): Bucket {
  const keysBelow = (prefix: string): string[] =>
    [...objects.keys()].filter((key) => key.startsWith(prefix)).toSorted();
  const bucket: Pick<Bucket, keyof Bucket> = {
    withSignal: () => bucket as Bucket,
    nameOf: (key) => key,
    async put(key, body, { isCreateOnly = false } = {}) {
      await gate?.("PUT", key, () => objects.set(key, Buffer.from(body)));
      if (isCreateOnly && objects.has(key)) return false;
      objects.set(key, Buffer.from(body));
      return true;
    },
    async get(key) {
      await gate?.("GET", key, () => undefined);
      return objects.get(key);
    },
    async delete(key) {
      await gate?.("DELETE", key, () => objects.delete(key));
      objects.delete(key);
    },
    async *list(prefix, after = "") {
      const keys = keysBelow(prefix).filter((key) => key > after);
      yield keys.map((key) => ({ key, sizeBytes: objects.get(key)?.length ?? 0 }));
    },
    async folderNames(prefix) {
      const paths = keysBelow(prefix).map((key) => key.slice(prefix.length).split("/"));
      return [...new Set(paths.flatMap(([name = "", below]) => (below === undefined ? [] : name)))];
    },
  };
  return bucket as Bucket;
}
