// Every limit of the peer layer with its default: a named option each, so that nothing a stranger or a
// peer sends can grow without a bound. Loopback devnets and pods raise maxPerIp and maxPendingPerIp,
// tests shorten the times.

import { MAX_FRAME_BYTES } from "../../types/limits.ts";

export const DEFAULT_PEER_LIMITS = {
  /** Links that strangers dialled; validators and configured peers have places besides. */
  maxInbound: 128,
  /** Links that this node dialled. */
  maxOutbound: 64,
  /** Inbound links of strangers with one IP address (one /64 for IPv6). */
  maxPerIp: 8,
  /** The same with one network (/24, or /48 for IPv6). */
  maxPerNetwork: 32,
  /** Inbound connections without a verified hello. */
  maxPendingHandshakes: 256,
  /** The same for one IP address. */
  maxPendingPerIp: 8,
  /** Further ones from addresses of validators and configured peers. */
  reservedHandshakes: 64,
  /** Handshakes begun in one second, from all addresses. */
  maxHandshakesPerSec: 100,
  /** The same from one IP address. */
  maxHandshakesPerSecPerIp: 32,
  /** Further ones from addresses of validators and configured peers. */
  reservedHandshakesPerSec: 100,
  /** From the TCP connection to the verified hello, in either direction. */
  handshakeTimeoutMs: 5_000,
  /** To resolve the name of a validator or a configured peer. It covers 8 names in a row that take 3 s each. */
  nameTimeoutMs: 30_000,
  /** A link on which nothing was written out for so long, while something waits, is dropped. */
  stallTimeoutMs: 5_000,
  /** Frames waiting for one peer, all classes; consensus frames above it drop the link. */
  maxSendBufferBytes: 8 * 1024 * 1024,
  /** Bulk frames (blocks, transactions, addresses) waiting for one peer; more are refused. */
  maxBulkBytes: 4 * 1024 * 1024,
  /** Taken from one peer, each frame counting FRAME_COST_BYTES more; above it the socket waits. */
  rateBytesPerSec: 5_000_000,
  /** Time of the event loop that all strangers' frames may take in a second, and those of one. */
  strangerWorkMsPerSec: 200,
  strangerWorkMsPerSecEach: 100,
  /** Links to learned addresses are dialled until this many outbound links stand. */
  targetPeers: 8,
  /** Dials in progress at one time. */
  maxDialing: 8,
  /** A failed dial waits between these, doubled each time, with jitter. */
  minBackoffMs: 250,
  maxBackoffMs: 10_000,
  /** The longest wait of a few missing validators and configured peers while a validator reaches no quorum. */
  maxApartBackoffMs: 1_000,
  /** The longest wait of strangers' addresses. */
  maxStrangerBackoffMs: 300_000,
  /** Dials to strangers begun in a second, after a burst. */
  strangerDialsPerSec: 2,
  strangerDialsAtOnce: 32,
  /** Links that this node dialled to strangers of one group of addresses (/16, /32 of IPv6). */
  maxOutboundOfGroup: 2,
  /** A link that lived this long resets the wait of its address. */
  stableAfterMs: 10_000,
  /** Addresses that others told. */
  maxKnown: 1_000,
  /** Addresses that this node has tried. */
  maxTried: 256,
  /** Addresses taken from one peer in a second, after a burst. */
  toldPerSec: 16,
  toldAtOnce: 256,
};

export type PeerLimits = Readonly<typeof DEFAULT_PEER_LIMITS>;

/** The defaults with what was given. An address that may have more links may have more handshakes. */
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

/** What one frame costs in the receive budget beside its bytes: 5 MB/s are at most 20,000 frames/s. */
export const FRAME_COST_BYTES = 250;

/** ws options of both ends: no compression, no unbounded fragments or chunks, no automatic answers. */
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
