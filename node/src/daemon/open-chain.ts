// Opens what a start needs before any port: the genesis file, its store, and the write-ahead log. A
// data directory of another genesis is refused.

import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Genesis } from "@timecoin/protocol/genesis";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import { CodedError } from "@timecoin/protocol/types/errors";
import { STORED_FORMATS } from "@timecoin/protocol/types/stored-formats";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { systemDisk } from "../adapters/disk.ts";
import { type FileWalLog, openFileWal } from "../adapters/file-wal.ts";
import type { LevelStore } from "../adapters/level-store/level-store.ts";
import { openLevelStore } from "../adapters/level-store/open.ts";
import { readSignState, signStatePath } from "../adapters/signer/sign-state-file.ts";
import type { Log, Store } from "../ports.ts";
import { type GenesisReadings, hashesOf, type Reading, readGenesis } from "./genesis-file.ts";

export interface OpenChain {
  readonly genesis: Genesis;
  readonly genesisHash: Uint8Array;
  readonly store: LevelStore;
  readonly wal: FileWalLog;
  /** Set if the node has no block, and its genesis file may be meant as format 0. */
  readonly doubt?: string | undefined;
}

/** Where blocks and state are. */
export const chainDirectory = (dataDir: string): string => join(dataDir, "chain");

export const historyDirectory = (dataDir: string): string => join(dataDir, "history");

export const walPath = (dataDir: string): string => join(dataDir, "wal");

/** @throws CodedError GENESIS_INVALID, STORE_*, WAL_*. */
export async function openChain(config: NodeConfig): Promise<OpenChain> {
  const { dataDir, genesisFile } = config;
  const readings = readGenesis(genesisFile, config.genesisHash);
  if (readings.profile !== config.profile) {
    throw new CodedError(
      "GENESIS_INVALID",
      `${genesisFile}: profile ${readings.profile}, but the configuration says ${config.profile}`,
    );
  }
  const store = await openLevelStore({
    directory: chainDirectory(dataDir),
    genesisHash: hashesOf(readings),
    audit: config.store.audit,
  });
  try {
    return await openWithStore(config, readings, store);
  } catch (error) {
    await finished((done) => store.close(done));
    throw error;
  }
}

async function openWithStore(
  { dataDir, genesisFile }: NodeConfig,
  readings: GenesisReadings,
  store: LevelStore,
): Promise<OpenChain> {
  const { untyped } = readings;
  // A validator that has lost its chain still knows for which genesis it has signed.
  const recorded =
    store.genesisHash() ??
    (untyped && readSignState(signStatePath(dataDir), systemDisk)?.genesisHash);
  const { genesis, genesisHash } = readings.choose(recorded);
  if (store.head() === undefined) await initialise(store, genesis, genesisHash);
  const wal = openFileWal({ path: walPath(dataDir), genesisHash });
  const isInDoubt = untyped && genesis !== untyped.genesis && store.head()?.height === 0;
  return {
    genesis,
    genesisHash,
    store,
    wal,
    doubt: isInDoubt ? doubtOf(genesisFile, untyped) : undefined,
  };
}

const doubtOf = (genesisFile: string, { genesisHash }: Reading): string =>
  `${genesisFile} has no type, so it is read as format 1. A network that began with rules version 0 has the hash ${toHex(genesisHash)} instead, and its nodes refuse this one (PEER_GENESIS_MISMATCH). To join such a network, stop the node, run \`timed chain drop\`, and add "type": "${STORED_FORMATS.genesis0}" to the file`;

/** Logs the damage and the doubt that opening the chain found. */
export function logDamage(
  { store, wal, doubt }: OpenChain,
  log: Pick<Log, "error" | "warn">,
): void {
  if (doubt !== undefined) log.warn({}, doubt);
  if (store.damage !== undefined) log.error({ code: "STORE_CORRUPT" }, store.damage);
  if (wal.damage !== undefined) {
    const { code, message } = wal.damage;
    log.error({ code }, `${message}; it was set aside`);
  }
}

function initialise(store: Store, genesis: Genesis, genesisHash: Uint8Array): Promise<void> {
  const { utxos, head } = genesisState(genesis, genesisHash);
  return finished((done) => store.initialise(genesisHash, utxos, head, done));
}

/** A port's `done` callback as a promise. */
export function finished(start: (done: (error?: Error) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => {
      if (error === undefined) resolve();
      else reject(error);
    });
  });
}
