// One subscription on one WebSocket. The node is not trusted: its messages are validated and bounded, and its silence
// ends the stream. A WebSocket cannot be paused, so the stream also ends if its reader falls far behind. The reader
// always gets the events that arrived before the end, and none before the socket itself has shown its network.

import { CodedError, type ErrorCode, faultsOf } from "@timecoin/protocol/types/errors";
import type * as z from "zod";
import type { Endpoint, OpenedSocket } from "../client/endpoint.ts";
import { parseJson } from "../client/http-request.ts";
import { RemoteError } from "../client/rpc-client.ts";
import {
  EVENTS,
  type EventOf,
  HEARTBEAT_MS,
  ServerMessage,
  type SubscribeParams,
  type Topic,
} from "../node/subscription-schema.ts";

type Message = z.output<typeof ServerMessage>;

const MAX_QUEUED = 1_000;
const MAX_MESSAGE_CHARACTERS = 64 * 1024;
const MAX_SILENCE_MS = 3 * HEARTBEAT_MS;

/** "complete": the node has sent all events. "overflow": subscribe again to get the rest. */
export type StreamEnd = "complete" | "overflow" | Error;

/** `passed`: the node has sent every event up to this cursor. */
type Received<T extends Topic> = { readonly event: EventOf<T> } | { readonly passed: string };

export interface StreamOptions {
  readonly endpoint: Endpoint;
  /** The network that the socket must serve. */
  readonly genesisHash: string;
  readonly signal: AbortSignal | undefined;
}

const SUBSCRIBE_ID = 1;
/** Of request(). */
const REQUEST_ID = 2;
const SOCKET_OPEN = 1;

const NO_SOCKET =
  "no WebSocket opens. The node or a proxy may not support it, or rpc.corsOrigins lacks this page";
const NO_HEADERS =
  "no WebSocket opens, and a browser sends no headers with one. Log in by a cookie, by a key in the URL's query string, or with the option webSocket";

type ParamsOf<T extends Topic> = SubscribeParams & { readonly topic: T };

export class EventStream<T extends Topic> {
  readonly #options: StreamOptions;
  readonly #schema: z.ZodType;
  readonly #queue: Received<T>[] = [];
  #socket: WebSocket | undefined;
  #silence: ReturnType<typeof setTimeout> | undefined;
  #wake: (() => void) | undefined;
  #onResponse: ((isAccepted: boolean) => void) | undefined;
  #subscription: number | undefined;
  #isOfNetwork = false;
  #end: StreamEnd | undefined;

  constructor(params: ParamsOf<T>, options: StreamOptions) {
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

  async next(): Promise<Received<T> | { readonly end: StreamEnd }> {
    for (;;) {
      const received = this.#queue.shift();
      if (received !== undefined) return received;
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
    else if ("error" in message) this.#onError(message.error);
    else if (message.method === "heartbeat") this.#onHeartbeat(message.params);
    else if (message.params.subscription !== this.#subscription)
      this.#fail("RPC_BAD_ANSWER", "a message of another subscription");
    else if (message.method === "event") this.#enqueue(message.params.data);
    else if (message.params.error === undefined) this.#finish("complete");
    else this.#onError(message.params.error);
    this.#wake?.();
  }

  #onResult(id: unknown, result: Extract<Message, { result: unknown }>["result"]): void {
    if (id === REQUEST_ID) this.#onResponse?.(true);
    if (id !== SUBSCRIBE_ID || result === true) return;
    this.#subscription = result.subscription;
    const { genesisHash } = this.#options;
    this.#isOfNetwork = result.genesisHash === genesisHash;
    if (!this.#isOfNetwork)
      this.#fail("CLI_CHAIN_MISMATCH", `its WebSocket serves another network than ${genesisHash}`);
  }

  #onError({ message, data }: Extract<Message, { error: unknown }>["error"]): void {
    this.#finish(new RemoteError(data.code, message, data.action));
  }

  #onHeartbeat({ caughtUp, progress }: Extract<Message, { method: "heartbeat" }>["params"]): void {
    if (!caughtUp) return this.#fail("NODE_BEHIND", "the node has fallen behind");
    const passed = progress?.find(
      ({ subscription }) => subscription === this.#subscription,
    )?.cursor;
    if (passed === undefined) return;
    // A slow reader needs only the newest.
    if ("passed" in (this.#queue.at(-1) ?? {})) this.#queue.pop();
    this.#queue.push({ passed });
  }

  #enqueue(data: unknown): void {
    const event = this.#schema.safeParse(data);
    if (!event.success) return this.#fail("RPC_BAD_ANSWER", `event: ${faultsOf(event.error)}`);
    if (this.#queue.push({ event: event.data as EventOf<T> }) >= MAX_QUEUED)
      this.#finish("overflow");
  }
}
