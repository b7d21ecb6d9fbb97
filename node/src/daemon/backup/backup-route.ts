// Sends the state and the blocks of a running node to `timed backup create` and `ship`, and takes old blocks from
// `timed backup load` (docs/design/backups.md#buckets).
// - Only a holder of the node's backup token is served, and only a few requests of each kind at a time.
// - The node keeps no block for a later request, so a slow bucket never fills its disk.
// - It sends the genesis, the head, outputs and blocks, which every peer may read too.
// - It works in short slices with pauses, and reads no faster than the receiver does.

import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { pipeline } from "node:stream/promises";
import { setTimeout as pause } from "node:timers/promises";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height } from "@timecoin/protocol/types/chain";
import { invariant, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { BACKUP_BLOCKS_PATH, backupToken } from "@timecoin/sdk/node/backup";
import type { ChainExport } from "../../adapters/level-store/chain-export.ts";
import type { LevelStore } from "../../adapters/level-store/level-store.ts";
import { readSeedFile } from "../../adapters/signer/seed-file.ts";
import type { NodeIdentity } from "../../adapters/ws-transport/handshake/node-identity.ts";
import { BearerToken } from "../../ops/bearer-token.ts";
import type { Log } from "../../ports.ts";
import { genesisTextOf } from "../genesis-file.ts";
import {
  type About,
  aboutSignBytes,
  BLOCKS_AT_ONCE_BYTES,
  backupTypeOf,
  CHAIN_STREAM_TYPE,
  encodeFrame,
  encodeHead,
  FRAME,
  type Frame,
} from "./chain-stream.ts";
import { type OldBlocksOptions, receiveOldBlocks } from "./receive-old-blocks.ts";

/** A slice ends after this long or at this size. */
const SLICE_MS = 2;
const SLICE_BYTES = 1024 * 1024;
/** The pause after a slice, as a multiple of its duration. The cap is for slices that waited for other work. */
const PAUSE_FACTOR = 4;
const MAX_PAUSE_MS = 200;
/** A receiver that reads nothing holds back pruning and the next backup. */
const STALL_MS = 120_000;

/** Backups and shipping may ask for blocks at the same time. */
const AT_ONCE = { "the chain": 1, blocks: 4, "old blocks": 1 } as const;
type Kind = keyof typeof AT_ONCE;

export interface BackupRouteOptions extends Pick<OldBlocksOptions, "metrics"> {
  readonly config: OldBlocksOptions["config"] & {
    readonly genesisFile: string;
    readonly keys: Pick<NodeConfig["keys"], "nodeKeyFile">;
  };
  readonly identity: Pick<NodeIdentity, "nodeKey" | "sign">;
  readonly genesisHash: Uint8Array;
  /** Joining by snapshot replaces the store. */
  readonly held: {
    readonly store: LevelStore;
  };
  readonly log: Pick<Log, "info" | "warn">;
  /** Overrides STALL_MS, for tests. */
  readonly stallMs?: number;
}

/** `stopping` ends a response at once. @throws CodedError KEY_FILE_*. */
export function backupRoute(options: BackupRouteOptions, stopping: AbortSignal): RequestListener {
  const route = new BackupRoute(options, stopping);
  return (request, response) => void route.serve(request, response);
}

interface Serving {
  readonly what: Kind;
  readonly response: ServerResponse;
  readonly ended: Promise<void>;
}

class BackupRoute {
  readonly #options: BackupRouteOptions;
  readonly #token: BearerToken;
  readonly #stopping: AbortSignal;
  readonly #current = new Set<Serving>();

  constructor(options: BackupRouteOptions, stopping: AbortSignal) {
    this.#options = options;
    this.#stopping = stopping;
    const { seed } = readSeedFile(options.config.keys.nodeKeyFile);
    this.#token = orThrow(BearerToken.read(backupToken(seed)));
    seed.fill(0);
  }

  /** Never rejects. */
  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { held, log } = this.#options;
    if (!this.#token.matchesHeader(request.headers.authorization))
      return refuse(response, 401, "the request lacks this node's backup token");
    const [path, query] = (request.url ?? "").split("?");
    const ofPath = path === BACKUP_BLOCKS_PATH ? "blocks" : "the chain";
    const what = request.method === "POST" ? "old blocks" : ofPath;
    const after = new URLSearchParams(query).get("after") ?? "0";
    if (!/^\d{1,16}$/.test(after))
      return refuse(response, 400, "the parameter after must be a height");
    // A backup whose receiver is gone only has to close its export.
    for (const other of this.#current) if (other.response.destroyed) await other.ended;
    if ([...this.#current].filter((other) => other.what === what).length >= AT_ONCE[what])
      return refuse(response, 429, `another command is transferring ${what}`);
    if (this.#stopping.aborted) return refuse(response, 503, "the node is stopping");
    if ((held.store.head()?.height ?? 0) === 0)
      return refuse(response, 503, "the node has no block");
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const serving = { what, response, ended } as const;
    this.#current.add(serving);
    const fields = { to: request.socket.remoteAddress };
    try {
      if (what === "old blocks") return await this.#receive(request, response);
      // A connection whose request is unread counts as idle, and could lose its slot.
      request.resume();
      if (what === "blocks") return await this.#send(this.#blocksAfter(Number(after)), response);
      const height = await this.#sendChain(Number(after), response);
      log.info({ ...fields, height }, "sent the chain to a backup");
    } catch (error) {
      response.destroy();
      log.warn(
        { ...fields, height: held.store.head()?.height, reason: reasonOf(error) },
        `could not transfer ${what} for a backup`,
      );
    } finally {
      this.#current.delete(serving);
      end();
    }
  }

  async #receive(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const options = { ...this.#options, store: this.#options.held.store };
    const receipt = await receiveOldBlocks(options, request, this.#stopping);
    if (typeof receipt === "string") refuse(response, 409, receipt);
    else respond(response, 200, receipt);
  }

  async #sendChain(after: Height, response: ServerResponse): Promise<Height> {
    const chain = await this.#options.held.store.beginExport(after);
    try {
      await this.#send(this.#framesOf(chain), response);
      return chain.state.head.height;
    } finally {
      await chain.close();
    }
  }

  async #send(
    frames: AsyncIterable<Frame> | Iterable<Frame>,
    response: ServerResponse,
  ): Promise<void> {
    const stalled = setTimeout(() => response.destroy(), this.#options.stallMs ?? STALL_MS);
    let failure: string | undefined;
    async function* slices(): AsyncGenerator<Buffer> {
      try {
        for await (const slice of paced(frames)) {
          stalled.refresh();
          yield slice;
        }
      } catch (error) {
        failure = reasonOf(error);
        yield encodeFrame({ kind: FRAME.failure, payload: Buffer.from(failure) });
      }
    }
    try {
      response.writeHead(200, { "content-type": CHAIN_STREAM_TYPE, "cache-control": "no-store" });
      await pipeline(slices(), response, { signal: this.#stopping });
      if (failure !== undefined) throw new Error(failure);
    } finally {
      clearTimeout(stalled);
    }
  }

  async *#framesOf(chain: ChainExport): AsyncGenerator<Frame> {
    const genesis = genesisTextOf(this.#options.config.genesisFile);
    const base = Math.min(chain.base, this.#options.held.store.base());
    yield this.#about(chain.state.head, base);
    yield { kind: FRAME.genesis, payload: Buffer.from(genesis) };
    yield { kind: FRAME.head, payload: encodeHead(chain.state) };
    for await (const payload of chain.outputs()) yield { kind: FRAME.outputs, payload };
    for (const payload of chain.blocks()) yield { kind: FRAME.block, payload };
    yield { kind: FRAME.end, payload: new Uint8Array() };
  }

  /** Sends no block if the next one is pruned, which the receiver learns from the first frame. */
  *#blocksAfter(after: Height): Generator<Frame> {
    const { store } = this.#options.held;
    const [head, base] = [store.head(), store.base()];
    invariant(head !== undefined, "a store never loses its head");
    yield this.#about(head, base);
    let sentBytes = 0;
    for (let height = after + 1; height <= head.height && height >= store.base(); height++) {
      if (sentBytes >= BLOCKS_AT_ONCE_BYTES) break;
      const payload = store.encodedBlock(height);
      if (payload === undefined) throw new Error(`block ${height} is lost`);
      sentBytes += payload.length;
      yield { kind: FRAME.block, payload };
    }
    yield { kind: FRAME.end, payload: new Uint8Array() };
  }

  #about(head: ChainHead, base: Height): Frame {
    const { identity, genesisHash } = this.#options;
    const hashes = { genesisHash: toHex(genesisHash), blockHash: toHex(head.blockHash) };
    const about: About = {
      type: backupTypeOf(head),
      ...hashes,
      firstHeight: base,
      height: head.height,
      blockTime: new Date(head.timestampMs).toISOString(),
      nodeKey: toHex(identity.nodeKey),
      signature: toHex(identity.sign(aboutSignBytes(hashes))),
    };
    return { kind: FRAME.about, payload: Buffer.from(JSON.stringify(about)) };
  }
}

/** Encodes the frames in slices, with a pause after each. */
async function* paced(frames: AsyncIterable<Frame> | Iterable<Frame>): AsyncGenerator<Buffer> {
  let slice: Buffer[] = [];
  let sizeBytes = 0;
  let startedAtMs = performance.now();
  for await (const frame of frames) {
    slice.push(encodeFrame(frame));
    sizeBytes += frame.payload.length;
    const elapsedMs = performance.now() - startedAtMs;
    if (elapsedMs < SLICE_MS && sizeBytes < SLICE_BYTES) continue;
    yield Buffer.concat(slice);
    await pause(Math.min(MAX_PAUSE_MS, Math.ceil(PAUSE_FACTOR * elapsedMs)));
    [slice, sizeBytes, startedAtMs] = [[], 0, performance.now()];
  }
  yield Buffer.concat(slice);
}

function respond(response: ServerResponse, status: number, body: object): void {
  response
    .writeHead(status, { "content-type": "application/json; charset=utf-8" })
    .end(JSON.stringify(body));
}

const refuse = (response: ServerResponse, status: number, reason: string): void =>
  respond(response, status, { ok: false, reason });
