// Wraps the Transport port with network faults. A link without faults costs one lookup in an empty
// map. A link with faults gets a lane in each direction, and keeps them until they are empty.
// Frames in flight are lost when their link closes.

import { isUrgent } from "../adapters/ws-transport/links/outbox.ts";
import type { Clock, Peer, ScoredPenalty, Transport, TransportEvents } from "../ports.ts";
import type { Byzantine, Half } from "./byzantine.ts";
import type { Hits } from "./hits.ts";
import { Lane } from "./lane.ts";
import { LinkProbe, type MeasuredLink } from "./link-probe.ts";
import {
  CLEAR,
  causesOf,
  type Direction,
  fits,
  type LinkAct,
  type LinkFaults,
  rulesOf,
} from "./link-rules.ts";

export interface FaultyTransportOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly hits: Hits;
  /** From 0 to 1. */
  readonly chance: () => number;
}

interface FaultyLink {
  readonly egress: Lane;
  readonly ingress: Lane;
}

const FULL = "the link's queue is full because of a fault";

export class FaultyTransport implements Transport {
  readonly #options: FaultyTransportOptions;
  readonly #inner: Transport;
  readonly #probe: LinkProbe;
  /** Only links that have faults, or still have frames in their lanes. */
  readonly #links = new Map<string, FaultyLink>();
  #faults: LinkFaults = { network: [], partition: [] };
  #events: TransportEvents | undefined;
  #byzantine: Byzantine | undefined;

  constructor(options: FaultyTransportOptions) {
    this.#options = options;
    this.#inner = options.transport;
    const send = (peerId: string, frame: Uint8Array): boolean => this.send(peerId, frame);
    this.#probe = new LinkProbe({ clock: options.clock, send });
  }

  /** Replaces the active faults. */
  follow(faults: LinkFaults): void {
    this.#faults = faults;
    for (const peer of this.#inner.peers()) this.#adjust(peer);
  }

  /** Sets what alters this node's outgoing messages; undefined makes it honest. */
  setByzantine(byzantine: Byzantine | undefined): void {
    this.#byzantine = byzantine;
  }

  /** Measures every link's round trip, on the same path as all other frames. */
  measure(): Promise<readonly MeasuredLink[]> {
    return this.#probe.measure(this.#inner.peers().map(({ id }) => id));
  }

  start(events: TransportEvents): void {
    this.#events = events;
    this.#inner.start({
      connected: (peer) => {
        this.#adjust(peer);
        events.connected(peer);
      },
      disconnected: (peer, reason) => {
        this.#drop(peer.id);
        events.disconnected(peer, reason);
      },
      frame: (peer, frame) => this.#received(peer, frame),
    });
  }

  send(peerId: string, frame: Uint8Array): boolean {
    const isIntercepted = this.#byzantine?.intercept(
      frame,
      () => this.#halfOf(peerId),
      (other) => void this.#send(peerId, other),
    );
    return isIntercepted === true || this.#send(peerId, frame);
  }

  #send(peerId: string, frame: Uint8Array): boolean {
    const link = this.#link(peerId);
    if (link === undefined) return this.#inner.send(peerId, frame);
    if (link.egress.put(frame)) return true;
    // As on a healthy link, overflow by a consensus frame closes it; other frames are just refused.
    if (isUrgent(frame)) this.disconnect(peerId, FULL, 0);
    return false;
  }

  peers(): readonly Peer[] {
    return this.#inner.peers();
  }

  disconnect(peerId: string, reason: string, banMs: number): void {
    this.#drop(peerId);
    this.#inner.disconnect(peerId, reason, banMs);
  }

  queuedBytes(peerId: string): number {
    const waitingBytes = this.#links.get(peerId)?.egress.waitingBytes ?? 0;
    return waitingBytes + this.#inner.queuedBytes(peerId);
  }

  workWaitMs(peerId: string): number {
    return this.#inner.workWaitMs(peerId);
  }

  worked(peerId: string, ms: number): void {
    this.#inner.worked(peerId, ms);
  }

  penalize(peerId: string, penalty: ScoredPenalty): void {
    this.#inner.penalize(peerId, penalty);
  }

  learn(addresses: readonly string[], fromPeerId: string): void {
    this.#inner.learn(addresses, fromPeerId);
  }

  known(): readonly string[] {
    return this.#inner.known();
  }

  searchPeers(isInUse: (peerId: string) => boolean): boolean {
    return this.#inner.searchPeers?.(isInUse) ?? false;
  }

  stop(done: () => void): void {
    for (const peerId of this.#links.keys()) this.#drop(peerId);
    this.#inner.stop(done);
  }

  #halfOf(peerId: string): Half {
    const ids = this.#inner.peers().map(({ id }) => id);
    return ids.toSorted().indexOf(peerId) % 2 === 0 ? 0 : 1;
  }

  /** Undefined if frames bypass the lanes. */
  #link(peerId: string): FaultyLink | undefined {
    const link = this.#links.get(peerId);
    if (link === undefined || !link.egress.isOver || !link.ingress.isOver) return link;
    this.#links.delete(peerId);
    return undefined;
  }

  #adjust(peer: Peer): void {
    const egress = rulesOf(this.#faults, peer.id, "Egress");
    const ingress = rulesOf(this.#faults, peer.id, "Ingress");
    let link = this.#links.get(peer.id);
    if (link === undefined) {
      if (egress === CLEAR && ingress === CLEAR) return;
      link = this.#open(peer);
      this.#links.set(peer.id, link);
    }
    link.egress.follow(egress);
    link.ingress.follow(ingress);
  }

  #open(peer: Peer): FaultyLink {
    const lane = (direction: Direction, arrive: (frame: Uint8Array) => void): Lane => {
      const { hits } = this.#options;
      const acted = (act: LinkAct): void =>
        hits.add(causesOf(this.#faults, peer.id, direction, act), act);
      const passed = (): void => {
        const fitting = this.#faults.network.filter((fault) => fits(fault, peer.id, direction));
        hits.count(fitting, "frames");
      };
      return new Lane({ ...this.#options, arrive, acted, passed });
    };
    return {
      egress: lane("Egress", (frame) => void this.#inner.send(peer.id, frame)),
      ingress: lane("Ingress", (frame) => this.#deliverLate(peer, frame)),
    };
  }

  #drop(peerId: string): void {
    const link = this.#links.get(peerId);
    this.#links.delete(peerId);
    link?.egress.clear();
    link?.ingress.clear();
  }

  #received(peer: Peer, frame: Uint8Array): void {
    const link = this.#link(peer.id);
    if (link === undefined) this.#deliver(peer, frame);
    else if (!link.ingress.put(frame)) this.disconnect(peer.id, FULL, 0);
  }

  #deliver(peer: Peer, frame: Uint8Array): void {
    if (!this.#probe.takes(peer.id, frame)) this.#events?.frame(peer, frame);
  }

  /**
   * Charges the peer for a delayed frame: the link measured no work when it handed the frame over.
   */
  #deliverLate(peer: Peer, frame: Uint8Array): void {
    const { clock } = this.#options;
    const startMs = clock.monotonicMs();
    this.#deliver(peer, frame);
    this.#inner.worked(peer.id, clock.monotonicMs() - startMs);
  }
}
