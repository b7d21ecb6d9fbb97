// Limits handshakes per second: per address, per address group (/16), and in total. A handshake
// costs about 2 ms of CPU before the peer is authenticated, so limiting concurrency is not enough:
// short ones could follow each other without end. Without the group limit, four addresses could use
// the whole budget. The map holds at most twice maxPerSec keys.

import type { IpGroups } from "../ip-groups.ts";

const WINDOW_MS = 1_000;

/** Handshakes per second. */
export interface Share {
  readonly ofAddress: number;
  readonly ofGroup: number;
}

export const UNSHARED: Share = { ofAddress: Infinity, ofGroup: Infinity };

export class HandshakeRate {
  readonly #maxPerSec: number;
  #windowStartMs = -Infinity;
  #total = 0;
  #counts = new Map<string, number>();

  constructor(maxPerSec: number) {
    this.#maxPerSec = maxPerSec;
  }

  /** Counts a handshake, if it may begin. */
  allow({ address, group }: Pick<IpGroups, "address" | "group">, most: Share, nowMs: number) {
    if (nowMs - this.#windowStartMs >= WINDOW_MS) {
      this.#windowStartMs = nowMs;
      this.#total = 0;
      this.#counts = new Map();
    }
    const [one, all] = [`address ${address}`, `group ${group}`];
    const [ofAddress, ofGroup] = [this.#counts.get(one) ?? 0, this.#counts.get(all) ?? 0];
    const isFull = ofAddress >= most.ofAddress || ofGroup >= most.ofGroup;
    if (isFull || this.#total >= this.#maxPerSec) return false;
    this.#total++;
    this.#counts.set(one, ofAddress + 1).set(all, ofGroup + 1);
    return true;
  }
}
