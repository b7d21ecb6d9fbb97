// Encrypted files of keys in a bucket (docs/reference/bucket-backups.md#keys-in-a-bucket). The node can neither encrypt nor decrypt them.
// A file's name has its hash, so no write replaces another file, even in a store without conditional writes.

import { isUtf8 } from "node:buffer";
import { CodedError } from "@timecoin/protocol/types/errors";
import {
  KEYS_FILE_NAME,
  type KeysFetched,
  type KeysStored,
  MAX_KEYS_FILE_BYTES,
} from "@timecoin/runtime/daemon/stored-keys";
import { isRefused } from "../adapters/s3/refusals.ts";
import { deleteAll } from "./delete-all.ts";
import { sha256Of } from "./layout.ts";
import { putNew } from "./put-new.ts";
import type { Repository } from "./repository.ts";

const FOLDER = "keys/";
/** In base64, one result must fit the 10 MiB that a kubelet keeps of a pod's log. */
const MAX_FETCHED_BYTES = 4 * 1024 * 1024;
const MAX_FETCHED_FILES = 500;

/** The version, a stanza for each recipient, and the MAC. */
const AGE_HEADER =
  /^age-encryption\.org\/v1\n(?:-> [ -~]+\n(?:[A-Za-z0-9+/]{64}\n)*[A-Za-z0-9+/]{0,63}\n)+--- [A-Za-z0-9+/]{43}\n/;
/** A nonce, and the tag of one chunk. */
const MIN_PAYLOAD_BYTES = 32;

type Place = Pick<Repository, "bucket" | "prefix">;

/** Text behind a valid header is refused too, because ciphertext is never text. */
function isAgeFile(bytes: Buffer): boolean {
  const header = AGE_HEADER.exec(bytes.toString("latin1"))?.[0];
  const payload = bytes.subarray(header?.length);
  return header !== undefined && payload.length >= MIN_PAYLOAD_BYTES && !isUtf8(payload);
}

interface Upload {
  readonly series: string;
  readonly nowMs: number;
  /** Earlier files whose keys are all in the new one. They are deleted once that has been read back. */
  readonly replaces?: readonly string[];
}

/** @throws CodedError CLI_USAGE, BACKUP_DAMAGED, and what the bucket does. */
export async function storeKeys(
  { bucket, prefix }: Place,
  bytes: Buffer,
  { series, nowMs, replaces = [] }: Upload,
): Promise<KeysStored> {
  if (!isAgeFile(bytes))
    throw new CodedError(
      "CLI_USAGE",
      "--file must be encrypted with age, without --armor. Nothing was sent to the bucket",
    );
  const time = new Date(nowMs).toISOString().replace(/[:-]|\.\d+/g, "");
  const name = `${series}/${time}-${sha256Of(bytes).slice(0, 32)}.age`;
  const key = `${prefix}${FOLDER}${name}`;
  // Credentials that cannot read would otherwise leave one more file at each attempt.
  if ((await bucket.get(key, MAX_KEYS_FILE_BYTES)) === undefined) await putNew(bucket, key, bytes);
  if ((await bucket.get(key, MAX_KEYS_FILE_BYTES))?.equals(bytes) !== true)
    throw new CodedError("BACKUP_DAMAGED", `${bucket.nameOf(key)} is not what was written`);
  const stored = { name, sizeBytes: bytes.length };
  const earlier = replaces.filter((each) => each !== name);
  try {
    await deleteAll(earlier, (each) => bucket.delete(`${prefix}${FOLDER}${each}`));
    return stored;
  } catch (error) {
    // Credentials that may not delete are enough to store keys.
    if (!(error instanceof CodedError)) throw error;
    return { ...stored, deletionFailure: error.code };
  }
}

/** The files of all series whose names sort after `after`. @throws what the bucket does. */
export async function fetchKeys({ bucket, prefix }: Place, after?: string): Promise<KeysFetched> {
  const folder = `${prefix}${FOLDER}`;
  const files: KeysFetched["files"] = [];
  let fetchedBytes = 0;
  for await (const page of bucket.list(folder, after === undefined ? "" : `${folder}${after}`))
    for (const { key, sizeBytes } of page) {
      const name = key.slice(folder.length);
      if (!KEYS_FILE_NAME.test(name)) continue;
      if (fetchedBytes >= MAX_FETCHED_BYTES || files.length === MAX_FETCHED_FILES)
        return { files, next: files.at(-1)?.name };
      const isTooLarge = sizeBytes > MAX_KEYS_FILE_BYTES;
      const file = isTooLarge ? {} : await contentOf(bucket, key);
      fetchedBytes += file.base64 === undefined ? 0 : sizeBytes;
      files.push({ name, ...file });
    }
  return { files };
}

/** A file that the store refuses, such as a partner's, must not keep the others from a restore. */
async function contentOf(
  bucket: Place["bucket"],
  key: string,
): Promise<Omit<KeysFetched["files"][number], "name">> {
  try {
    return { base64: (await bucket.get(key, MAX_KEYS_FILE_BYTES))?.toString("base64") };
  } catch (error) {
    if (!isRefused(error)) throw error;
    return { refusal: error.message };
  }
}
