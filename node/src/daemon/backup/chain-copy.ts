// Copies of the chain database of a node that is down: into a backup, and back (docs/adr/0051). Only the database is
// copied. Sign state, log and keys never are, so no restore can bring back an old sign state. A copy takes its
// place only after a full audit, by a rename. Called by chain-command.ts.

import {
  closeSync,
  copyFileSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  realpathSync,
  rmSync,
} from "node:fs";
import { join } from "node:path";
import { lockDataDir, requireDataDir } from "../../adapters/data-dir-lock.ts";
import { systemDisk } from "../../adapters/disk.ts";
import { refuseWhereHalted } from "../../adapters/halt-marker.ts";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { moveTo } from "../../adapters/level-store/rebuild.ts";
import { restoringName, takeRestoredPlace } from "../../adapters/level-store/restored-database.ts";
import { toHex } from "../../codec/hex.ts";
import { genesisHashOf } from "../../genesis.ts";
import { CodedError, reasonOf } from "../../types/errors.ts";
import type { ChainHead } from "../../types/ledger.ts";
import { chainDirectory, finished, readGenesis } from "../open-chain.ts";

export interface ChainCopyOptions {
  readonly dataDir: string;
  readonly genesisFile: string;
  /** The directory of the backup. It holds `chain` and `genesis.json`. */
  readonly backup: string;
}

/**
 * Makes the backup, and says what it holds. A backup that is there is never replaced. One of the same head counts as made.
 * @throws CodedError BACKUP_REFUSED, DATA_DIR_*, NODE_HALTED, GENESIS_INVALID, STORE_*.
 */
export async function saveChain({
  dataDir,
  genesisFile,
  backup,
}: ChainCopyOptions): Promise<string> {
  requireDataDir(dataDir);
  const [from, to] = [chainDirectory(dataDir), chainDirectory(backup)];
  return await whileDown(dataDir, async () => {
    if (existsSync(to)) {
      const there = await checked(to, genesisFile);
      if (there === (await checked(from, genesisFile))) return `saved ${there}`;
      throw new CodedError("BACKUP_REFUSED", `${backup} holds another backup, with ${there}`);
    }
    const blocks = await copyChecked(from, restoringName(to), genesisFile);
    copyDurably(genesisFile, join(backup, "genesis.json"));
    moveTo(restoringName(to), to);
    return `saved ${blocks}`;
  });
}

/** Puts the backup in the place of the node's chain. The backup is only read. @throws as saveChain. */
export async function restoreChain({
  dataDir,
  genesisFile,
  backup,
}: ChainCopyOptions): Promise<string> {
  return await whileDown(dataDir, async () => {
    const to = placeOfChain(dataDir);
    const blocks = await copyChecked(chainDirectory(backup), restoringName(to), genesisFile);
    takeRestoredPlace(to);
    return `restored ${blocks}`;
  });
}

/** Leaves the node without blocks. @throws CodedError DATA_DIR_*, NODE_HALTED, STORE_*. */
export async function dropChain({ dataDir }: Pick<ChainCopyOptions, "dataDir">): Promise<string> {
  return await whileDown(dataDir, async () => {
    const to = placeOfChain(dataDir);
    rmSync(restoringName(to), { recursive: true, force: true });
    mkdirSync(restoringName(to));
    takeRestoredPlace(to);
    return "dropped the chain: the node takes it from its peers";
  });
}

/** The chain of a halted node may be wrong, and it is evidence. So it is neither copied nor replaced. */
export async function whileDown(dataDir: string, work: () => Promise<string>): Promise<string> {
  const lock = await lockDataDir(dataDir);
  try {
    refuseWhereHalted(dataDir);
    return await work();
  } finally {
    await lock.release();
  }
}

/** The chain may lie on another disk, behind a link: what replaces it must lie beside it there. */
function placeOfChain(dataDir: string): string {
  const directory = chainDirectory(dataDir);
  return existsSync(directory) ? realpathSync(directory) : directory;
}

/** Nothing is left of a copy that fails. */
async function copyChecked(from: string, to: string, genesisFile: string): Promise<string> {
  const remove = () => rmSync(to, { recursive: true, force: true });
  try {
    const files = readdirSync(from);
    remove();
    mkdirSync(to, { recursive: true });
    for (const file of files) copyDurably(join(from, file), join(to, file));
    systemDisk.syncDirectory(to);
    return await checked(to, genesisFile);
  } catch (cause) {
    remove();
    if (cause instanceof CodedError) throw cause;
    throw new CodedError("BACKUP_REFUSED", `cannot copy ${from}: ${reasonOf(cause)}`, { cause });
  }
}

function copyDurably(from: string, to: string): void {
  rmSync(to, { force: true });
  copyFileSync(from, to);
  // The copy has the mode of its original, which may be read-only.
  const file = openSync(to, "r");
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

interface Audited {
  readonly head: ChainHead;
  /** The lowest height whose block is there. */
  readonly base: number;
}

/** Reads every block and output. @throws CodedError BACKUP_REFUSED where some are damaged or there are none, STORE_*. */
export async function audited(directory: string, genesisFile: string): Promise<Audited> {
  const genesisHash = genesisHashOf(readGenesis(genesisFile));
  const store = await openLevelStore({ directory, genesisHash, audit: "full" });
  const [head, base, { damage }] = [store.head(), store.base(), store];
  await finished((done) => store.close(done));
  if (damage !== undefined) throw new CodedError("BACKUP_REFUSED", damage);
  if (head === undefined || head.height === 0)
    throw new CodedError("BACKUP_REFUSED", `${directory} has no block`);
  return { head, base };
}

export const wordsOf = ({ head, base }: Audited): string =>
  `blocks ${base} to ${head.height}; the last has the hash ${toHex(head.blockHash)}`;

const checked = async (directory: string, genesisFile: string): Promise<string> =>
  wordsOf(await audited(directory, genesisFile));
