// Sends the kinds of request that a restore needs and that an upload does not, so that a store which cannot serve them
// fails the backup instead of the restore. It needs no right to delete.

import { randomBytes } from "node:crypto";
import { CodedError } from "@timecoin/protocol/types/errors";
import { isRefused } from "../adapters/s3/refusals.ts";
import { GENESIS, MANIFEST, type Manifest, PROOF, parseId, partName, VERIFIED } from "./layout.ts";
import { markKeyOf, takeMark } from "./mark.ts";
import type { Folder, Repository } from "./repository.ts";

/**
 * @param manifest of a backup that has been read back, and is not yet marked as verified.
 * @throws CodedError BUCKET_*, or BACKUP_* if another run has removed the backup meanwhile.
 */
export async function checkStore(repository: Repository, manifest: Manifest): Promise<void> {
  const { id } = manifest;
  try {
    const folders = await repository.folders();
    const fault = await listingFault(repository, manifest, folders);
    if (fault !== undefined) {
      await repository.open(repository.choose(await repository.folders(id), id));
      throw new CodedError("BUCKET_MISCONFIGURED", fault, {
        action:
          "Use a store, or a kind of bucket, that lists keys as Amazon S3 does (docs/reference/s3-stores.md).",
      });
    }
    const series = parseId(id)?.series;
    if (!folders.some((each) => each.series === series && each.names.has(VERIFIED)))
      await tryMark(repository);
  } catch (cause) {
    if (!isRefused(cause)) throw cause;
    const reason = `a restore from this store would fail: ${cause.message}`;
    throw new CodedError(cause.code, reason, { cause, action: cause.action });
  }
}

/** The backup's own objects are the sample. They were written in another order than that of their names. */
async function listingFault(
  repository: Repository,
  { id, parts }: Manifest,
  folders: readonly Folder[],
): Promise<string | undefined> {
  const { bucket, prefix } = repository;
  const folder = repository.keyOf(id, "");
  const partNames = Array.from({ length: parts.count }, (_, index) => partName(index));
  const names = [GENESIS, MANIFEST, ...partNames, PROOF];
  const lists = async (expected: readonly string[], after?: string): Promise<boolean> => {
    const objects = (await Array.fromAsync(bucket.list(folder, after))).flat();
    return objects.map(({ key }) => key.slice(folder.length)).join() === expected.join();
  };
  if (!folders.some((each) => each.id === id) || !(await lists(names)))
    return `the store does not list the keys of ${bucket.nameOf(folder)} in ascending order`;
  // As for the log, the listing starts after a key that does not exist.
  if (!(await lists(names.slice(1), folder + MANIFEST.slice(0, -1))))
    return `the store lists the wrong keys of ${bucket.nameOf(folder)} for start-after`;
  if (!(await bucket.folderNames(prefix)).includes(id))
    return `the store omits the folder ${bucket.nameOf(folder)} from a listing with a delimiter`;
  return undefined;
}

/** Each run has its own mark, so that none deletes what another is about to read. A mark that stays is harmless. */
async function tryMark(repository: Repository): Promise<void> {
  const name = `store-check-${randomBytes(8).toString("hex")}`;
  try {
    await takeMark(repository, { name, holder: "backup" });
  } finally {
    await Promise.allSettled([repository.bucket.delete(markKeyOf(repository, name))]);
  }
}
