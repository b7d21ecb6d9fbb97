// Subscriptions that outlive their connection. After a failure they continue at any node of the pool, after the last
// event that the reader got. So blocks and payments come in order, each once, and none is missed.

import { CodedError } from "@timecoin/protocol/types/errors";
import { EventStream } from "./event-stream.ts";
import { compareCursors } from "./node/payment-schema.ts";
import type { EventOf, SubscribeParams, Topic } from "./node/subscription-schema.ts";
import {
  type Budget,
  isOperatingError,
  isPassing,
  type NodePool,
  type PoolNode,
} from "./node-pool.ts";
import { pause } from "./pause.ts";

/** The position of a reader in a topic. */
export interface Position<T extends Topic> {
  /** Subscribes to the events from here on. */
  params(): SubscribeParams & { readonly topic: T };
  /** Moves past the event. False, and no move, if it cannot be the next one. */
  advance(event: EventOf<T>): boolean;
}

export function blocksFrom(fromHeight: number): Position<"blocks"> {
  let next = Math.max(fromHeight, 1);
  let parent: string | undefined;
  return {
    params: () => ({ topic: "blocks", fromHeight: next }),
    advance({ height, hash, previousblockhash }) {
      if (height !== next || previousblockhash !== (parent ?? previousblockhash)) return false;
      [next, parent] = [height + 1, hash];
      return true;
    },
  };
}

export function paymentsFrom(
  address: string,
  first: { readonly after: string } | { readonly fromHeight: number },
): Position<"address"> {
  let start = first;
  return {
    params: () => ({ topic: "address", address, ...start }),
    advance({ cursor, height }) {
      if ("after" in start ? compareCursors(cursor, start.after) <= 0 : height < start.fromHeight)
        return false;
      start = { after: cursor };
      return true;
    },
  };
}

/** Rounds are not stored, so there is nothing to resume. */
export const ROUNDS: Position<"rounds"> = {
  params: () => ({ topic: "rounds" }),
  advance: () => true,
};

export interface SubscribeOptions {
  readonly pool: NodePool;
  /** The time for connecting, which starts again after each message that shows a working node. */
  readonly newBudget: () => Budget;
}

/** Keeps a node that accepts subscriptions and then drops them from being asked in a tight loop. */
const RECONNECT_MS = 250;

/** Another node may keep more blocks, or a history. */
const isLocal = (error: unknown): boolean =>
  isOperatingError(error) &&
  ["RPC_NOT_FOUND", "HISTORY_OFF", "HISTORY_INCOMPLETE"].includes(error.code);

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
export async function* subscribe<T extends Topic>(
  position: Position<T>,
  { pool, newBudget }: SubscribeOptions,
): AsyncGenerator<EventOf<T>, void> {
  let budget = newBudget();
  const { signal } = budget;
  const open = async ({ url, chain }: PoolNode) => {
    const options = { endpoint: pool.endpointOf(url), chain, signal };
    return { url, stream: await new EventStream<T>(position.params(), options).opened() };
  };
  const isAborted = (): boolean => signal?.aborted === true;
  while (!isAborted()) {
    const opened = await pool.run(open, budget, isLocal).catch((error: unknown) => {
      if (!isAborted()) throw error;
    });
    if (opened === undefined) return;
    const { url, stream } = opened;
    const { error, hasWorked } = yield* eventsOf(stream, position, { url, isAborted });
    if (hasWorked) budget = newBudget();
    if (error === undefined) continue;
    if (!(isPassing(error) || isLocal(error)) || (budget.leftMs() <= 0 && !isAborted()))
      throw error;
    pool.leave(url);
    await pause(RECONNECT_MS, signal);
  }
}

/** A stream has worked if it delivered an event, or if only its connection failed. */
async function* eventsOf<T extends Topic>(
  stream: EventStream<T>,
  position: Position<T>,
  { url, isAborted }: { readonly url: string; readonly isAborted: () => boolean },
): AsyncGenerator<EventOf<T>, { readonly error: Error | undefined; readonly hasWorked: boolean }> {
  const broken = (reason: string) => new CodedError("RPC_BAD_ANSWER", `${url}: ${reason}`);
  try {
    for (let hasWorked = false; ; hasWorked = true) {
      const next = await stream.next();
      if (isAborted()) return { error: undefined, hasWorked };
      if ("event" in next) {
        if (!position.advance(next.event))
          return { error: broken("an event is out of order"), hasWorked };
        yield next.event;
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
