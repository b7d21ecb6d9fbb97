// Makes a backup: the genesis, the snapshot, the blocks that the log lacks, the proof and last the manifest. It then
// reads all of them back, and only after that writes the mark.

import { CodedError } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import type { BackupChecked, BackupCreated, LastBlock } from "@timecoin/sdk/node/backup";
import type { About } from "../daemon/backup/chain-stream.ts";
import { isInCut, readCuts } from "./cuts.ts";
import {
  backupOf,
  GENESIS,
  jsonBytes,
  MANIFEST,
  MAX_MANIFEST_BYTES,
  type Manifest,
  newId,
  PROOF,
  sha256Of,
  VERIFIED,
} from "./layout.ts";
import { BlockLog, type Route } from "./log/block-log.ts";
import { deleteMerged, mergeSmall } from "./log/merge.ts";
import { missingBlocks } from "./log/read-blocks.ts";
import { checkInTurn, deleteRepaired, uploadMissing } from "./log/upload.ts";
import { writeParts } from "./parts.ts";
import { type Folder, genesisWithHash, isFaultOfBackup, type Repository } from "./repository.ts";
import { deleteBackup, deletionFailure, prune, type Retention } from "./retention.ts";
import { encodeProof, makeProof, type ProofInput } from "./set-proof.ts";
import { type SourceOptions, withChainOf } from "./source.ts";
import { checkStore } from "./store-check.ts";
import { verifyBackup } from "./verify.ts";

const MAX_SUSPECTS = 100;
/** Less than a pod's grace period. */
const CLEAN_UP_MS = 20_000;

/** Without `keep` and `keepForMs`, no older backup is deleted. */
export interface CreateOptions extends SourceOptions, Omit<Retention, "spared"> {
  readonly note?: string | undefined;
  /** Called once the backup's last block is known, which is long before it is verified. */
  readonly onBegin?: ((last: LastBlock) => void) | undefined;
  /** Override PART_BYTES and RANGE_BYTES with less, for tests. */
  readonly partBytes?: number | undefined;
  readonly rangeBytes?: number | undefined;
}

interface Snapshot extends Pick<ProofInput, "genesis" | "head"> {
  readonly about: About;
  readonly fields: Pick<Manifest, "id" | "createdAt" | "parts" | "note">;
}

interface Uploaded {
  readonly manifest: Manifest;
  readonly log: BlockLog;
  readonly route: Route;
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
  const { manifest, checked, log, route } = await uploadVerified(repository, options);
  // From here on nothing is taken back: another run may delete older backups as soon as the mark
  // exists, which it can although its request failed.
  await markVerified(repository, manifest);
  // Credentials that may not delete are enough for a backup.
  await deleteMerged(log).catch(unlessCoded);
  await deleteRepaired(log, route);
  const pruned = await applyRetention(repository, { ...options, spared: manifest.id });
  const oldest = await verifiedManifest(repository, options.series, "oldest").catch(unlessCoded);
  return {
    ...checked,
    ...(pruned && { pruned }),
    ...(oldest && { oldest: { height: oldest.height, blockTime: oldest.blockTime } }),
    ...(manifest.lostFrom && { missing: describeLoss(log, route, manifest.lostFrom) }),
  };
}

function unlessCoded(error: unknown): undefined {
  if (!(error instanceof CodedError)) throw error;
}

async function applyRetention(repository: Repository, retention: Retention) {
  if ((retention.keep ?? retention.keepForMs) === undefined) return undefined;
  return await prune(repository, retention).catch((error: unknown) => {
    if (!(error instanceof CodedError)) throw error;
    return { kept: 1, deleted: 0, failure: deletionFailure(error) };
  });
}

function describeLoss(
  log: BlockLog,
  { below: { height } }: Route,
  lostFrom: number,
): BackupCreated["missing"] {
  const from = (log.ranges.find((range) => range.height < height)?.height ?? lostFrom - 1) + 1;
  const { message } = missingBlocks(log, from, height);
  return { code: "BACKUP_BLOCKS_LOST", message: `${message}. The node lacks block ${height} too` };
}

/** Of the series' backups that no restore has left out. For the newest, any series will do if this one has none. */
async function verifiedManifest(
  repository: Repository,
  series: string | undefined,
  which: "newest" | "oldest",
): Promise<Manifest | undefined> {
  const cuts = await readCuts(repository);
  const all = (await repository.folders()).filter(
    (folder) => folder.names.has(VERIFIED) && !cuts.some((cut) => isInCut(cut, folder)),
  );
  const isOwn = (folder: Folder): boolean => folder.series === series;
  const folder = which === "oldest" ? all.findLast(isOwn) : (all.find(isOwn) ?? all[0]);
  try {
    return folder && (await repository.open(folder)).manifest;
  } catch (error) {
    if (!isFaultOfBackup(error)) throw error;
    return undefined;
  }
}

/** Removes its snapshot if it fails. Its ranges stay, so the next attempt continues from there. */
async function uploadVerified(
  repository: Repository,
  options: CreateOptions,
): Promise<Uploaded & { readonly checked: BackupChecked }> {
  let id: string | undefined;
  try {
    const snapshot = await uploadSnapshot(repository, options, (begun) => {
      id = begun;
    });
    const uploaded = await uploadBlocks(repository, snapshot, options);
    const checked = await readBack(repository, uploaded.manifest);
    await checkStore(repository, uploaded.manifest);
    return { ...uploaded, checked };
  } catch (error) {
    // If this fails too, the next backup that succeeds removes the leftover.
    const later = repository.withSignal(AbortSignal.timeout(CLEAN_UP_MS));
    if (id !== undefined) await Promise.allSettled([deleteBackup(later, id)]);
    // If the store refuses what it has just accepted, the fault is in the credentials or its settings.
    const isRefusal = error instanceof CodedError && error.code === "BACKUP_UNREADABLE";
    throw isRefusal ? (error.cause ?? error) : error;
  }
}

const uploadSnapshot = (
  repository: Repository,
  options: CreateOptions,
  onId: (id: string) => void,
): Promise<Snapshot> =>
  withChainOf(options, async ({ about, genesisText, head, bytes }) => {
    const name = `the genesis of the node ${options.from.origin}`;
    const { genesis } = genesisWithHash(genesisText, name, repository.genesisHash);
    const [id, createdAt] = [newId(about, options.series, Date.now()), new Date().toISOString()];
    onId(id);
    options.onBegin?.(about);
    await repository.write(id, GENESIS, Buffer.from(genesisText));
    const parts = await writeParts(repository, id, bytes, options.partBytes);
    const { note } = options;
    return {
      about,
      genesis,
      head,
      fields: { id, createdAt, parts, ...(note !== undefined && { note }) },
    };
  });

/** Completes the log up to the snapshot, and writes the proof and the manifest. */
async function uploadBlocks(
  repository: Repository,
  snapshot: Snapshot,
  options: CreateOptions,
): Promise<Uploaded> {
  const { about, fields } = snapshot;
  const previous = await verifiedManifest(repository, options.series, "newest");
  const log = await BlockLog.open(repository, { series: options.series ?? "" });
  const afterMs = Date.parse((previous ?? fields).createdAt);
  const untilMs = Date.parse(fields.createdAt);
  await checkInTurn(log, about, { afterMs, untilMs, suspects: previous?.suspects ?? [] });
  const { route, proof } = await completeLog({ ...snapshot, repository, log, previous }, options);
  const bytes = encodeProof(proof);
  await repository.write(fields.id, PROOF, bytes);
  const inLog = Math.min(route.below.height + 1, about.height);
  const firstHeight = options.discardOldBlocks ? Math.max(inLog, about.firstHeight) : inLog;
  const steps = route.steps.filter(({ to }) => to >= firstHeight);
  const suspects = log.faulty.slice(0, MAX_SUSPECTS).map(({ name }) => name);
  // The log never had the blocks of an earlier release's backup.
  const lostFrom = previous?.proofSha256
    ? (previous.lostFrom ?? previous.firstHeight)
    : firstHeight;
  const manifest: Manifest = {
    ...about,
    type: STORED_FORMATS.bucketBackupWithRanges,
    firstHeight,
    ...fields,
    proofSha256: sha256Of(bytes),
    rangeBytes: steps.reduce((sum, { range }) => sum + range.sizeBytes, 0),
    ...(!options.discardOldBlocks && lostFrom < firstHeight && { lostFrom }),
    ...(suspects.length > 0 && { suspects }),
  };
  await repository.write(fields.id, MANIFEST, jsonBytes(manifest));
  return { manifest, log, route };
}

/** The proof reads the new blocks. A range in which it finds a fault is uploaded again. */
async function completeLog(input: Omit<ProofInput, "route"> & Snapshot, options: CreateOptions) {
  const { log, about } = input;
  const upload = { ...options, firstHeight: about.firstHeight };
  for (;;) {
    await uploadMissing(log, about, upload);
    const faults = log.faultCount;
    await mergeSmall(log, about, options.rangeBytes);
    const route = await log.route(about);
    const proof = await makeProof({ ...input, route }).catch((error: unknown) => {
      if (!isFaultOfBackup(error) || log.faultCount === faults) throw error;
    });
    if (proof !== undefined && log.faultCount === faults) return { route, proof };
  }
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
  await repository.write(id, VERIFIED, mark);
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
