// Checks a backup in the bucket, and restores it into a data directory. As with `timed chain restore`,
// only the chain database is replaced, and only by a whole and verified one. An existing sign state is
// never written.

import { existsSync, renameSync, rmSync } from "node:fs";
import { toHex } from "@timecoin/protocol/codec/hex";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { writeNewFile } from "@timecoin/runtime/local-files";
import type { BackupChecked, BackupRestored, BlockPosition } from "@timecoin/sdk/node/backup";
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
import { readGenesis } from "../daemon/genesis-file.ts";
import { finished, historyDirectory, walPath } from "../daemon/open-chain.ts";
import { forgetTrust } from "../daemon/sync/pending-trust.ts";
import { beginHistory, historyFits } from "../history/restored-history.ts";
import { appendBlocks } from "./append-blocks.ts";
import { newestBlocks, readContents } from "./contents.ts";
import { isBefore, recordCut } from "./cuts.ts";
import { type BlockId, parentOf } from "./log/range.ts";
import { blocksDownFrom, lossBelow, missingBlocks, REPAIR_ACTION } from "./log/read-blocks.ts";
import type { Repository } from "./repository.ts";
import { type Choice, choosePoint, OTHER_BRANCH_ACTION } from "./restore-point.ts";
import { type ChainSink, type VerifyOptions, verifyBackup } from "./verify.ts";
import { verifiedBlocks } from "./verify-blocks.ts";

/** As many blocks below its snapshot as a node has that joins by snapshot. */
const BELOW_SNAPSHOT = 100;
/** A node builds the history of a shorter chain within seconds. */
const LONG_CHAIN = 10_000;

export interface CheckOptions extends Choice, Pick<VerifyOptions, "signers"> {
  /** Older blocks are not read. 0 reads all. */
  readonly retainBlocks?: number | undefined;
  /** Reads only a few blocks below the snapshot. */
  readonly skipOldBlocks?: boolean | undefined;
}

export interface RestoreOptions
  extends CheckOptions,
    OldChainOptions,
    Pick<ChainCopyOptions, "dataDir" | "publicKey"> {
  /** Written if it is missing, and otherwise checked. */
  readonly genesisFile?: string | undefined;
  /** False for a node that keeps no history of payments. */
  readonly history?: boolean | undefined;
  /** Awaited before anything is written. */
  readonly onChosen?: ((chosen: Chosen) => Promise<void>) | undefined;
}

export type Chosen = Awaited<ReturnType<typeof openChosen>>;

/**
 * Records that a restore has ended before the newest block in the bucket, if it has.
 * @throws what the bucket does.
 */
export async function recordLeftOut(repository: Repository, after: BlockPosition): Promise<void> {
  const [until] = newestBlocks(await readContents(repository));
  if (until !== undefined && isBefore(after, until))
    await recordCut(repository, { kind: "left-out", after, until });
}

async function openChosen(repository: Repository, options: CheckOptions) {
  const { id, signers, lastHash, untilHeight, toTimeMs, retainBlocks = 0 } = options;
  const needsOldBlocks = id === undefined && retainBlocks === 0;
  const point = await choosePoint(repository, { ...options, needsOldBlocks });
  const { manifest, backup, earlierEnd, needsLastHash } = point;
  const isEndNamed =
    (untilHeight ?? toTimeMs ?? lastHash ?? (backup.fullHeight ? undefined : id)) !== undefined;
  const reach = `${manifest.id} would be restored up to block ${backup.height}`;
  if (needsLastHash && lastHash === undefined)
    throw new CodedError(
      "BACKUP_LEFT_OUT",
      `${reach}, but the chain has continued after an earlier restore, perhaps on another branch. So only its hash identifies that block`,
      { action: OTHER_BRANCH_ACTION },
    );
  if (earlierEnd !== undefined && !isEndNamed)
    throw new CodedError(
      "BACKUP_LEFT_OUT",
      `${reach}, but an earlier restore ended at block ${earlierEnd.height}`,
    );
  const reading = await repository.genesis(manifest.id);
  const params = ledgerParamsOf(reading.genesis, reading.genesisHash);
  const prunedHeight = retainBlocks === 0 ? 0 : backup.height - retainBlocks;
  const lowest = Math.max(
    1,
    prunedHeight + 1,
    options.skipOldBlocks ? manifest.height - BELOW_SNAPSHOT : 1,
  );
  const trust = { signers, isHashTrusted: lastHash !== undefined };
  const blocks = { prunedHeight, lowest, mayLackBlocks: options.skipOldBlocks === true };
  return { ...point, ...reading, ...trust, ...blocks, params };
}

interface Sink extends ChainSink {
  /** The parent of the lowest block so far. */
  addParent(certified: CertifiedBlock): Promise<void>;
}

/** Verifies the snapshot and the blocks before it. The later ones are verified while the caller reads `later`. */
async function verifyChosen(repository: Repository, chosen: Chosen, sink?: Sink) {
  const { contents, backup, omitted, params } = chosen;
  let first: CertifiedBlock | undefined;
  const { head, provenBy } = await verifyBackup(repository, {
    ...chosen,
    sink: {
      addOutputs: async (utxos) => await sink?.addOutputs(utxos),
      addBlock: async (certified) => {
        first ??= certified;
        await sink?.addBlock(certified);
      },
    },
  });
  const firstHeight = first ? await readOldBlocks(chosen, first, sink) : backup.firstHeight;
  const lowestRead = Math.max(lowestStored(chosen), firstHeight);
  const checked: BackupChecked = {
    backup: { ...backup, firstHeight },
    provenBy,
    ...omitted,
    ...(lowestRead > firstHeight && { lowestRead }),
    ...lossBelow(firstHeight, chosen.manifest),
  };
  return { checked, head, later: verifiedBlocks(contents.log, head, backup, params) };
}

/** A backup of an earlier release has its blocks in its parts, which are read in any case. */
const lowestStored = ({ manifest, lowest, prunedHeight }: Chosen): Height =>
  Math.min(manifest.proofSha256 === undefined ? prunedHeight + 1 : lowest, manifest.height);

/** Returns the lowest block that the bucket has. */
async function readOldBlocks(
  { contents: { log }, manifest, lowest, mayLackBlocks }: Chosen,
  { block: { header } }: CertifiedBlock,
  sink: Sink | undefined,
): Promise<Height> {
  let parent: BlockId = { height: header.height - 1, blockHash: toHex(header.parentHash) };
  for await (const { certified, logged } of blocksDownFrom(log, parent, lowest)) {
    await sink?.addParent(certified);
    parent = parentOf(logged);
  }
  const needed = Math.max(lowest, manifest.firstHeight);
  // The names of the ranges show how far the blocks that were not read go back.
  if (parent.height < needed || mayLackBlocks) return (await log.route(parent)).below.height + 1;
  const [, lower] = await Array.fromAsync(log.routes(parent, needed));
  const from = Math.max(needed, (lower?.top.height ?? 0) + 1);
  const { code, message } = missingBlocks(log, from, parent.height);
  const action = `${REPAIR_ACTION} To restore the chain without them, pass --skip-old-blocks.`;
  throw new CodedError(code, message, { action });
}

/** @throws CodedError BACKUP_*, BUCKET_*, FORMAT_VERSION, RULES_UNSUPPORTED. */
export async function checkInBucket(
  repository: Repository,
  options: CheckOptions,
): Promise<BackupChecked> {
  const { checked, later } = await verifyChosen(repository, await openChosen(repository, options));
  while ((await later.next()).done !== true);
  return checked;
}

/** @throws as checkInBucket, and DATA_DIR_*, NODE_HALTED, GENESIS_INVALID, STORE_*. */
export async function restoreFromBucket(
  repository: Repository,
  options: RestoreOptions,
): Promise<BackupRestored> {
  const { dataDir, genesisFile, lastHash } = options;
  const chosen = await openChosen(repository, options);
  await options.onChosen?.(chosen);
  const { made, aside } = await swapChain(options, async (target) => {
    refuseOtherChain(dataDir, repository.genesisHash);
    if (genesisFile !== undefined) {
      if (!existsSync(genesisFile)) writeNewFile(genesisFile, chosen.text, 0o644);
      readGenesis(genesisFile, repository.genesisHash);
    }
    const database = await RestoredDatabase.begin(target, chosen.genesisHash, BULK_SIZES);
    try {
      const { checked, head, later } = await verifyChosen(
        repository,
        chosen,
        sinkOf(database, chosen),
      );
      await database.finish(head);
      if (checked.backup.height > head.height)
        await appendTo(restoringName(target), { head, later }, chosen, options);
      noteLostSignState(options, chosen.genesisHash);
      if (lastHash !== undefined) forgetTrust(dataDir);
      return checked;
    } catch (error) {
      await Promise.allSettled([database.abandon()]);
      throw error;
    }
  });
  return aside === undefined ? made : { ...made, oldChain: aside };
}

const sinkOf = (database: RestoredDatabase, { prunedHeight, manifest }: Chosen): Sink => ({
  addOutputs: (utxos) => database.addOutputs(utxos),
  addParent: (certified) => database.addParent(storedBlockOf(certified)),
  addBlock: async (certified) => {
    // A database always has the block of its head.
    if (certified.block.header.height > Math.min(prunedHeight, manifest.height - 1))
      await database.addBlock(storedBlockOf(certified), true);
  },
});

/** A node checks at its start whether a history fits its chain, so the history needs no swap together with the chain. */
async function appendTo(
  directory: string,
  { head, later }: { readonly head: ChainHead; readonly later: AsyncIterable<CertifiedBlock> },
  chosen: Chosen,
  { dataDir, history = true }: RestoreOptions,
): Promise<void> {
  const store = await openLevelStore({ directory, refusesDamage: true });
  const [target, unfinished] = [
    historyDirectory(dataDir),
    restoringName(historyDirectory(dataDir)),
  ];
  try {
    const isSlowToBuild = store.base() > 1 || head.height > LONG_CHAIN;
    if (!history || !isSlowToBuild) return await appendBlocks(store, later, chosen);
    {
      await using index = await beginHistory(unfinished, chosen.genesis, store, head);
      await appendBlocks(store, later, { ...chosen, onCommitted: (commits) => index.add(commits) });
    }
    if (await historyFits(target, store)) return;
    rmSync(target, { recursive: true, force: true });
    renameSync(unfinished, target);
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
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
