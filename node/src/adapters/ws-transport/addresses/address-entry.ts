// One node id's entry in the address book: its address, who advertised it, and its dial history.

import type { PeerAddress } from "@timecoin/runtime/peer-address";

/** What the configuration says of a peer that is dialled. */
export interface Listing {
  readonly address: PeerAddress;
  /** The address that is passed on to other nodes, if they cannot use the first. */
  readonly advertised?: PeerAddress | undefined;
  /** While the address fails, the one that the peer gives for itself is tried, too. */
  readonly followsPeer?: boolean;
  /** It is from the peers file, where a partner may list any node without proof. */
  readonly isFromFile?: boolean;
}

export interface AddressEntry {
  /** The address of the next dial. */
  address: PeerAddress;
  /** Set for a configured peer. */
  readonly listing: Listing | undefined;
  /** The address that a configured peer last gave for itself, if its listing follows that. */
  ownAddress: PeerAddress | undefined;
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
  /** The last reason logged, so that a peer that stays down is not logged at each attempt. */
  lastReason: string | undefined;
}

export const isConfigured = ({ listing }: AddressEntry): boolean => listing !== undefined;

export const isFromFile = ({ listing }: AddressEntry): boolean => listing?.isFromFile === true;

/** Whether the configuration names this very address, and not only its node id. */
export const isListedAt = (entry: AddressEntry | undefined, { text }: PeerAddress): boolean =>
  entry?.listing?.address.text === text;

export function newEntry(
  address: PeerAddress,
  about: Pick<AddressEntry, "listing" | "source" | "group">,
): AddressEntry {
  return {
    address,
    ...about,
    ownAddress: undefined,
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
    lastReason: undefined,
  };
}
