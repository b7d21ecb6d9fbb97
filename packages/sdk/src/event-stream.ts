// One subscription on one WebSocket. The node is not trusted: its messages are validated and bounded, and its silence
// ends the stream. A WebSocket cannot be paused, so the stream also ends if its reader falls far behind. The reader
// always gets the events that arrived before the end.

import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import type * as z from "zod";
import { parseJson } from "./http-request.ts";
import {
  EVENTS,
  type EventOf,
  HEARTBEAT_MS,
  ServerMessage,
  type SubscribeParams,
  type Topic,
} from "./node/subscription-schema.ts";
import { RemoteError } from "./rpc-client.ts";

const MAX_QUEUED = 1_000;
const MAX_MESSAGE_CHARACTERS = 64 * 1024;
const MAX_SILENCE_MS = 3 * HEARTBEAT_MS;

/** "complete": the node has sent all events. "overflow": subscribe again to get the rest. */
export type StreamEnd = "complete" | "overflow" | Error;

export class EventStream<T extends Topic> {
  readonly #url: string;
  readonly #schema: z.ZodType;
  readonly #socket: WebSocket;
  readonly #signal: AbortSignal | undefined;
  readonly #queue: EventOf<T>[] = [];
  #silence: ReturnType<typeof setTimeout> | undefined;
  #wake: (() => void) | undefined;
  #isSubscribed = false;
  #end: StreamEnd | undefined;

  /** @param url that of the node's RPC. */
  constructor(
    url: string,
    params: SubscribeParams & { readonly topic: T },
    signal: AbortSignal | undefined,
  ) {
    this.#url = url;
    this.#schema = EVENTS[params.topic];
    this.#signal = signal;
    this.#socket = new WebSocket(url.replace(/^http/i, "ws"));
    this.#socket.onopen = () =>
      this.#socket.send(JSON.stringify({ jsonrpc: "2.0", id: 1, method: "subscribe", params }));
    this.#socket.onmessage = ({ data }) => this.#receive(data);
    this.#socket.onerror = () => this.#lost("");
    this.#socket.onclose = ({ reason }) => this.#lost(reason);
    signal?.addEventListener("abort", this.close);
    this.#expectMessage();
    if (signal?.aborted === true) this.close();
  }

  /** Resolves once the node has accepted the subscription. */
  async opened(): Promise<this> {
    while (!this.#isSubscribed && this.#end === undefined) await this.#change();
    if (!this.#isSubscribed && this.#end instanceof Error) throw this.#end;
    return this;
  }

  async next(): Promise<{ readonly event: EventOf<T> } | { readonly end: StreamEnd }> {
    for (;;) {
      const event = this.#queue.shift();
      if (event !== undefined) return { event };
      if (this.#end !== undefined) return { end: this.#end };
      await this.#change();
    }
  }

  readonly close = (): void => this.#finish("complete");

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  #finish(end: StreamEnd): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    clearTimeout(this.#silence);
    this.#signal?.removeEventListener("abort", this.close);
    this.#socket.close();
    this.#wake?.();
  }

  #fail(code: "RPC_UNREACHABLE" | "RPC_BAD_ANSWER" | "NODE_BEHIND", reason: string): void {
    this.#finish(new CodedError(code, `${this.#url}: ${reason}`));
  }

  /** A browser does not reveal why a WebSocket was refused. */
  #lost(reason: string): void {
    const what = this.#isSubscribed
      ? "the WebSocket was closed"
      : "no WebSocket opens. The node or a proxy may not support it, or rpc.corsOrigins lacks this page";
    this.#fail("RPC_UNREACHABLE", reason === "" ? what : `the WebSocket was closed: ${reason}`);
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
    if ("result" in message) this.#isSubscribed = true;
    else if ("error" in message) this.#finish(remoteErrorOf(message.error));
    else if (message.method === "event") this.#enqueue(message.params.data);
    else if (message.method === "ended") {
      const { error } = message.params;
      this.#finish(error === undefined ? "complete" : remoteErrorOf(error));
    } else if (!message.params.caughtUp) this.#fail("NODE_BEHIND", "the node has fallen behind");
    this.#wake?.();
  }

  #enqueue(data: unknown): void {
    const event = this.#schema.safeParse(data);
    if (!event.success) return this.#fail("RPC_BAD_ANSWER", `event: ${faultsOf(event.error)}`);
    if (this.#queue.push(event.data as EventOf<T>) === MAX_QUEUED) this.#finish("overflow");
  }
}

const remoteErrorOf = (error: {
  message: string;
  data: { code: string; action: string };
}): RemoteError => new RemoteError(error.data.code, error.message, error.data.action);
