// The requests to a running node's operations port. The state is one response that cannot be resumed, so all of it is
// from one process and one height. Only its last frame shows that it is whole. The same holds for a few blocks.

import type { IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, type ErrorCode, reasonOf } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { typeInJson } from "@timecoin/protocol/types/stored-formats";
import { shortened } from "@timecoin/protocol/types/user-text";
import { BACKUP_BLOCKS_PATH, BACKUP_PATH } from "@timecoin/sdk/node/backup";
import * as z from "zod";
import { type FirstConnection, NO_WAIT } from "../adapters/http/first-connection.ts";
import { sendRequest } from "../adapters/http/send-request.ts";
import {
  About,
  BLOCKS_AT_ONCE_BYTES,
  CHAIN_STREAM_TYPE,
  decodeHead,
  encodeFrame,
  FRAME,
  type Frame,
  framesOf,
  isBackupType,
  OldBlocksReceipt,
} from "../daemon/backup/chain-stream.ts";
import { decodeBlock, endsOf, type LoggedBlock, loggedBlockOf } from "./log/range.ts";

/** How long the node may send nothing while the receiver waits for it. */
const IDLE_MS = 60_000;

const JSON_TYPE = "application/json";
const Refusal = z.object({ reason: z.string() });

const REFUSALS: Readonly<Partial<Record<number, readonly [ErrorCode, string]>>> = {
  401: ["BACKUP_SOURCE_DENIED", "it does not accept the token"],
  403: ["BACKUP_SOURCE_FAILED", "it does not accept this host name"],
  429: ["BACKUP_SOURCE_BUSY", "it is busy with another backup"],
  503: ["BACKUP_SOURCE_FAILED", "it has no block yet, or is stopping"],
};

export interface SourceOptions {
  /** The node's operations port. */
  readonly from: URL;
  readonly token: string;
  readonly signal: AbortSignal;
  /** Without it, the request is sent once. */
  readonly firstConnection?: FirstConnection;
  /** Replaces IDLE_MS for a few blocks, and for the status. */
  readonly idleMs?: number;
}

export interface SentChain {
  readonly about: About;
  readonly genesisText: string;
  readonly head: ChainHead;
  /** The frames of the head, the outputs and the last block. @throws CodedError BACKUP_SOURCE_FAILED unless all arrive. */
  readonly bytes: AsyncIterable<Uint8Array>;
}

/**
 * Closes the connection when `use` ends.
 * @throws CodedError BACKUP_SOURCE_*, and what `use` throws.
 */
export const withChainOf = <T>(
  options: SourceOptions,
  use: (chain: SentChain) => Promise<T>,
): Promise<T> => asking(options, IDLE_MS, async (source) => await use(await source.chain()));

async function asking<T>(
  options: SourceOptions,
  idleMs: number,
  ask: (source: Source) => Promise<T>,
): Promise<T> {
  const source = new Source(options, idleMs);
  try {
    return await ask(source);
  } finally {
    source.close();
  }
}

export interface SentBlocks {
  /** The node's chain, which may go on after these blocks. */
  readonly about: About;
  /** Each follows the one before, and matches its header. Empty if the node lacks the first of them. */
  readonly blocks: readonly LoggedBlock[];
}

/** @throws CodedError BACKUP_SOURCE_*. */
export const blocksAfter = (options: SourceOptions, after: Height): Promise<SentBlocks> =>
  asking(options, options.idleMs ?? IDLE_MS, (source) => source.blocks(after));

/**
 * @param blocks the newest first. Without any, the node only reports its lowest block.
 * @throws CodedError BACKUP_SOURCE_*.
 */
export const sendOldBlocks = (
  options: SourceOptions,
  blocks: readonly LoggedBlock[],
): Promise<OldBlocksReceipt> => asking(options, IDLE_MS, (source) => source.send(blocks));

/** The part of /status that shows whether the node may be behind. */
const SourceStatus = z.object({
  emptyBlockIntervalMs: z.int(),
  sync: z.object({ state: z.string() }),
  validators: z.object({ count: z.int(), quorum: z.int() }),
  peers: z.object({ validators: z.int() }),
  self: z.object({ validator: z.boolean() }),
});
export type SourceStatus = z.infer<typeof SourceStatus>;

/** @throws CodedError BACKUP_SOURCE_*. */
export const statusOf = (options: SourceOptions): Promise<SourceStatus> =>
  asking(options, options.idleMs ?? IDLE_MS, (source) => source.status());

class Source {
  readonly #options: SourceOptions;
  readonly #idleMs: number;
  readonly #closed = new AbortController();

  constructor(options: SourceOptions, idleMs: number) {
    this.#options = options;
    this.#idleMs = idleMs;
  }

  async chain(): Promise<SentChain> {
    const { about, frames } = await this.#open(`${BACKUP_PATH}?after=${Number.MAX_SAFE_INTEGER}`);
    const genesisText = await this.#text(frames, FRAME.genesis);
    const first = await this.#next(frames);
    try {
      const { head } = decodeHead(first.payload);
      return { about, genesisText, head, bytes: this.#rest(first, frames) };
    } catch {
      throw this.#error("BACKUP_SOURCE_UNSUPPORTED", "it sends the state of another release");
    }
  }

  async blocks(after: Height): Promise<SentBlocks> {
    const { about, frames } = await this.#open(`${BACKUP_BLOCKS_PATH}?after=${after}`);
    const blocks: Uint8Array[] = [];
    for (let sizeBytes = 0; ;) {
      const { kind, payload } = await this.#next(frames);
      if (kind === FRAME.end) return { about, blocks: this.#checked(blocks, after) };
      if (kind !== FRAME.block || payload.length === 0 || sizeBytes >= BLOCKS_AT_ONCE_BYTES)
        throw this.#error("BACKUP_SOURCE_UNSUPPORTED", "it sends more than the requested blocks");
      blocks.push(payload);
      sizeBytes += payload.length;
    }
  }

  #checked(encoded: readonly Uint8Array[], after: Height): LoggedBlock[] {
    try {
      const blocks = encoded.map((bytes) => loggedBlockOf(bytes, undefined));
      for (const block of blocks) decodeBlock(block);
      if (blocks.length === 0 || endsOf(blocks).first.height === after + 1) return blocks;
      throw new Error("it sends other blocks than the requested ones");
    } catch (error) {
      throw this.#error("BACKUP_SOURCE_FAILED", reasonOf(error));
    }
  }

  async send(blocks: readonly LoggedBlock[]): Promise<OldBlocksReceipt> {
    const frames = blocks.map(({ bytes: payload }) => encodeFrame({ kind: FRAME.block, payload }));
    const response = await this.#request(BACKUP_BLOCKS_PATH, JSON_TYPE, Buffer.concat(frames));
    const receipt = OldBlocksReceipt.safeParse(await this.#awaited(json(response))).data;
    if (receipt !== undefined) return receipt;
    throw this.#error("BACKUP_SOURCE_UNSUPPORTED", "it responds in the format of another release");
  }

  async status(): Promise<SourceStatus> {
    const response = await this.#request("/status", JSON_TYPE);
    const status = SourceStatus.safeParse(await this.#awaited(json(response))).data;
    if (status !== undefined) return status;
    throw this.#error("BACKUP_SOURCE_UNSUPPORTED", "its /status has the format of another release");
  }

  close(): void {
    this.#closed.abort();
  }

  async #open(path: string): Promise<{ about: About; frames: AsyncIterator<Frame> }> {
    const frames = framesOf(this.#chunksOf(await this.#request(path)));
    const aboutText = await this.#text(frames, FRAME.about);
    const isOurs = isBackupType(typeInJson(aboutText));
    const about = isOurs ? About.safeParse(JSON.parse(aboutText)).data : undefined;
    if (about === undefined)
      throw this.#error("BACKUP_SOURCE_UNSUPPORTED", "it sends the format of another release");
    return { about, frames };
  }

  async #text(frames: AsyncIterator<Frame>, kind: number): Promise<string> {
    const frame = await this.#next(frames);
    if (frame.kind !== kind) throw this.#error("BACKUP_SOURCE_UNSUPPORTED", "it sends no chain");
    return Buffer.from(frame.payload).toString();
  }

  async #request(path: string, type = CHAIN_STREAM_TYPE, body?: Buffer): Promise<IncomingMessage> {
    const { from, token, firstConnection = NO_WAIT } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, this.#closed.signal]);
    const [method, authorization] = [body === undefined ? "GET" : "POST", `Bearer ${token}`];
    const options = { method, headers: { authorization }, signal, agent: false };
    const send = () => sendRequest(new URL(path, from), options, body);
    const response = await this.#awaited(firstConnection.send(send, signal));
    const { statusCode: status = 0, headers } = response;
    if (status === 200 && headers["content-type"]?.split(";")[0] === type) return response;
    if (status === 409) {
      const { reason = "" } = Refusal.safeParse(await this.#awaited(json(response))).data ?? {};
      throw this.#error("BACKUP_LOAD_REFUSED", reason);
    }
    const code = status >= 500 ? "BACKUP_SOURCE_FAILED" : "BACKUP_SOURCE_UNSUPPORTED";
    throw this.#error(...(REFUSALS[status] ?? [code, `it sends no chain (HTTP ${status})`]));
  }

  async *#chunksOf(response: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    const chunks = response[Symbol.asyncIterator]();
    for (;;) {
      const chunk = await this.#awaited(chunks.next());
      if (chunk.done === true) return;
      yield chunk.value;
    }
  }

  async *#rest(first: Frame, frames: AsyncIterator<Frame>): AsyncGenerator<Uint8Array> {
    yield encodeFrame(first);
    // A node of 0.3.0 sends all of its blocks.
    let last: Frame | undefined;
    for (let frame; (frame = await this.#next(frames)).kind !== FRAME.end;)
      if (frame.kind === FRAME.block) last = frame;
      else yield encodeFrame(frame);
    if (last !== undefined) yield encodeFrame(last);
  }

  async #next(frames: AsyncIterator<Frame>): Promise<Frame> {
    const next = await frames.next().catch((error: unknown) => {
      const isCut = error instanceof CodedError && error.code === "CODEC_MALFORMED";
      throw isCut ? this.#error("BACKUP_SOURCE_FAILED", error.message) : error;
    });
    if (next.done === true) throw this.#error("BACKUP_SOURCE_FAILED", "its response ends early");
    if (next.value.kind !== FRAME.failure) return next.value;
    throw this.#error("BACKUP_SOURCE_FAILED", Buffer.from(next.value.payload).toString());
  }

  /** The socket's own timeout would also count the time in which the bucket is slow. */
  async #awaited<T>(pending: Promise<T>): Promise<T> {
    const silence = setTimeout(() => this.close(), this.#idleMs);
    try {
      return await pending;
    } catch (error) {
      this.#options.signal.throwIfAborted();
      const reason = this.#closed.signal.aborted
        ? `it was silent for ${this.#idleMs / 1_000} s`
        : `the connection failed: ${reasonOf(error) || (error as NodeJS.ErrnoException).code}`;
      throw this.#error("BACKUP_SOURCE_FAILED", reason);
    } finally {
      clearTimeout(silence);
    }
  }

  #error(code: ErrorCode, reason: string): CodedError {
    return new CodedError(code, `node ${this.#options.from.origin}: ${shortened(reason, 400)}`);
  }
}
