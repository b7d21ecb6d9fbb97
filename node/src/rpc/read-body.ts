// Reads RPC request bodies: plain UTF-8, up to a limit. A body whose Content-Length is too large is
// rejected unread. The total size of bodies in flight is bounded too. Above that bound the oldest
// one of the client with the most bytes is dropped, because a legitimate client needs only a moment.
// Its rest is still read, so that its sender gets a response and no reset.

import { isUtf8 } from "node:buffer";
import type { IncomingMessage } from "node:http";

/** The body, or why it was not read. "gone": the client disconnected. "busy": it was dropped. */
export type BodyOutcome =
  { readonly text: string } | { readonly refused: "tooLarge" | "notPlainText" | "gone" | "busy" };

export interface BodyLimits {
  readonly maxBodyBytes: number;
  /** Total for all bodies being read. */
  readonly maxReadingBytes: number;
}

interface Reading {
  readonly client: string;
  readonly chunks: Buffer[];
  /** Received so far. */
  sizeBytes: number;
}

const UTF8 = /^utf-?8$/i;

function isPlainText({ headers }: IncomingMessage): boolean {
  const encoding = headers["content-encoding"] ?? "identity";
  const charset = /;\s*charset="?([^";\s]+)/i.exec(headers["content-type"] ?? "")?.[1] ?? "utf-8";
  return encoding === "identity" && UTF8.test(charset);
}

const joined = (chunks: readonly Buffer[]): Buffer =>
  (chunks.length === 1 ? chunks[0] : undefined) ?? Buffer.concat(chunks);

export class BodyReader {
  readonly #limits: BodyLimits;
  /** Those that are not dropped, oldest first. */
  readonly #readings = new Set<Reading>();
  #readingBytes = 0;

  constructor(limits: BodyLimits) {
    this.#limits = limits;
  }

  async read(request: IncomingMessage, client = ""): Promise<BodyOutcome> {
    const { maxBodyBytes } = this.#limits;
    if (!isPlainText(request)) return { refused: "notPlainText" };
    if (Number(request.headers["content-length"] ?? 0) > maxBodyBytes)
      return { refused: "tooLarge" };
    const reading: Reading = { client, chunks: [], sizeBytes: 0 };
    this.#readings.add(reading);
    const refused = await this.#receive(request, reading);
    const body = refused ?? (this.#readings.has(reading) ? joined(reading.chunks) : "busy");
    this.#drop(reading);
    if (typeof body === "string") return { refused: body };
    return isUtf8(body) ? { text: body.toString("utf8") } : { refused: "notPlainText" };
  }

  /** Resolves at the end of the body. Plain listeners cost a fraction of a stream's iterator. */
  #receive(request: IncomingMessage, reading: Reading): Promise<"tooLarge" | "gone" | undefined> {
    return new Promise((resolve) => {
      if (request.destroyed) resolve("gone");
      request.on("data", (chunk: Buffer) => {
        if (reading.sizeBytes + chunk.length > this.#limits.maxBodyBytes) resolve("tooLarge");
        else this.#grow(reading, chunk);
      });
      request.on("end", () => resolve(undefined));
      request.on("close", () => resolve("gone"));
    });
  }

  #grow(reading: Reading, chunk: Buffer): void {
    reading.sizeBytes += chunk.length;
    if (!this.#readings.has(reading)) return;
    reading.chunks.push(chunk);
    this.#readingBytes += chunk.length;
    while (this.#readingBytes > this.#limits.maxReadingBytes)
      this.#drop(this.#oldestOfLargestClient() ?? reading);
  }

  #oldestOfLargestClient(): Reading | undefined {
    const begun = [...this.#readings].filter(({ sizeBytes }) => sizeBytes > 0);
    const bytes = new Map<string, number>();
    for (const { client, sizeBytes } of begun)
      bytes.set(client, (bytes.get(client) ?? 0) + sizeBytes);
    const most = Math.max(...bytes.values());
    return begun.find(({ client }) => bytes.get(client) === most);
  }

  #drop(reading: Reading): void {
    if (!this.#readings.delete(reading)) return;
    this.#readingBytes -= reading.sizeBytes;
    reading.chunks.length = 0;
  }
}
