// The links of a run: how long a frame takes, or that it is lost. A link is FIFO like TCP (memory-hub.ts) unless the
// plan is unordered, and never duplicates a frame. If the plan gives each node a line (bandwidth shared by its links),
// a frame queues for its sender's line. In timed runs it also queues for the receiver's.

import { PRECOMMIT } from "@timecoin/protocol/types/chain";
import { type FaultPlan, isApart, type Partition } from "../faults/plan.ts";
import { delayInRegions } from "./regions.ts";
import type { Rng } from "./rng.ts";
import { isCutOff, type RoundPosition } from "./round-cuts.ts";

/** A straggling frame takes this many link delays, like a TCP segment that is retransmitted. */
const STRAGGLER_FACTOR = 6;
/** The same factor for the late frames of the plan's `lateShare`. */
const LATE_FACTOR = 4;
/** What TLS 1.3 (22), WebSocket (6), TCP and IP (52) add to a frame on a line. */
const OVERHEAD_BYTES = 80;
const PROPOSAL_BYTE = 0x10;
const VOTE_BYTE = 0x11;
const COMPACT_BYTE = 0x14;
const FORWARDED_BYTE = 0x33;

interface World {
  readonly nodeIds: readonly string[];
  readonly nowMs: () => number;
  /** The height, round and step that a frame belongs to, if any. */
  readonly positionOf: (frame: Uint8Array) => RoundPosition | undefined;
}

export class Links {
  /** By validator: the bytes that have left through its line, with all that the line adds. */
  readonly sentBytes: number[];
  /** The longest delay so far, without the faults that heal. */
  longestMs = 0;
  readonly #plan: FaultPlan;
  readonly #rng: Rng;
  readonly #nodes: number;
  readonly #indexOf: ReadonlyMap<string, number>;
  readonly #nowMs: () => number;
  readonly #positionOf: World["positionOf"];
  readonly #active = new Set<Partition>();
  /** By from × nodes + to. */
  readonly #dead: ReadonlySet<number>;
  /** By from × nodes + to: when the last queued byte leaves. Used only if bandwidth is limited. */
  readonly #freeAtMs: number[] = [];
  /** By validator and direction: when its line is free again. */
  readonly #lines = { out: [] as number[], in: [] as number[] };
  readonly #meanMs: (from: number, to: number) => number;
  #healed = false;

  constructor(plan: FaultPlan, rng: Rng, { nodeIds, nowMs, positionOf }: World) {
    this.#plan = plan;
    this.#rng = rng;
    this.#nodes = nodeIds.length;
    this.sentBytes = nodeIds.map(() => 0);
    this.#meanMs = plan.inRegions ? delayInRegions(this.#nodes) : () => plan.delayMs;
    this.#nowMs = nowMs;
    this.#positionOf = positionOf;
    this.#indexOf = new Map(nodeIds.map((id, index) => [id, index]));
    this.#dead = new Set(plan.deadLinks.map(([from, to]) => from * this.#nodes + to));
  }

  begin(partition: Partition): void {
    this.#active.add(partition);
  }

  end(partition: Partition): void {
    this.#active.delete(partition);
  }

  /** Ends the temporary losses and delays. */
  heal(): void {
    this.#healed = true;
    this.#active.clear();
  }

  /**
   * The one-way delay of a frame, or of a dial if there is no frame. Undefined means lost.
   * @param aheadMs how much later than now the frame is sent, by a node in the middle of a task.
   */
  delayMs(fromId: string, toId: string, frame?: Uint8Array, aheadMs = 0): number | undefined {
    const from = this.#indexOf.get(fromId);
    const to = this.#indexOf.get(toId);
    const { delayMs, jitterMs, farMs, straggle } = this.#plan;
    // A link of an untrusted peer has no faults.
    if (from === undefined || to === undefined) return delayMs;
    const way = from * this.#nodes + to;
    if (this.#dead.has(way)) return undefined;
    const usualMs =
      this.#meanMs(from, to) * (this.#plan.unevenLinks[way] ?? 1) * this.#factorOf(frame) +
      farMs +
      this.#rng.next() * jitterMs +
      (this.#plan.slowWays[way] ?? 0) +
      this.#queuedMs(way, frame) +
      this.#leavesMs(from, frame, this.#nowMs() + aheadMs);
    if (frame !== undefined && usualMs > this.longestMs) this.longestMs = usualMs;
    if (this.#healed) return usualMs;
    if (this.#isLost(from, to, frame)) return undefined;
    const heldMs = this.#heldMs(from);
    const isLate = straggle > 0 && this.#rng.chance(straggle);
    return Math.max(heldMs, isLate ? usualMs * STRAGGLER_FACTOR : usualMs);
  }

  /** When a frame that reaches the line of validator `to` now has arrived completely. */
  receivedAtMs(to: number, frame: Uint8Array): number {
    const nowMs = this.#nowMs();
    return this.#plan.lineMegabits === 0 ? nowMs : this.#pass(this.#lines.in, to, frame, nowMs);
  }

  /** The multiple of its link's delay that a frame takes. */
  #factorOf(frame: Uint8Array | undefined): number {
    const { dialDelays, lateShare, spread } = this.#plan;
    if (frame === undefined) return dialDelays;
    if (this.#rng.chance(lateShare)) return LATE_FACTOR;
    return spread === 0 ? 1 : 1 + spread * (2 * this.#rng.next() - 1);
  }

  /** How long a frame takes to leave through its sender's line. */
  #leavesMs(from: number, frame: Uint8Array | undefined, sentMs: number): number {
    if (this.#plan.lineMegabits === 0 || frame === undefined) return 0;
    this.sentBytes[from] = (this.sentBytes[from] ?? 0) + frame.length + OVERHEAD_BYTES;
    return this.#pass(this.#lines.out, from, frame, sentMs) - sentMs;
  }

  /** When a frame that comes to a line at `atMs` has passed it. */
  #pass(freeAtMs: number[], index: number, frame: Uint8Array, atMs: number): number {
    const takesMs = ((frame.length + OVERHEAD_BYTES) * 8) / (this.#plan.lineMegabits * 1_000);
    freeAtMs[index] = Math.max(atMs, freeAtMs[index] ?? 0) + takesMs;
    return freeAtMs[index];
  }

  /** The time to send the bytes queued on the link, and then this frame. */
  #queuedMs(way: number, frame: Uint8Array | undefined): number {
    const { bandwidth } = this.#plan;
    if (bandwidth === 0 || frame === undefined) return 0;
    const nowMs = this.#nowMs();
    const freeAtMs = Math.max(nowMs, this.#freeAtMs[way] ?? 0) + frame.length / bandwidth;
    this.#freeAtMs[way] = freeAtMs;
    return freeAtMs - nowMs;
  }

  #isLost(from: number, to: number, frame: Uint8Array | undefined): boolean {
    const { storms, roundCuts } = this.#plan;
    if (this.#active.size > 0 && this.#isBlocked(from, to)) return true;
    if (roundCuts.length > 0 && frame !== undefined) {
      const position = this.#positionOf(frame);
      if (position !== undefined && isCutOff(roundCuts, position, from * this.#nodes + to))
        return true;
    }
    if (this.#rng.chance(this.#lossOf(frame))) return true;
    if (storms.length === 0) return false;
    const isProposal = frame?.[0] === PROPOSAL_BYTE || frame?.[0] === COMPACT_BYTE;
    const nowMs = this.#nowMs();
    return isProposal && storms.some(({ fromMs, toMs }) => nowMs >= fromMs && nowMs < toMs);
  }

  #lossOf(frame: Uint8Array | undefined): number {
    const { loss, prevoteLoss, precommitLoss, forwardLoss } = this.#plan;
    if (frame?.[0] === FORWARDED_BYTE) return loss + forwardLoss;
    if (frame?.[0] !== VOTE_BYTE) return loss;
    return loss + (frame[1] === PRECOMMIT ? precommitLoss : prevoteLoss);
  }

  /** How long a stall of the sender still holds its frames. */
  #heldMs(from: number): number {
    const { stalls } = this.#plan;
    if (stalls.length === 0) return 0;
    const nowMs = this.#nowMs();
    const held = stalls.filter(
      ({ machine, fromMs, toMs }) => machine === from && nowMs >= fromMs && nowMs < toMs,
    );
    return Math.max(0, ...held.map(({ toMs }) => toMs - nowMs));
  }

  #isBlocked(from: number, to: number): boolean {
    for (const partition of this.#active) {
      const { flapMs, fromMs } = partition;
      const isOff = flapMs > 0 && Math.floor((this.#nowMs() - fromMs) / flapMs) % 2 === 1;
      if (!isOff && isApart(partition, from, to)) return true;
    }
    return false;
  }
}
