// Subscriptions that outlive their connection. After a failure they continue at any node of the pool, after the last
// event that the reader got. So blocks and payments come in order, each once, and none is missed.

import { CodedError } from "@timecoin/protocol/types/errors";
import {
  type Budget,
  isOperatingError,
  isPassing,
  type NodePool,
  type PoolNode,
} from "../client/node-pool.ts";
import { pause } from "../client/pause.ts";
import type { RpcClient } from "../client/rpc-client.ts";
import { compareCursors, markOf, type Payment } from "../node/payment-schema.ts";
import type { EventOf, SubscribeParams, Topic } from "../node/subscription-schema.ts";
import { EventStream } from "./event-stream.ts";
import { classifyPayment } from "./report-payment.ts";

/** Every payment up to the end of this block has been reported. It credits nothing, so a shop handles it as a payment. */
export interface Progress {
  readonly kind: "progress";
  /** Pass it as `after` to continue with the next block. */
  readonly cursor: string;
  readonly height: number;
  readonly timeMs: number;
  readonly receivedFromOthers: "0";
  readonly references: readonly never[];
}

/** The position of a reader in a topic. */
export interface Position<T extends Topic, Event = EventOf<T>> {
  /** Subscribes to the events from here on. */
  params(): SubscribeParams & { readonly topic: T };
  /** Takes the place of `stream.opened()`, if the topic needs more than its parameters. */
  begin?(stream: EventStream<T>): Promise<void>;
  /** Throws unless the node's chain has what the reader has read. It is called before the first event of each stream. */
  check?(client: RpcClient): Promise<void>;
  /** Fetches what `advance` needs for this event. If it throws, the stream ends before the event. */
  prepare?(event: EventOf<T>, client: RpcClient): Promise<void>;
  /** Moves past the event, and returns it for the reader. Undefined, and no move, if it cannot be the next one. */
  advance(event: EventOf<T>): Event | undefined;
  /** Moves to the end of a block up to which the node has sent all events. Undefined, and no move, if that is no step. */
  pass?(cursor: string): Event | undefined;
}

export function blocksFrom(fromHeight: number): Position<"blocks"> {
  let next = Math.max(fromHeight, 1);
  let parent: string | undefined;
  return {
    params: () => ({ topic: "blocks", fromHeight: next }),
    advance(block) {
      const { height, hash, previousblockhash } = block;
      if (height !== next || previousblockhash !== (parent ?? previousblockhash)) return undefined;
      [next, parent] = [height + 1, hash];
      return block;
    },
  };
}

export type PaymentsStart = { readonly after: string } | { readonly fromHeight: number };

export const isBeyond = (
  { cursor, height }: Pick<Payment, "cursor" | "height">,
  start: PaymentsStart,
): boolean =>
  "after" in start ? compareCursors(cursor, start.after) > 0 : height >= start.fromHeight;

/** Undefined unless the cursor is beyond the start. */
export function progressTo(cursor: string, start: PaymentsStart): Progress | undefined {
  const { height, timeMs } = markOf(cursor);
  if (!isBeyond({ cursor, height }, start)) return undefined;
  return { kind: "progress", cursor, height, timeMs, receivedFromOthers: "0", references: [] };
}

export function paymentsFrom(
  address: string,
  first: PaymentsStart,
): Position<"address", Payment | Progress> {
  let start = first;
  return {
    params: () => ({ topic: "address", address, ...start }),
    advance(payment) {
      if (!isBeyond(payment, start)) return undefined;
      start = { after: payment.cursor };
      return classifyPayment(payment, address);
    },
    pass(cursor) {
      const progress = progressTo(cursor, start);
      if (progress !== undefined) start = { after: cursor };
      return progress;
    },
  };
}

/** Rounds are not stored, so there is nothing to resume. */
export const ROUNDS: Position<"rounds"> = {
  params: () => ({ topic: "rounds" }),
  advance: (round) => round,
};

export interface SubscribeOptions {
  readonly pool: NodePool;
  /** The time for connecting, which starts again after each message that shows a working node. */
  readonly newBudget: () => Budget;
}

/** Keeps a node that accepts subscriptions and then drops them from being asked in a tight loop. */
const RECONNECT_MS = 250;

/** Another node may keep more blocks or a history, have more capacity, or be newer. */
const LOCAL = new Set(["RPC_NOT_FOUND", "HISTORY_OFF", "HISTORY_INCOMPLETE", "SUBSCRIPTION_LIMIT"]);
const isLocal = (error: unknown): boolean => isOperatingError(error) && LOCAL.has(error.code);

/** A generator's own return() and throw() wait behind a pending next(). These abort `stop` first, which ends that. */
export function interruptible<T>(
  events: AsyncGenerator<T, void>,
  stop: AbortController,
): AsyncGenerator<T, void> {
  const [end, fail] = [events.return.bind(events), events.throw.bind(events)];
  events.return = (value) => {
    stop.abort();
    return end(value);
  };
  events.throw = (error: unknown) => {
    stop.abort();
    return fail(error);
  };
  return events;
}

/** Ends when the budget's signal is aborted. @throws if no node serves the subscription within a budget. */
export async function* subscribe<T extends Topic, Event = EventOf<T>>(
  position: Position<T, Event>,
  { pool, newBudget }: SubscribeOptions,
): AsyncGenerator<Event, void> {
  let budget = newBudget();
  const { signal } = budget;
  const open = async ({ url, chain }: PoolNode) => {
    const options = { endpoint: pool.endpointOf(url), genesisHash: chain.genesisHash, signal };
    const stream = new EventStream<T>(position.params(), options);
    const client: RpcClient = {
      url,
      call: (method, params) => pool.clientOf(url, signal, newBudget()).call(method, params),
    };
    try {
      await (position.begin?.(stream) ?? stream.opened());
      // Only now: a restore after this check also closes the stream.
      await position.check?.(client);
    } catch (error) {
      stream.close();
      throw error;
    }
    return { client, stream };
  };
  const isAborted = (): boolean => signal?.aborted === true;
  while (!isAborted()) {
    const opened = await pool.run(open, budget, isLocal).catch((error: unknown) => {
      if (!isAborted()) throw error;
    });
    if (opened === undefined) return;
    const { client, stream } = opened;
    const { error, hasWorked } = yield* eventsOf(stream, position, { client, isAborted });
    if (hasWorked) budget = newBudget();
    if (error === undefined) continue;
    if (!(isPassing(error) || isLocal(error)) || (budget.leftMs() <= 0 && !isAborted()))
      throw error;
    pool.leave(client.url);
    await pause(RECONNECT_MS, signal);
  }
}

/** A stream has worked if it delivered an event, or if only its connection failed. */
async function* eventsOf<T extends Topic, Event>(
  stream: EventStream<T>,
  position: Position<T, Event>,
  { client, isAborted }: { readonly client: RpcClient; readonly isAborted: () => boolean },
): AsyncGenerator<Event, { readonly error: Error | undefined; readonly hasWorked: boolean }> {
  const broken = (reason: string) => new CodedError("RPC_BAD_ANSWER", `${client.url}: ${reason}`);
  try {
    for (let hasWorked = false; ;) {
      const next = await stream.next();
      const failure =
        "event" in next
          ? await position.prepare?.(next.event, client).catch((error: Error) => error)
          : undefined;
      if (isAborted()) return { error: undefined, hasWorked };
      if (failure !== undefined) return { error: failure, hasWorked };
      if ("event" in next) {
        const event = position.advance(next.event);
        if (event === undefined) return { error: broken("an event is out of order"), hasWorked };
        hasWorked = true;
        yield event;
      } else if ("passed" in next) {
        const progress = position.pass?.(next.passed);
        if (progress === undefined) continue;
        hasWorked = true;
        yield progress;
      } else if (next.end === "overflow") return { error: undefined, hasWorked };
      else if (next.end === "complete")
        return { error: broken("the subscription ended"), hasWorked };
      else {
        const isOutage = isPassing(next.end) && (next.end as CodedError).code !== "RPC_BAD_ANSWER";
        return { error: next.end, hasWorked: hasWorked || isOutage };
      }
    }
  } finally {
    stream.close();
  }
}
