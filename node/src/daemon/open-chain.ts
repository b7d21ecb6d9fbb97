// Opens what a start needs before any port: the genesis file, its store, and the write-ahead log. A
// data directory of another genesis is refused.

import { join } from "node:path";
import { verifyPossessionNative } from "@timecoin/protocol/crypto/keys";
import { type Genesis, genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import type { NodeConfig } from "@timecoin/sdk/node/config";
import { type FileWalLog, openFileWal } from "../adapters/file-wal.ts";
import type { LevelStore } from "../adapters/level-store/level-store.ts";
import { openLevelStore } from "../adapters/level-store/open.ts";
import type { Log, Store } from "../ports.ts";

const MAX_GENESIS_BYTES = 8 * 1024 * 1024;

export interface OpenChain {
  readonly genesis: Genesis;
  readonly genesisHash: Uint8Array;
  readonly store: LevelStore;
  readonly wal: FileWalLog;
}

/** Where blocks and state are. */
export const chainDirectory = (dataDir: string): string => join(dataDir, "chain");

export const walPath = (dataDir: string): string => join(dataDir, "wal");

/** @throws CodedError GENESIS_INVALID, STORE_*, WAL_*. */
export async function openChain(config: NodeConfig): Promise<OpenChain> {
  const genesis = readGenesis(config.genesisFile);
  if (genesis.profile !== config.profile) {
    throw new CodedError(
      "GENESIS_INVALID",
      `${config.genesisFile}: profile ${genesis.profile}, but the configuration says ${config.profile}`,
    );
  }
  const genesisHash = genesisHashOf(genesis);
  const directory = chainDirectory(config.dataDir);
  const store = await openLevelStore({ directory, genesisHash, audit: config.store.audit });
  if (store.head() === undefined) await initialise(store, genesis, genesisHash);
  const wal = openFileWal({ path: walPath(config.dataDir), genesisHash });
  return { genesis, genesisHash, store, wal };
}

/** Logs the damage that opening the chain found. */
export function logDamage({ store, wal }: OpenChain, log: Pick<Log, "error">): void {
  if (store.damage !== undefined) log.error({ code: "STORE_CORRUPT" }, store.damage);
  if (wal.damage !== undefined) {
    const { code, message } = wal.damage;
    log.error({ code }, `${message}; it was set aside`);
  }
}

/** @throws CodedError GENESIS_INVALID. */
export function readGenesis(path: string): Genesis {
  let text: string;
  try {
    text = decodeText(readPlainFile(path, MAX_GENESIS_BYTES));
  } catch (cause) {
    throw new CodedError("GENESIS_INVALID", `${path}: cannot be read: ${String(cause)}`, { cause });
  }
  return orThrow(parseGenesis(text, verifyPossessionNative), `${path}: `);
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
