// The connections of an HTTP listener. Closing a connection that looks idle may reset a request that is on its way, so
// the limits decide only which connections stay open between requests. Any other connection is a spare: it is served
// once, and its response announces the close.
//
// The number of sockets is bounded all the same. At that bound a new connection replaces one of the client that has the
// most, and never one whose request is being handled. So a client that sends nothing, trickles a body or never reads
// cannot keep others out.

import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Clients, Peer } from "../../clients/clients.ts";

export interface SlotOptions {
  /** Connections that stay open between requests. */
  readonly maxConnections: number;
  /** Those of one address, unless it is a trusted proxy or a sidecar. */
  readonly maxPerAddress: number;
  /** Sockets beyond `maxConnections`. */
  readonly spareConnections: number;
  readonly clients: Clients;
  readonly monotonicMs: () => number;
  /** Called before a socket is closed on which a client may wait for a response, and none has begun. */
  readonly refuse: (socket: Socket) => void;
}

/** A connection that was idle for so long is unlikely to be used in the moment in which it is closed. */
export const REPLACEABLE_AFTER_MS = 5_000;

interface Slot {
  readonly name: string;
  readonly socket: Socket;
  readonly peer: Peer;
  /** Its open responses, each with the key of its client. Only the first can be sent. */
  readonly responses: Map<ServerResponse, string>;
  state: "new" | "kept" | "spare";
  usedAtMs: number;
}

/** The same for a connection and for the TLS stream above it. */
export const nameOf = ({ remoteAddress, remotePort }: Socket): string =>
  `${remoteAddress} ${remotePort}`;

const firstOf = ({ responses }: Slot): ServerResponse | undefined => responses.keys().next().value;

/** Between a complete request and its response, unless that is a 429 that only waits for its turn. */
function isBusy(slot: Slot): boolean {
  const response = firstOf(slot);
  if (response === undefined || response.statusCode === 429) return false;
  return response.req.readableEnded && !response.writableEnded;
}

const isUnanswered = (slot: Slot): boolean =>
  slot.state === "new" || firstOf(slot)?.headersSent === false;

const carriesMany = ({ isTrusted, isSidecar }: Peer): boolean => isTrusted || isSidecar;

/** The first of the slots with the greatest weight. */
function heaviest(slots: readonly Slot[], weightOf: (slot: Slot) => number): Slot | undefined {
  let found: Slot | undefined;
  let most = 0;
  for (const slot of slots) {
    const weight = weightOf(slot);
    if (weight > most) [found, most] = [slot, weight];
  }
  return found;
}

export class ConnectionSlots {
  readonly #options: SlotOptions;
  /** Least recently used first. */
  readonly #slots = new Map<string, Slot>();
  readonly #keptByAddress = new Map<string, number>();
  #kept = 0;

  constructor(options: SlotOptions) {
    this.#options = options;
  }

  /** Gives the socket a slot, or closes it. */
  admit(socket: Socket): void {
    const { maxConnections, spareConnections, clients, monotonicMs } = this.#options;
    const slot: Slot = {
      name: nameOf(socket),
      socket,
      peer: clients.peerOf(socket),
      responses: new Map(),
      state: "new",
      usedAtMs: monotonicMs(),
    };
    // A client may reuse a port before the close of its last connection is reported.
    this.release(socket);
    this.#slots.set(slot.name, slot);
    socket.once("close", () => this.#drop(slot));
    if (this.#slots.size > maxConnections + spareConnections)
      this.#close(this.#leastDeserving() ?? slot);
  }

  /** The head of a request has arrived. */
  begin(request: IncomingMessage, response: ServerResponse): void {
    const slot = this.#slots.get(nameOf(request.socket));
    if (slot === undefined) return;
    if (slot.state === "new") this.#keepIfPossible(slot);
    if (slot.state === "spare") response.setHeader("connection", "close");
    slot.responses.set(response, this.#options.clients.of(request).key);
    response.once("close", () => {
      slot.responses.delete(response);
      slot.usedAtMs = this.#options.monotonicMs();
      if (this.#slots.get(slot.name) !== slot) return;
      this.#slots.delete(slot.name);
      this.#slots.set(slot.name, slot);
    });
  }

  /** The connection has left HTTP for a protocol with limits of its own. */
  release(socket: Socket): void {
    const slot = this.#slots.get(nameOf(socket));
    if (slot !== undefined) this.#drop(slot);
  }

  #keepIfPossible(slot: Slot): void {
    const { maxConnections, maxPerAddress } = this.#options;
    slot.state = "spare";
    if (this.#keptBy(slot) >= maxPerAddress && !carriesMany(slot.peer)) return;
    if (this.#kept >= maxConnections) {
      const idle = this.#replaceableFor(slot);
      if (idle === undefined) return;
      this.#close(idle);
    }
    slot.state = "kept";
    this.#countKept(slot, 1);
  }

  /** Never one of the same address: a proxy opens a connection just when it has taken all its idle ones. */
  #replaceableFor({ peer: own }: Slot): Slot | undefined {
    const beforeMs = this.#options.monotonicMs() - REPLACEABLE_AFTER_MS;
    const idle = [...this.#slots.values()].filter(
      ({ state, responses, usedAtMs, peer }) =>
        state === "kept" &&
        responses.size === 0 &&
        usedAtMs <= beforeMs &&
        peer.key !== own.key &&
        !carriesMany(peer),
    );
    return heaviest(idle, (slot) => this.#keptBy(slot));
  }

  /** A connection belongs to the client of its open request. The unused ones of a proxy go last. */
  #leastDeserving(): Slot | undefined {
    const owners = new Map<Slot, string | undefined>();
    const counts = new Map<string | undefined, number>();
    for (const slot of this.#slots.values()) {
      if (isBusy(slot)) continue;
      const unused = slot.peer.isTrusted ? undefined : slot.peer.key;
      const owner = slot.responses.values().next().value ?? unused;
      owners.set(slot, owner);
      counts.set(owner, (counts.get(owner) ?? 0) + 1);
    }
    // But they go before the few connections of a modest client.
    counts.set(undefined, Math.min(counts.get(undefined) ?? 0, this.#options.maxPerAddress / 8));
    return heaviest([...owners.keys()], (slot) => counts.get(owners.get(slot)) ?? 0);
  }

  #keptBy({ peer }: Slot): number {
    return this.#keptByAddress.get(peer.key) ?? 0;
  }

  #countKept(slot: Slot, change: 1 | -1): void {
    const own = this.#keptBy(slot) + change;
    if (own > 0) this.#keptByAddress.set(slot.peer.key, own);
    else this.#keptByAddress.delete(slot.peer.key);
    this.#kept += change;
  }

  #close(slot: Slot): void {
    this.#drop(slot);
    if (isUnanswered(slot)) this.#options.refuse(slot.socket);
    slot.socket.destroy();
  }

  #drop(slot: Slot): void {
    if (this.#slots.get(slot.name) !== slot) return;
    this.#slots.delete(slot.name);
    if (slot.state === "kept") this.#countKept(slot, -1);
  }
}
