// Measures view changes: from the leader's last progress in a round that fails, until honest nodes with a quorum of
// power are in the next one. Without progress, the time counts from when the first honest node entered the round. A
// round that decides before a quorum has left it does not count.

import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { LeaderProgress } from "./leader-progress.ts";

export interface ViewChange {
  readonly height: number;
  /** The round that failed. */
  readonly round: number;
  readonly tookMs: number;
}

interface RoundEntries {
  firstMs: number;
  quorumMs: number | undefined;
  nodes: number;
}

export class ViewChangeClock {
  readonly progress = new LeaderProgress();
  private readonly quorum: number;
  /** By height and round, of power 1 per node. */
  private readonly entries = new Map<number, RoundEntries[]>();
  /** By node: the height and round that it is in. */
  private readonly positions = new Map<number, { height: number; round: number }>();

  constructor(nodes: number) {
    this.quorum = quorumPower(nodes);
  }

  /** An honest node enters round `to`. The rounds that it skips count as entered too. */
  entered(node: number, height: number, to: number, nowMs: number): void {
    const last = this.positions.get(node);
    const from = last?.height === height ? last.round : -1;
    this.positions.set(node, { height, round: to });
    const rounds = this.entries.get(height) ?? [];
    this.entries.set(height, rounds);
    for (let round = from + 1; round <= to; round++) {
      const entry = (rounds[round] ??= { firstMs: nowMs, quorumMs: undefined, nodes: 0 });
      entry.nodes++;
      if (entry.nodes === this.quorum) entry.quorumMs = nowMs;
    }
  }

  /** All view changes, in order. */
  viewChanges(): ViewChange[] {
    const changes: ViewChange[] = [];
    for (const [height, rounds] of this.entries) {
      for (let round = 0; round + 1 < rounds.length; round++) {
        const endMs = rounds[round + 1]?.quorumMs;
        const startMs = rounds[round]?.firstMs;
        if (endMs === undefined || startMs === undefined) continue;
        const progressMs = this.progress.timesMs({ height, round }).filter((ms) => ms < endMs);
        changes.push({ height, round, tookMs: endMs - Math.max(startMs, ...progressMs) });
      }
    }
    return changes;
  }

  /** Highest round that any honest node entered at the height. */
  lastRound(height: number): number {
    return (this.entries.get(height)?.length ?? 1) - 1;
  }

  /** When the first honest node began the height. */
  startedMs(height: number): number {
    return this.entries.get(height)?.[0]?.firstMs ?? 0;
  }
}
