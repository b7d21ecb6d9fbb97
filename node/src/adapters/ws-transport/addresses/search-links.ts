// The extra links of a node whose peers lack the blocks that it needs (docs/design/peers.md#searching-for-blocks).
// Each link lasts long enough for the peer to report its blocks, and then makes way for the next address. When the
// search ends, the links stay.
//
// Bound: MAX_LINKS links and dials together.

import type { AddressEntry } from "./address-entry.ts";

const MAX_LINKS = 4;
const TRIAL_MS = 3_000;
/** The time before an address is tried again. It grows with the book, so that the other addresses come first. */
const RETRY_MS = 30_000;
const RETRY_MS_PER_ADDRESS = 1_000;

export class SearchLinks {
  /** By node id. */
  readonly #open = new Map<string, AddressEntry>();
  readonly #triedAtMs = new WeakMap<AddressEntry, number>();
  #firstReportByMs = -Infinity;

  get size(): number {
    return this.#open.size;
  }

  get isFull(): boolean {
    return this.#open.size >= MAX_LINKS;
  }

  has(peerId: string): boolean {
    return this.#open.has(peerId);
  }

  hasTried(entry: AddressEntry): boolean {
    return this.#triedAtMs.has(entry);
  }

  /** Whether an address that is tried for the first time may still report its blocks. */
  awaitsFirstReport(nowMs: number): boolean {
    return nowMs < this.#firstReportByMs;
  }

  /** The entries that were not tried recently. */
  due(entries: readonly AddressEntry[], nowMs: number): readonly AddressEntry[] {
    const beforeMs = nowMs - RETRY_MS - RETRY_MS_PER_ADDRESS * entries.length;
    return entries.filter((entry) => (this.#triedAtMs.get(entry) ?? -Infinity) <= beforeMs);
  }

  /** The links whose peers have had the time to report their blocks. */
  pastTrial(nowMs: number): readonly AddressEntry[] {
    return [...this.#open.values()].filter(
      ({ linkedSinceMs = Infinity }) => nowMs - linkedSinceMs >= TRIAL_MS,
    );
  }

  add(entry: AddressEntry, nowMs: number): void {
    if (!this.hasTried(entry)) this.#firstReportByMs = nowMs + 2 * TRIAL_MS;
    this.#open.set(entry.address.id, entry);
    this.#triedAtMs.set(entry, nowMs);
  }

  delete(peerId: string): void {
    this.#open.delete(peerId);
  }
}
