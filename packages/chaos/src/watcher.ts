// Polls all members during an experiment and records their heights. Polls are staggered, so that a new block is seen
// quickly in a network of any size. It also has the new blocks read from one member, before the members prune them.

import type { ChaosNetwork, MemberStatus, RunClock } from "./chaos-network.ts";
import type { Member } from "./plan/member.ts";
import type { HeightSeen } from "./verdict/observations.ts";

/**
 * Interval between two polls of one member. Polling uses CPU that a large network needs. Examples: 100 ms for 4
 * members, 320 ms for 16, and 2.5 s for 50, which is one poll every 50 ms.
 */
const periodMsOf = (members: number): number => Math.max(100, 20 * members, members ** 2);

/** `/status` lists the signers of the last three blocks. It lists a late signer for longer, so the member's own report must agree. */
const RECENT_BLOCKS = 3;

/** The fastest chain makes about 20 blocks in this time, far fewer than a usual retention. */
const FOLLOW_CHAIN_MS = 1_000;

interface Sample extends MemberStatus {
  readonly atMs: number;
}

export class Watcher {
  readonly head: HeightSeen[] = [];
  readonly heights: Record<string, HeightSeen[]> = {};
  readonly #network: ChaosNetwork;
  readonly #clock: RunClock;
  readonly #startMs: number;
  readonly #over = new AbortController();
  readonly #last = new Map<string, Sample>();
  /** The members that were ready at their last poll. */
  readonly #ready = new Set<string>();
  /** The members that have been fully connected at some point. */
  readonly #hadAllLinks = new Set<string>();
  /** By validator key: another member has its signature for this height or a later one. */
  readonly #signedAt = new Map<string, number>();
  readonly #following: Promise<void>[] = [];
  /** The member that last reported the highest height, unless it has been read since. */
  #source: Member | undefined;

  constructor(network: ChaosNetwork, clock: RunClock) {
    this.#network = network;
    this.#clock = clock;
    this.#startMs = clock.nowMs();
    this.followNew();
    this.#following.push(this.#followChain());
  }

  /** Starts polling the members that have joined. */
  followNew(): void {
    for (const [position, member] of this.#network.members.entries()) {
      if (member.name in this.heights) continue;
      this.heights[member.name] = [];
      this.#following.push(this.#follow(member, position));
    }
  }

  /** Milliseconds since the watch began. */
  nowMs(): number {
    return this.#clock.nowMs() - this.#startMs;
  }

  /** The highest height that any member has reported. */
  get headHeight(): number {
    return this.head.at(-1)?.height ?? 0;
  }

  /** The blocks of the run are those above this height. */
  get aboveHeight(): number {
    return Math.max(0, (this.head[0]?.height ?? 0) - 1);
  }

  /** The member has the latest block, the chain has advanced since `sinceMs`, and another member has seen it sign. */
  isBackSince(member: Member, sinceMs: number): boolean {
    const sample = this.#last.get(member.name);
    const before = this.head.findLast(({ atMs }) => atMs <= sinceMs)?.height ?? 0;
    if (sample === undefined || sample.atMs <= sinceMs || !sample.isReady) return false;
    const needsNoWitness = member.power === 0 || this.#network.members.length === 1;
    const witnessedHeight = this.#signedAt.get(member.publicKey) ?? 0;
    const signedHeight = Math.min(witnessedHeight, sample.signedHeight ?? Infinity);
    // One more block may have been decided before the fault without being seen.
    const signs = needsNoWitness || signedHeight > before + 1;
    return signs && sample.height > before && sample.height >= this.headHeight - 1;
  }

  /** By its own report, which does not prove that the others get its votes. */
  isReady({ name }: Member): boolean {
    return this.#ready.has(name);
  }

  /** According to another member. */
  isEjected({ name, publicKey }: Member): boolean {
    return [...this.#last].some(
      ([reporter, sample]) => reporter !== name && sample.ejected.includes(publicKey),
    );
  }

  /** The member was connected to every validator, and no longer is. */
  lacksLink({ name }: Member): boolean {
    return this.#hadAllLinks.has(name) && this.#last.get(name)?.hasAllLinks === false;
  }

  /** Called while the member is down. */
  noteWipe({ name }: Member): void {
    this.heights[name]?.push({ atMs: this.nowMs(), height: 0, isWiped: true });
  }

  async stop(): Promise<void> {
    this.#over.abort();
    await Promise.all(this.#following);
  }

  async #follow(member: Member, position: number): Promise<void> {
    const { signal } = this.#over;
    const members = this.#network.members.length;
    const periodMs = periodMsOf(members);
    await this.#clock.sleep((periodMs * position) / members, signal);
    while (!signal.aborted) {
      const status = await this.#network.status(member);
      if (status?.isReady === true) this.#ready.add(member.name);
      else this.#ready.delete(member.name);
      if (status !== undefined) this.#record(member, status);
      if (status?.height === this.headHeight) this.#source = member;
      await this.#clock.sleep(periodMs, signal);
    }
  }

  async #followChain(): Promise<void> {
    const { signal } = this.#over;
    while (!signal.aborted) {
      const source = this.#source;
      this.#source = undefined;
      if (source !== undefined) await this.#network.followChain?.(source, this.aboveHeight);
      await this.#clock.sleep(FOLLOW_CHAIN_MS, signal);
    }
  }

  #record({ name, publicKey }: Member, status: MemberStatus): void {
    const atMs = this.nowMs();
    const { height } = status;
    const before = this.#last.get(name);
    const after = before?.height === this.headHeight ? { afterMs: before.atMs } : {};
    this.#last.set(name, { ...status, atMs });
    const oldest = height - RECENT_BLOCKS + 1;
    for (const key of status.signers.filter((one) => one !== publicKey))
      this.#signedAt.set(key, Math.max(oldest, this.#signedAt.get(key) ?? 0));
    if (status.hasAllLinks) this.#hadAllLinks.add(name);
    const seen = this.heights[name] ?? [];
    if (seen.at(-1)?.height !== height) seen.push({ atMs, height });
    if (this.head.length === 0 || height > this.headHeight)
      this.head.push({ atMs, height, ...after });
  }
}
