// Chooses the addresses that a node advertises to its peers: protected peers first, then a few
// untrusted ones per group, so that an attacker cannot use this node to spread its own. Only tried
// and self-advertised addresses are shared.

import type { AddressEntry } from "./address-entry.ts";

const MAX_UNTRUSTED_OF_GROUP = 4;
/** After this many consecutive failures an address is not shared, unless it is linked. */
const FAILURES_TO_HIDE = 3;

/**
 * @param first the starting offset among protected peers; the caller rotates it, as not all may
 * fit.
 */
export function worthTelling(
  entries: Iterable<AddressEntry>,
  isProtected: (peerId: string) => boolean,
  first: number,
): readonly string[] {
  const sure: string[] = [];
  const untrusted: AddressEntry[] = [];
  for (const entry of entries) {
    const isKnown = entry.isConfigured || entry.isTried || entry.isSelfAdvertised;
    const isUp = entry.linkedSinceMs !== undefined || entry.failures < FAILURES_TO_HIDE;
    if (!isKnown || !isUp) continue;
    if (entry.isConfigured || isProtected(entry.address.id)) sure.push(entry.address.text);
    else untrusted.push(entry);
  }
  const start = sure.length === 0 ? 0 : first % sure.length;
  return [...sure.slice(start), ...sure.slice(0, start), ...fewOfEachGroup(untrusted)];
}

function fewOfEachGroup(entries: readonly AddressEntry[]): readonly string[] {
  const counts = new Map<string, number>();
  const isLinked = (entry: AddressEntry): number => (entry.linkedSinceMs === undefined ? 1 : 0);
  return entries
    .toSorted((a, b) => isLinked(a) - isLinked(b))
    .filter(({ group }) => {
      const count = (counts.get(group) ?? 0) + 1;
      counts.set(group, count);
      return count <= MAX_UNTRUSTED_OF_GROUP;
    })
    .map(({ address }) => address.text);
}
