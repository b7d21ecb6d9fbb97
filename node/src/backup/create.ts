// Makes a backup: the genesis, the parts and last the manifest. It then reads all of them back, and only
// after that writes the mark.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { BackupChecked, BackupCreated, LastBlock } from "@timecoin/sdk/node/backup";
import {
  backupOf,
  GENESIS,
  jsonBytes,
  MANIFEST,
  MAX_MANIFEST_BYTES,
  type Manifest,
  newId,
  sha256Of,
  VERIFIED,
} from "./layout.ts";
import { writeParts } from "./parts.ts";
import { genesisWithHash, type Repository } from "./repository.ts";
import { deleteBackup, deletionFailure, prune } from "./retention.ts";
import { type SentChain, type SourceOptions, withChainOf } from "./source.ts";
import { checkStore } from "./store-check.ts";
import { verifyBackup } from "./verify.ts";

/** Less than a pod's grace period. */
const CLEAN_UP_MS = 20_000;

export interface CreateOptions extends SourceOptions {
  readonly series?: string | undefined;
  readonly note?: string | undefined;
  /** Without it, nothing older is deleted. */
  readonly keep?: number | undefined;
  readonly discardOldBlocks?: boolean | undefined;
  /** Called once the backup's id and last block are known, which is long before it is verified. */
  readonly onBegin?: ((id: string, last: LastBlock) => void) | undefined;
  /** Overrides PART_BYTES with less, for tests. */
  readonly partBytes?: number | undefined;
}

/**
 * A failure of the deletions that follow is in the result.
 * @throws CodedError BACKUP_*, BUCKET_*.
 */
export async function createBackup(
  repository: Repository,
  options: CreateOptions,
): Promise<BackupCreated> {
  // Wrong settings are found before the node does any work.
  await repository.bucket.list(repository.prefix).next();
  const { manifest, checked } = await uploadVerified(repository, options);
  // From here on nothing is taken back: another run may delete older backups as soon as the mark
  // exists, which it can although its request failed.
  await markVerified(repository, manifest);
  const { keep, series, discardOldBlocks } = options;
  if (keep === undefined) return checked;
  const pruned = await prune(repository, {
    keep,
    series,
    discardOldBlocks,
    spared: manifest.id,
  }).catch((error: unknown) => {
    if (!(error instanceof CodedError)) throw error;
    return { kept: 1, deleted: 0, failure: deletionFailure(error) };
  });
  return { ...checked, pruned };
}

/** Removes what it has written if it fails. */
async function uploadVerified(
  repository: Repository,
  options: CreateOptions,
): Promise<{ readonly manifest: Manifest; readonly checked: BackupChecked }> {
  let id: string | undefined;
  try {
    const manifest = await withChainOf(options, async (chain) => {
      const name = `the genesis of the node ${options.from.origin}`;
      genesisWithHash(chain.genesisText, name, repository.genesisHash);
      id = newId(chain.about, options.series, Date.now());
      options.onBegin?.(id, chain.about);
      return await upload(repository, id, chain, options);
    });
    const checked = await readBack(repository, manifest);
    await checkStore(repository, manifest);
    return { manifest, checked };
  } catch (error) {
    // If this fails too, the next backup that succeeds removes the leftover.
    const later = repository.withSignal(AbortSignal.timeout(CLEAN_UP_MS));
    if (id !== undefined) await Promise.allSettled([deleteBackup(later, id)]);
    // If the store refuses what it has just accepted, the fault is in the credentials or its settings.
    throw error instanceof CodedError && error.code === "BACKUP_UNREADABLE" ? error.cause : error;
  }
}

async function upload(
  repository: Repository,
  id: string,
  { about, genesisText, bytes }: SentChain,
  { note, partBytes }: CreateOptions,
): Promise<Manifest> {
  const createdAt = new Date().toISOString();
  await repository.bucket.put(repository.keyOf(id, GENESIS), Buffer.from(genesisText));
  const parts = await writeParts(repository, id, bytes, partBytes);
  const manifest = { ...about, id, createdAt, parts, ...(note === undefined ? {} : { note }) };
  await repository.bucket.put(repository.keyOf(id, MANIFEST), jsonBytes(manifest));
  return manifest;
}

/** Takes the same steps as a restore, with only the bucket's content. */
async function readBack(repository: Repository, written: Manifest): Promise<BackupChecked> {
  const { id } = written;
  await expectObject(repository, id, MANIFEST, jsonBytes(written));
  const { manifest } = await repository.open(repository.choose(await repository.folders(id), id));
  const { genesis } = await repository.genesis(id);
  const signers = [backupOf(written).signer];
  const { backup, provenBy } = await verifyBackup(repository, { manifest, genesis, signers });
  return { backup, provenBy };
}

async function markVerified(repository: Repository, manifest: Manifest): Promise<void> {
  const { id } = manifest;
  const verifiedAt = new Date().toISOString();
  const mark = jsonBytes({ manifestSha256: sha256Of(jsonBytes(manifest)), verifiedAt });
  await repository.bucket.put(repository.keyOf(id, VERIFIED), mark);
  await expectObject(repository, id, VERIFIED, mark);
  // A run with a newer backup may have taken this one for a leftover meanwhile.
  await repository.open(repository.choose(await repository.folders(id), id));
}

async function expectObject(
  repository: Repository,
  id: string,
  name: string,
  bytes: Buffer,
): Promise<void> {
  if (!bytes.equals(await repository.read(id, name, MAX_MANIFEST_BYTES)))
    throw repository.damaged(id, name, "the store returns other bytes than it was given");
}
