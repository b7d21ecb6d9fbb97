// The P2P listener: TCP, then TLS with a client certificate, one HTTP upgrade, and the hello. Each
// layer gets the connection only after the one below has accepted it, and PendingHandshakes counts
// and times every connection from the start. The result is a Channel.

import type { Server as HttpServer } from "node:http";
import {
  type AddressInfo,
  createServer as createTcpServer,
  type Server,
  type Socket,
} from "node:net";
import { TLSSocket } from "node:tls";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { createServer as createHttpServer } from "@timecoin/runtime/node-http";
import { formatPeerAddress } from "@timecoin/runtime/peer-address";
import { WebSocketServer } from "ws";
import type { PendingHandshake, PendingHandshakes } from "../admission/pending-handshakes.ts";
import type { CloseReason, LinkEnd } from "../close-code.ts";
import { MAX_UNVERIFIED_BYTES, WS_LIMITS } from "../limits.ts";
import type { Channel } from "../links/link.ts";
import { FirstFlight } from "./first-flight.ts";
import type { Hello } from "./hello.ts";
import { exchangeHello } from "./hello-exchange.ts";
import { type NodeIdentity, peerKeyOf } from "./node-identity.ts";

export interface ListenerOptions {
  readonly identity: NodeIdentity;
  readonly pending: PendingHandshakes;
  /** This node's hello as the listener. */
  readonly hello: () => Hello;
  /** Decides whether to accept the link, once the peer's hello is verified. */
  readonly admit: (candidate: Omit<Channel, "ws" | "socket">) => CloseReason | undefined;
  readonly accepted: (channel: Channel) => void;
  /** A connection failed; `pending` is set if it had a slot. */
  readonly refused: (refusal: InboundRefusal) => void;
}

export interface InboundRefusal {
  /** The remote address. */
  readonly ip: string;
  /** The node id, if the peer had authenticated. */
  readonly peerId?: string | undefined;
  readonly reason: LinkEnd;
  readonly detail: string;
  readonly pending?: PendingHandshake;
}

export class PeerListener {
  readonly #options: ListenerOptions;
  readonly #tcp: Server;
  readonly #http: HttpServer;
  readonly #websockets = new WebSocketServer({
    ...WS_LIMITS,
    noServer: true,
    clientTracking: false,
  });
  /** Each socket's pending entry and authenticated key, between TCP and hello. */
  readonly #pending = new WeakMap<TLSSocket, PendingHandshake>();
  readonly #keys = new WeakMap<TLSSocket, Uint8Array>();
  /** Connections already reported: destroying a socket makes every layer above it fail too. */
  readonly #reported = new WeakSet<PendingHandshake>();

  constructor(options: ListenerOptions) {
    this.#options = options;
    this.#tcp = createTcpServer({ noDelay: true }, (raw) => this.#onTcp(raw));
    this.#http = createHttpServer({ maxHeaderSize: MAX_UNVERIFIED_BYTES }, (request, response) => {
      response.writeHead(426, { connection: "close" }).end();
      this.#refuse(request.socket as TLSSocket, "an HTTP request that is not a WebSocket upgrade");
    });
    this.#http.on("clientError", (error, socket) =>
      this.#refuse(socket as TLSSocket, error.message),
    );
    this.#http.on("upgrade", (request, socket, head) =>
      this.#websockets.handleUpgrade(request, socket, head, (ws) =>
        this.#onWebSocket(ws, socket as TLSSocket),
      ),
    );
  }

  /**
   * Binds the port (0: any free one) and resolves with the port bound.
   * @throws CodedError P2P_PORT_IN_USE or P2P_LISTEN_FAILED.
   */
  listen(host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      const failed = (error: NodeJS.ErrnoException): void => reject(listenError(error, host, port));
      this.#tcp.once("error", failed);
      this.#tcp.listen(port, host, () => {
        this.#tcp.off("error", failed);
        // Later errors (out of file descriptors while accepting) cost that connection only.
        this.#tcp.on("error", (error) =>
          this.#options.refused({ ip: "", reason: "PEER_HANDSHAKE_FAILED", detail: error.message }),
        );
        resolve((this.#tcp.address() as AddressInfo).port);
      });
    });
  }

  /** Stops accepting and drops connections without a hello. Calls `done` once the port is free. */
  close(done: () => void): void {
    this.#tcp.close(() => done());
    this.#options.pending.destroyAll();
  }

  #onTcp(raw: Socket): void {
    const { pending, refused } = this.#options;
    // Errors surface as "close", which releases the slot; without a listener they would throw.
    raw.on("error", () => raw.destroy());
    const entered = pending.enter(raw);
    if (!entered.ok) {
      const { code: reason, reason: detail } = entered;
      refused({ ip: raw.remoteAddress ?? "", reason, detail });
      raw.destroy();
      return;
    }
    // TLS starts with the first byte, so a silent connection costs only its socket.
    raw.once("data", (first: Buffer) => {
      raw.pause();
      raw.unshift(first);
      if (pending.begin(entered.value)) {
        this.#beginTls(entered.value);
        return;
      }
      const reason = "too many handshakes per second";
      this.#report(entered.value, "PEER_TOO_MANY", reason);
      raw.destroy();
    });
  }

  #beginTls(pending: PendingHandshake): void {
    const { raw, ip, isReserved } = pending;
    const isKnown = isReserved || ip.isCluster;
    const flight = isKnown ? undefined : new FirstFlight(raw, { isListener: true });
    const tlsOptions = { ...this.#options.identity.linkOptions(), isServer: true };
    const socket = new TLSSocket(flight ?? raw, tlsOptions);
    this.#pending.set(socket, pending);
    let isSecure = false;
    const failed = (error: Error): void => {
      if (isSecure) socket.destroy();
      else this.#refuse(socket, error.message);
    };
    flight?.once("error", failed);
    socket.on("error", failed);
    socket.once("close", () => failed(new Error("the connection was closed during the handshake")));
    socket.once("secure", () => {
      isSecure = true;
      flight?.secured();
      this.#onTls(socket);
    });
  }

  /** PendingHandshakes dropped the connection. */
  dropped(pending: PendingHandshake, reason: LinkEnd, detail: string): void {
    this.#report(pending, reason, detail);
  }

  #onTls(socket: TLSSocket): void {
    const key = socket.isSessionReused() ? undefined : peerKeyOf(socket.getPeerX509Certificate());
    if (key?.ok !== true) {
      this.#refuse(socket, key?.reason ?? "the TLS session was resumed", "PEER_IDENTITY");
      return;
    }
    this.#keys.set(socket, key.value);
    this.#http.emit("connection", socket);
  }

  #onWebSocket(ws: Channel["ws"], socket: TLSSocket): void {
    const pending = this.#pending.get(socket);
    const key = this.#keys.get(socket);
    if (pending === undefined || key === undefined) {
      ws.terminate();
      return;
    }
    const peerId = nodeIdOf(key);
    const { remoteAddress = pending.ip.address, remotePort = 0 } = pending.raw;
    const peer = {
      peerId,
      nodeKey: key,
      outbound: false,
      ip: pending.ip,
      remoteAddress: formatPeerAddress(peerId, remoteAddress, remotePort),
      dialledAddress: undefined,
    };
    exchangeHello(
      {
        ws,
        socket,
        key,
        own: this.#options.hello(),
        sign: (message) => this.#options.identity.sign(message),
        admit: (hello) => this.#options.admit({ ...peer, hello }),
      },
      (outcome) => {
        if (outcome.ok) this.#accept({ ...peer, ws, socket, hello: outcome.value }, pending);
        else this.#report(pending, outcome.code, outcome.reason, peerId);
      },
    );
  }

  #accept(channel: Channel, pending: PendingHandshake): void {
    this.#options.pending.settled(pending);
    this.#options.accepted(channel);
  }

  #refuse(socket: TLSSocket, detail: string, reason: LinkEnd = "PEER_HANDSHAKE_FAILED"): void {
    const pending = this.#pending.get(socket);
    if (pending !== undefined) this.#report(pending, reason, detail);
    socket.destroy();
  }

  #report(pending: PendingHandshake, reason: LinkEnd, detail: string, peerId?: string): void {
    if (this.#reported.has(pending)) return;
    this.#reported.add(pending);
    this.#options.refused({ ip: pending.ip.address, peerId, reason, detail, pending });
  }
}

function listenError(error: NodeJS.ErrnoException, host: string, port: number): CodedError {
  const details = { host, port };
  return error.code === "EADDRINUSE"
    ? new CodedError(
        "P2P_PORT_IN_USE",
        `P2P port ${port} on ${host} is in use by another program; stop it (ss -ltnp shows which) or set p2p.port`,
        { cause: error, details },
      )
    : new CodedError(
        "P2P_LISTEN_FAILED",
        `cannot listen for peers on ${host}:${port}: ${error.message}`,
        { cause: error, details },
      );
}
