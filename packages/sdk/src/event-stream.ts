// One subscription on one WebSocket. The node is not trusted: its messages are validated and bounded, and its silence
// ends the stream. A WebSocket cannot be paused, so the stream also ends if its reader falls far behind. The reader
// always gets the events that arrived before the end, and none before the socket itself has shown its network.

import { CodedError, type ErrorCode, faultsOf } from "@timecoin/protocol/types/errors";
import type * as z from "zod";
import { Endpoint, type OpenedSocket } from "./endpoint.ts";
import { parseJson } from "./http-request.ts";
import type { Chain } from "./network-client.ts";
import {
  EVENTS,
  type EventOf,
  HEARTBEAT_MS,
  ServerMessage,
  type SubscribeParams,
  type Topic,
} from "./node/subscription-schema.ts";
import { RemoteError } from "./rpc-client.ts";

type Message = z.output<typeof ServerMessage>;

const MAX_QUEUED = 1_000;
const MAX_MESSAGE_CHARACTERS = 64 * 1024;
const MAX_SILENCE_MS = 3 * HEARTBEAT_MS;

/** "complete": the node has sent all events. "overflow": subscribe again to get the rest. */
export type StreamEnd = "complete" | "overflow" | Error;

export interface StreamOptions {
  readonly endpoint: Endpoint;
  /** What a node of the network has reported lately. */
  readonly chain: Chain;
  readonly signal: AbortSignal | undefined;
}

const SUBSCRIBE_ID = 1;
const PROBE_ID = 2;
/** Of request(). The id after the probe's ends the probe. */
const REQUEST_ID = 4;
const SOCKET_OPEN = 1;

const NO_SOCKET =
  "no WebSocket opens. The node or a proxy may not support it, or rpc.corsOrigins lacks this page";
const NO_HEADERS =
  "no WebSocket opens, and a browser sends no headers with one. Log in by a cookie, by a key in the URL's query string, or with the option webSocket";

type ParamsOf<T extends Topic> = SubscribeParams & { readonly topic: T };

export class EventStream<T extends Topic> {
  readonly #options: Omit<StreamOptions, "chain"> & { readonly chain?: Chain };
  readonly #schema: z.ZodType;
  readonly #queue: EventOf<T>[] = [];
  #socket: WebSocket | undefined;
  #silence: ReturnType<typeof setTimeout> | undefined;
  #wake: (() => void) | undefined;
  #onResponse: ((isAccepted: boolean) => void) | undefined;
  #subscription: number | undefined;
  #isOfNetwork = false;
  #end: StreamEnd | undefined;

  /** @deprecated Pass StreamOptions. With only a URL, the stream accepts a node of any network. */
  constructor(url: string, params: ParamsOf<T>, signal: AbortSignal | undefined);
  constructor(params: ParamsOf<T>, options: StreamOptions);
  constructor(
    ...args: [string, ParamsOf<T>, AbortSignal | undefined] | [ParamsOf<T>, StreamOptions]
  ) {
    const [params, options] =
      args.length === 2 ? args : [args[1], { endpoint: new Endpoint(args[0]), signal: args[2] }];
    const { endpoint, signal } = options;
    this.#options = options;
    this.#schema = EVENTS[params.topic];
    signal?.addEventListener("abort", this.close);
    this.#expectMessage();
    if (signal?.aborted === true) this.close();
    else
      endpoint
        .openSocket()
        .then((opened) => this.#use(opened, params))
        .catch((error: Error) => this.#finish(error));
  }

  /** Resolves once a node of the network has accepted the subscription. */
  async opened(): Promise<this> {
    while (!this.#isOfNetwork && this.#end === undefined) await this.#change();
    if (this.#isOfNetwork) return this;
    this.#queue.length = 0;
    if (this.#end instanceof Error) throw this.#end;
    throw this.#errorOf("RPC_BAD_ANSWER", "the subscription ended before it began");
  }

  async next(): Promise<{ readonly event: EventOf<T> } | { readonly end: StreamEnd }> {
    for (;;) {
      const event = this.#queue.shift();
      if (event !== undefined) return { event };
      if (this.#end !== undefined) return { end: this.#end };
      await this.#change();
    }
  }

  /** Changes the subscription, one request at a time. False if the stream has ended, as it does after a refusal. */
  async request(method: string, params: object): Promise<boolean> {
    if (this.#end !== undefined) return false;
    const overdue = (): void => this.#fail("RPC_UNREACHABLE", `no response to ${method}`);
    const timer = setTimeout(overdue, MAX_SILENCE_MS);
    try {
      return await new Promise((resolve) => {
        this.#onResponse = resolve;
        this.#send(REQUEST_ID, method, { subscription: this.#subscription, ...params });
      });
    } finally {
      clearTimeout(timer);
    }
  }

  readonly close = (): void => this.#finish("complete");

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  #use({ socket, lacksHeaders }: OpenedSocket, params: SubscribeParams): void {
    // A browser does not reveal why a WebSocket was refused.
    const lost = (reason: string): void => {
      const refused = lacksHeaders ? NO_HEADERS : NO_SOCKET;
      const what = this.#subscription === undefined ? refused : "the WebSocket was closed";
      this.#fail("RPC_UNREACHABLE", reason === "" ? what : `the WebSocket was closed: ${reason}`);
    };
    const subscribe = (): void => this.#send(SUBSCRIBE_ID, "subscribe", params);
    this.#socket = socket;
    socket.onopen = subscribe;
    socket.onmessage = ({ data }) => this.#receive(data);
    socket.onerror = () => lost("");
    socket.onclose = ({ reason }) => lost(this.#options.endpoint.hide(reason));
    if (this.#end !== undefined) socket.close();
    else if (socket.readyState === SOCKET_OPEN) subscribe();
  }

  #send(id: number, method: string, params: object): void {
    this.#socket?.send(JSON.stringify({ jsonrpc: "2.0", id, method, params }));
  }

  #finish(end: StreamEnd): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    clearTimeout(this.#silence);
    this.#options.signal?.removeEventListener("abort", this.close);
    this.#socket?.close();
    this.#onResponse?.(false);
    this.#wake?.();
  }

  #errorOf(code: ErrorCode, reason: string): CodedError {
    return new CodedError(code, `${this.#options.endpoint.name}: ${reason}`);
  }

  #fail(code: ErrorCode, reason: string): void {
    this.#finish(this.#errorOf(code, reason));
  }

  #expectMessage(): void {
    clearTimeout(this.#silence);
    const reason = `no message for ${MAX_SILENCE_MS / 1000} s`;
    this.#silence = setTimeout(() => this.#fail("RPC_UNREACHABLE", reason), MAX_SILENCE_MS);
  }

  #receive(data: unknown): void {
    if (this.#end !== undefined) return;
    this.#expectMessage();
    const isText = typeof data === "string" && data.length <= MAX_MESSAGE_CHARACTERS;
    const message = isText ? ServerMessage.safeParse(parseJson(data)).data : undefined;
    if (message === undefined)
      return this.#fail("RPC_BAD_ANSWER", "not a message of a subscription");
    if ("result" in message) this.#onResult(message.id, message.result);
    else if ("error" in message) this.#onError(message.id === PROBE_ID, message.error);
    else if (message.method === "heartbeat") this.#onHeartbeat(message.params);
    else if (message.params.subscription !== this.#subscription) this.#onProbe(message.params);
    else if (message.method === "event") this.#enqueue(message.params.data);
    else if (message.params.error === undefined) this.#finish("complete");
    else this.#onError(false, message.params.error);
    this.#wake?.();
  }

  /** An older node shows its network by a block that the client knows: block 1 follows the genesis. */
  get #probeHeight(): number {
    return Math.max(1, this.#options.chain?.blocks ?? 0);
  }

  #onResult(id: unknown, result: Extract<Message, { result: unknown }>["result"]): void {
    if (id === REQUEST_ID) this.#onResponse?.(true);
    if (id !== SUBSCRIBE_ID || result === true) return;
    this.#subscription = result.subscription;
    if (this.#options.chain === undefined) this.#admit(true);
    else if (result.genesisHash !== undefined)
      this.#admit(result.genesisHash === this.#options.chain.genesisHash);
    else this.#send(PROBE_ID, "subscribe", { topic: "blocks", fromHeight: this.#probeHeight });
  }

  #onProbe({
    subscription,
    data,
  }: {
    readonly subscription: number;
    readonly data?: unknown;
  }): void {
    if (this.#isOfNetwork || this.#options.chain === undefined) return;
    const { blocks, bestblockhash, genesisHash } = this.#options.chain;
    const block = EVENTS.blocks.safeParse(data).data;
    if (block?.height !== this.#probeHeight)
      return this.#fail("RPC_BAD_ANSWER", `it does not show block ${this.#probeHeight}`);
    this.#send(PROBE_ID + 1, "unsubscribe", { subscription });
    this.#admit(
      blocks === 0 ? block.previousblockhash === genesisHash : block.hash === bestblockhash,
    );
  }

  #admit(isOfNetwork: boolean): void {
    const genesisHash = this.#options.chain?.genesisHash;
    this.#isOfNetwork = isOfNetwork;
    if (!isOfNetwork)
      this.#fail("CLI_CHAIN_MISMATCH", `its WebSocket serves another network than ${genesisHash}`);
  }

  /** If the probed block is pruned, the next attempt knows a newer one. */
  #onError(
    isOfProbe: boolean,
    { message, data }: Extract<Message, { error: unknown }>["error"],
  ): void {
    if (isOfProbe) this.#fail("RPC_BAD_ANSWER", message);
    else this.#finish(new RemoteError(data.code, message, data.action));
  }

  #onHeartbeat({
    height,
    caughtUp,
  }: {
    readonly height: number;
    readonly caughtUp: boolean;
  }): void {
    const isProbing = this.#subscription !== undefined && !this.#isOfNetwork;
    if (!caughtUp || (isProbing && height < this.#probeHeight))
      this.#fail("NODE_BEHIND", "the node has fallen behind");
  }

  #enqueue(data: unknown): void {
    const event = this.#schema.safeParse(data);
    if (!event.success) return this.#fail("RPC_BAD_ANSWER", `event: ${faultsOf(event.error)}`);
    if (this.#queue.push(event.data as EventOf<T>) === MAX_QUEUED) this.#finish("overflow");
  }
}
