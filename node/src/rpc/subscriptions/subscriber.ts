// The subscriptions of one connection: it answers their requests, and pulls their events. Every request gets one
// response, which comes before the first event. A subscription that ends by itself sends `ended`.

import type { Duplex } from "node:stream";
import { CodedError, faultsOf, InvariantError } from "@timecoin/protocol/types/errors";
import {
  AddAddressesParams,
  SubscribeParams,
  type Topic,
} from "@timecoin/sdk/node/subscription-schema";
import type { WebSocket } from "ws";
import * as z from "zod";
import type { KnownBlock } from "../../history/api.ts";
import type { Log } from "../../ports.ts";
import { errorObject, type RpcErrorObject } from "../error-numbers.ts";
import { type Request, readBody, readRequest } from "../request.ts";
import { Connection, type ConnectionOptions } from "./connection.ts";
import type { Feed } from "./feed.ts";

export interface SubscriberOptions extends ConnectionOptions {
  readonly log: Log;
  /** As hex. A client cannot tell otherwise where a proxy has led its socket. */
  readonly genesisHash: string;
  readonly crash: (error: InvariantError) => void;
  /** @throws CodedError. */
  readonly openFeed: (params: SubscribeParams, subscriber: Subscriber) => Feed;
  readonly endCursorOf: (block: KnownBlock) => string;
  /** Asks for a call of serve(). */
  readonly schedule: (subscriber: Subscriber) => void;
  /** Runs a read from disk in this client's turn. */
  readonly inTurn: (client: string, load: () => Promise<void> | void) => Promise<void>;
}

interface Heartbeat {
  readonly height: number;
  readonly caughtUp: boolean;
}

interface Subscribed {
  readonly subscription: number;
  readonly genesisHash: string;
}

interface Subscription {
  readonly id: number;
  readonly feed: Feed;
  isLoading: boolean;
  /** Of a load. The events that it read before are sent first. */
  failure?: RpcErrorObject;
}

/** Events of one subscription in one call of serve(). */
const TURN_EVENTS = 16;
const RPC_INTERNAL = -32603;

const UnsubscribeParams = z.strictObject({ subscription: z.int() });

function parsed<S extends z.ZodType>(schema: S, { method, params }: Request): z.output<S> {
  const result = schema.safeParse(params);
  if (result.success) return result.data;
  throw new CodedError("RPC_INVALID_PARAMS", `${method}: ${faultsOf(result.error)}`);
}

export class Subscriber {
  readonly connection: Connection;
  /** The key by which its limits count. */
  readonly client: string;
  readonly #options: SubscriberOptions;
  /** The one that was served longest ago comes first. */
  readonly #subscriptions = new Map<number, Subscription>();
  #lastId = 0;
  #isAdding = false;
  #heartbeat: Heartbeat | undefined;

  constructor(ws: WebSocket, stream: Duplex, client: string, options: SubscriberOptions) {
    this.client = client;
    this.#options = options;
    this.connection = new Connection(ws, stream, options, {
      message: (text) => this.#onMessage(text),
      writable: () => options.schedule(this),
      closing: () => this.#subscriptions.forEach((one) => this.#remove(one)),
    });
  }

  hasAny(topics: ReadonlySet<Topic>): boolean {
    for (const { feed } of this.#subscriptions.values()) if (topics.has(feed.topic)) return true;
    return false;
  }

  /** The next serve() sends this message, and checks that the client reads. */
  beat(heartbeat: Heartbeat): void {
    this.#heartbeat = heartbeat;
    this.#options.schedule(this);
  }

  /** Sends a bounded number of events. */
  serve(): void {
    this.connection.together(() => {
      for (const subscription of Array.from(this.#subscriptions.values())) this.#pull(subscription);
      if (this.#heartbeat === undefined) return;
      this.#send({ method: "heartbeat", params: { ...this.#heartbeat, ...this.#progress() } });
      this.#heartbeat = undefined;
      this.connection.checkReader();
    });
  }

  #progress(): { readonly progress?: readonly object[] } {
    const progress = Array.from(this.#subscriptions.values()).flatMap(({ id, feed: { passed } }) =>
      // A cursor of the genesis has no time.
      passed === undefined || passed.height === 0
        ? []
        : [{ subscription: id, cursor: this.#options.endCursorOf(passed) }],
    );
    return progress.length === 0 ? {} : { progress };
  }

  #pull(subscription: Subscription): void {
    const { id, feed } = subscription;
    if (subscription.isLoading || !this.connection.isWritable) return;
    this.#subscriptions.delete(id);
    this.#subscriptions.set(id, subscription);
    try {
      for (let sent = 0; sent < TURN_EVENTS; sent++) {
        const next = this.connection.isWritable ? feed.pull() : "wait";
        if (next === "wait") return;
        if (next === "over") return this.#end(subscription, undefined);
        if (next === "load") return this.#load(subscription);
        this.connection.send(
          `{"jsonrpc":"2.0","method":"event","params":{"subscription":${id},"data":${next.data}}}`,
        );
      }
      this.#options.schedule(this);
    } catch (cause) {
      this.#end(subscription, this.#errorOf(cause));
    }
  }

  #load(subscription: Subscription): void {
    if (subscription.failure !== undefined) return this.#end(subscription, subscription.failure);
    subscription.isLoading = true;
    const load = () =>
      this.#subscriptions.has(subscription.id) ? subscription.feed.load?.() : undefined;
    const loaded = (): void => {
      subscription.isLoading = false;
      this.#options.schedule(this);
    };
    this.#options.inTurn(this.client, load).then(loaded, (cause: unknown) => {
      subscription.failure = this.#errorOf(cause);
      loaded();
    });
  }

  #end(subscription: Subscription, failure: RpcErrorObject | undefined): void {
    this.#remove(subscription);
    this.#send({ method: "ended", params: { subscription: subscription.id, error: failure } });
  }

  #remove({ id, feed }: Subscription): void {
    if (this.#subscriptions.delete(id)) feed.close?.();
  }

  #send(message: object): void {
    this.connection.send(JSON.stringify({ jsonrpc: "2.0", ...message }));
  }

  #onMessage(text: string): void {
    const body = readBody(text);
    if ("refused" in body)
      return this.#send({ id: null, error: errorObject("RPC_PARSE", "the message is not JSON") });
    const request = readRequest(body.value);
    if ("reason" in request || request.isNotification) {
      const reason = "reason" in request ? request.reason : "a request needs an id";
      return this.#send({ id: request.id, error: errorObject("RPC_INVALID_REQUEST", reason) });
    }
    const refuse = (cause: unknown): void =>
      this.#send({ id: request.id, error: this.#errorOf(cause) });
    try {
      if (request.method === "addaddresses") this.#addAddresses(request, text.length).catch(refuse);
      else this.#send({ id: request.id, result: this.#resultOf(request) });
    } catch (cause) {
      refuse(cause);
    }
  }

  /** Checking addresses takes time, so it waits for the client's turn. The response paces the client. */
  async #addAddresses(request: Request, sizeBytes: number): Promise<void> {
    if (this.#isAdding)
      throw new CodedError("RPC_BUSY", "wait for the response to the last addaddresses");
    const add = (): void => {
      const { subscription: id, addresses, more } = parsed(AddAddressesParams, request);
      const feed = this.#find(id)?.feed;
      if (feed !== undefined && feed.add === undefined)
        throw new CodedError(
          "RPC_INVALID_PARAMS",
          `subscription ${id} has the topic ${feed.topic}`,
        );
      feed?.add?.(addresses, more);
      this.#send({ id: request.id, result: true });
    };
    this.#isAdding = true;
    try {
      await this.#options.inTurn(this.client, add);
    } finally {
      this.#isAdding = false;
    }
    this.connection.refund(sizeBytes);
    this.#options.schedule(this);
  }

  /** Undefined if it has ended, which it may have while a request was on its way. */
  #find(id: number): Subscription | undefined {
    if (id >= 1 && id <= this.#lastId) return this.#subscriptions.get(id);
    throw new CodedError("RPC_INVALID_PARAMS", `this connection has no subscription ${id}`);
  }

  #resultOf(request: Request): true | Subscribed {
    if (request.method === "subscribe") return this.#subscribe(parsed(SubscribeParams, request));
    if (request.method !== "unsubscribe") {
      const reason =
        "a WebSocket has only subscribe, addaddresses and unsubscribe; send other calls by POST";
      throw new CodedError("RPC_METHOD_UNKNOWN", reason);
    }
    const subscription = this.#find(parsed(UnsubscribeParams, request).subscription);
    if (subscription !== undefined) this.#remove(subscription);
    return true;
  }

  #subscribe(params: SubscribeParams): Subscribed {
    const { limits, openFeed, schedule, genesisHash } = this.#options;
    if (this.#subscriptions.size >= limits.perConnection) {
      const reason = `a connection has at most ${limits.perConnection} subscriptions`;
      throw new CodedError("SUBSCRIPTION_LIMIT", reason);
    }
    const feed = openFeed(params, this);
    const id = ++this.#lastId;
    this.#subscriptions.set(id, { id, feed, isLoading: false });
    schedule(this);
    return { subscription: id, genesisHash };
  }

  /** The message of an error without an RPC code stays in the log. */
  #errorOf(cause: unknown): RpcErrorObject {
    if (cause instanceof InvariantError) this.#options.crash(cause);
    const error = cause instanceof CodedError ? errorObject(cause.code, cause.message) : undefined;
    if (error !== undefined && error.code !== RPC_INTERNAL) return error;
    this.#options.log.error({ cause }, "a subscription failed");
    return errorObject("RPC_INTERNAL", "the subscription failed; the node's log has the cause");
  }
}
