// Checks a backup in the bucket, and restores it into a data directory. As with `timed chain restore`,
// only the chain database is replaced, and only by a whole and verified one. An existing sign state is
// never written.

import { existsSync } from "node:fs";
import { toHex } from "@timecoin/protocol/codec/hex";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { printable } from "@timecoin/runtime/pure/print";
import type {
  BackupChecked,
  BackupRestored,
  BlockPosition,
  LastBlock,
} from "@timecoin/sdk/node/backup";
import { systemDisk } from "../adapters/disk.ts";
import { openLevelStore } from "../adapters/level-store/open.ts";
import { BULK_SIZES } from "../adapters/level-store/reads.ts";
import { RestoredDatabase, restoringName } from "../adapters/level-store/restored-database.ts";
import { readSignState, signStatePath } from "../adapters/signer/sign-state-file.ts";
import { decodeWal } from "../adapters/wal-format.ts";
import {
  type ChainCopyOptions,
  noteLostSignState,
  swapChain,
} from "../daemon/backup/chain-copy.ts";
import type { OldChainOptions } from "../daemon/backup/old-chain.ts";
import type { UndoneChanges } from "../daemon/backup/undone-changes.ts";
import { readGenesis } from "../daemon/genesis-file.ts";
import { finished, walPath } from "../daemon/open-chain.ts";
import { forgetTrust } from "../daemon/sync/pending-trust.ts";
import { cutWith, isBefore, isInCut, readCuts, recordCut } from "./cuts.ts";
import type { Manifest } from "./layout.ts";
import { findComplete } from "./old-blocks.ts";
import { type Folder, isFaultOfBackup, type Repository } from "./repository.ts";
import { type AppendOptions, appendBlocks } from "./shipped/append-blocks.ts";
import { type EndChoice, restorePointOf } from "./shipped/restore-point.ts";
import { verifiedBlocks } from "./shipped/verify-blocks.ts";
import { type ChainSink, type VerifyOptions, verifyBackup } from "./verify.ts";

export interface CheckOptions extends EndChoice, Pick<VerifyOptions, "signers"> {
  /** By default the newest verified backup, or an older one that reaches as far and has block 1. */
  readonly id?: string | undefined;
  /** Older blocks are verified, but not stored. 0 stores all. */
  readonly retainBlocks?: number | undefined;
}

export interface RestoreOptions
  extends CheckOptions,
    OldChainOptions,
    Pick<ChainCopyOptions, "dataDir" | "publicKey"> {
  /** Written if it is missing, and otherwise checked. */
  readonly genesisFile?: string | undefined;
}

/**
 * The backup and the last block that the options select. `earlierEnd` is set if an earlier restore has left out that
 * block. `needsLastHash` is set if the bucket also has blocks from after that restore: they may be of another branch,
 * which has the same heights. `pruned` is the newer backup without block 1, if one was passed over.
 * @param folders those of the backups to choose from.
 */
export async function chooseEnd(
  repository: Repository,
  folders: readonly Folder[],
  options: CheckOptions,
) {
  const cuts = await readCuts(repository);
  const { id, retainBlocks = 0 } = options;
  const { manifest: newest } = await repository.open(repository.choose(folders, id, cuts));
  const end = await restorePointOf(repository.shipped, newest, options, cuts);
  const lacksOldBlocks = id === undefined && retainBlocks === 0 && newest.firstHeight > 1;
  const complete = lacksOldBlocks
    ? await findComplete(repository, { folders, cuts }, end, options)
    : undefined;
  const { manifest, point } = complete ?? { manifest: newest, point: end };
  // The oldest cut, because a later one may also cover the blocks that followed it.
  const cut = cuts.find((each) => isInCut(each, point.backup));
  const needsLastHash =
    cut !== undefined && (await newestAfter(repository, cut.until)) !== undefined;
  const earlierEnd = (needsLastHash ? cut : cutWith(cuts, "left-out", point.backup))?.after;
  return { manifest, point, cuts, earlierEnd, needsLastHash, pruned: complete && newest };
}

/** The newest block in the bucket, if it is later than `block`. */
async function newestAfter(
  repository: Repository,
  block: BlockPosition,
): Promise<BlockPosition | undefined> {
  const [newest] = await repository.newestBlocks(await repository.folders());
  return newest !== undefined && isBefore(block, newest) ? newest : undefined;
}

/**
 * Records that a restore has ended before the newest block in the bucket, if it has.
 * @throws what the bucket does.
 */
export async function recordLeftOut(repository: Repository, after: BlockPosition): Promise<void> {
  const until = await newestAfter(repository, after);
  if (until !== undefined) await recordCut(repository, { kind: "left-out", after, until });
}

/** Adds the shipped blocks after the restored one. Returns a warning if the bucket fails, and otherwise "". */
export async function addLeftOutBlocks(
  repository: Repository,
  restored: LastBlock,
  undone: UndoneChanges,
): Promise<string> {
  try {
    for await (const { block } of repository.shipped.readableAfter(restored)) undone.add(block);
    return "";
  } catch (error) {
    // The chain is restored, so the command must not fail.
    if (!(error instanceof CodedError)) throw error;
    return `warning: the blocks that were left out may have changed the validators, but cannot be read: ${printable(error.message)}\n`;
  }
}

async function openChosen(repository: Repository, options: CheckOptions) {
  const { id, signers, lastHash, untilHeight } = options;
  const folders = await repository.folders(id);
  const { manifest, point, earlierEnd, needsLastHash, pruned } = await chooseEnd(
    repository,
    folders,
    options,
  );
  const isEndNamed = (untilHeight ?? lastHash ?? (point.shipped ? undefined : id)) !== undefined;
  const reason = `${manifest.id} would be restored up to block ${point.backup.height}, but an earlier restore ended at block ${earlierEnd?.height}`;
  if (needsLastHash && lastHash === undefined)
    throw new CodedError(
      "BACKUP_LEFT_OUT",
      `${reason}, and the bucket has blocks from after that restore. These may be of another branch, so only its hash identifies the last block`,
      {
        action:
          "Choose a backup that `timed backup list` shows as Verified, and end at a block that no restore has left out. If you do want this block, pass its hash as --last-hash.",
      },
    );
  if (earlierEnd !== undefined && !isEndNamed) throw new CodedError("BACKUP_LEFT_OUT", reason);
  const reading = await repository.genesis(manifest.id);
  const params = ledgerParamsOf(reading.genesis, reading.genesisHash);
  const isHashTrusted = lastHash !== undefined;
  return { manifest, ...reading, point, params, signers, isHashTrusted, pruned };
}

/** Verifies the full backup. The shipped blocks are verified while the caller reads `later` to its end. */
async function verifyChosen(
  repository: Repository,
  chosen: Awaited<ReturnType<typeof openChosen>> & Pick<VerifyOptions, "sink">,
) {
  const { head, provenBy } = await verifyBackup(repository, chosen);
  const { backup, leftOut, abandoned } = chosen.point;
  const omitted = { ...(leftOut && { leftOut }), ...(abandoned && { abandoned }) };
  const checked: BackupChecked = { backup, provenBy, ...omitted };
  const later = verifiedBlocks(repository.shipped, chosen.point, head, chosen.params);
  return { checked, head, later };
}

/** The usual advice gives up the blocks after a fault, although the newer backup may not need the faulty object. */
function withPrunedAdvice(error: unknown, pruned: Manifest | undefined): unknown {
  if (pruned === undefined || !(error instanceof CodedError) || !isFaultOfBackup(error))
    return error;
  const action = `To give up only the blocks below ${pruned.firstHeight}, pass --id ${pruned.id}. Otherwise: ${error.action}`;
  return new CodedError(error.code, error.message, { cause: error, action });
}

/** @throws CodedError BACKUP_*, BUCKET_*, FORMAT_VERSION, RULES_UNSUPPORTED. */
export async function checkInBucket(
  repository: Repository,
  options: CheckOptions,
): Promise<BackupChecked> {
  const chosen = await openChosen(repository, options);
  try {
    const { checked, later } = await verifyChosen(repository, chosen);
    while ((await later.next()).done !== true);
    return checked;
  } catch (error) {
    throw withPrunedAdvice(error, chosen.pruned);
  }
}

/** @throws as checkInBucket, and DATA_DIR_*, NODE_HALTED, GENESIS_INVALID, STORE_*. */
export async function restoreFromBucket(
  repository: Repository,
  options: RestoreOptions,
): Promise<BackupRestored> {
  const { dataDir, genesisFile, lastHash, retainBlocks = 0 } = options;
  const chosen = await openChosen(repository, options);
  const { manifest, point, params } = chosen;
  const prunedHeight = retainBlocks === 0 ? 0 : point.backup.height - retainBlocks;
  const { made, aside } = await swapChain(options, async (target) => {
    refuseOtherChain(dataDir, repository.genesisHash);
    if (genesisFile !== undefined) {
      if (!existsSync(genesisFile)) writeNewFile(genesisFile, chosen.text, 0o644);
      readGenesis(genesisFile, repository.genesisHash);
    }
    const database = await RestoredDatabase.begin(target, chosen.genesisHash, BULK_SIZES);
    const sink: ChainSink = {
      addOutputs: (utxos) => database.addOutputs(utxos),
      addBlock: async (certified) => {
        // A database always has the block of its head.
        if (certified.block.header.height > Math.min(prunedHeight, manifest.height - 1))
          await database.addBlock(storedBlockOf(certified), true);
      },
    };
    try {
      const { checked, head, later } = await verifyChosen(repository, { ...chosen, sink });
      await database.finish(head);
      if (point.shipped !== undefined)
        await appendTo(restoringName(target), later, { params, prunedHeight });
      noteLostSignState(options, chosen.genesisHash);
      if (lastHash !== undefined) forgetTrust(dataDir);
      return checked;
    } catch (error) {
      await Promise.allSettled([database.abandon()]);
      throw withPrunedAdvice(error, chosen.pruned);
    }
  });
  return aside === undefined ? made : { ...made, oldChain: aside };
}

async function appendTo(
  directory: string,
  blocks: AsyncIterable<CertifiedBlock>,
  options: AppendOptions,
): Promise<void> {
  const store = await openLevelStore({ directory, refusesDamage: true });
  try {
    await appendBlocks(store, blocks, options);
  } finally {
    await finished((done) => store.close(done));
  }
}

/**
 * A restore would replace that chain. Its database is not opened, because it may be damaged. Neither
 * file has to be readable.
 */
function refuseOtherChain(dataDir: string, genesisHash: string): void {
  const ofWal = (path: string): Uint8Array | undefined => {
    const wal = decodeWal(systemDisk.read(path) ?? new Uint8Array());
    return wal.ok ? wal.value.header.genesisHash : undefined;
  };
  const readers = new Map([
    [walPath(dataDir), ofWal],
    [signStatePath(dataDir), (path: string) => readSignState(path, systemDisk)?.genesisHash],
  ]);
  for (const [path, read] of readers) {
    let found: Uint8Array | undefined;
    try {
      found = read(path);
    } catch {
      continue;
    }
    if (found !== undefined && toHex(found) !== genesisHash)
      throw new CodedError("BACKUP_FOREIGN", `${path} belongs to the chain ${toHex(found)}`);
  }
}
