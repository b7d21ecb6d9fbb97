// Backs up and restores the chain database of a stopped node (docs/design/backups.md#contents).
// - Only the database is copied, never the sign state, write-ahead log or keys, so a restore cannot
//   bring back an old sign state.
// - A copy is read in full, to detect damage, and only then renamed into position.
// - A check and a restore also verify the certificates. A save does not, because its member is down
//   meanwhile.
// - No signature covers the indexes, so a restore rebuilds them.

import { existsSync, lstatSync, mkdirSync, readdirSync, realpathSync, rmSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import type { Genesis } from "@timecoin/protocol/genesis";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { isDataDir, lockDataDir, requireDataDir } from "../../adapters/data-dir-lock.ts";
import { systemDisk } from "../../adapters/disk.ts";
import { refuseIfHalted } from "../../adapters/halt-marker.ts";
import { copyDurably, linkOrCopy } from "../../adapters/level-store/file-copies.ts";
import { copyWithNewIndices, openLevelStore } from "../../adapters/level-store/open.ts";
import {
  moveTo,
  realDirectory,
  refuseUnfinishedMigration,
} from "../../adapters/level-store/rebuild.ts";
import {
  emptyDatabase,
  finishSwap,
  removeUnfinished,
  restoringName,
  swapInRestored,
} from "../../adapters/level-store/restored-database.ts";
import { refuseIfMoved } from "../../adapters/move-markers.ts";
import { signStatePath, writeSignState } from "../../adapters/signer/sign-state-file.ts";
import type { Store } from "../../ports.ts";
import { BACKUP_MANIFEST, checkBackupFormat, checkDataFormats } from "../data-formats.ts";
import { hashesOf, type Reading, readGenesis } from "../genesis-file.ts";
import { chainDirectory, finished } from "../open-chain.ts";
import { forgetTrust } from "../sync/pending-trust.ts";
import { writingTo } from "./full-disk.ts";
import { asideFor, asideName, type OldChainOptions } from "./old-chain.ts";
import { proveChain } from "./prove-chain.ts";
import { refuseBackup } from "./refuse-backup.ts";

export interface ChainCopyOptions extends OldChainOptions {
  readonly dataDir: string;
  readonly genesisFile: string;
  /** The directory of the backup. It holds `chain`, `genesis.json`, and `backup.json`, which names its format. */
  readonly backup: string;
  /** The node's validator key, as hex. Used only by a restore. */
  readonly publicKey?: string | undefined;
  /** The hash that the backup's last block must have, as hex. A check and a restore use it. */
  readonly lastHash?: string | undefined;
}

/** An extra check of an undamaged chain. Throws if the chain must not be used. */
type ChainCheck = (store: Store, head: ChainHead, genesis: Genesis) => void;

const provenBy =
  ({ lastHash }: ChainCopyOptions): ChainCheck =>
  (store, head, genesis) => {
    const found = `its last block ${head.height} has the hash ${toHex(head.blockHash)}`;
    if (lastHash !== undefined && lastHash !== toHex(head.blockHash))
      throw new CodedError("BACKUP_UNPROVEN", `${found}, not ${lastHash}`);
    if (proveChain(store, head, genesis) || lastHash !== undefined) return;
    throw new CodedError(
      "BACKUP_UNPROVEN",
      `it has no blocks below ${store.base()}, and the remaining ones do not link the genesis validators to its last block; ${found}`,
    );
  };

/**
 * Creates the backup and returns its blocks. An existing backup is never replaced; one with the same head
 * counts as success.
 * @throws CodedError BACKUP_REFUSED, DATA_DIR_*, FORMAT_VERSION, NODE_HALTED, GENESIS_INVALID,
 * STORE_*.
 */
export async function saveChain({
  dataDir,
  genesisFile,
  backup,
}: ChainCopyOptions): Promise<Audited> {
  requireDataDir(dataDir);
  refuseOverlap(dataDir, backup);
  const [from, to] = [chainDirectory(dataDir), chainDirectory(backup)];
  return await whileDown(dataDir, async () => {
    checkBackupFormat(backup);
    if (existsSync(to)) {
      const existing = await audited(to, genesisFile);
      const there = describeChain(existing);
      if (there === describeChain(await audited(from, genesisFile))) return existing;
      throw new CodedError("BACKUP_REFUSED", `${backup} holds another backup, with ${there}`);
    }
    return await writingTo(backup, "Or pass a --backup on another disk.", async () => {
      const blocks = await copyChecked(from, restoringName(to), { genesisFile });
      copyDurably(genesisFile, join(backup, "genesis.json"));
      const manifest = join(backup, BACKUP_MANIFEST);
      rmSync(manifest, { force: true });
      writeNewFile(manifest, `${JSON.stringify({ type: STORED_FORMATS.backup })}\n`, 0o644);
      moveTo(restoringName(to), to);
      return blocks;
    });
  });
}

/** The path with its links resolved, as far as it exists. */
const realPathOf = (path: string): string =>
  existsSync(path) ? realpathSync(path) : join(realPathOf(dirname(path)), basename(path));

/** Such a backup would be deleted with the node's chain. */
function refuseOverlap(dataDir: string, backup: string): void {
  const chainIn = (directory: string): string =>
    `${realPathOf(resolve(chainDirectory(directory)))}${sep}`;
  if (chainIn(backup).startsWith(chainIn(dataDir)))
    throw new CodedError(
      "BACKUP_REFUSED",
      `the chain of a backup in ${backup} would be within the node's own, ${chainDirectory(dataDir)}`,
      { action: "Keep the backup in a directory of its own, outside the node's chain directory." },
    );
}

/**
 * Replaces the node's chain with the backup, which is only read.
 * @throws as saveChain, and BACKUP_UNPROVEN.
 */
export async function restoreChain(options: ChainCopyOptions): Promise<string> {
  const { dataDir, genesisFile, backup, lastHash } = options;
  refuseOverlap(dataDir, backup);
  return await replaceChain(options, async (to) => {
    const from = chainOfBackup(backup);
    const view = `${to}-from`;
    await copyChecked(from, view, { genesisFile }, linkOrCopy);
    try {
      await copyWithNewIndices(view, to);
      // Verify the copy, not the backup, which could change while it is read.
      const found = await audited(to, genesisFile, provenBy(options));
      noteLostSignState(options, found.genesisHash);
      // --last-hash supersedes the pending trusted block, which may be lost with every other copy
      // of the chain.
      if (lastHash !== undefined) forgetTrust(dataDir);
      return `restored ${describeChain(found)}`;
    } catch (error) {
      removeCopy(to);
      throw error;
    } finally {
      removeCopy(view);
    }
  });
}

/**
 * A validator refuses to start if it has blocks that it signed but no sign state. So write a lost
 * sign state, as a start on an empty disk does: the validator then waits before it signs.
 */
export function noteLostSignState(
  { dataDir, publicKey }: Pick<ChainCopyOptions, "dataDir" | "publicKey">,
  genesisHash: Uint8Array,
): void {
  const path = signStatePath(dataDir);
  if (publicKey === undefined || existsSync(path)) return;
  const owner = { genesisHash, publicKey: fromHex(publicKey, 32) };
  writeSignState(path, { ...owner, minHeight: 0, last: "unknown" }, systemDisk);
}

/** The warning for a restore into a directory without a sign state; "" if it has one. */
export const signStateWarning = ({ dataDir }: Pick<ChainCopyOptions, "dataDir">): string =>
  existsSync(signStatePath(dataDir))
    ? ""
    : `warning: ${dataDir} has no sign state, and --public-key is missing. A validator will refuse to start there (SIGN_STATE_MISSING). For a validator, run this command again with --public-key. A full node can ignore this.\n`;

/**
 * Leaves the node without blocks. It needs no free space unless the old chain is kept. A directory without a
 * chain is no error, because the operator also drops the chain of a new claim, and may repeat the command.
 * @throws CodedError DATA_DIR_*, NODE_HALTED, STORE_*.
 */
export async function dropChain({ dataDir, keepOld }: ChainCopyOptions): Promise<string> {
  const none = `${dataDir} has no chain: the node will sync it from its peers`;
  refuseBackup(dataDir);
  // The folder of a node's configuration is easily mistaken for the dataDir in it.
  const names = existsSync(dataDir) ? readdirSync(dataDir) : [];
  const hasData = [".", ...names].some((name) => isDataDir(join(dataDir, name)));
  if (!hasData && !existsSync(chainDirectory(dataDir))) return none;
  requireDataDir(dataDir);
  return await whileDown(dataDir, async () => {
    const target = realDirectory(chainDirectory(dataDir));
    // A link whose target is missing needs a new, empty one.
    const isLink = lstatSync(chainDirectory(dataDir), { throwIfNoEntry: false }) !== undefined;
    if (existsSync(target) ? readdirSync(target).length === 0 : !isLink) {
      removeUnfinished(target);
      return none;
    }
    const aside = keepOld === true && existsSync(target) ? asideName(target) : undefined;
    if (aside !== undefined) moveTo(target, aside);
    emptyDatabase(target);
    const dropped = "dropped the chain: the node will sync it from its peers";
    return aside === undefined ? dropped : `${dropped}; the old chain is in ${aside}`;
  });
}

/**
 * Verifies and describes a backup without changing it or the node's chain.
 * @throws as restoreChain.
 */
export async function checkBackup(options: ChainCopyOptions): Promise<string> {
  const { dataDir, genesisFile, backup } = options;
  return await whileDown(dataDir, async () => {
    const view = restoringName(realDirectory(chainDirectory(dataDir)));
    const blocks = await copyChecked(
      chainOfBackup(backup),
      view,
      { genesisFile, check: provenBy(options) },
      linkOrCopy,
    );
    removeCopy(view);
    return `checked ${describeChain(blocks)}`;
  });
}

/** @throws CodedError BACKUP_REFUSED, FORMAT_VERSION. */
export function chainOfBackup(backup: string): string {
  checkBackupFormat(backup);
  const directory = chainDirectory(backup);
  refuseUnfinishedMigration(directory);
  if (existsSync(directory)) return directory;
  throw new CodedError("BACKUP_REFUSED", `${backup} holds no backup: found no ${directory}`);
}

/** `make` writes the new database into a new directory, and returns a description of it. */
async function replaceChain(
  options: ChainCopyOptions,
  make: (directory: string) => Promise<string>,
): Promise<string> {
  const { made, aside } = await swapChain(options, (target) => make(restoringName(target)));
  return aside === undefined ? made : `${made}; the old chain is in ${aside}`;
}

/**
 * Swaps in the database that `make` writes to the restoringName() of `target`. If `make` throws, the
 * chain stays. `aside` is where the old one was kept.
 */
export async function swapChain<T>(
  { dataDir, ...options }: Pick<ChainCopyOptions, "dataDir"> & OldChainOptions,
  make: (target: string) => Promise<T>,
): Promise<{ readonly made: T; readonly aside: string | undefined }> {
  return await whileDown(dataDir, async () => {
    const target = realDirectory(chainDirectory(dataDir));
    removeUnfinished(target);
    const remedy =
      "The present chain is unchanged. If other nodes have all of its blocks, `timed chain drop` frees its space.";
    const made = await writingTo(target, remedy, () => make(target));
    const aside = await asideFor(target, restoringName(target), options);
    swapInRestored(target, aside);
    return { made, aside };
  });
}

/**
 * Runs `work` under the data directory lock. Refuses a halted node, whose chain may be wrong and is
 * evidence, and a backup that was passed as the data directory.
 */
export async function whileDown<T>(dataDir: string, work: () => Promise<T>): Promise<T> {
  refuseBackup(dataDir);
  const lock = await lockDataDir(dataDir);
  try {
    refuseIfMoved(dataDir);
    checkDataFormats(dataDir);
    refuseIfHalted(dataDir);
    refuseUnfinishedMigration(chainDirectory(dataDir));
    finishSwap(chainDirectory(dataDir));
    return await work();
  } finally {
    await lock.release();
  }
}

function removeCopy(copy: string): void {
  rmSync(copy, { recursive: true, force: true });
}

/** A failed copy is removed. */
async function copyChecked(
  from: string,
  to: string,
  { genesisFile, check }: { readonly genesisFile: string; readonly check?: ChainCheck },
  copy = copyDurably,
): Promise<Audited> {
  try {
    // LevelDB's text log may be a large sparse file.
    const files = readdirSync(from).filter((file) => !file.startsWith("LOG"));
    removeCopy(to);
    mkdirSync(to, { recursive: true });
    for (const file of files) copy(join(from, file), join(to, file));
    systemDisk.syncDirectory(to);
    return await audited(to, genesisFile, check);
  } catch (cause) {
    removeCopy(to);
    if (cause instanceof CodedError && cause.code === "STORE_VERSION")
      throw new CodedError(
        cause.code,
        cause.message.replace(/^chain database .*?: /, `chain database ${from}: `),
      );
    if (cause instanceof CodedError) throw cause;
    throw new CodedError("BACKUP_REFUSED", `cannot copy ${from}: ${reasonOf(cause)}`, { cause });
  }
}

interface Audited extends Reading {
  readonly head: ChainHead;
  /** The lowest stored height. */
  readonly base: number;
}

/**
 * Reads every block and output without repairing anything.
 * @throws CodedError BACKUP_REFUSED if there is no block, STORE_*.
 */
export async function audited(
  directory: string,
  genesisFile: string,
  check?: ChainCheck,
): Promise<Audited> {
  const readings = readGenesis(genesisFile);
  const store = await openLevelStore({
    directory,
    genesisHash: hashesOf(readings),
    audit: "full",
    refusesDamage: true,
  });
  try {
    const head = store.head();
    if (head === undefined || head.height === 0)
      throw new CodedError("BACKUP_REFUSED", `${directory} has no block`);
    const reading = readings.choose(store.genesisHash());
    check?.(store, head, reading.genesis);
    return { ...reading, head, base: store.base() };
  } finally {
    await finished((done) => store.close(done));
  }
}

export const describeChain = ({ head, base }: Audited): string =>
  `blocks ${base} to ${head.height}; the last has the hash ${toHex(head.blockHash)}`;
