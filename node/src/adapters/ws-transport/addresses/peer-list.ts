// Parses the text of a peers file. Each line is "nodeId", "nodeId@host:port", or the latter followed
// by "advertise=host:port". A bad line affects no other. Its text is quoted only if it begins with a
// node id, because a wrong path may lead to a file of secrets.

import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { hostIn, isPeerHost, NO_PEER_HOST } from "@timecoin/protocol/types/peer-host";
import { type PeerAddress, parsePeerAddress } from "@timecoin/runtime/peer-address";

export const MAX_LISTED_PEERS = 2_048;

export interface ListedPeer {
  readonly id: string;
  /** Absent if the peer is only protected. */
  readonly address?: PeerAddress;
  /** Its address for nodes that cannot use `address`. */
  readonly advertised?: PeerAddress;
}

export interface BadLine {
  /** Counted from 1. */
  readonly number: number;
  readonly text: string;
  readonly reason: string;
}

export interface PeerList {
  readonly peers: readonly ListedPeer[];
  readonly badLines: readonly BadLine[];
}

const LEADING_ID = /^[0-9a-f]{40}(?=$|[@\s])/;
const ADVERTISE = "advertise=";

/** A peer of `previous` whose line has become invalid stays as it was. */
export function parsePeerList(file: string, previous: readonly ListedPeer[] = []): PeerList {
  const peers = new Map<string, ListedPeer>();
  const badLines: BadLine[] = [];
  for (const [index, line] of file.split(/\r\n?|\n/).entries()) {
    const text = (line.split("#", 1)[0] ?? "").trim().toLowerCase();
    if (text === "") continue;
    const peer = parseLine(text);
    const reason = peer.ok ? add(peers, peer.value) : peer.reason;
    if (reason !== undefined) badLines.push({ number: index + 1, text, reason });
  }
  const damaged = new Set(badLines.map(({ text }) => text.slice(0, 40)));
  for (const peer of previous) if (damaged.has(peer.id) && !peers.has(peer.id)) add(peers, peer);
  return { peers: [...peers.values()], badLines };
}

/** Returns why the peer was not added, unless it is there already. */
function add(peers: Map<string, ListedPeer>, peer: ListedPeer): string | undefined {
  const known = peers.get(peer.id);
  if (known?.address !== undefined) {
    const isRepeated = peer.address === undefined || JSON.stringify(known) === JSON.stringify(peer);
    return isRepeated ? undefined : `an earlier line gives ${peer.id} another address`;
  }
  if (known === undefined && peers.size >= MAX_LISTED_PEERS)
    return `the file has more than ${MAX_LISTED_PEERS} peers`;
  peers.set(peer.id, peer);
  return undefined;
}

/** Stricter about hosts than p2p.peers. */
function parseListedAddress(text: string): Result<PeerAddress, "PEER_ADDRESS_INVALID"> {
  const address = parsePeerAddress(text);
  if (!address.ok || isPeerHost(hostIn(text))) return address;
  return fail("PEER_ADDRESS_INVALID", `the host "${address.value.host}" ${NO_PEER_HOST}`);
}

function parseLine(text: string): Result<ListedPeer, "PEER_ADDRESS_INVALID"> {
  const id = LEADING_ID.exec(text)?.[0];
  if (id === undefined)
    return fail("PEER_ADDRESS_INVALID", "it does not begin with a node id of 40 hex digits");
  if (text === id) return ok({ id });
  const [first = "", option, ...more] = text.split(/\s+/, 3);
  if (first === id || more.length > 0 || option?.startsWith(ADVERTISE) === false)
    return fail("PEER_ADDRESS_INVALID", `only ${ADVERTISE}host:port may follow nodeId@host:port`);
  const address = parseListedAddress(first);
  if (!address.ok) return address;
  if (option === undefined) return ok({ id, address: address.value });
  const advertised = parseListedAddress(`${id}@${option.slice(ADVERTISE.length)}`);
  return advertised.ok
    ? ok({ id, address: address.value, advertised: advertised.value })
    : advertised;
}
