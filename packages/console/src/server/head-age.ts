// The age of a chain's newest block. It is known if the console saw the block arrive, or has read the block's own
// time. A member's time of its last commit is no evidence: a restart erases it, and catching up renews it. Pure.

import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { highestOf, type Probed, statusIn } from "./live-view.ts";

/** After a longer gap between two observations, it is not known when a new block arrived. */
const MAX_GAP_MS = 3_000;

/** All times are by one monotonic clock. */
export class HeadAge {
  #dated: { readonly blockHash: string; readonly atMs: number } | undefined;
  #last = { atMs: -Infinity, height: 0, caughtUp: new Set<string>() };

  observe(members: readonly Probed[], nowMs: number): void {
    const highest = highestOf(members);
    if (highest === undefined) return;
    const last = this.#last;
    const caughtUp = members.filter(({ probe }) => statusIn(probe)?.sync.state === "caughtUp");
    // A member that has just returned may have had its block for any time.
    const hasArrived = caughtUp.some(
      ({ facts, probe }) =>
        last.caughtUp.has(facts.name) && (statusIn(probe)?.height ?? 0) > last.height,
    );
    if (hasArrived && nowMs - last.atMs < MAX_GAP_MS) this.date(highest, nowMs);
    const names = new Set(caughtUp.map(({ facts }) => facts.name));
    this.#last = { atMs: nowMs, height: highest.height, caughtUp: names };
  }

  date({ blockHash }: Pick<NodeStatus, "blockHash">, atMs: number): void {
    this.#dated = { blockHash, atMs };
  }

  /** Undefined if it is not known. The date of another block serves only while it is recent. */
  ageMs({ blockHash }: Pick<NodeStatus, "blockHash">, nowMs: number): number | undefined {
    if (this.#dated === undefined) return undefined;
    const ageMs = Math.max(0, Math.round(nowMs - this.#dated.atMs));
    return this.#dated.blockHash === blockHash || ageMs < MAX_GAP_MS ? ageMs : undefined;
  }
}
