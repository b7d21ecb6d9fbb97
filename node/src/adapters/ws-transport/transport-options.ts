// The transport's options, and their validation before a port opens.

import type { LookupFunction } from "node:net";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { type PeerAddress, parseHostPort, parsePeerAddress } from "@timecoin/runtime/peer-address";
import type { Clock, Log, Metrics, PeerRole, Random } from "../../ports.ts";
import type { NodeIdentity } from "./handshake/node-identity.ts";
import type { PeerLimits } from "./limits.ts";

export interface WsTransportOptions {
  readonly identity: NodeIdentity;
  readonly chainId: string;
  /** 32 bytes. */
  readonly genesisHash: Uint8Array;
  readonly role: PeerRole;
  readonly host: string;
  /** 0: any free port, see WsTransport.port. */
  readonly port: number;
  /** The "host:port" that others can dial; if absent, no address is advertised. */
  readonly advertise?: string | undefined;
  /** "nodeId@host:port" each: always kept connected. */
  readonly peers: readonly string[];
  /** Node ids that are always refused. */
  readonly refuse?: readonly string[];
  /** The cluster's own address ranges, exempt from per-address limits and bans. */
  readonly clusterRanges?: readonly string[];
  /** The time between two dials of a validator to others, in a large set of this size. */
  readonly dialIntervalMs?: (validators: number) => number;
  /** The name resolver; the system's by default. */
  readonly lookup?: LookupFunction | undefined;
  /** Whether an injected partition prevents new links to the peer. */
  readonly isCutOff?: ((peerId: string) => boolean) | undefined;
  /** Where bans and addresses are persisted; if absent, they are not. */
  readonly dataDir?: string;
  readonly limits?: Partial<PeerLimits>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly metrics: Metrics;
}

/**
 * The parsed configured peers, without this node itself, so that all nodes can share one list.
 * @throws CodedError PEER_ADDRESS_INVALID; PEER_SELF if p2p.refuse names this node.
 */
export function configuredPeers(options: WsTransportOptions): readonly PeerAddress[] {
  const { advertise, peers, refuse = [], identity } = options;
  if (advertise !== undefined) orThrow(parseHostPort(advertise), "p2p.advertise: ");
  const own = identity.nodeId;
  if (refuse.includes(own)) {
    throw new CodedError("PEER_SELF", `p2p.refuse names ${own}, which is this node itself`);
  }
  const addresses = peers.map((text) => orThrow(parsePeerAddress(text), "p2p.peers: "));
  return addresses.filter(({ id }) => id !== own);
}
