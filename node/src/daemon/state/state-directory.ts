// The files of an inherited state (docs/reference/inherited-state.md#the-files): a summary, and a chunk for each of the
// first blocks. A chunk is checked against its hash whenever it is read, so nothing depends on where it came from.

import { constants, cpSync } from "node:fs";
import { join, resolve } from "node:path";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeStateChunk } from "@timecoin/protocol/codec/state-chunk";
import type { InheritedState } from "@timecoin/protocol/genesis";
import { isChunkOf } from "@timecoin/protocol/ledger/inheritance";
import { countStateBlocks } from "@timecoin/protocol/ledger/inherited-markers";
import type { Height, Transaction } from "@timecoin/protocol/types/chain";
import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import { invalidStateFile, openState, type StateDirectory } from "@timecoin/runtime/state-summary";

/** A full chunk has about 230,000 bytes of coins, or 250,000 of markers. */
export const MAX_CHUNK_BYTES = 256 * 1024;

/** Where a validator looks for the chunks. */
export const stateDirectoryIn = (dataDir: string): string => join(dataDir, "genesis-state");

export const chunkPath = (directory: string, height: Height): string =>
  join(directory, `${height}.bin`);

/** Reads the summary and every chunk. @throws CodedError GENESIS_STATE_INVALID, FORMAT_VERSION. */
export function openWholeState(directory: string): StateDirectory {
  const opened = openState(directory);
  for (let height = 1; height <= countStateBlocks(opened.state); height++)
    readChunk(opened, height);
  return opened;
}

/** Gives a validator the chunks, so that it needs no other directory. @throws CodedError CLI_FILE. */
export function copyState({ directory }: StateDirectory, dataDir: string): void {
  const target = stateDirectoryIn(dataDir);
  if (resolve(directory) === resolve(target)) return;
  try {
    cpSync(directory, target, {
      recursive: true,
      dereference: true,
      mode: constants.COPYFILE_FICLONE,
    });
  } catch (cause) {
    throw new CodedError("CLI_FILE", `${target}: ${reasonOf(cause)}`, { cause });
  }
}

/** @throws Error unless these bytes are the chunk of this height. */
export function chunkIn(
  bytes: Uint8Array,
  state: InheritedState,
  height: Height,
): readonly Transaction[] {
  const chunk = decodeStateChunk(bytes);
  if (!isChunkOf(state, height, chunk)) throw new Error(`it is not chunk ${height} of this state`);
  // A leader cannot build a block that the ledger refuses, as it would after an edit of these fields.
  const { blockHash, supply } = state;
  if (height > 1 || supply === 0n) return chunk;
  const { inputs: [input] = [], outputs = [] } = chunk[0]?.body ?? {};
  const sum = outputs.reduce((all, { value }) => all + value, 0n);
  if (input !== undefined && equalBytes(input.txid, blockHash) && sum === supply) return chunk;
  throw new Error("it does not match the state's blockHash and supply");
}

/** @throws CodedError GENESIS_STATE_INVALID. */
export function readChunk(
  { directory, state }: Omit<StateDirectory, "summary">,
  height: Height,
): { readonly bytes: Uint8Array; readonly chunk: readonly Transaction[] } {
  const path = chunkPath(directory, height);
  try {
    const bytes = new Uint8Array(readPlainFile(path, MAX_CHUNK_BYTES));
    return { bytes, chunk: chunkIn(bytes, state, height) };
  } catch (cause) {
    throw invalidStateFile(path, cause);
  }
}
