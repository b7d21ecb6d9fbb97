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
