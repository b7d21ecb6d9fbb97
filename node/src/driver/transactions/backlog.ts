// Records where each pending transaction came from and how far it has spread, with totals for each source.
//
// Bound: one record for each mempool entry. The records of entries that have left are removed at the next sweep.

import type { Height } from "@timecoin/protocol/types/chain";
import type { MempoolEntry } from "../../mempool/rate-order.ts";

/** This node's own RPC clients, peers that are not validators, or validators. */
export type Source = "clients" | "untrusted" | "validators";

export interface Pending {
  readonly entry: MempoolEntry;
  readonly source: Source;
  /** Undefined for a client's. */
  readonly peerId: string | undefined;
  readonly admittedAtMs: number;
  /** The weighted count of blocks at its admission, from which it becomes overdue. */
  readonly passedBlocks: number;
  /** It paid more than the others of its source, enough to pass a closed window. */
  readonly isOutbidding: boolean;
  /** From this height on, this node does not send it again (tx-flow.ts). */
  readonly resendsUntil: Height;
  /** Whether this node has announced it by gossip. */
  isAnnounced: boolean;
  /** The height whose leader it was last forwarded to; 0 while it has to be forwarded; Infinity if it never will be. */
  forHeight: Height;
}

interface Totals {
  bytes: number;
  /** The sum of each fee rate times its bytes. */
  rates: number;
}

const noTotals = (): Record<Source, Totals> => ({
  clients: { bytes: 0, rates: 0 },
  untrusted: { bytes: 0, rates: 0 },
  validators: { bytes: 0, rates: 0 },
});

export class Backlog {
  #records: Pending[] = [];
  #totals = noTotals();
  readonly #bytesOfPeer = new Map<string, number>();

  /** In the order of arrival, so parents come before their children. */
  get records(): readonly Pending[] {
    return this.#records;
  }

  bytesOf(source: Source): number {
    return this.#totals[source].bytes;
  }

  bytesOfPeer(peerId: string): number {
    return this.#bytesOfPeer.get(peerId) ?? 0;
  }

  /** The mean fee rate of the pending bytes of a source; Infinity if it has none. */
  feeRateOf(source: Source): number {
    const { bytes, rates } = this.#totals[source];
    return bytes === 0 ? Infinity : rates / bytes;
  }

  add(pending: Pending): void {
    const { entry, source, peerId } = pending;
    this.#records.push(pending);
    this.#totals[source].bytes += entry.sizeBytes;
    this.#totals[source].rates += entry.rate * entry.sizeBytes;
    if (peerId !== undefined)
      this.#bytesOfPeer.set(peerId, this.bytesOfPeer(peerId) + entry.sizeBytes);
  }

  /** Removes and returns the records whose transactions are no longer pending. */
  sweep(isPending: (entry: MempoolEntry) => boolean): readonly Pending[] {
    const records = this.#records;
    if (records.length === 0) return [];
    const gone: Pending[] = [];
    this.#records = [];
    this.#totals = noTotals();
    this.#bytesOfPeer.clear();
    for (const pending of records) {
      if (isPending(pending.entry)) this.add(pending);
      else gone.push(pending);
    }
    return gone;
  }
}
