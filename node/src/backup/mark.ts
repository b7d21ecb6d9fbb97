// One-time marks in a bucket. The bucket outlives a cluster, so it can record that a permission has been used.
// A mark is never replaced or deleted.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { BlockPosition } from "@timecoin/sdk/node/backup";
import { newestBlocks, readContents } from "./contents.ts";
import { isBefore, recordCut } from "./cuts.ts";
import type { Repository } from "./repository.ts";

const WORD = /^[0-9A-Za-z-]{1,64}$/;
const MAX_MARK_BYTES = 1_024;
/** A mark of version 1 is only its holder. No holder has a slash, so 0.2.0 reads a later version as a taken mark. */
const FORMAT_PREFIX = "timecoin/bucket-mark/";
/** The whole content of a mark that is divided into scopes. Each scope has its own object, with its holder. */
const DIVIDED = `${FORMAT_PREFIX}2`;

export interface MarkRequest {
  readonly name: string;
  readonly holder: string;
  /** No mark is made if a backup or a shipped object has a later block. */
  readonly backupsUntil?: string | undefined;
  /** Series whose backups may have later blocks. "" stands for the backups without a series. */
  readonly ignoreSeries?: readonly string[] | undefined;
  /** Each scope has its own holder, unless a caller without a scope has taken the mark first. */
  readonly scope?: string | undefined;
  /** The permission lets the chain continue after this block, so the later blocks in the bucket are given up. */
  readonly continueAfter?: BlockPosition | undefined;
}

function limitMsOf({ name, holder, scope, backupsUntil, continueAfter }: MarkRequest): number {
  if ([name, holder, scope].some((word) => word !== undefined && !WORD.test(word)))
    throw new CodedError(
      "CLI_USAGE",
      "--scope, --name and --holder take 1 to 64 letters, digits and hyphens",
    );
  if (backupsUntil === undefined && continueAfter !== undefined)
    throw new CodedError("CLI_USAGE", "--continue-after needs --backups-until");
  if (backupsUntil === undefined) return Number.POSITIVE_INFINITY;
  const isTime = /^\d{4}-\d\d-\d\dT.*(Z|[+-]\d\d:\d\d)$/i.test(backupsUntil);
  const limitMs = Date.parse(backupsUntil);
  if (isTime && !Number.isNaN(limitMs)) return limitMs;
  throw new CodedError("CLI_USAGE", "--backups-until must be a time such as 2027-03-01T10:00:00Z");
}

export const markKeyOf = ({ prefix }: Repository, name: string): string => `${prefix}marks/${name}`;

/**
 * Succeeds if the mark is this holder's, also from an earlier call.
 * @throws CodedError BACKUP_MARK_TAKEN, BACKUP_CHAIN_WENT_ON, CLI_USAGE, FORMAT_VERSION, and what the bucket does.
 */
export async function takeMark(repository: Repository, request: MarkRequest): Promise<void> {
  const { name, holder, scope } = request;
  const key = markKeyOf(repository, name);
  let stored = await writeOnce(repository, request, key, scope === undefined ? holder : DIVIDED);
  if (scope !== undefined && stored === DIVIDED)
    stored = await writeOnce(repository, request, `${key}.${scope}`, holder);
  if (stored !== holder)
    throw new CodedError(
      "BACKUP_MARK_TAKEN",
      `${repository.bucket.nameOf(key)} has another holder`,
    );
  const { continueAfter: after } = request;
  if (after === undefined) return;
  const [newest] = newestBlocks(await readContents(repository));
  const until = newest !== undefined && isBefore(after, newest) ? newest : after;
  // If the holder repeats the call later, the bucket may have the blocks of the continued chain.
  if (Date.parse(until.blockTime) <= limitMsOf(request))
    await recordCut(repository, { kind: "given-up", after, until });
}

/** Returns the holder that the object has afterwards. */
async function writeOnce(
  repository: Repository,
  request: MarkRequest,
  key: string,
  holder: string,
): Promise<string> {
  const limitMs = limitMsOf(request);
  const { bucket } = repository;
  let stored = await bucket.get(key, MAX_MARK_BYTES);
  if (stored === undefined) {
    const ignored = new Set(request.ignoreSeries);
    const ofSeries = newestBlocks(await readContents(repository));
    const newest = ofSeries.find(({ series }) => !ignored.has(series));
    if (newest !== undefined && Date.parse(newest.blockTime) > limitMs)
      throw new CodedError(
        "BACKUP_CHAIN_WENT_ON",
        `${newest.where} has a block of ${newest.blockTime}`,
      );
    // The listings take time, and a store without conditional writes would replace a mark that was made meanwhile.
    stored = await bucket.get(key, MAX_MARK_BYTES);
  }
  if (stored === undefined) {
    await bucket.put(key, Buffer.from(`${holder}\n`), { isCreateOnly: true });
    // The result of a retried write does not say whose mark it is.
    stored = await bucket.get(key, MAX_MARK_BYTES);
  }
  if (stored === undefined)
    throw new CodedError("BUCKET_UNREACHABLE", `${bucket.nameOf(key)} is missing after its write`);
  const content = stored.toString().trimEnd();
  if (content.startsWith(FORMAT_PREFIX) && content !== DIVIDED)
    throw new CodedError(
      "FORMAT_VERSION",
      `${bucket.nameOf(key)} has the format of another release, and this release reads ${DIVIDED}`,
    );
  return content;
}
