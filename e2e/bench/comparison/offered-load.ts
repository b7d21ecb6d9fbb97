// Sends transactions to all nodes of a network, in batches of JSON-RPC over connections that stay open: at an even
// rate, whatever the network does, or as fast as it takes them while not too many wait.

import { Agent, request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { Chain, Transactions } from "./chain.ts";

/** Ours takes no more calls at once. */
const MOST_IN_BATCH = 10;
const TURN_MS = 5;
/** Connections to each node. */
const CONNECTIONS = 4;
/** What is due beyond them is sent late, and counts from when it was due. */
const REQUESTS_IN_FLIGHT = 64;
/**
 * As fast as the network takes them: so many may wait in all pools together. That is 15,000 in each of four, which
 * fills the blocks. Sixteen nodes on two cores would need the whole run to check as many for each.
 */
const MOST_WAITING = 60_000;
/** Ours holds 20,000. */
const MOST_IN_POOL = 15_000;

export interface Offer {
  /** Infinity is as fast as the network takes them. */
  readonly txPerSec: number;
  readonly seconds: number;
  /** So many go out together; what is due in a turn if absent. */
  readonly inBatch?: number;
}

export class OfferedLoad {
  /** When each transaction was due, by its place. */
  readonly dueMs: number[] = [];
  refused = 0;
  readonly #chain: Pick<Chain, "rpcUrls" | "waiting">;
  readonly #transactions: Transactions;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: CONNECTIONS });
  readonly #open = new Set<Promise<void>>();
  readonly #urls: readonly string[];
  #requests = 0;
  #isOver = false;

  /** @param urls of the nodes that take them; all if absent. */
  constructor(
    chain: Pick<Chain, "rpcUrls" | "waiting">,
    transactions: Transactions,
    urls = chain.rpcUrls,
  ) {
    this.#chain = chain;
    this.#transactions = transactions;
    this.#urls = urls;
  }

  /** Ends before its time. */
  stop(): void {
    this.#isOver = true;
  }

  /**
   * Sends for so long, or until there are no more; then waits for the answers. At an even rate all are sent, also
   * where that takes up to twice the time.
   */
  async send({ txPerSec, seconds, inBatch: asked }: Offer): Promise<void> {
    const startMs = performance.now();
    const dueInTurn = asked ?? Math.round((txPerSec / 1_000) * TURN_MS);
    const inBatch = Math.min(MOST_IN_BATCH, Math.max(1, dueInTurn));
    const isEven = Number.isFinite(txPerSec);
    const endMs = startMs + seconds * (isEven ? 2_000 : 1_000);
    const dueOf = (index: number): number => startMs + (index / txPerSec) * 1_000;
    const isOver = (): boolean =>
      this.#isOver || performance.now() >= endMs || this.dueMs.length >= this.#transactions.count;
    while (!isOver()) {
      const next = this.dueMs.length;
      const isDue = isEven ? dueOf(next) <= performance.now() : await this.#hasRoom();
      if (isDue && this.#open.size < REQUESTS_IN_FLIGHT) {
        this.#post(next, inBatch, isEven ? dueOf(next) : performance.now());
      } else {
        await sleep(TURN_MS);
      }
    }
    await Promise.all(this.#open);
    this.#agent.destroy();
  }

  /** Asked once for all requests that may be open. */
  async #hasRoom(): Promise<boolean> {
    if (this.#requests % REQUESTS_IN_FLIGHT > 0) return true;
    const most = Math.min(MOST_IN_POOL, MOST_WAITING / this.#chain.rpcUrls.length);
    return (await this.#chain.waiting()) < most;
  }

  #post(first: number, inBatch: number, dueMs: number): void {
    const count = Math.min(inBatch, this.#transactions.count - first);
    const calls = Array.from({ length: count }, (_, i) => this.#transactions.call(first + i));
    for (let i = 0; i < count; i++) this.dueMs.push(dueMs);
    const url = this.#urls[this.#requests++ % this.#urls.length] ?? "";
    const sent: Promise<void> = this.#answer(url, `[${calls.join(",")}]`)
      .then((answer) => {
        this.refused += this.#transactions.refusalsIn(answer);
      })
      .catch(() => {
        this.refused += count;
      })
      .finally(() => this.#open.delete(sent));
    this.#open.add(sent);
  }

  #answer(url: string, body: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const headers = { "content-type": "application/json", "content-length": body.length };
      const sent = request(url, { method: "POST", agent: this.#agent, headers }, (response) => {
        const parts: string[] = [];
        response.setEncoding("utf8");
        response.on("data", (part: string) => parts.push(part));
        response.on("end", () => resolve(parts.join("")));
        response.on("error", reject);
      });
      sent.on("error", reject);
      sent.end(body);
    });
  }
}
