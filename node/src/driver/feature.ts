// What the driver calls on each of its features.

import type { Message, MessageType } from "@timecoin/protocol/codec/frames";
import type { Peer } from "../ports.ts";

/** Does one piece of work and returns its minimum cost in ms; undefined once nothing is left. */
export type Work = () => number | undefined;

export type MessageOf<T extends MessageType> = Extract<Message, { readonly type: T }>;

/** A feature owns the messages of the types `T`. inbound/inbound.ts routes them to it. */
export interface Feature<T extends MessageType> {
  /** Returns the remaining work if the message is handled incrementally. */
  onMessage(sender: Peer, message: MessageOf<T>, frame: Uint8Array): Work | undefined;
  /** The peer has already left the peer book. */
  onDisconnect?(peerId: string): void;
  /** Twice a second. */
  onTick?(): void;
  /** Cancels timers. No other call follows. */
  stop?(): void;
}
