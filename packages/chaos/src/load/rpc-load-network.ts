// LoadNetwork over the members' JSON-RPC, with keep-alive connections.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { Target } from "@timecoin/sdk/client/endpoint";
import { RetryAfterMs } from "@timecoin/sdk/client/retry-busy";
import {
  ADMISSION_WAIT_MS,
  askAll,
  callBatch,
  listOf,
  rpcCall,
} from "@timecoin/sdk/client/rpc-client";
import * as z from "zod";
import type { FinalSince, LoadNetwork, Submission } from "./load-network.ts";

const MAX_BLOCKS_PER_READ = 50;
/** A member that reports no new block this many times in a row may be partitioned. */
const MAX_IDLE_READS = 20;
/** For a busy member that names no time. */
const BUSY_RETRY_MS = 500;

const Block = z.object({ tx: listOf(z.string()) });
const Refusal = z.object({
  error: z.object({ data: z.object({ code: z.string(), retryAfterMs: RetryAfterMs }).optional() }),
});

/** TX_KNOWN means that the member accepted the payment earlier. */
function submissionOf(response: unknown): Submission {
  const refused = Refusal.safeParse(response);
  if (!refused.success) return { isAccepted: true };
  const { code: refusal = "unknown", retryAfterMs = BUSY_RETRY_MS } = refused.data.error.data ?? {};
  if (refusal === "RPC_BUSY") return { retryAfterMs };
  return refusal === "TX_KNOWN" ? { isAccepted: true } : { refusal };
}

/** A member's current URL; undefined while it has none. */
type CurrentUrl = () => Target | undefined;

export class RpcLoadNetwork implements LoadNetwork {
  readonly #urls: readonly CurrentUrl[];
  readonly #timeoutMs: number | undefined;
  /** The member that blocks are read from. Moves to the next one after a failure or too many idle reads. */
  #reader = 0;
  #idleReads = 0;

  constructor(urls: readonly CurrentUrl[], timeoutMs?: number) {
    this.#timeoutMs = timeoutMs;
    this.#urls = urls;
  }

  get memberCount(): number {
    return this.#urls.length;
  }

  async submit(member: number, transactions: readonly string[]): Promise<readonly Submission[]> {
    const calls = transactions.map((hex) => rpcCall("sendrawtransaction", hex));
    const timeoutMs =
      this.#timeoutMs === undefined ? undefined : this.#timeoutMs + ADMISSION_WAIT_MS;
    try {
      return (await callBatch(this.#url(member), calls, timeoutMs)).map(submissionOf);
    } catch (error) {
      if (error instanceof CodedError) return [];
      throw error;
    }
  }

  async finalSince(height: number): Promise<FinalSince> {
    try {
      const url = this.#url(this.#reader);
      const [head = 0] = await askAll(url, [rpcCall("getblockcount")], z.int(), this.#timeoutMs);
      this.#idleReads = head > height ? 0 : this.#idleReads + 1;
      if (this.#idleReads > 0 && this.#idleReads % MAX_IDLE_READS === 0) this.#reader++;
      const to = Math.min(head, height + MAX_BLOCKS_PER_READ);
      const calls = Array.from({ length: Math.max(0, to - height) }, (_, n) =>
        rpcCall("getblock", height + 1 + n),
      );
      const blocks = await askAll(url, calls, Block, this.#timeoutMs);
      return { height: Math.max(height, to), txids: blocks.flatMap(({ tx }) => tx) };
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#reader++;
      return { height, txids: [] };
    }
  }

  #url(member: number): Target {
    const url = this.#urls[member % this.#urls.length]?.();
    if (url === undefined) throw new CodedError("RPC_UNREACHABLE", "the member does not run");
    return url;
  }
}
