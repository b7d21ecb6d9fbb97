// One node id's entry in the address book: its address, who advertised it, and its dial history.

import type { PeerAddress } from "./peer-address.ts";

export interface AddressEntry {
  address: PeerAddress;
  readonly isConfigured: boolean;
  /** This node has dialled the address and authenticated the node id. */
  isTried: boolean;
  /** Linked when the previous process exited, so it is dialled at once, until a dial fails. */
  isAnchor: boolean;
  /** The peer advertised this address itself, over its own link. */
  isSelfAdvertised: boolean;
  /** The address group of the peer that first advertised it. */
  readonly source: string;
  /**
   * The address's group: from the unresolved host or, once tried, from the IP address connected to.
   */
  group: string;
  /** Fallback addresses for the id, one per source, until one is tried. */
  others: readonly { readonly address: PeerAddress; readonly source: string }[];
  /** Consecutive failed dials and short-lived links. */
  failures: number;
  /** Earliest time of the next dial; monotonic. */
  nextDialMs: number;
  /** When the current link opened, in either direction; undefined if there is none. Monotonic. */
  linkedSinceMs: number | undefined;
  /** Wall-clock time at which it was last linked; 0 if never. */
  lastLinkedMs: number;
  /** The session in its last hello to this process, in hex. It changes when the peer restarts. */
  session: string | undefined;
  isDialing: boolean;
  /** The protocol version for the next dial, if the peer refused a newer one. */
  version: number | undefined;
  /** The last reason logged, so that a peer that stays down is not logged at each attempt. */
  lastReason: string | undefined;
}

export function newEntry(
  address: PeerAddress,
  about: { isConfigured: boolean; source: string; group: string },
): AddressEntry {
  return {
    address,
    ...about,
    isTried: false,
    isAnchor: false,
    isSelfAdvertised: false,
    others: [],
    failures: 0,
    nextDialMs: 0,
    linkedSinceMs: undefined,
    lastLinkedMs: 0,
    session: undefined,
    isDialing: false,
    version: undefined,
    lastReason: undefined,
  };
}
