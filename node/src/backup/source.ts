// Receives the chain of a running node from its operations port. It is one response that cannot be
// resumed, so all of it is from one process and one height. Only its last frame shows that it is whole.
// The same holds for the few blocks that are shipped at a time.

import type { IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, type ErrorCode, reasonOf } from "@timecoin/protocol/types/errors";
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
  encodeFrame,
  FRAME,
  type Frame,
  framesOf,
  isBackupType,
} from "../daemon/backup/chain-stream.ts";

/** How long the node may send nothing while the receiver waits for it. */
const IDLE_MS = 60_000;
/** The same for shipping, which can ask another node instead. */
const SHIPPING_IDLE_MS = 5_000;

const REFUSALS: Readonly<Partial<Record<number, readonly [ErrorCode, string]>>> = {
  401: ["BACKUP_SOURCE_DENIED", "it does not accept the token"],
  403: ["BACKUP_SOURCE_FAILED", "it does not accept this host name"],
  429: ["BACKUP_SOURCE_BUSY", "another backup is reading its chain"],
  503: ["BACKUP_SOURCE_FAILED", "it has no block yet, or is stopping"],
};

export interface SourceOptions {
  /** The node's operations port. */
  readonly from: URL;
  readonly token: string;
  readonly signal: AbortSignal;
  /** Without it, the request is sent once. */
  readonly firstConnection?: FirstConnection;
}

export interface SentChain {
  readonly about: About;
  readonly genesisText: string;
  /** The frames to store. @throws CodedError BACKUP_SOURCE_FAILED unless all arrive. */
  readonly bytes: AsyncIterable<Uint8Array>;
}

/**
 * Closes the connection when `use` ends.
 * @throws CodedError BACKUP_SOURCE_*, and what `use` throws.
 */
export async function withChainOf<T>(
  options: SourceOptions,
  use: (chain: SentChain) => Promise<T>,
): Promise<T> {
  const source = new Source(options, IDLE_MS);
  try {
    return await use(await source.chain());
  } finally {
    source.close();
  }
}

export interface SentBlocks {
  /** The node's chain, which may go on after these blocks. */
  readonly about: About;
  /** Encoded, each with its certificate. Empty if the node lacks the first of them. */
  readonly blocks: readonly Uint8Array[];
}

/** @throws CodedError BACKUP_SOURCE_*. */
export async function blocksAfter(options: SourceOptions, after: Height): Promise<SentBlocks> {
  const source = new Source(options, SHIPPING_IDLE_MS);
  try {
    return await source.blocks(after);
  } finally {
    source.close();
  }
}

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
export async function statusOf(options: SourceOptions): Promise<SourceStatus> {
  const source = new Source(options, SHIPPING_IDLE_MS);
  try {
    return await source.status();
  } finally {
    source.close();
  }
}

class Source {
  readonly #options: SourceOptions;
  readonly #idleMs: number;
  readonly #closed = new AbortController();

  constructor(options: SourceOptions, idleMs: number) {
    this.#options = options;
    this.#idleMs = idleMs;
  }

  async chain(): Promise<SentChain> {
    const { about, frames } = await this.#open(BACKUP_PATH);
    const genesisText = await this.#text(frames, FRAME.genesis);
    return { about, genesisText, bytes: this.#rest(frames) };
  }

  async blocks(after: Height): Promise<SentBlocks> {
    const { about, frames } = await this.#open(`${BACKUP_BLOCKS_PATH}?after=${after}`);
    const blocks: Uint8Array[] = [];
    for (let sizeBytes = 0; ;) {
      const { kind, payload } = await this.#next(frames);
      if (kind === FRAME.end) return { about, blocks };
      if (kind !== FRAME.block || payload.length === 0 || sizeBytes >= BLOCKS_AT_ONCE_BYTES)
        throw this.#error("BACKUP_SOURCE_UNSUPPORTED", "it sends more than the requested blocks");
      blocks.push(payload);
      sizeBytes += payload.length;
    }
  }

  async status(): Promise<SourceStatus> {
    const response = await this.#request("/status", "application/json");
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

  async #request(path: string, type = CHAIN_STREAM_TYPE): Promise<IncomingMessage> {
    const { from, token, firstConnection = NO_WAIT } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, this.#closed.signal]);
    const options = { headers: { authorization: `Bearer ${token}` }, signal, agent: false };
    const send = () => sendRequest(new URL(path, from), options);
    const response = await this.#awaited(firstConnection.send(send, signal));
    const { statusCode: status = 0, headers } = response;
    if (status === 200 && headers["content-type"]?.split(";")[0] === type) return response;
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

  async *#rest(frames: AsyncIterator<Frame>): AsyncGenerator<Uint8Array> {
    for (;;) {
      const frame = await this.#next(frames);
      if (frame.kind === FRAME.end) return;
      yield encodeFrame(frame);
    }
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
