// One attempt to reach one address: TCP, TLS, the pinned node id, WebSocket, hello; one deadline over
// all of it. The host name is resolved anew by each attempt, and has a deadline of its own before that. No byte of
// HTTP is sent before the other side has proved to be who was dialled. The dialler decides when to try and what to do
// afterwards.

import { connect as connectTcp, isIP, type LookupFunction, type Socket } from "node:net";
import { connect, type TLSSocket } from "node:tls";
import { WebSocket } from "ws";
import { nodeIdOf } from "../../../crypto/pure-keys.ts";
import type { Clock, Timer } from "../../../ports.ts";
import { fail, ok, type Result } from "../../../types/errors.ts";
import { formatPeerAddress, type PeerAddress } from "../addresses/peer-address.ts";
import type { LinkEnd } from "../close-code.ts";
import type { IpGrouping, IpGroups } from "../ip-groups.ts";
import { WS_LIMITS } from "../limits.ts";
import type { Channel } from "../links/link.ts";
import { FirstFlight } from "./first-flight.ts";
import type { Hello, OwnHello } from "./hello.ts";
import { exchangeHello } from "./hello-exchange.ts";
import { type NodeIdentity, peerKeyOf } from "./node-identity.ts";

export interface DialOptions {
  readonly identity: NodeIdentity;
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** A longer time in all, which holds once TCP is connected to an expected address or this node's cluster. */
  readonly knownTimeoutMs?: number;
  /** The time for resolving a host name, with the wait behind other names; absent: timeoutMs. */
  readonly nameTimeoutMs?: number;
  readonly lookup: LookupFunction;
  readonly groupsOf: IpGrouping;
  /** Address of this machine to dial from; absent: the system's choice. */
  readonly localAddress?: string;
  /** Whether a validator or a configured peer is known at this address; absent: nowhere. */
  readonly isExpected?: (ip: IpGroups) => boolean;
  /** Told each address that is tried, as the name is resolved. */
  readonly trying: (ip: string) => void;
  /** What this node says of itself as the dialler. */
  readonly hello: OwnHello;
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
      if (key.ok) upgrade({ socket: secured, raw, key: key.value, address, context }, settle);
      else giveUp(key.code, key.reason);
    });
    socket.on("error", (error) => failed(error.message));
  });
  return { abort: () => giveUp("PEER_CLOSED", "given up") };
}

function deadlineOfName(context: DialOptions, failed: (reason: string) => void): Timer {
  const { clock, timeoutMs, nameTimeoutMs = timeoutMs } = context;
  return clock.startTimer(nameTimeoutMs, () => failed(`no address within ${nameTimeoutMs} ms`));
}

function isKnown(raw: Socket, { groupsOf, isExpected }: DialOptions): boolean {
  const ip = groupsOf(raw.remoteAddress);
  return ip.isCluster || isExpected?.(ip) === true;
}

/** TLS on a connection that stands. */
function beginTls(
  raw: Socket,
  context: DialOptions,
  secured: (socket: TLSSocket) => void,
): TLSSocket {
  const flight = isKnown(raw, context) ? undefined : new FirstFlight(raw, { isListener: false });
  const socket = connect({
    ...context.identity.linkOptions(),
    socket: flight ?? raw,
    // The node id names the peer; a server name would only tell eavesdroppers.
    servername: "",
    checkServerIdentity: () => undefined,
  });
  socket.once("secureConnect", () => {
    flight?.secured();
    // This side's last message leaves first: else the other side would take it for a fault of this node.
    setImmediate(() => secured(socket));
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
  if (id === identity.nodeId) return fail("PEER_SELF", "this node answers at that address");
  return id === address.id ? key : fail("PEER_IDENTITY", `node ${id} answers at that address`);
}

interface ProvenSocket {
  readonly socket: TLSSocket;
  /** Below it: TCP. */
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
