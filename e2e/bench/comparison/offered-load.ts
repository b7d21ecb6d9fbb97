// Sends transactions that were signed beforehand, in JSON-RPC batches: at a constant rate, or as fast as the mempools
// drain. It works for CometBFT too. Unlike the load generator in @timecoin/chaos, it never retries and signs nothing
// while it runs, because retries would hide lost payments and signing would take CPU time from the measured nodes.

import { Agent } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { fetchWith, send } from "@timecoin/sdk/http";
import { MAX_BATCH } from "@timecoin/sdk/rpc-client";
import type { Chain, Transactions } from "./chain.ts";

/** Far above any wait of a benchmark. */
const TIMEOUT_MS = 600_000;
const TURN_MS = 5;
/** Connections to each node. */
const CONNECTIONS = 4;
/** What is due beyond them is sent late, and counts from when it was due. */
const REQUESTS_IN_FLIGHT = 64;
/**
 * As fast as the network takes them: so many may wait in all pools together. That is 15,000 in each of four, which
 * fills the blocks. Sixteen nodes on two cores would need the whole run to check as many for each.
 */
const MAX_WAITING = 60_000;
/** Ours holds 20,000. */
const MAX_IN_POOL = 15_000;

export interface Offer {
  /** Infinity is as fast as the network takes them. */
  readonly txPerSec: number;
  readonly seconds: number;
  /** So many go out together; what is due in a turn if absent. */
  readonly inBatch?: number;
  /** The pause when nothing is due. */
  readonly turnMs?: number;
}

/** Only an unlimited rate needs `waiting`. */
type Target = Pick<Chain, "rpcUrls"> & Partial<Pick<Chain, "waiting">>;

export class OfferedLoad {
  /** When each transaction was due, by its index. */
  readonly dueMs: number[] = [];
  refused = 0;
  readonly #chain: Target;
  readonly #transactions: Transactions;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: CONNECTIONS });
  readonly #open = new Set<Promise<void>>();
  readonly #urls: readonly string[];
  #requests = 0;
  #isOver = false;

  /** @param urls of the nodes that take them; all if absent. */
  constructor(chain: Target, transactions: Transactions, urls = chain.rpcUrls) {
    this.#chain = chain;
    this.#transactions = transactions;
    this.#urls = urls;
  }

  /** Ends before its time. */
  stop(): void {
    this.#isOver = true;
  }

  /**
   * Sends for so long, or until there are no more; then waits for the responses. At an even rate all are sent, also
   * where that takes up to twice the time.
   */
  async send({ txPerSec, seconds, inBatch: asked, turnMs = TURN_MS }: Offer): Promise<void> {
    const startMs = performance.now();
    const dueInTurn = asked ?? Math.round((txPerSec / 1_000) * turnMs);
    const inBatch = Math.min(MAX_BATCH, Math.max(1, dueInTurn));
    const isEven = Number.isFinite(txPerSec);
    const endMs = startMs + seconds * (isEven ? 2_000 : 1_000);
    const dueOf = (index: number): number => startMs + (index / txPerSec) * 1_000;
    const isOver = (): boolean =>
      this.#isOver || performance.now() >= endMs || this.dueMs.length >= this.#transactions.count;
    while (!isOver()) {
      const next = this.dueMs.length;
      const isDue = isEven ? dueOf(next) <= performance.now() : await this.#hasCapacity();
      if (isDue && this.#open.size < REQUESTS_IN_FLIGHT) {
        this.#post(next, inBatch, isEven ? dueOf(next) : performance.now());
      } else {
        await sleep(turnMs);
      }
    }
    await Promise.all(this.#open);
    this.#agent.destroy();
  }

  /** Asked once for all requests that may be open. */
  async #hasCapacity(): Promise<boolean> {
    if (this.#requests % REQUESTS_IN_FLIGHT > 0) return true;
    const most = Math.min(MAX_IN_POOL, MAX_WAITING / this.#chain.rpcUrls.length);
    return ((await this.#chain.waiting?.()) ?? 0) < most;
  }

  #post(first: number, inBatch: number, dueMs: number): void {
    const count = Math.min(inBatch, this.#transactions.count - first);
    const calls = Array.from({ length: count }, (_, i) => this.#transactions.call(first + i));
    for (let i = 0; i < count; i++) this.dueMs.push(dueMs);
    const url = this.#urls[this.#requests++ % this.#urls.length] ?? "";
    const options = { fetch: fetchWith(this.#agent), timeoutMs: TIMEOUT_MS };
    const sent: Promise<void> = send(url, options, `[${calls.join(",")}]`)
      .then(({ text }) => {
        this.refused += this.#transactions.refusalsIn(text);
      })
      .catch(() => {
        this.refused += count;
      })
      .finally(() => this.#open.delete(sent));
    this.#open.add(sent);
  }
}
