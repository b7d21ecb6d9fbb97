// Two processes behind one node id: a twinned validator. Transports keep one link per pair of node ids, so both twins
// send over the same links, and incoming frames reach both. They have no link to each other. A filter may withhold a
// frame from one of them (modes/twins.ts).

import { encodeFrame } from "@timecoin/protocol/codec/frames";
import type { Peer, Transport, TransportEvents } from "../../src/ports.ts";
import type { MemoryTransport } from "../../test/memory/memory-transport.ts";
import type { FrameReader } from "./frame-reader.ts";

/** The links of one process of a machine: a transport that can lose its power. */
export interface ProcessLinks extends Transport {
  crash(): void;
  cut(peerId: string): void;
}

interface End {
  /** Which of the two: 0 or 1. */
  readonly twin: number;
  readonly events: TransportEvents;
}

export class TwinLinks {
  readonly #newTransport: () => MemoryTransport;
  readonly #receives: (twin: number, peer: Peer) => boolean;
  readonly #ends = new Set<End>();
  #requests = 0;
  #transport: MemoryTransport | undefined;

  /** @param receives called once per twin for each arriving frame; false withholds it. */
  constructor(
    newTransport: () => MemoryTransport,
    receives: (twin: number, peer: Peer) => boolean = () => true,
  ) {
    this.#newTransport = newTransport;
    this.#receives = receives;
  }

  /** The links for a process of one of the twins. */
  open(twin: number): ProcessLinks {
    let end: End | undefined;
    const leave = (): void => {
      if (end === undefined) return;
      this.#ends.delete(end);
      end = undefined;
      if (this.#ends.size > 0) return;
      this.#transport?.crash();
      this.#transport = undefined;
    };
    return {
      start: (events) => {
        end = { twin, events };
        this.#enter(end);
      },
      send: (peerId, frame) => this.#transport?.send(peerId, frame) ?? false,
      peers: () => this.#transport?.peers() ?? [],
      queuedBytes: () => 0,
      // Ignored, because the other twin may still want the link.
      disconnect: () => undefined,
      penalize: () => undefined,

      workWaitMs: (peerId) => this.#transport?.workWaitMs(peerId) ?? 0,
      worked: (peerId, ms) => this.#transport?.worked(peerId, ms),
      learn: (addresses, from) => this.#transport?.learn(addresses, from),
      known: () => this.#transport?.known() ?? [],
      stop: (done) => {
        leave();
        done();
      },
      crash: leave,
      cut: (peerId) => this.#transport?.cut(peerId),
    };
  }

  /** Like open, but the process gets only the responses to its own requests, as over connections of its own. */
  openApart(twin: number, reader: FrameReader): ProcessLinks {
    const links = this.open(twin);
    /** By the id on the shared link. */
    const ownIds = new Map<number, number>();
    const renumbered = <M extends { request: { requestId: number } }>(message: M): M => {
      ownIds.set(++this.#requests, message.request.requestId);
      return { ...message, request: { ...message.request, requestId: this.#requests } };
    };
    return {
      ...links,
      send(peerId, frame) {
        const message = reader.read(frame);
        const hasId = message.type === "getBlocks" || message.type === "getBlockTxs";
        return links.send(peerId, hasId ? encodeFrame(renumbered(message)) : frame);
      },
      start: (events) =>
        links.start({
          ...events,
          frame(peer, frame) {
            const message = reader.tryRead(frame);
            if (message?.type !== "blocks" && message?.type !== "blockTxs")
              return events.frame(peer, frame);
            const requestId = ownIds.get(message.requestId);
            if (requestId !== undefined) events.frame(peer, encodeFrame({ ...message, requestId }));
          },
        }),
    };
  }

  #enter(end: End): void {
    this.#ends.add(end);
    if (this.#transport !== undefined) {
      for (const peer of this.#transport.peers()) end.events.connected(peer);
      return;
    }
    this.#transport = this.#newTransport();
    const toAll = (notify: (events: TransportEvents) => void): void => {
      for (const { events } of this.#ends) notify(events);
    };
    this.#transport.start({
      connected: (peer) => toAll((events) => events.connected(peer)),
      disconnected: (peer, reason) => toAll((events) => events.disconnected(peer, reason)),
      frame: (peer, frame) => {
        for (const { twin, events } of this.#ends) {
          if (this.#receives(twin, peer)) events.frame(peer, frame);
        }
      },
    });
  }
}
