// Decides which blocks to request from which peer (docs/design/storage.md#catch-up). Pure. A peer's claimed height only
// selects whom to ask, and costs at most one request; only a verified certificate advances the chain
// (docs/reference/protocol.md#catch-up).
//
// The best peer gets the lowest range. Validators rank first, then peers that have delivered before, then untrusted
// peers. Each failure costs one rank. Untrusted peers hold at most two open requests together. If the lowest range
// takes too long, a second peer is asked for it too.
//
// Bounds: one open request per peer, and MAX_PARALLEL in total plus one for the second peer. Nothing beyond MAX_AHEAD
// blocks is requested, and while `isFull` only a range that begins with the next block. So the buffered blocks are
// bounded.

import type { Height } from "@timecoin/protocol/types/chain";

export const MAX_PARALLEL = 6;
export const MAX_AHEAD = 512;
const MAX_UNTRUSTED = 2;

export interface SyncOptions {
  /** Blocks in the first request to a peer. */
  readonly window: number;
  /** The minimum request timeout. It grows for a peer that was late. */
  readonly requestTimeoutMs: number;
  /** How long a voter waits for its own consensus once a peer has the block in progress. */
  readonly graceMs: number;
}

export type PeerTier = "validator" | "proven" | "untrusted";

/** What is known of one peer. */
export interface SyncPeer {
  readonly id: string;
  /** Claimed, unverified. */
  readonly height: Height;
  readonly baseHeight: Height;
  readonly tier: PeerTier;
  /** Failed requests, across reconnects. Good responses reduce the count. */
  readonly failures: number;
  /** Blocks to ask of it at a time. */
  readonly window: number;
}

export interface SyncRequest {
  readonly peerId: string;
  readonly fromHeight: Height;
  readonly count: number;
  readonly sentAtMs: number;
}

export type SyncRange = Pick<SyncRequest, "peerId" | "fromHeight" | "count">;

export interface SyncFacts {
  /** Height of the last block that is decided. */
  readonly headHeight: Height;
  /** When it was first heard that a peer has more than the head. */
  readonly aheadSinceMs: number;
  readonly nowMs: number;
  /** True for a node that votes: near the tip its own consensus brings the next block. */
  readonly votes: boolean;
  /** The core holds a certificate for headHeight + 1 but not its block. */
  readonly urgent: boolean;
  readonly peers: readonly SyncPeer[];
  readonly open: readonly SyncRequest[];
  /** Heights whose blocks wait for their turn. */
  readonly waiting: ReadonlySet<Height>;
  /** The block buffer is full. */
  readonly isFull: boolean;
  /** How long the lowest range may take before a second peer is asked. */
  readonly gracePeriodMs: number;
}

/** Ranges to request now: each free peer gets the lowest range that nobody has and it claims. */
export function planRequests(facts: SyncFacts): readonly SyncRange[] {
  const { headHeight, open } = facts;
  if (!facts.peers.some(({ height }) => height > headHeight)) return [];
  const plan = new Plan(facts);
  for (const peer of byMerit(facts.peers)) plan.offer(peer);
  const second = open.length === 0 ? undefined : backupRequest(facts, plan.busy);
  return second === undefined ? plan.ranges : [...plan.ranges, second];
}

/**
 * Whether a validator leaves the next block to its own consensus. Untrusted peers' claims do not hurry it, or it
 * would request blocks that do not exist.
 */
export function isOwnConsensusEnough(
  facts: Pick<SyncFacts, "votes" | "urgent" | "headHeight" | "aheadSinceMs" | "nowMs" | "peers">,
  { graceMs }: Pick<SyncOptions, "graceMs">,
): boolean {
  const { votes, urgent, headHeight, aheadSinceMs, nowMs, peers } = facts;
  if (!votes || urgent) return false;
  const isBehind = peers.some(
    ({ tier, height }) => tier !== "untrusted" && height > headHeight + 1,
  );
  return !isBehind && nowMs - aheadSinceMs < graceMs;
}

class Plan {
  readonly ranges: SyncRange[] = [];
  readonly busy: Set<string>;
  readonly #facts: SyncFacts;
  readonly #taken: Set<Height>;
  #untrusted: number;

  constructor(facts: SyncFacts) {
    const { open, waiting, peers } = facts;
    this.#facts = facts;
    this.busy = new Set(open.map(({ peerId }) => peerId));
    this.#taken = new Set(waiting);
    for (const { fromHeight, count } of open) this.#take(fromHeight, count);
    this.#untrusted = peers.filter(
      ({ id, tier }) => tier === "untrusted" && this.busy.has(id),
    ).length;
  }

  offer({ id, tier, height, baseHeight, window }: SyncPeer): void {
    const { open, headHeight, isFull } = this.#facts;
    if (open.length + this.ranges.length >= MAX_PARALLEL || this.busy.has(id)) return;
    if (tier === "untrusted" && this.#untrusted >= MAX_UNTRUSTED) return;
    const range = this.#lowestFree(Math.min(headHeight + MAX_AHEAD, height), window);
    if (range === undefined || range.fromHeight < baseHeight) return;
    if (isFull && range.fromHeight > headHeight + 1) return;
    this.ranges.push({ peerId: id, ...range });
    this.busy.add(id);
    this.#take(range.fromHeight, range.count);
    if (tier === "untrusted") this.#untrusted++;
  }

  #take(fromHeight: Height, count: number): void {
    for (let i = 0; i < count; i++) this.#taken.add(fromHeight + i);
  }

  #lowestFree(to: Height, window: number): { fromHeight: Height; count: number } | undefined {
    let start = this.#facts.headHeight + 1;
    while (start <= to && this.#taken.has(start)) start++;
    if (start > to) return undefined;
    let count = 0;
    while (count < window && start + count <= to && !this.#taken.has(start + count)) count++;
    return { fromHeight: start, count };
  }
}

/** A second request for the range with the next needed block, if the first is slow. */
function backupRequest(facts: SyncFacts, busy: ReadonlySet<string>): SyncRange | undefined {
  const { open, nowMs, gracePeriodMs, peers, waiting } = facts;
  let fromHeight = facts.headHeight + 1;
  while (waiting.has(fromHeight)) fromHeight++;
  const endOf = (request: SyncRange): Height => request.fromHeight + request.count;
  const [first, another] = open.filter(
    (request) => request.fromHeight <= fromHeight && endOf(request) > fromHeight,
  );
  if (first === undefined || another !== undefined || nowMs - first.sentAtMs < gracePeriodMs)
    return undefined;
  const peer = byMerit(peers).find(
    ({ id, height, baseHeight }) =>
      !busy.has(id) && height >= fromHeight && baseHeight <= fromHeight,
  );
  if (peer === undefined) return undefined;
  const count = Math.min(endOf(first) - fromHeight, peer.window, peer.height - fromHeight + 1);
  return { peerId: peer.id, fromHeight, count };
}

const TIER_RANK: Readonly<Record<PeerTier, number>> = { validator: 0, proven: 1, untrusted: 2 };

const meritOf = ({ tier, failures }: SyncPeer): number => TIER_RANK[tier] + failures;

function byMerit(peers: readonly SyncPeer[]): readonly SyncPeer[] {
  return [...peers].sort(
    (a, b) => meritOf(a) - meritOf(b) || b.height - a.height || (a.id < b.id ? -1 : 1),
  );
}
