// Moves the data directory of a stopped node, with its sign state, to another disk
// (docs/design/backups.md#moves).
// - At most one of the two directories can start a node, and at most one has a file `sign-state`.
// - One rename in the source decides the move. Before it, the source is unchanged and a repeated
//   command copies everything again. After it, the target's copy is complete and durable, and a
//   repeated command finishes only that target.
// - The source needs no free space, and none of its data is deleted.

import { createHash, randomBytes } from "node:crypto";
import {
  createReadStream,
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
} from "node:fs";
import { basename, join, sep } from "node:path";
import { pipeline } from "node:stream/promises";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { lockDataDir, requireDataDir } from "../../adapters/data-dir-lock.ts";
import { type Disk, isDiskFull, systemDisk } from "../../adapters/disk.ts";
import { releaseReserve } from "../../adapters/disk-reserve.ts";
import { copyDurably } from "../../adapters/level-store/file-copies.ts";
import { MOVE_MARKERS, moveIdIn, refuseIfMoved } from "../../adapters/move-markers.ts";
import { signStatePath } from "../../adapters/signer/sign-state-file.ts";
import { refuseBackup } from "./refuse-backup.ts";

export interface MoveOptions {
  readonly dataDir: string;
  /** The new data directory. It must be missing or empty. */
  readonly to: string;
}

/** What belongs to one disk or process. */
const LOCAL = /^(lock|lock-holder\.json|reserve)$/;
/** What a file system or a storage server keeps in a volume. It is never copied or deleted. */
const OF_VOLUME =
  /^(lost\+found|[.~#]snapshots?|\.(snap|zfs|ckpt|etc|trashcan|nfs[0-9a-f]+)|#recycle|@eaDir)$/;
/** LevelDB's text log, which may be a large sparse file. */
const DATABASE_LOG = /^LOG(\.old)?$/;

const arrivingSignState = (dataDir: string): string => `${signStatePath(dataDir)}.arriving`;

const isMarker = (name: string): boolean =>
  Object.values(MOVE_MARKERS).some((prefix) => name.startsWith(prefix));

const isLocal = (name: string): boolean => LOCAL.test(name) || OF_VOLUME.test(name);

const dataIn = (directory: string): string[] =>
  readdirSync(directory).filter((name) => !isLocal(name) && !isMarker(name));

const refused = (reason: string, cause?: unknown): CodedError =>
  new CodedError("MOVE_REFUSED", reason, { cause });

/** @throws CodedError MOVE_REFUSED, DATA_DIR_*, STORE_DISK_FULL. */
export async function moveData(options: MoveOptions, disk: Disk = systemDisk): Promise<string> {
  const { dataDir, to } = options;
  refuseBackup(dataDir);
  requireDataDir(dataDir);
  const source = await lockDataDir(dataDir);
  try {
    const decided = moveIdIn(dataDir, "out");
    if (decided === undefined) checkFreshMove(options);
    else checkDecidedMove(options, decided);
    const target = await lockDataDir(to);
    try {
      finish(options, decided ?? (await copyAndDecide(options, disk)), disk);
    } finally {
      await target.release();
    }
    return "moved the data directory; the old one can no longer start a node";
  } catch (cause) {
    if (cause instanceof CodedError) throw cause;
    throw refused(`cannot move ${dataDir} to ${to}: ${reasonOf(cause)}`, cause);
  } finally {
    await source.release();
  }
}

function checkFreshMove({ dataDir, to }: MoveOptions): void {
  refuseIfMoved(dataDir);
  if (dataIn(dataDir).length === 0) throw refused(`${dataDir} holds no data`);
  mkdirSync(to, { recursive: true, mode: 0o700 });
  if (`${realpathSync(to)}${sep}`.startsWith(`${realpathSync(dataDir)}${sep}`))
    throw refused(`${to} is inside ${dataDir}`);
  const [found] = readdirSync(to).filter((name) => !isLocal(name));
  if (found !== undefined && moveIdIn(to, "arriving") === undefined)
    throw refused(`${to} is not empty: it has ${found}`);
}

function checkDecidedMove({ dataDir, to }: MoveOptions, id: string): void {
  const kinds = existsSync(to) ? (["arriving", "arrived"] as const) : [];
  if (!kinds.some((kind) => moveIdIn(to, kind) === id))
    throw refused(`${dataDir} was moved already, and not to ${to}`);
  // A release before 0.2.0 ignores the marker.
  if (existsSync(signStatePath(dataDir)))
    throw refused(`a validator has run in ${dataDir} since it was copied, so the copy is outdated`);
}

/** Returns the id of the move. */
async function copyAndDecide({ dataDir, to }: MoveOptions, disk: Disk): Promise<string> {
  const id = randomBytes(8).toString("hex");
  const marker = join(to, `${MOVE_MARKERS.arriving}${id}`);
  const earlier = moveIdIn(to, "arriving");
  if (earlier === undefined) disk.close(disk.create(marker));
  else disk.rename(join(to, `${MOVE_MARKERS.arriving}${earlier}`), marker);
  disk.syncDirectory(to);
  for (const name of dataIn(to)) rmSync(join(to, name), { recursive: true });
  const signState = signStatePath(dataDir);
  for (const name of dataIn(dataDir)) {
    const copy = name === basename(signState) ? arrivingSignState(to) : join(to, name);
    await copyTree(join(dataDir, name), copy, disk);
  }
  disk.syncDirectory(to);
  const out = join(dataDir, `${MOVE_MARKERS.out}${id}`);
  const decide = (): void =>
    existsSync(signState) ? disk.rename(signState, out) : disk.close(disk.create(out));
  try {
    decide();
  } catch (error) {
    // A full XFS or Btrfs refuses even an empty file.
    if (!isDiskFull(error)) throw error;
    releaseReserve(dataDir);
    decide();
  }
  return id;
}

/** Follows links, because the database may be a link to another disk. */
async function copyTree(from: string, to: string, disk: Disk): Promise<void> {
  const stats = statSync(from);
  if (stats.isDirectory()) {
    mkdirSync(to, { mode: 0o700 });
    for (const name of readdirSync(from).filter((each) => !DATABASE_LOG.test(each)))
      await copyTree(join(from, name), join(to, name), disk);
    disk.syncDirectory(to);
    return;
  }
  if (!stats.isFile()) throw refused(`${from} is neither a file nor a directory`);
  copyDurably(from, to);
  if ((await hashOf(from)) !== (await hashOf(to))) throw refused(`${to} differs from ${from}`);
}

async function hashOf(path: string): Promise<string> {
  const hash = createHash("sha256");
  await pipeline(createReadStream(path), hash);
  return hash.digest("hex");
}

function finish({ dataDir, to }: MoveOptions, id: string, disk: Disk): void {
  // The decision must be durable before the target can start a node.
  disk.syncDirectory(dataDir);
  if (moveIdIn(to, "arriving") === id) {
    if (existsSync(arrivingSignState(to))) disk.rename(arrivingSignState(to), signStatePath(to));
    disk.syncDirectory(to);
    const markerOf = (prefix: string): string => join(to, `${prefix}${id}`);
    disk.rename(markerOf(MOVE_MARKERS.arriving), markerOf(MOVE_MARKERS.arrived));
  }
  disk.syncDirectory(to);
}
