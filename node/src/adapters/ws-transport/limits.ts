// Every limit of the peer layer, with its default, so that nothing a peer sends can grow without
// bound. Loopback devnets and pods raise maxPerIp and maxPendingPerIp; tests shorten the times.

import { MAX_FRAME_BYTES } from "@timecoin/protocol/types/limits";

export const DEFAULT_PEER_LIMITS = {
  /** Inbound links from untrusted peers; protected peers have separate slots. */
  maxInbound: 128,
  /** Links that this node dialled. */
  maxOutbound: 256,
  /** Inbound links from untrusted peers at one IP address (one /64 for IPv6). */
  maxPerIp: 8,
  /** The same for one network (/24, or /48 for IPv6). */
  maxPerNetwork: 32,
  /** Inbound connections without a verified hello. */
  maxPendingHandshakes: 256,
  /** The same for one IP address. */
  maxPendingPerIp: 8,
  /** Additional ones reserved for the addresses of protected peers. */
  reservedHandshakes: 64,
  /** Handshakes started per second, from all addresses. */
  maxHandshakesPerSec: 100,
  /** The same from one IP address. */
  maxHandshakesPerSecPerIp: 32,
  /** Additional ones reserved for the addresses of protected peers. */
  reservedHandshakesPerSec: 100,
  /** From the TCP connection to the verified hello, in either direction. */
  handshakeTimeoutMs: 5_000,
  /** For resolving a protected peer's name. It covers 8 queued names that take 3 s each. */
  nameTimeoutMs: 30_000,
  /** A link with queued frames that makes no write progress for this long is dropped. */
  stallTimeoutMs: 5_000,
  /** A link that delivers no byte for this long is dropped. Twice the longest time between two pings. */
  idleTimeoutMs: 120_000,
  /** Frames waiting for one peer, all classes; consensus frames above it drop the link. */
  maxSendBufferBytes: 8 * 1024 * 1024,
  /** Bulk frames (blocks, transactions, addresses) waiting for one peer; more are refused. */
  maxBulkBytes: 4 * 1024 * 1024,
  /**
   * Read from one peer, counting FRAME_COST_BYTES extra per frame. Above it the socket is paused.
   */
  rateBytesPerSec: 5_000_000,
  /** Event loop time per second for the frames of all untrusted peers, and of each one. */
  untrustedWorkMsPerSec: 200,
  untrustedWorkMsPerSecEach: 100,
  /** Learned addresses are dialled until there are this many outbound links. */
  targetPeers: 8,
  /** Dials in progress at one time. */
  maxDialing: 8,
  /** The backoff after a failed dial doubles between these, with jitter. */
  minBackoffMs: 250,
  maxBackoffMs: 10_000,
  /**
   * The maximum backoff for a few missing protected peers while a validator cannot reach a quorum.
   */
  maxNoQuorumBackoffMs: 1_000,
  /** The maximum backoff for untrusted peers. */
  maxUntrustedBackoffMs: 300_000,
  /** Dials to untrusted peers per second, and their burst. */
  untrustedDialsPerSec: 2,
  untrustedDialsAtOnce: 32,
  /** Outbound links to untrusted peers in one address group (/16, or /32 for IPv6). */
  maxOutboundOfGroup: 2,
  /** A link that lasts this long resets its address's backoff. */
  stableAfterMs: 10_000,
  /** Addresses learned from peers. */
  maxKnown: 1_000,
  /** Addresses that this node has tried. */
  maxTried: 256,
  /** Addresses accepted from one peer per second, and their burst. */
  learnedPerSec: 16,
  learnedAtOnce: 256,
};

export type PeerLimits = Readonly<typeof DEFAULT_PEER_LIMITS>;

/** The defaults with overrides. Raising maxPerIp also raises the per-address handshake limits. */
export function peerLimits(given: Partial<PeerLimits> = {}): PeerLimits {
  const defaults = DEFAULT_PEER_LIMITS;
  const links = given.maxPerIp ?? 0;
  const atLeast = (least: number, most: number) => Math.max(least, Math.min(links, most));
  return {
    ...defaults,
    maxPendingPerIp: atLeast(defaults.maxPendingPerIp, defaults.maxPendingHandshakes),
    maxHandshakesPerSecPerIp: atLeast(
      defaults.maxHandshakesPerSecPerIp,
      defaults.maxHandshakesPerSec,
    ),
    ...given,
  };
}

/** A frame's fixed cost in the receive budget, so that 5 MB/s is at most 20,000 frames/s. */
export const FRAME_COST_BYTES = 250;

/** ws options for both ends: no compression, bounded fragments and chunks, no automatic pongs. */
export const WS_LIMITS = {
  perMessageDeflate: false,
  maxPayload: MAX_FRAME_BYTES,
  maxFragments: 64,
  maxBufferedChunks: 4_096,
  autoPong: false,
  skipUTF8Validation: true,
  closeTimeout: 1_000,
} as const;

/** Bytes that may arrive before the hello is verified: one TLS record and the HTTP upgrade. */
export const MAX_UNVERIFIED_BYTES = 16 * 1024;
