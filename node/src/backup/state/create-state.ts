// Writes the state after a chain's last block, for a copy or a successor (docs/design/backups.md#inherited-state).
// - The source is only read, and is verified as for a restore.
// - The outputs and markers pass through one chunk at a time.
// - The summary is written last, so a directory with a summary is complete.

import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { decodeStateChunk, encodeStateChunk } from "@timecoin/protocol/codec/state-chunk";
import { merklePaths, merkleRoot } from "@timecoin/protocol/crypto/merkle";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import {
  activeSettingsOf,
  formatsOf,
  type StateSummary,
  stateFileOf,
} from "@timecoin/protocol/genesis/inherited-state";
import { stateBlocksOf } from "@timecoin/protocol/genesis/ledger-start";
import { ChunkMaker, chunkHashOf } from "@timecoin/protocol/ledger/inheritance";
import {
  type InheritedMarker,
  MARKERS_PER_CHUNK,
  markerChunkOf,
  pathTransactionOf,
} from "@timecoin/protocol/ledger/inherited-markers";
import type { StateBlocks } from "@timecoin/protocol/ledger/params";
import type { Height, Transaction, TxOutput } from "@timecoin/protocol/types/chain";
import { CodedError, invariant, reasonOf } from "@timecoin/protocol/types/errors";
import { MAX_STATE_CHUNKS } from "@timecoin/protocol/types/limits";
import { NEWEST_RULES, rulesVersionOf } from "@timecoin/protocol/types/rules";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { summaryPath } from "@timecoin/runtime/state-summary";
import type { Backup } from "@timecoin/sdk/node/backup";
import { eachCoin, eachNamedMarker } from "../../adapters/level-store/read-state.ts";
import { chainOfBackup } from "../../daemon/backup/chain-copy.ts";
import { writingTo } from "../../daemon/backup/full-disk.ts";
import {
  type LastBlock,
  lastBlockIn,
  returnedCoinsOf,
  viewOfNode,
} from "../../daemon/backup/last-state.ts";
import { type GenesisReadings, hashesOf, readGenesis } from "../../daemon/genesis-file.ts";
import { chainDirectory } from "../../daemon/open-chain.ts";
import { chunkPath, openWholeState } from "../../daemon/state/state-directory.ts";
import { sha256Of } from "../layout.ts";
import type { Repository } from "../repository.ts";
import { type CheckOptions, restoreFromBucket } from "../restore.ts";

export type StateSource =
  | { readonly repository: Repository }
  | { readonly backup: string; readonly genesisFile?: string | undefined }
  | { readonly dataDir: string; readonly genesisFile: string };

export interface CreateOptions extends CheckOptions {
  readonly out: string;
  /** For a temporary database. By default, the directory that holds `out`. */
  readonly workDir?: string | undefined;
  /** As hex. A source of another chain is refused. */
  readonly genesisHash?: string | undefined;
  readonly signal: AbortSignal;
}

/** A closed database below the work directory, and its verified last block. */
interface Opened extends LastBlock {
  readonly directory: string;
  /** Of a bucket: the backup that was chosen. */
  readonly backup?: Backup;
}

const CHUNK_FILE = /^\d+\.bin$/;

const refused = (reason: string): CodedError => new CodedError("BACKUP_REFUSED", reason);

/** @throws CodedError BACKUP_*, BUCKET_*, CLI_FILE*, GENESIS_*, RULES_UNSUPPORTED, STORE_*. */
export async function createState(
  source: StateSource,
  options: CreateOptions,
): Promise<StateSummary & Pick<Opened, "backup">> {
  const { out, workDir = dirname(resolve(out)) } = options;
  const inOut = <T>(write: () => Promise<T> | T) =>
    writingTo(out, "Or pass an --out on another disk.", write);
  const inWorkDir = <T>(write: () => Promise<T> | T) =>
    writingTo(workDir, "Or pass a --work-dir on another disk.", write);
  await inOut(() => prepareOut(out));
  using work = await inWorkDir(() => newWorkFolder(workDir, out));
  const opened = await inWorkDir(() =>
    "repository" in source
      ? openBucket(source.repository, options, work.path)
      : openLocal(source, options, work.path),
  );
  const { head, genesis, ancestors, backup } = opened;
  if (head.height < stateBlocksOf(genesis))
    throw refused(
      `the chain pays out its own inherited state up to block ${stateBlocksOf(genesis)}, and this copy of it ends with block ${head.height}`,
    );
  const rulesVersion = rulesVersionOf(head.validatorState);
  if (rulesVersion > NEWEST_RULES)
    throw new CodedError("RULES_UNSUPPORTED", `the next block has rules version ${rulesVersion}`);
  const summary = finishedState(out, opened) ?? (await inOut(() => writeState(opened, options)));
  return "dataDir" in source
    ? { ...summary, ancestors }
    : { ...summary, ...(backup && { backup }) };
}

function withFiles<T>(work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new CodedError("CLI_FILE", reasonOf(cause), { cause });
  }
}

/** Refuses a wrong directory before the long work. */
function prepareOut(out: string): void {
  withFiles(() => mkdirSync(out, { recursive: true }));
  const isForeign = (name: string) =>
    !CHUNK_FILE.test(name) && join(out, name) !== summaryPath(out);
  if (withFiles(() => readdirSync(out)).some(isForeign))
    throw new CodedError("CLI_FILE_EXISTS", `${out} holds other files than those of a state`);
}

/** Its name is derived from `out`, so that it can replace the folder of a killed run, and of no run for another state. */
function newWorkFolder(workDir: string, out: string) {
  const prefix = `timed-state-${sha256Of(Buffer.from(resolve(out))).slice(0, 12)}-`;
  return withFiles(() => {
    for (const name of readdirSync(workDir).filter((each) => each.startsWith(prefix)))
      rmSync(join(workDir, name), { recursive: true, force: true });
    return mkdtempDisposableSync(join(workDir, prefix));
  });
}

async function openBucket(
  repository: Repository,
  options: CheckOptions,
  dataDir: string,
): Promise<Opened> {
  const genesisFile = join(dataDir, "genesis.json");
  const { backup } = await restoreFromBucket(repository, {
    ...options,
    dataDir,
    genesisFile,
    retainBlocks: 1,
    history: false,
  });
  const directory = chainDirectory(dataDir);
  const last = await lastBlockIn(directory, readGenesis(genesisFile, repository.genesisHash));
  invariant(last !== undefined, "a restored chain has a block");
  return { ...last, directory, backup };
}

async function openLocal(
  source: Exclude<StateSource, { readonly repository: Repository }>,
  { genesisHash, lastHash }: CreateOptions,
  workDir: string,
): Promise<Opened> {
  const from = "backup" in source ? source.backup : source.dataDir;
  if ("backup" in source) chainOfBackup(from);
  const readings = readingsFor(source.genesisFile ?? join(from, "genesis.json"), genesisHash);
  const directory = viewOfNode(from, workDir);
  const last = await lastBlockIn(directory, readings).catch((cause: unknown) => {
    if (!(cause instanceof CodedError)) throw cause;
    // The view is gone when the user reads this.
    const message = cause.message.replaceAll(directory, () => chainDirectory(from));
    throw new CodedError(cause.code, message, { cause, action: cause.action });
  });
  if (last === undefined) throw refused(`${from} has no block`);
  const { height, blockHash } = last.head;
  const found = `its last block ${height} has the hash ${toHex(blockHash)}`;
  if (lastHash !== undefined && lastHash !== toHex(blockHash))
    throw new CodedError("BACKUP_UNPROVEN", `${from}: ${found}, not ${lastHash}`);
  if (last.isProven || lastHash !== undefined) return { ...last, directory };
  throw new CodedError(
    "BACKUP_UNPROVEN",
    `${from} lacks old blocks, and the remaining ones do not link the genesis validators to its last block; ${found}`,
  );
}

function readingsFor(genesisFile: string, genesisHash: string | undefined): GenesisReadings {
  const hashes = hashesOf(readGenesis(genesisFile)).map(toHex);
  if (genesisHash === undefined || hashes.includes(genesisHash))
    return readGenesis(genesisFile, genesisHash);
  throw new CodedError("BACKUP_FOREIGN", `${genesisFile} has the hash ${hashes.join(" or ")}`);
}

/** The result of an earlier run for the same block. Another state may belong to a genesis, and is never replaced. */
function finishedState(out: string, { head }: Opened): StateSummary | undefined {
  if (!existsSync(summaryPath(out))) return undefined;
  const { summary } = openWholeState(out);
  if (summary.state.blockHash === toHex(head.blockHash)) return summary;
  throw new CodedError(
    "CLI_FILE_EXISTS",
    `${out} holds the state of ${summary.chainId} after block ${summary.state.height}`,
  );
}

async function writeState(opened: Opened, options: CreateOptions): Promise<StateSummary> {
  const [{ directory, head, genesis }, { out, signal }] = [opened, options];
  for (const name of readdirSync(out)) rmSync(join(out, name));
  const { height, blockHash } = head;
  const returned = returnedCoinsOf(head);
  const supply = returned.reduce((sum, { value }) => sum + value, head.supply);
  const chunks: Uint8Array[] = [];
  const write = (chunk: readonly Transaction[]): void => {
    signal.throwIfAborted();
    if (chunks.push(chunkHashOf(chunk)) > MAX_STATE_CHUNKS)
      throw refused(`its outputs need more than the ${MAX_STATE_CHUNKS} chunks of a genesis`);
    writeFileSync(chunkPath(out, chunks.length), encodeStateChunk(chunk));
  };
  const maker = new ChunkMaker({ blockHash, supply });
  let outputs = 0;
  const add = (coin: TxOutput): void => {
    // Marks of used keys, and members without a bond.
    if (coin.value === 0n) return;
    outputs++;
    const chunk = maker.add(coin);
    if (chunk !== undefined) write(chunk);
  };
  await eachCoin(directory, add);
  for (const coin of returned) add(coin);
  invariant(maker.isFinished, "the audit has compared the outputs with the supply");
  const markers = await writeMarkers(opened, chunks.length + 1, options);
  const genesisHash = genesisHashOf(genesis);
  const state = stateFileOf({
    genesisHash,
    height,
    blockHash,
    outputs,
    supply,
    ...markers,
    chunks,
  });
  const summary: StateSummary = {
    type: formatsOf(state).summary,
    chainId: genesis.chainId,
    profile: genesis.profile,
    state,
    ...activeSettingsOf(head, genesis, genesisHash),
  };
  writeNewFile(summaryPath(out), `${JSON.stringify(summary, null, 2)}\n`, 0o644);
  return summary;
}

/** Writes the chunks from the height `first` on. Their audit paths are known only once all are written. */
async function writeMarkers(
  { directory, head }: Opened,
  first: Height,
  { out, signal }: CreateOptions,
): Promise<Omit<StateBlocks, "chunks">> {
  const [unwritten, hashes]: [InheritedMarker[], Uint8Array[]] = [[], []];
  const write = (): void => {
    signal.throwIfAborted();
    const chunk = markerChunkOf(unwritten.splice(0));
    writeFileSync(chunkPath(out, first + hashes.length), encodeStateChunk(chunk));
    hashes.push(chunkHashOf(chunk));
  };
  const markers = await eachNamedMarker(directory, head.timestampMs, (marker) => {
    if (unwritten.push(marker) === MARKERS_PER_CHUNK) write();
  });
  if (unwritten.length > 0) write();
  let height = first;
  for (const path of merklePaths(hashes)) {
    signal.throwIfAborted();
    const file = chunkPath(out, height++);
    const chunk = decodeStateChunk(new Uint8Array(await readFile(file)));
    writeFileSync(file, encodeStateChunk([...chunk, pathTransactionOf(path)]));
  }
  return markers === 0 ? {} : { markers, markerRoot: merkleRoot(hashes) };
}
