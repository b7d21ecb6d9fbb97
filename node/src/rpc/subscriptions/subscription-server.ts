// Subscriptions over WebSocket at / of the RPC port (docs/reference/subscriptions.md). It admits connections, and
// connects their feeds to the node. A node without subscribers does no work for it.
//
// No client has a fixed share of the connections, because those behind a proxy that is not trusted count as one. When
// the node is full, a new connection replaces one of the client that has the most.

import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError, type ErrorCode, type InvariantError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { isOriginAllowed } from "@timecoin/runtime/pure/cors";
import type { SubscribeParams } from "@timecoin/sdk/node/subscription-schema";
import { type WebSocket, WebSocketServer } from "ws";
import { Clients } from "../../clients/clients.ts";
import type { Log, Metrics } from "../../ports.ts";
import { CallScheduler, sampled } from "../call-scheduler.ts";
import { errorObject } from "../error-numbers.ts";
import type { NodeApi } from "../node-api.ts";
import {
  endCursorOf,
  historyOf,
  historyQueryOf,
  requireOnChain,
  startOf,
} from "../payment-view.ts";
import { AddressFeed } from "./address-feed.ts";
import { AddressSetFeed } from "./address-set-feed.ts";
import { AddressWatch } from "./address-watch.ts";
import { BlockEvents, BlockFeed } from "./block-feed.ts";
import { FanOut } from "./fan-out.ts";
import type { Feed } from "./feed.ts";
import { SUBSCRIPTION_LIMITS, type SubscriptionLimits } from "./limits.ts";
import { RoundSampler } from "./round-feed.ts";
import { Subscriber, type SubscriberOptions } from "./subscriber.ts";
import { TransactionFeed } from "./transaction-feed.ts";

export interface SubscriptionOptions {
  readonly api: NodeApi;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly corsOrigins: readonly string[];
  readonly trustedProxies?: readonly string[];
  readonly maxSubscribers: number;
  readonly maxSubscribedAddresses: number;
  readonly limits?: SubscriptionLimits;
  readonly monotonicMs: () => number;
  /** CPU time of this thread so far. */
  readonly cpuMs: () => number;
  readonly crash: (error: InvariantError) => void;
}

interface Refusal {
  readonly status: number;
  readonly body: object;
}

const refusal = (status: number, code: ErrorCode, reason: string): Refusal => ({
  status,
  body: { jsonrpc: "2.0", id: null, error: errorObject(code, reason) },
});

export class SubscriptionServer {
  readonly #options: SubscriptionOptions;
  readonly #shared: SubscriberOptions;
  readonly #clients: Clients;
  readonly #handshakes: WebSocketServer;
  readonly #fanOut: FanOut;
  readonly #blocks: BlockEvents;
  readonly #rounds: RoundSampler;
  readonly #addresses: AddressWatch;
  /** Until their sockets are closed. */
  readonly #all = new Set<Subscriber>();
  /** The same without those that were replaced. */
  readonly #byClient = new Map<string, Set<Subscriber>>();
  #stopWatching: (() => void) | undefined;
  #isClosed = false;

  constructor(options: SubscriptionOptions) {
    const { api, cpuMs, monotonicMs, limits = SUBSCRIPTION_LIMITS } = options;
    this.#options = options;
    this.#clients = new Clients(options.trustedProxies);
    this.#handshakes = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      autoPong: false,
      allowSynchronousEvents: false,
      maxPayload: limits.maxMessageBytes,
    });
    this.#fanOut = new FanOut({ cpuMs, monotonicMs, subscribers: () => this.#all });
    this.#blocks = new BlockEvents(api);
    this.#rounds = new RoundSampler(api, () => this.#fanOut.changed("rounds"));
    this.#addresses = new AddressWatch(options.maxSubscribedAddresses);
    const turns = new CallScheduler(sampled(cpuMs, monotonicMs));
    this.#shared = {
      ...options,
      limits,
      genesisHash: toHex(api.genesisHash),
      openFeed: (params, subscriber) => this.#openFeed(params, subscriber),
      endCursorOf: (block) => endCursorOf(api, block),
      schedule: (subscriber) => this.#fanOut.add(subscriber),
      inTurn: (client, load) => turns.run(client, load, false),
    };
  }

  /** Takes over the connection of a WebSocket handshake, or returns the response that refuses it. */
  upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): Refusal | undefined {
    const { corsOrigins, maxSubscribers, metrics } = this.#options;
    const { origin } = request.headers;
    const client = this.#clients.of(request).key;
    if (request.url?.split("?")[0] !== "/")
      return refusal(404, "RPC_INVALID_REQUEST", "open the WebSocket at /");
    // A browser lets any page open a WebSocket, whatever the CORS headers say.
    if (origin !== undefined && !isOriginAllowed(corsOrigins, origin))
      return refusal(403, "RPC_ORIGIN_REFUSED", "the Origin header is not in rpc.corsOrigins");
    if (this.#isClosed) return refusal(503, "RPC_STOPPING", "the node is stopping");
    const isFull = this.#all.size >= maxSubscribers;
    const replaced = isFull ? this.#replaceableFor(client) : undefined;
    if (isFull && replaced === undefined) {
      metrics.count("rpc_subscribers_dropped_total", { reason: "full" });
      return refusal(429, "SUBSCRIPTION_LIMIT", `the node has ${maxSubscribers} subscribers`);
    }
    this.#handshakes.handleUpgrade(request, stream, head, (ws) => {
      if (replaced !== undefined) this.#release(replaced);
      replaced?.connection.close("replaced");
      this.#admit(ws, stream, client);
    });
    return undefined;
  }

  close(): void {
    this.#isClosed = true;
    for (const { connection } of this.#all) connection.close("stopping");
  }

  /** A subscriber of the client that has the most, if that has at least two more than `client`. */
  #replaceableFor(client: string): Subscriber | undefined {
    let most = (this.#byClient.get(client)?.size ?? 0) + 1;
    let found: Subscriber | undefined;
    for (const own of this.#byClient.values())
      if (own.size > most) [most, found] = [own.size, own.values().next().value];
    return found;
  }

  #admit(ws: WebSocket, stream: Duplex, client: string): void {
    const { metrics } = this.#options;
    const subscriber = new Subscriber(ws, stream, client, this.#shared);
    this.#stopWatching ??= this.#watch();
    this.#all.add(subscriber);
    this.#byClient.set(
      client,
      (this.#byClient.get(client) ?? new Set<Subscriber>()).add(subscriber),
    );
    metrics.gauge("rpc_subscribers", this.#all.size);
    ws.once("close", () => {
      this.#release(subscriber);
      this.#all.delete(subscriber);
      metrics.gauge("rpc_subscribers", this.#all.size);
      if (this.#all.size > 0) return;
      this.#stopWatching?.();
      this.#stopWatching = undefined;
    });
  }

  #release(subscriber: Subscriber): void {
    const own = this.#byClient.get(subscriber.client);
    if (own?.delete(subscriber) === true && own.size === 0)
      this.#byClient.delete(subscriber.client);
  }

  /** Returns the function that stops it. */
  #watch(): () => void {
    const { api } = this.#options;
    const timer = setInterval(() => this.#beat(), this.#shared.limits.heartbeatMs);
    const stopCommits = api.onCommit(() => {
      this.#fanOut.changed("blocks");
      this.#fanOut.changed("transaction");
    });
    const stopHistory = api.history?.onChange((paid) => {
      this.#addresses.notify(paid);
      this.#fanOut.changed("address");
      this.#fanOut.changed("addresses");
    });
    return () => {
      clearInterval(timer);
      stopCommits();
      stopHistory?.();
    };
  }

  #beat(): void {
    const { api } = this.#options;
    const heartbeat = { height: api.head().height, caughtUp: api.isCaughtUp() };
    for (const subscriber of this.#all) subscriber.beat(heartbeat);
  }

  #openFeed(params: SubscribeParams, { client, connection }: Subscriber): Feed {
    const { api } = this.#options;
    switch (params.topic) {
      case "blocks":
        return new BlockFeed(api, this.#blocks, params.fromHeight);
      case "address":
        return new AddressFeed(api, historyQueryOf(api, params));
      case "addresses": {
        const [start, history] = [startOf(api, params), historyOf(api)];
        requireOnChain(api, params);
        const owner = { client, evict: () => connection.close("replaced") };
        return new AddressSetFeed({ api, history, start, watch: this.#addresses, owner });
      }
      case "transaction": {
        const txid = plainHex(params.txid);
        if (/^[0-9a-f]{64}$/.test(txid)) return new TransactionFeed(api, txid);
        throw new CodedError("RPC_INVALID_PARAMS", "subscribe: txid: expected 64 hex digits");
      }
      case "rounds":
        return this.#rounds.open();
    }
  }
}
