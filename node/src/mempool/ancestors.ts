// A pending transaction's unconfirmed ancestors, and their combined fee rate. The walk follows links between entries,
// not inputs: 24 ancestors can have hundreds of inputs, and one selection looks up the ancestors of thousands of
// transactions. Walking the inputs takes 3.6 s for 400 of them.

import { toHex } from "@timecoin/protocol/codec/hex";
import { BLOCK_BYTES_FLOOR } from "@timecoin/protocol/ledger/params";
import type { HashHex, Transaction } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { MempoolEntry } from "./rate-order.ts";

type Weighed = Pick<MempoolEntry, "bid" | "feeUnits" | "sizeBytes">;

/** The parents, theirs, and so on; stops above `most`. */
export function ancestorsFrom(parents: Iterable<MempoolEntry>, most: number): Set<MempoolEntry> {
  const ancestors = new Set(parents);
  for (const ancestor of ancestors) {
    if (ancestors.size > most) break;
    for (const parent of ancestor.parents) ancestors.add(parent);
  }
  return ancestors;
}

/** The entry and all that build on it. */
export function familyOf(root: MempoolEntry): Set<MempoolEntry> {
  const family = new Set([root]);
  for (const member of family) for (const child of member.children) family.add(child);
  return family;
}

/** The most descendants that one of `entries` has. They include all their ancestors, so only the roots are counted. */
export function mostDescendants(
  entries: Iterable<MempoolEntry>,
  leaving?: ReadonlySet<MempoolEntry>,
): number {
  let most = 0;
  for (const entry of entries) {
    if (entry.parents.length > 0) continue;
    const family = familyOf(entry);
    for (const gone of leaving ?? []) family.delete(gone);
    most = Math.max(most, family.size - 1);
  }
  return most;
}

/**
 * The size and fee rate (satoshi per fee unit) of a transaction together with its ancestors. The rate is the lower of
 * its own and the combined one, so a child that pays well does not lift a large parent that pays nothing.
 */
export function packageOf(
  tx: Weighed,
  ancestors: Iterable<Weighed>,
): { bytes: number; rate: number } {
  let bytes = tx.sizeBytes;
  let { bid, feeUnits } = tx;
  for (const ancestor of ancestors) {
    bytes += ancestor.sizeBytes;
    bid += ancestor.bid;
    feeUnits += ancestor.feeUnits;
  }
  return { bytes, rate: Math.min(Number(tx.bid) / tx.feeUnits, Number(bid) / feeUnits) };
}

/** @throws InvariantError if an entry knows others than those whose outputs it spends, or has an old rate. */
export function checkFamily(
  entry: MempoolEntry,
  parents: ReadonlySet<MempoolEntry>,
  most: number,
): void {
  const ancestors = ancestorsFrom(entry.parents, most);
  const isKnown = [...parents].every((parent) => entry.parents.includes(parent));
  invariant(isKnown && parents.size === entry.parents.length, "an entry knows its parents");
  for (const parent of parents)
    invariant(parent.children.includes(entry), "a parent knows its child");
  for (const child of entry.children)
    invariant(child.parents.includes(entry), "a child knows its parent");
  for (const { arrival } of ancestors) invariant(arrival < entry.arrival, "parents come first");
  const { bytes, rate } = packageOf(entry, ancestors);
  invariant(ancestors.size <= most && bytes <= BLOCK_BYTES_FLOOR, "a chain is within its bounds");
  invariant(rate === entry.rate, "a rate is that of the ancestors that still wait");
}

/** The waiting transactions whose outputs `tx` spends. */
export function parentsOf(
  tx: Transaction,
  byTxid: ReadonlyMap<HashHex, MempoolEntry>,
): Set<MempoolEntry> {
  const parents = new Set<MempoolEntry>();
  for (const { txid } of tx.body.inputs) {
    const parent = byTxid.get(toHex(txid));
    if (parent !== undefined) parents.add(parent);
  }
  return parents;
}
