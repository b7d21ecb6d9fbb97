/**
 * One HTTP request to a loopback port of each of many pods. All forwards share one `kubectl proxy`, because a kubectl
 * for each pod costs more CPU than everything else. If the API server does not open a forward that way, the pod gets
 * a `kubectl port-forward`, which also works through an HTTP proxy, and explains a refusal. So whoever may run
 * `kubectl port-forward` succeeds.
 */
import type { RequestOptions } from "node:http";
import { Duplex } from "node:stream";
import { request } from "@timecoin/runtime/node-http";
import { boundedText, responseTo } from "@timecoin/sdk/http";
import pLimit from "p-limit";
import { WebSocket } from "ws";
import { PluginError } from "./errors.ts";
import type { Kubectl } from "./kubectl.ts";

const PARALLEL = 16;
const OPEN_MS = 5_000;
const RESPONSE_MS = 10_000;
const MAX_RESPONSE_BYTES = 64 * 1024;

/** Each message starts with its channel. The first one of a channel holds only the port. */
const PROTOCOL = "v4.channel.k8s.io";
const DATA_CHANNEL = 0;
const PORT_BYTES = 2;

export interface PodCall {
  readonly namespace: string;
  readonly port: number;
  readonly method: "GET" | "PUT";
  readonly path: string;
  readonly body: string | undefined;
}

/** The body of the response, whatever its status, or why there is none. */
export type PodReply =
  | { readonly text: string }
  | { readonly error: string; readonly isPortClosed: boolean };

/** The data channel as a stream. A failure only ends it, because it may arrive before anybody listens for errors. */
class Forward extends Duplex {
  /** What the kubelet sent on the error channel. */
  failure: string | undefined;
  readonly #socket: WebSocket;
  readonly #begun = new Set<number | undefined>();

  constructor(socket: WebSocket) {
    super({ read: () => undefined });
    this.#socket = socket;
    socket.on("message", (message: Buffer) => this.#receive(message));
    socket.on("close", () => this.push(null));
  }

  #receive(message: Buffer): void {
    const [channel] = message;
    const payload = message.subarray(this.#begun.has(channel) ? 1 : 1 + PORT_BYTES);
    this.#begun.add(channel);
    if (payload.length === 0) return;
    if (channel === DATA_CHANNEL) this.push(payload);
    else {
      this.failure = payload.toString();
      this.#socket.terminate();
    }
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#socket.send(Buffer.concat([Buffer.of(DATA_CHANNEL), chunk]), () => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.terminate();
    done(error);
  }
}

/** Undefined if the forward is not opened, in which case nothing was sent to the pod. */
function openForward(proxy: string, pod: string, call: PodCall): Promise<Forward | undefined> {
  const path = `/api/v1/namespaces/${call.namespace}/pods/${pod}/portforward?ports=${call.port}`;
  const socket = new WebSocket(`ws+unix:${proxy}:${path}`, PROTOCOL, {
    handshakeTimeout: OPEN_MS,
    maxPayload: MAX_RESPONSE_BYTES,
    perMessageDeflate: false,
  });
  return new Promise((resolve) => {
    socket.once("open", () => resolve(new Forward(socket)));
    // After a later error, the socket closes, which ends the stream.
    socket.on("error", () => resolve(undefined));
  });
}

async function exchange(call: PodCall, connection: RequestOptions): Promise<string> {
  const { method, path, body } = call;
  const signal = AbortSignal.timeout(RESPONSE_MS);
  const options = { method, path, signal, host: "127.0.0.1", ...connection };
  const response = await responseTo(request(options), body);
  return await boundedText({ body: response }, "the response", MAX_RESPONSE_BYTES);
}

function failureOf(cause: NodeJS.ErrnoException): PodReply {
  if (cause.code === "ABORT_ERR") {
    const error = `no response within ${RESPONSE_MS / 1_000} s; the request may still arrive`;
    return { error, isPortClosed: false };
  }
  // `kubectl port-forward` passes a refused connection on as one that is closed at once.
  const isPortClosed =
    !(cause instanceof PluginError) &&
    (cause.code === "ECONNRESET" || /connection refused/i.test(cause.message));
  return { error: cause.message, isPortClosed };
}

async function callPod(
  kubectl: Kubectl,
  proxy: string | undefined,
  pod: string,
  call: PodCall,
): Promise<PodReply> {
  let stream: Forward | undefined;
  try {
    stream = proxy === undefined ? undefined : await openForward(proxy, pod, call);
    if (stream !== undefined)
      return { text: await exchange(call, { createConnection: () => stream }) };
    const text = await kubectl.forward(pod, call.port, (url) =>
      exchange(call, { port: new URL(url).port, agent: false }),
    );
    return { text };
  } catch (cause) {
    return failureOf(stream?.failure === undefined ? (cause as Error) : new Error(stream.failure));
  } finally {
    stream?.destroy();
  }
}

/** The reply of each pod, by its name. `kubectl` must be set to the namespace of the call. */
export async function callPods(
  kubectl: Kubectl,
  pods: readonly string[],
  call: PodCall,
): Promise<ReadonlyMap<string, PodReply>> {
  if (pods.length === 0) return new Map();
  const replies = await kubectl.proxy((proxy) =>
    pLimit(PARALLEL).map(
      pods,
      async (pod) => [pod, await callPod(kubectl, proxy, pod, call)] as const,
    ),
  );
  return new Map(replies);
}
