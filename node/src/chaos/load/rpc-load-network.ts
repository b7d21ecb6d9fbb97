// A load's way to the members: their JSON-RPC, over connections that stay open.

import * as z from "zod";
import { CodedError } from "../../types/errors.ts";
import { askAll, listOf, postBatch } from "../rpc-batch.ts";
import type { FinalSince, LoadNetwork, Submission } from "./load-network.ts";

/** Blocks that are read at once. */
const MOST_BLOCKS = 50;
/** A member that has no new block at so many reads in a row may be cut off. */
const MOST_IDLE_READS = 20;

const Block = z.object({ tx: listOf(z.string()) });
const Refusal = z.object({ error: z.object({ data: z.object({ code: z.string() }).optional() }) });

/** A member that knows the payment already has taken it before. */
function submissionOf(answer: unknown): Submission {
  const refused = Refusal.safeParse(answer);
  if (!refused.success) return { isAccepted: true };
  const refusal = refused.data.error.data?.code ?? "unknown";
  return refusal === "TX_KNOWN" ? { isAccepted: true } : { refusal };
}

/** The URL of a member now; undefined while it has none. */
type CurrentUrl = () => string | undefined;

export class RpcLoadNetwork implements LoadNetwork {
  readonly #urls: readonly CurrentUrl[];
  readonly #timeoutMs: number | undefined;
  /** The member that is asked for blocks; the next one where it gives no answer, or has no news for long. */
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
    const questions = transactions.map((hex) => ({ method: "sendrawtransaction", params: [hex] }));
    try {
      return (await postBatch(this.#url(member), questions, this.#timeoutMs)).map(submissionOf);
    } catch (error) {
      if (error instanceof CodedError) return [];
      throw error;
    }
  }

  async finalSince(height: number): Promise<FinalSince> {
    try {
      const url = this.#url(this.#reader);
      const count = [{ method: "getblockcount", params: [] }];
      const [head = 0] = await askAll(url, count, z.int(), this.#timeoutMs);
      this.#idleReads = head > height ? 0 : this.#idleReads + 1;
      if (this.#idleReads > 0 && this.#idleReads % MOST_IDLE_READS === 0) this.#reader++;
      const to = Math.min(head, height + MOST_BLOCKS);
      const questions = Array.from({ length: Math.max(0, to - height) }, (_, n) => ({
        method: "getblock",
        params: [height + 1 + n],
      }));
      const blocks = await askAll(url, questions, Block, this.#timeoutMs);
      return { height: Math.max(height, to), txids: blocks.flatMap(({ tx }) => tx) };
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#reader++;
      return { height, txids: [] };
    }
  }

  #url(member: number): string {
    const url = this.#urls[member % this.#urls.length]?.();
    if (url === undefined) throw new CodedError("RPC_UNREACHABLE", "the member does not run");
    return url;
  }
}
