// Checks a backup in the bucket, and restores it into a data directory. As with `timed chain restore`,
// only the chain database is replaced, and only by a whole and verified one. An existing sign state is
// never written.

import { existsSync } from "node:fs";
import { toHex } from "@timecoin/protocol/codec/hex";
import { storedBlockOf } from "@timecoin/protocol/crypto/ids";
import { CodedError } from "@timecoin/protocol/types/errors";
import { writeNewFile } from "@timecoin/runtime/local-files";
import type { BackupChecked, BackupRestored } from "@timecoin/sdk/node/backup";
import { systemDisk } from "../adapters/disk.ts";
import { BULK_SIZES } from "../adapters/level-store/reads.ts";
import { RestoredDatabase } from "../adapters/level-store/restored-database.ts";
import { readSignState, signStatePath } from "../adapters/signer/sign-state-file.ts";
import { decodeWal } from "../adapters/wal-format.ts";
import {
  type ChainCopyOptions,
  noteLostSignState,
  swapChain,
} from "../daemon/backup/chain-copy.ts";
import { readGenesis } from "../daemon/genesis-file.ts";
import { walPath } from "../daemon/open-chain.ts";
import { forgetTrust } from "../daemon/sync/pending-trust.ts";
import type { Repository } from "./repository.ts";
import { type ChainSink, type Trust, verifyBackup } from "./verify.ts";

export interface CheckOptions extends Trust {
  /** The newest verified backup by default. */
  readonly id?: string | undefined;
}

export interface RestoreOptions
  extends CheckOptions,
    Pick<ChainCopyOptions, "dataDir" | "keepOld" | "publicKey"> {
  /** Written if it is missing, and otherwise checked. */
  readonly genesisFile?: string | undefined;
  /** Older blocks are verified, but not stored. 0 stores all. */
  readonly retainBlocks?: number | undefined;
  /** As store.singleCertificate. Default: as in the database that was backed up. */
  readonly singleCertificate?: boolean | undefined;
}

async function openChosen(repository: Repository, id: string | undefined) {
  const { manifest } = await repository.open(repository.choose(await repository.folders(id), id));
  return { manifest, ...(await repository.genesis(manifest.id)) };
}

/** @throws CodedError BACKUP_*, BUCKET_*, FORMAT_VERSION, RULES_UNSUPPORTED. */
export async function checkInBucket(
  repository: Repository,
  options: CheckOptions,
): Promise<BackupChecked> {
  const chosen = await openChosen(repository, options.id);
  const { backup, provenBy } = await verifyBackup(repository, { ...options, ...chosen });
  return { backup, provenBy };
}

/** @throws as checkInBucket, and DATA_DIR_*, NODE_HALTED, GENESIS_INVALID, STORE_*. */
export async function restoreFromBucket(
  repository: Repository,
  options: RestoreOptions,
): Promise<BackupRestored> {
  const { dataDir, genesisFile, lastHash, retainBlocks = 0 } = options;
  const chosen = await openChosen(repository, options.id);
  const prunedHeight = retainBlocks === 0 ? 0 : chosen.manifest.height - retainBlocks;
  const { made, aside } = await swapChain(options, async (target) => {
    refuseOtherChain(dataDir, repository.genesisHash);
    if (genesisFile !== undefined) {
      if (!existsSync(genesisFile)) writeNewFile(genesisFile, chosen.text, 0o644);
      readGenesis(genesisFile, repository.genesisHash);
    }
    const database = await RestoredDatabase.begin(target, chosen.genesisHash, BULK_SIZES);
    // In its former format, the chain fits where it did before, and the same releases can open it.
    const isSingle =
      options.singleCertificate ??
      chosen.manifest.singleCertificate ??
      (chosen.genesis.parameters.rulesVersion ?? 1) >= 2;
    const sink: ChainSink = {
      addOutputs: (utxos) => database.addOutputs(utxos),
      addBlock: async (certified) => {
        if (certified.block.header.height > prunedHeight)
          await database.addBlock(storedBlockOf(certified), isSingle);
      },
    };
    try {
      const { head, ...checked } = await verifyBackup(repository, { ...options, ...chosen, sink });
      await database.finish(head);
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

/**
 * A restore would delete that chain. Its database is not opened, because it may be damaged. Neither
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
