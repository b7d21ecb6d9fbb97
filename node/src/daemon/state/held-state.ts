// The chunks of the inherited state that a node holds in its data directory: read for the blocks that it leads, and
// uploaded by `timed state send`. An upload needs no token, because only the bytes that the genesis names are stored.
// Once the chain has a chunk's block, an upload of it is not even decoded.

import { mkdirSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import type { Genesis } from "@timecoin/protocol/genesis";
import { stateBlocksOf } from "@timecoin/protocol/genesis/ledger-start";
import type { Height, Transaction } from "@timecoin/protocol/types/chain";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { replaceDurably, systemDisk } from "../../adapters/disk.ts";
import type { ChunkReceipt } from "../../ops/ops-app.ts";
import type { Log, Store } from "../../ports.ts";
import {
  chunkIn,
  chunkPath,
  MAX_CHUNK_BYTES,
  readChunk,
  stateDirectoryIn,
} from "./state-directory.ts";

export interface HeldStateOptions {
  readonly config: { readonly dataDir: string };
  readonly genesis: Genesis;
  readonly held: { readonly store: Pick<Store, "head"> };
  readonly log: Pick<Log, "warn">;
}

/** Undefined, with a warning, if the node lacks the chunk. */
export function heldChunk(
  { config, genesis: { state }, log }: HeldStateOptions,
  height: Height,
): readonly Transaction[] | undefined {
  try {
    return state && readChunk({ directory: stateDirectoryIn(config.dataDir), state }, height).chunk;
  } catch (cause) {
    log.warn(
      { code: "GENESIS_STATE_INVALID", height, reason: reasonOf(cause) },
      "cannot propose this block without its chunk of the inherited state: run `timed state send`",
    );
    return undefined;
  }
}

export async function receiveChunk(
  { config, genesis, held }: HeldStateOptions,
  request: IncomingMessage,
  height: Height,
): Promise<ChunkReceipt> {
  const { state } = genesis;
  const headHeight = (): Height => held.store.head()?.height ?? 0;
  const receipt = (ok: boolean, reason: string) => ({ ok, reason, height: headHeight() });
  if (state === undefined || height > stateBlocksOf(genesis))
    return receipt(false, `the genesis names no chunk ${height}`);
  if (height <= headHeight()) return receipt(true, "the chain has this block");
  if (!(Number(request.headers["content-length"]) <= MAX_CHUNK_BYTES))
    return receipt(false, `a chunk needs a Content-Length of at most ${MAX_CHUNK_BYTES}`);
  const bytes = new Uint8Array(Buffer.concat(await request.toArray()));
  try {
    chunkIn(bytes, state, height);
  } catch (cause) {
    return receipt(false, reasonOf(cause));
  }
  const directory = stateDirectoryIn(config.dataDir);
  mkdirSync(directory, { recursive: true });
  replaceDurably(systemDisk, chunkPath(directory, height), bytes);
  return receipt(true, "stored");
}
