// The load client of the benchmarks, for our network and for CometBFT's. It sends transactions that were signed
// beforehand, in JSON-RPC batches, to the entry nodes in turn, and follows the blocks to see them become final. A
// refused transaction is sent again. An accepted one never is, so a payment that a network loses stays lost.

import { Agent } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { MAX_BATCH } from "@timecoin/sdk/client/rpc-client";
import { Backlog, type Sent } from "./backlog.ts";
import { BlockFollower, type SeenBlock } from "./block-follower.ts";
import { post } from "./json-post.ts";
import type { Refusal, Transactions } from "./transactions.ts";

const TURN_MS = 5;
/**
 * Requests in flight to one node, each on a connection of its own. From one address, ours lets 64 requests wait for
 * admission, and accepts 128 connections. A flood goes beyond the first limit.
 */
const MAX_REQUESTS = { window: 64, even: 64, flood: 100 };
/** The code of calls whose request got no valid response. */
const NO_RESPONSE = "NO_RESPONSE";

export type Pace =
  /** Keeps `size` transactions sent and not yet final. */
  | { readonly mode: "window"; readonly size: number }
  /** New transactions at an even rate. All are sent, even if that takes up to twice the time. */
  | { readonly mode: "even"; readonly txPerSec: number }
  /** Calls at this rate, or as many as the connections carry. It ignores the time to retry. */
  | { readonly mode: "flood"; readonly txPerSec: number };

export type FinalBlock = Pick<SeenBlock, "atMs" | "count">;

export type Offer = Pace & {
  readonly seconds: number;
  /**
   * After its seconds, the load continues while this holds, and `drainMs` grows by as much. `blocks` are those
   * with its transactions. All times count from its start.
   */
  readonly continuesWhile?: (blocks: readonly FinalBlock[], nowMs: number) => boolean;
  /** Calls in a request at a rate; by default, those that are due. */
  readonly inBatch?: number;
  /** The pause when nothing is due. */
  readonly turnMs?: number;
  /** How long to wait afterwards for accepted transactions to become final; by default, not at all. */
  readonly drainMs?: number;
  /** That wait includes the refused transactions, which are sent again. */
  readonly resendsInDrain?: boolean;
  /** The shortest pause between two polls for a new block. */
  readonly pollMs?: number;
};

export interface Outcome {
  /** From the first call to the last, as `performance.now()`. */
  readonly startMs: number;
  readonly endMs: number;
  readonly sent: readonly Sent[];
  /** Calls, repeated ones included. */
  readonly calls: number;
  /** Refused calls by error code. */
  readonly refusals: ReadonlyMap<string, number>;
  /** Those of the wait afterwards included. */
  readonly blocks: readonly SeenBlock[];
}

interface Entry {
  readonly url: URL;
  requests: number;
}

/** One call of `send`. */
interface Run {
  readonly offer: Offer;
  readonly startMs: number;
  readonly agent: Agent;
  readonly sent: Sent[];
  readonly refusals: Map<string, number>;
  readonly requests: Set<Promise<void>>;
  calls: number;
  /** No new transaction is sent any more. */
  isDraining: boolean;
}

export class OfferedLoad {
  readonly #transactions: Transactions;
  readonly #entries: readonly Entry[];
  readonly #backlog: Backlog;
  readonly #follower: BlockFollower;
  /** The blocks with transactions of the current `send`. */
  #finalBlocks: FinalBlock[] = [];
  #turn = 0;
  #isStopped = false;

  /** @param rpcUrls of the entry nodes. */
  constructor(rpcUrls: readonly string[], transactions: Transactions) {
    this.#transactions = transactions;
    this.#entries = rpcUrls.map((url) => ({ url: new URL(url), requests: 0 }));
    this.#backlog = new Backlog(transactions);
    this.#follower = new BlockFollower(transactions, (indices, moment) => {
      if (indices.length > 0) this.#finalBlocks.push({ atMs: moment.nowMs, count: indices.length });
      this.#backlog.finalized(indices, moment);
    });
  }

  /** Signs what is missing for `count` more transactions. */
  prepare(count: number): void {
    this.#transactions.prepare(this.#backlog.final + this.#backlog.open + count);
  }

  /** The next `send` does not read the blocks before it, which may be pruned. Nothing may be pending. */
  skipBlocks(): void {
    this.#follower.skip();
  }

  /** Ends `send` before its time. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Sends until the time is over or the transactions are used up. A later call continues with the next ones. */
  async send(offer: Offer): Promise<Outcome> {
    await this.#follower.catchUp();
    this.#backlog.rewind();
    this.#finalBlocks = [];
    const over = new AbortController();
    const following = this.#follower.follow(over.signal, offer.pollMs);
    const run: Run = {
      offer,
      startMs: performance.now(),
      agent: new Agent({ keepAlive: true }),
      sent: [],
      refusals: new Map(),
      requests: new Set(),
      calls: 0,
      isDraining: false,
    };
    let endMs: number;
    try {
      for (; !this.#isOver(run); await sleep(offer.turnMs ?? TURN_MS)) this.#sendDue(run);
      endMs = performance.now();
      await Promise.all(run.requests);
      const overtimeMs = Math.max(0, endMs - run.startMs - 1_000 * offer.seconds);
      await this.#drain(
        run,
        (offer.drainMs ?? 0) + (offer.continuesWhile === undefined ? 0 : overtimeMs),
      );
    } finally {
      over.abort();
      run.agent.destroy();
    }
    const { startMs, sent, calls, refusals } = run;
    return { startMs, endMs, sent, calls, refusals, blocks: await following };
  }

  #isOver({ offer, startMs, sent }: Run): boolean {
    if (this.#isStopped) return true;
    const nowMs = performance.now() - startMs;
    const isEven = offer.mode === "even";
    if (nowMs >= 1_000 * offer.seconds * (isEven ? 2 : 1)) {
      const blocks = this.#finalBlocks.map(({ atMs, count }) => ({ atMs: atMs - startMs, count }));
      if (offer.continuesWhile?.(blocks, nowMs) !== true) return true;
    }
    const { isUsedUp, open, pending } = this.#backlog;
    const isAllSent = isUsedUp || (isEven && sent.length >= totalOf(offer));
    return isAllSent && open === pending;
  }

  async #drain(run: Run, drainMs: number): Promise<void> {
    const endMs = performance.now() + drainMs;
    const awaited = run.offer.resendsInDrain === true ? "open" : "pending";
    run.isDraining = true;
    for (; this.#backlog[awaited] > 0 && performance.now() < endMs; await sleep(TURN_MS))
      if (awaited === "open") this.#sendDue(run);
    await Promise.all(run.requests);
  }

  #sendDue(run: Run): void {
    const spread = Math.ceil(this.#freeInWindow(run.offer) / this.#entries.length);
    for (let entry = this.#freeEntry(run); entry !== undefined; entry = this.#freeEntry(run)) {
      const batch = this.#nextBatch(run, Math.min(MAX_BATCH, spread));
      if (batch.length === 0) return;
      this.#turn++;
      const request: Promise<void> = this.#post(run, entry, batch).finally(() =>
        run.requests.delete(request),
      );
      run.requests.add(request);
    }
  }

  #freeInWindow(offer: Offer): number {
    return offer.mode === "window" ? Math.max(0, offer.size - this.#backlog.open) : 0;
  }

  #freeEntry({ offer }: Run): Entry | undefined {
    const most = MAX_REQUESTS[offer.mode];
    for (let tried = 0; tried < this.#entries.length; tried++, this.#turn++) {
      const entry = this.#entries[this.#turn % this.#entries.length];
      if (entry !== undefined && entry.requests < most) return entry;
    }
    return undefined;
  }

  /** @param spread the batch size that divides the free part of a window among all entry nodes. */
  #nextBatch(run: Run, spread: number): readonly Sent[] {
    const { offer, startMs, sent } = run;
    const nowMs = performance.now();
    const takeNew = (most: number, dueMs: number): readonly Sent[] => {
      const taken = this.#backlog.takeNew(most, dueMs);
      sent.push(...taken);
      return taken;
    };
    if (offer.mode === "flood" && !run.isDraining) {
      const size = dueCalls(offer, nowMs - startMs, run.calls);
      const again = this.#backlog.takeRefused(size, Infinity);
      return [...again, ...takeNew(size - again.length, nowMs)];
    }
    const again = this.#backlog.takeRefused(MAX_BATCH, nowMs);
    if (again.length > 0 || run.isDraining) return again;
    if (offer.mode === "window") return takeNew(Math.min(spread, this.#freeInWindow(offer)), nowMs);
    const size = Math.min(
      dueCalls(offer, nowMs - startMs, sent.length),
      totalOf(offer) - sent.length,
    );
    return takeNew(size, startMs + (1_000 * sent.length) / offer.txPerSec);
  }

  async #post(run: Run, entry: Entry, batch: readonly Sent[]): Promise<void> {
    for (const sent of batch) sent.sentHeight = this.#follower.height;
    const body = `[${batch.map(({ index }) => this.#transactions.call(index)).join(",")}]`;
    run.calls += batch.length;
    entry.requests++;
    const refusals: readonly Refusal[] = await post(entry.url, run.agent, body)
      .then((text) => this.#transactions.api.refusalsIn(text))
      .catch(() => batch.map(({ index }) => ({ index, code: NO_RESPONSE })));
    entry.requests--;
    for (const { code } of refusals) run.refusals.set(code, (run.refusals.get(code) ?? 0) + 1);
    const moment = { nowMs: performance.now(), height: this.#follower.height };
    this.#backlog.answered(batch, refusals, moment);
  }
}

type AtRate = Extract<Offer, { readonly txPerSec: number }>;

const totalOf = ({ txPerSec, seconds }: AtRate): number => Math.round(txPerSec * seconds);

/** The size of the next batch at a rate; 0 if its first call is not due. A client that is behind fills its batches. */
function dueCalls(offer: AtRate, elapsedMs: number, done: number): number {
  const { txPerSec, inBatch, turnMs = TURN_MS } = offer;
  const overdue = (txPerSec * elapsedMs) / 1_000 - done;
  if (overdue < 0) return 0;
  const size = inBatch ?? Math.max(1, overdue, (txPerSec * turnMs) / 1_000);
  return Math.min(MAX_BATCH, Math.round(size));
}

export const countFinal = ({ sent }: Pick<Outcome, "sent">): number =>
  sent.filter(({ finalHeight }) => finalHeight !== undefined).length;

/** The transactions that a node accepted and that no block contains. */
export const countLost = ({ sent }: Pick<Outcome, "sent">): number =>
  sent.filter((one) => one.admittedHeight !== undefined && one.finalHeight === undefined).length;

/** Refused calls, whatever their code. */
export const refusedIn = ({ refusals }: Pick<Outcome, "refusals">): number =>
  [...refusals.values()].reduce((sum, count) => sum + count, 0);
