/** A TCP stream to a loopback port of a pod, over a WebSocket through `kubectl proxy`. */
import { Duplex } from "node:stream";
import { WebSocket } from "ws";

const OPEN_MS = 5_000;
const MAX_MESSAGE_BYTES = 64 * 1024;

/** Each message starts with its channel. The first one of a channel holds only the port. */
const PROTOCOL = "v4.channel.k8s.io";
const DATA_CHANNEL = 0;
const PORT_BYTES = 2;

/** The data channel as a stream. A failure only ends it, because it may arrive before anybody listens for errors. */
export class Forward extends Duplex {
  /** What the kubelet sent on the error channel. */
  failure: string | undefined;
  readonly #socket: WebSocket;
  readonly #begun = new Set<number | undefined>();

  constructor(socket: WebSocket) {
    super({ read: () => undefined, allowHalfOpen: false });
    this.#socket = socket;
    socket.on("message", (message: Buffer) => this.#receive(message));
    socket.on("close", () => {
      this.push(null);
      // So that it also ends while nobody reads, as between two requests.
      this.read(0);
    });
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

  // An http.Agent calls these on a socket that it keeps.
  readonly setKeepAlive = (): this => this;
  readonly setTimeout = (): this => this;
  readonly ref = (): this => this;
  readonly unref = (): this => this;

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#socket.send(Buffer.concat([Buffer.of(DATA_CHANNEL), chunk]), () => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.terminate();
    done(error);
  }
}

export interface PodPort {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
}

/** Rejects if the forward is not opened, in which case nothing was sent to the pod. */
export function openForward(proxy: string, { namespace, pod, port }: PodPort): Promise<Forward> {
  const path = `/api/v1/namespaces/${namespace}/pods/${pod}/portforward?ports=${port}`;
  const socket = new WebSocket(`ws+unix:${proxy}:${path}`, PROTOCOL, {
    handshakeTimeout: OPEN_MS,
    maxPayload: MAX_MESSAGE_BYTES,
    perMessageDeflate: false,
  });
  return new Promise((resolve, reject) => {
    socket.once("open", () => resolve(new Forward(socket)));
    // After a later error, the socket closes, which ends the stream.
    socket.on("error", reject);
  });
}
