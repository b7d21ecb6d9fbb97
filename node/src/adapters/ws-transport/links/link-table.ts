// The connected peers, with one link each. The table admits links, settles duplicates, counts links
// by direction and address, and emits the transport's events in order for each peer: connected,
// frames, disconnected. A superseded link keeps delivering while it drains beside the current one.

import { rangeOf } from "@timecoin/protocol/types/ip-range";
import { formatPeerAddress, parseHostPort } from "@timecoin/runtime/peer-address";
import type { Clock, Peer, TransportEvents } from "../../../ports.ts";
import { type Slot, slotToEvict } from "../admission/eviction.ts";
import type { CloseReason, LinkEnd } from "../close-code.ts";
import type { PeerLimits } from "../limits.ts";
import { type Channel, Link } from "./link.ts";
import { UntrustedBuffer, UntrustedWork } from "./untrusted-budget.ts";

export type Candidate = Omit<Channel, "ws" | "socket">;

export interface LinkTableOptions {
  readonly selfId: string;
  readonly clock: Clock;
  readonly limits: PeerLimits;
  readonly events: TransportEvents;
  /** Validators and configured peers always get a slot and are never evicted. */
  readonly isProtected: (peerId: string) => boolean;
  /** A peer's penalty points. */
  readonly scoreOf: (peerId: string) => number;
  /** Penalizes a peer. Returns the close reason if its link must end. */
  readonly penalise: (channel: Channel, points: number, reason: string) => CloseReason | undefined;
  /** Called when a peer connects, and with `reason` when it disconnects. */
  readonly changed: (channel: Channel, reason: LinkEnd | undefined) => void;
}

interface Entry {
  peer: Peer;
  link: Link;
}

export class LinkTable {
  readonly #options: LinkTableOptions;
  readonly #work: UntrustedWork;
  readonly #buffer = new UntrustedBuffer();
  readonly #entries = new Map<string, Entry>();
  /** Superseded links; a part of #links. */
  readonly #draining = new Set<Link>();
  /** Every link whose socket may still be open. */
  readonly #links = new Set<Link>();
  #events: TransportEvents;
  #stopped = false;
  #emptied: (() => void) | undefined;

  constructor(options: LinkTableOptions) {
    this.#options = options;
    this.#events = options.events;
    this.#work = new UntrustedWork(options.limits, options.clock.monotonicMs());
  }

  /** Switches to a new event handler, and replays `connected` for the open links. */
  handOver(events: TransportEvents): void {
    this.#events = events;
    for (const peer of this.peers()) events.connected(peer);
  }

  peers(): readonly Peer[] {
    return Array.from(this.#entries.values(), ({ peer }) => peer);
  }

  /** Outbound links to untrusted peers in an address group. */
  outboundOfGroup(group: string): number {
    let count = 0;
    for (const { link, peer } of this.#entries.values()) {
      const { outbound, ip } = link.channel;
      if (outbound && !ip.isCluster && ip.group === group && !this.#options.isProtected(peer.id))
        count++;
    }
    return count;
  }

  count(outbound: boolean): number {
    let count = 0;
    for (const { link } of this.#entries.values()) if (link.channel.outbound === outbound) count++;
    return count;
  }

  link(peerId: string): Link | undefined {
    return this.#entries.get(peerId)?.link;
  }

  channel(peerId: string): Channel | undefined {
    return this.#entries.get(peerId)?.link.channel;
  }

  channels(): readonly Channel[] {
    return Array.from(this.#entries.values(), ({ link }) => link.channel);
  }

  queuedBytes(): number {
    let bytes = 0;
    for (const link of this.#links) bytes += link.pendingBytes;
    return bytes;
  }

  /** Why an inbound link is refused, or undefined. May evict another link. */
  refusalOf(candidate: Candidate): CloseReason | undefined {
    if (this.#stopped) return "PEER_STOPPING";
    if (candidate.peerId === this.#options.selfId) return "PEER_SELF";
    const settlement = this.#settlement(candidate);
    if (settlement === "refuse") return "PEER_DUPLICATE";
    const isSure = settlement !== undefined || this.#options.isProtected(candidate.peerId);
    return isSure || this.#hasSlotFor(candidate) ? undefined : "PEER_TOO_MANY";
  }

  /** Adds a link after its hello exchange. */
  add(channel: Channel): void {
    const { clock, limits } = this.#options;
    const current = this.#entries.get(channel.peerId);
    const settlement = this.#settlement(channel);
    const events = {
      frame: (link: Link, frame: Uint8Array) => this.#deliver(link, frame),
      ended: (link: Link, reason: LinkEnd) => this.#ended(link, reason),
      misbehaved: (link: Link, points: number, reason: string) => {
        const end = this.#options.penalise(link.channel, points, reason);
        if (end !== undefined && link.open) this.disconnect(link.channel.peerId, end, reason);
      },
    };
    const link = new Link(channel, {
      clock,
      limits,
      events,
      work: this.#work.newShare(clock.monotonicMs()),
      buffer: this.#buffer,
      isProtected: () => this.#options.isProtected(channel.peerId),
    });
    this.#links.add(link);
    if (this.#stopped) {
      link.close("PEER_STOPPING");
    } else if (current === undefined || settlement === undefined) {
      this.#enter(link);
    } else if (settlement === "replace") {
      this.#remove(current, "PEER_REPLACED");
      this.#enter(link);
    } else {
      const [kept, spare] = settlement === "swap" ? [link, current.link] : [current.link, link];
      current.link = kept;
      if (settlement === "swap") current.peer = { ...current.peer, outbound: channel.outbound };
      this.#draining.add(spare);
      // Only the lower id ends the spare link: when it does, the other side has swapped already.
      spare.drain(this.#selfIsLower(channel.peerId));
    }
  }

  send(peerId: string, frame: Uint8Array): boolean {
    return this.#entries.get(peerId)?.link.send(frame) ?? false;
  }

  /** Applies a penalty to a linked peer, and disconnects it if `judge` returns a reason. */
  charge(
    peerId: string,
    reason: string,
    judge: (channel: Channel) => CloseReason | undefined,
  ): void {
    const channel = this.channel(peerId);
    const end = channel === undefined ? undefined : judge(channel);
    if (end !== undefined) this.disconnect(peerId, end, reason);
  }

  /** Closes the peer's links. The event is emitted after the caller returns. */
  disconnect(peerId: string, closeReason: CloseReason, detail: string): void {
    const entry = this.#entries.get(peerId);
    if (entry === undefined) return;
    this.#entries.delete(peerId);
    entry.link.close(closeReason);
    for (const link of this.#draining)
      if (link.channel.peerId === peerId) link.destroy(closeReason);
    queueMicrotask(() => this.#announceEnd(entry, detail, closeReason));
  }

  checkStalled(periodMs: number): void {
    for (const link of this.#links) link.checkStalled(periodMs);
  }

  checkSilent(periodMs: number): void {
    for (const link of this.#links) link.checkSilent(periodMs);
  }

  /** Closes every link and emits no more events. Calls `done` once all links are gone. */
  stop(done: () => void): void {
    this.#stopped = true;
    this.#emptied = done;
    if (this.#links.size === 0) done();
    for (const link of this.#links) link.close("PEER_STOPPING");
  }

  destroyAll(): void {
    for (const link of this.#links) link.destroy("PEER_STOPPING");
  }

  #selfIsLower(peerId: string): boolean {
    return this.#options.selfId < peerId;
  }

  #settlement(candidate: Candidate): Settlement | undefined {
    const current = this.#entries.get(candidate.peerId)?.link;
    if (current === undefined) return undefined;
    return settleDuplicate(
      current.channel,
      { outbound: candidate.outbound, sameSession: current.sameSession(candidate) },
      this.#selfIsLower(candidate.peerId),
    );
  }

  /** Whether an untrusted peer gets an inbound slot. May evict another. */
  #hasSlotFor({ ip }: Candidate): boolean {
    const { maxInbound, maxPerIp, maxPerNetwork } = this.#options.limits;
    const slots = this.#untrustedSlots();
    const sharing = (of: "address" | "network"): number =>
      slots.filter(({ entry }) => entry.link.channel.ip[of] === ip[of]).length;
    if (!ip.isCluster && (sharing("address") >= maxPerIp || sharing("network") >= maxPerNetwork)) {
      return false;
    }
    if (slots.length < maxInbound) return true;
    const given = slotToEvict(slots, ip.group);
    if (given !== undefined) this.#remove(given.entry, "PEER_TOO_MANY");
    return given !== undefined;
  }

  /** Inbound links of peers that are neither validators nor configured. */
  #untrustedSlots(): readonly (Slot & { readonly entry: Entry })[] {
    const { isProtected, scoreOf } = this.#options;
    const slots: (Slot & { readonly entry: Entry })[] = [];
    for (const entry of this.#entries.values()) {
      const { channel } = entry.link;
      if (channel.outbound || isProtected(entry.peer.id)) continue;
      const { connectedAtMs } = entry.peer;
      const score = scoreOf(entry.peer.id);
      slots.push({ entry, group: channel.ip.group, score, connectedAtMs });
    }
    return slots;
  }

  #enter(link: Link): void {
    const { clock, changed } = this.#options;
    const peer: Peer = {
      id: link.channel.peerId,
      nodeKey: link.channel.nodeKey,
      role: link.channel.hello.role,
      address: addressOf(link.channel),
      linkIp: ipOf(link.channel),
      outbound: link.channel.outbound,
      connectedAtMs: clock.nowMs(),
    };
    this.#entries.set(peer.id, { peer, link });
    changed(link.channel, undefined);
    this.#events.connected(peer);
  }

  #remove(entry: Entry, reason: CloseReason): void {
    this.#entries.delete(entry.peer.id);
    entry.link.close(reason);
    this.#announceEnd(entry, reason, reason);
  }

  #deliver(link: Link, frame: Uint8Array): void {
    const entry = this.#entries.get(link.channel.peerId);
    if (this.#stopped || entry === undefined) return;
    if (entry.link === link || this.#draining.has(link)) this.#events.frame(entry.peer, frame);
  }

  #ended(link: Link, reason: LinkEnd): void {
    this.#links.delete(link);
    this.#draining.delete(link);
    if (this.#links.size === 0) this.#emptied?.();
    const entry = this.#entries.get(link.channel.peerId);
    if (entry?.link !== link) return;
    this.#entries.delete(link.channel.peerId);
    this.#announceEnd(entry, reason, reason);
  }

  #announceEnd(entry: Entry, detail: string, reason: LinkEnd): void {
    if (this.#stopped) return;
    this.#options.changed(entry.link.channel, reason);
    this.#events.disconnected(entry.peer, detail);
  }
}

function ipOf({ ip: { bytes } }: Channel): string | undefined {
  return bytes.length === 0 ? undefined : rangeOf(bytes, 8 * bytes.length).text;
}

/** The dialled address, else the advertised one, else the socket's remote address. */
function addressOf(channel: Channel): string {
  return channel.dialledAddress ?? advertisedAddress(channel) ?? channel.remoteAddress;
}

/** The address that the peer advertises, if it wants to be dialled. */
export function advertisedAddress(candidate: Candidate): string | undefined {
  const parsed = parseHostPort(candidate.hello.listenAddress);
  return parsed.ok
    ? formatPeerAddress(candidate.peerId, parsed.value.host, parsed.value.port)
    : undefined;
}

// Decides which of two links to one peer is kept. Both sides apply this rule to the same facts, so
// they agree.
// - The peer's session differs: it restarted, and the old link is dead.
// - The same side dialled both: it lost the old link, or it would not have dialled.
// - Both sides dialled at once: the link dialled by the lower node id is kept. The links are
//   swapped, so the peer stays connected throughout.

export interface LinkFacts {
  /** This node dialled. */
  readonly outbound: boolean;
  readonly sameSession: boolean;
}

/**
 * replace: the peer reconnected; swap: same connection on another link; refuse: keep the current
 * link.
 */
export type Settlement = "replace" | "swap" | "refuse";

export function settleDuplicate(
  current: Pick<LinkFacts, "outbound">,
  incoming: LinkFacts,
  selfIsLower: boolean,
): Settlement {
  if (!incoming.sameSession || incoming.outbound === current.outbound) return "replace";
  return incoming.outbound === selfIsLower ? "swap" : "refuse";
}
