// One dial: TCP, TLS, the pinned node id, WebSocket and hello, under one deadline. Each attempt
// resolves the host name again, with a separate deadline. No HTTP is sent until the other side has
// proved to be the node that was dialled.

import { connect as connectTcp, isIP, type LookupFunction, type Socket } from "node:net";
import { connect, type TLSSocket } from "node:tls";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { formatPeerAddress, type PeerAddress } from "@timecoin/runtime/peer-address";
import { WebSocket } from "ws";
import type { Clock, Timer } from "../../../ports.ts";
import type { LinkEnd } from "../close-code.ts";
import type { IpGrouping, IpGroups } from "../ip-groups.ts";
import { WS_LIMITS } from "../limits.ts";
import type { Channel } from "../links/link.ts";
import { FirstFlight } from "./first-flight.ts";
import type { Hello } from "./hello.ts";
import { exchangeHello } from "./hello-exchange.ts";
import { type NodeIdentity, peerKeyOf } from "./node-identity.ts";

export interface DialOptions {
  readonly identity: NodeIdentity;
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** A longer total timeout, which applies once TCP connects to an expected or cluster address. */
  readonly knownTimeoutMs?: number;
  /** The timeout for name resolution, including queueing; timeoutMs by default. */
  readonly nameTimeoutMs?: number;
  readonly lookup: LookupFunction;
  readonly groupsOf: IpGrouping;
  /** The local address to dial from; by default the system chooses. */
  readonly localAddress?: string;
  /** Whether a protected peer is known at this address; false by default. */
  readonly isExpected?: (ip: IpGroups) => boolean;
  /** Called with each IP address that is tried. */
  readonly trying: (ip: string) => void;
  /** This node's hello as the dialler. */
  readonly hello: Hello;
}

export type DialOutcome = Result<Channel, LinkEnd>;

/** Dials; `done` is called once, also after abort(). */
export function dialPeer(
  address: PeerAddress,
  context: DialOptions,
  done: (outcome: DialOutcome) => void,
): { abort(): void } {
  const { identity, clock, timeoutMs, knownTimeoutMs = timeoutMs } = context;
  let settled = false;
  let socket: TLSSocket | undefined;
  const raw = connectTcp({
    host: address.host,
    port: address.port,
    lookup: context.lookup,
    noDelay: true,
    ...(context.localAddress === undefined ? {} : { localAddress: context.localAddress }),
  });
  const settle = (outcome: DialOutcome): void => {
    if (settled) return;
    settled = true;
    deadline.cancel();
    done(outcome);
  };
  const giveUp = (code: LinkEnd, reason: string): void => {
    settle(fail(code, reason));
    socket?.destroy();
    raw.destroy();
  };
  const failed = (reason: string): void =>
    giveUp(socket === undefined ? "PEER_UNREACHABLE" : "PEER_HANDSHAKE_FAILED", reason);
  const late = (limitMs: number): void =>
    giveUp("PEER_HANDSHAKE_TIMEOUT", `no handshake within ${limitMs} ms`);
  const deadlineOfLink = (): Timer =>
    clock.startTimer(timeoutMs, () => {
      if (socket === undefined) giveUp("PEER_UNREACHABLE", `no connection within ${timeoutMs} ms`);
      else if (!isKnown(raw, context)) late(timeoutMs);
      else deadline = clock.startTimer(knownTimeoutMs - timeoutMs, () => late(knownTimeoutMs));
    });
  const isName = isIP(address.host) === 0;
  let deadline = isName ? deadlineOfName(context, failed) : deadlineOfLink();
  if (!isName) context.trying(address.host);
  raw.once("lookup", () => {
    deadline.cancel();
    if (!settled) deadline = deadlineOfLink();
  });
  raw.on("lookup", (_error, ip) => context.trying(ip));
  raw.on("error", (error) => failed(error.message));
  raw.once("connect", () => {
    socket = beginTls(raw, context, (secured) => {
      if (settled) return;
      const key = provenKey(secured, address, identity);
      // At once, before the listener's session tickets can arrive: the HTTP client refuses a socket with unread bytes.
      if (key.ok) upgrade({ socket: secured, raw, key: key.value, address, context }, settle);
      // Our last handshake message must leave first, or the other side would blame this node for the failure.
      else setImmediate(() => giveUp(key.code, key.reason));
    });
    socket.on("error", (error) => failed(error.message));
  });
  return { abort: () => giveUp("PEER_CLOSED", "aborted") };
}

function deadlineOfName(context: DialOptions, failed: (reason: string) => void): Timer {
  const { clock, timeoutMs, nameTimeoutMs = timeoutMs } = context;
  return clock.startTimer(nameTimeoutMs, () => failed(`no address within ${nameTimeoutMs} ms`));
}

function isKnown(raw: Socket, { groupsOf, isExpected }: DialOptions): boolean {
  const ip = groupsOf(raw.remoteAddress);
  return ip.isCluster || isExpected?.(ip) === true;
}

/** Starts TLS on an established connection. */
function beginTls(
  raw: Socket,
  context: DialOptions,
  secured: (socket: TLSSocket) => void,
): TLSSocket {
  const flight = isKnown(raw, context) ? undefined : new FirstFlight(raw, { isListener: false });
  const socket = connect({
    ...context.identity.linkOptions(),
    socket: flight ?? raw,
    // The node id identifies the peer; a server name would only inform eavesdroppers.
    servername: "",
    checkServerIdentity: () => undefined,
  });
  socket.once("secureConnect", () => {
    flight?.secured();
    secured(socket);
  });
  return socket;
}

function provenKey(
  socket: TLSSocket,
  address: PeerAddress,
  identity: NodeIdentity,
): Result<Uint8Array, "PEER_IDENTITY" | "PEER_SELF"> {
  if (socket.isSessionReused()) return fail("PEER_IDENTITY", "the TLS session was resumed");
  const key = peerKeyOf(socket.getPeerX509Certificate());
  if (!key.ok) return key;
  const id = nodeIdOf(key.value);
  if (id === identity.nodeId) return fail("PEER_SELF", "this node itself is at that address");
  return id === address.id ? key : fail("PEER_IDENTITY", `node ${id} is at that address`);
}

interface ProvenSocket {
  readonly socket: TLSSocket;
  /** The underlying TCP socket. */
  readonly raw: Socket;
  readonly key: Uint8Array;
  readonly address: PeerAddress;
  readonly context: DialOptions;
}

function upgrade(proven: ProvenSocket, settle: (outcome: DialOutcome) => void): void {
  const { socket, key, context } = proven;
  const ws = new WebSocket("ws://peer/", {
    ...WS_LIMITS,
    createConnection: () => socket,
    // Masking defends plain-text proxies; inside TLS it only costs a copy of every frame.
    generateMask: (mask) => mask.fill(0),
  });
  const failed = (error: Error): void => {
    settle(fail("PEER_HANDSHAKE_FAILED", error.message));
    socket.destroy();
  };
  ws.once("error", failed);
  ws.once("open", () => {
    exchangeHello(
      {
        ws,
        socket,
        key,
        own: context.hello,
        sign: (message) => context.identity.sign(message),
        admit: () => undefined,
      },
      (outcome) => {
        if (!outcome.ok) {
          settle(outcome);
          return;
        }
        settle(ok(dialledChannel(proven, ws, outcome.value)));
      },
    );
    ws.off("error", failed);
  });
}

function dialledChannel(proven: ProvenSocket, ws: WebSocket, hello: Hello): Channel {
  const { socket, raw, key, address, context } = proven;
  const { remoteAddress = address.host, remotePort = address.port } = raw;
  return {
    ws,
    socket,
    peerId: address.id,
    nodeKey: key,
    outbound: true,
    ip: context.groupsOf(remoteAddress),
    remoteAddress: formatPeerAddress(address.id, remoteAddress, remotePort),
    dialledAddress: address.text,
    hello,
  };
}
